using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using OrleansPim.Client;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Contracts.Collections;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Push;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Gateway;
using OrleansPim.Grains.Hosting;
using OrleansPim.Outbound.Network;
using OrleansPim.Portal;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Security;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Subscribers;
using OrleansPim.Silo.Subscribers.Names;
using OrleansPim.Silo.Subscribers.Scheduling;
using OrleansPim.Silo.Subscribers.Search;
using OrleansPim.TestKit.Metering;
using OrleansPim.TestKit.Phones;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>The whole path in one process: Kestrel, gateway, silo, grains, three regions in memory.</summary>
public sealed class GatewayHost : IAsyncLifetime
{
    /// <summary>Small, so that a test of the limit is.</summary>
    public const int MaximumItemLength = 2 * 1024 * 1024;

    /// <summary>Room for a few of the longest items.</summary>
    public const long SubscriberQuota = 12 * 1024 * 1024;

    private readonly ConcurrentDictionary<string, int> _calls = new();
    private readonly ConcurrentDictionary<string, int> _listed = new();
    private readonly GatewayLog _checks = new("OrleansPim.Client.Checks");
    private WebApplication? _application;
    private int _subscribers;
    private int _siloPort;

    /// <summary>The regions and their faults.</summary>
    public SimulatedCluster Cluster { get; init; } = new(regions: 3, seed: 7);

    /// <summary>A new subscriber waits this long for a region that is gone, so a fixture that creates many without a region shortens it.</summary>
    public TimeSpan ReplicaTimeout { get; init; } = PimClientOptions.LongestPatience;

    /// <summary>The host whose cluster this one joins as a further silo; <see langword="null"/> if it is a cluster of its own.</summary>
    public GatewayHost? First { get; init; }

    /// <summary>Changes the container before the host is built.</summary>
    public Action<IServiceCollection>? Configure { get; init; }

    /// <summary>Turns scheduling on: <c>new()</c> between subscribers, <c>new() { Mail = server }</c> also by mail.</summary>
    internal HostScheduling? Scheduling { get; init; }

    /// <summary>What the instruments of this host say.</summary>
    public TestMeters Meters { get; } = new();

    /// <summary>What the gateway of this host logs.</summary>
    internal GatewayLog Log { get; } = new();

    /// <summary>Whether its tests plant bugs. Any other host fails on disposal if a check of the gateway or the library has fired.</summary>
    public bool ExpectsFailedChecks { get; init; }

    /// <summary>The log lines of the checks that have fired.</summary>
    public IReadOnlyList<string> FailedChecks => [.. _checks.Lines.Where(line => line.Contains(" check failed in ", StringComparison.Ordinal))];

    /// <summary>Where phones reach the gateway.</summary>
    public Uri Address => new(_application!.Urls.First());

    /// <summary>Calls on subscribers, past the gateway.</summary>
    public PimClient Client => _application!.Services.GetRequiredService<PimClient>();

    public IServiceProvider Services => _application!.Services;

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders().AddProvider(Log).AddProvider(_checks);
        builder.Services.AddSingleton<IMeterFactory>(Meters);
        builder.Services.AddSingleton(Cluster.Regions);
        builder.Services.AddDocuments();
        builder.Services.AddSingleton<AccountAuditLog>().AddSingleton<SuspensionStore>();
        builder.Services.AddPimGateway(gateway =>
        {
            gateway.SyncTokenKey = Convert.ToBase64String(new byte[32]);
            gateway.MaximumItemLength = MaximumItemLength;
            gateway.SubscriberQuota = SubscriberQuota;
        }).AddPimPortal();
        builder.Services.Configure<OutboundOptions>(outbound => outbound.AllowedHosts = "127.0.0.1");
        builder.Services.Configure<PimClientOptions>(client => client.RefusalBudget = client.RetryBudget = TimeSpan.Zero);
        builder.Services.Configure<PimClientOptions>(client => client.PositionKey = "the key of the positions in these tests");
        builder.Host.UseOrleans(silo => silo.UseLocalhostClustering(_siloPort = FreePort.Take(), FreePort.Take(), First is null ? null : new IPEndPoint(IPAddress.Loopback, First._siloPort)).AddPimGrains()
            .AddIncomingGrainCallFilter(CountAsync));
        UsePatientTimeouts(builder.Services);
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddSingleton(new SubscriberListing(Cluster.Regions, TimeProvider.System) { Timeout = PimClientOptions.LongestPatience });
        builder.Services.AddSingleton<SubscriberRound>().AddSingleton<ProfileSource>()
            .AddSingleton<SubscriberIndex>()
            .AddSingleton(services => NewDirectory(services.GetRequiredService<SubscriberIndex>(), TimeProvider.System));
        builder.Services.AddSingleton<NameDirectory>().AddSingleton<NameRebuild>();
        Scheduling?.AddTo(builder.Services);
        Configure?.Invoke(builder.Services);
        _application = builder.Build();
        _application.MapPimGateway();
        _application.MapPimPortal();
        await _application.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (_application is not null)
            await _application.DisposeAsync();
        Assert.True(ExpectsFailedChecks || FailedChecks.Count == 0, $"A check fired on correct code: {string.Join('\n', FailedChecks)}");
    }

    /// <summary>Wakes every subscriber with pending messages, as a silo does after its start. The deliveries continue in the background.</summary>
    public Task SweepOutboxesAsync() => ActivatorUtilities.CreateInstance<OutboxSweepJob>(Services).RunAsync(CancellationToken.None);

    /// <summary>How many calls have reached a subscriber's grain here, beside those for passwords.</summary>
    public int CallsOn(SubscriberId subscriber) => _calls.GetValueOrDefault(subscriber.Value);

    /// <summary>The most collections that one answer of a subscriber's grain has listed since this was last asked.</summary>
    public int TakeLongestListOf(SubscriberId subscriber) => _listed.TryRemove(subscriber.Value, out var most) ? most : 0;

    /// <summary>A new subscriber's first phone.</summary>
    public async Task<Phone> NewPhoneAsync(string? name = null)
    {
        var id = SubscriberId.Parse(name ?? $"ann+{Interlocked.Increment(ref (First ?? this)._subscribers)}@example.com");
        var result = await Client.Operator.Subscriber(id).ProvisionAsync(new DeviceId("phone"), CancellationToken.None);
        return new Phone(Address, id, result.Credential!.Password);
    }

    /// <summary>A further device of the same subscriber. It owns the account too, because no signed-in client or operator adds it.</summary>
    public async Task<Phone> NewDeviceAsync(Phone phone, string device)
    {
        var result = await Client.Create(phone.Subscriber, Client.Policy).AddDeviceAsync(new DeviceId(device), CancellationToken.None);
        return new Phone(Address, phone.Subscriber, result.Credential!.Password);
    }

    /// <summary>Puts all stores back to an earlier moment and has every grain read them anew, as after a restart from old disks.</summary>
    public Task RollBackAsync(IReadOnlyList<IReadOnlyDictionary<BlobKey, Blob>?> snapshots) =>
        ChangeStoresAsync(snapshots.Count, index => Cluster.Stores[index].Restore(snapshots[index]));

    /// <summary>The same for one subscriber's blobs. Another test's subscriber who is still writing would notice a rollback, and end the quorum.</summary>
    public Task RollBackAsync(SubscriberId subscriber, IReadOnlyList<IReadOnlyDictionary<BlobKey, Blob>?> snapshots) =>
        ChangeStoresAsync(snapshots.Count, index => Cluster.Stores[index].Restore(snapshots[index]!, key => key.Split('/').Contains(subscriber.Value)));

    /// <summary>Deletes some blobs in all stores, and has every grain read the stores anew.</summary>
    public Task LoseAsync(Func<string, bool> isLost) =>
        ChangeStoresAsync(Cluster.Stores.Count, index => Cluster.Stores[index].Restore(new Dictionary<BlobKey, Blob>(), isLost));

    private async Task ChangeStoresAsync(int count, Action<int> change)
    {
        await UnloadIdleAsync();
        for (var index = 0; index < count; index++)
            change(index);
        await UnloadIdleAsync();
        Services.GetRequiredService<LedgerSettings>().Keeper?.Abandon();
    }

    // Orleans skips an activation that is still completing a call, and one with a hold or a long poll never ends.
    private async Task UnloadIdleAsync()
    {
        const int Attempts = 10;
        var management = Services.GetRequiredService<IGrainFactory>().GetGrain<IManagementGrain>(0);
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            await management.ForceActivationCollection(TimeSpan.Zero);
            var activations = await management.GetDetailedGrainStatistics();
            if (!activations.Any(activation => activation.GrainId.Type.ToString() == "subscriber"))
                return;
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System);
        }
    }

    /// <summary>Ends the activation of a subscriber, which must have neither a long poll nor a hold.</summary>
    /// <remarks>Orleans skips an activation that is still completing a call, which may be one whose response the test has already received.</remarks>
    public async Task UnloadAsync(SubscriberId subscriber)
    {
        var grains = Services.GetRequiredService<IGrainFactory>();
        var management = grains.GetGrain<IManagementGrain>(0);
        var id = grains.GetGrain<ISubscriberGrain>(subscriber.Value).GetGrainId();
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1), TimeProvider.System);
        while (await IsLoadedAsync())
        {
            await management.ForceActivationCollection(TimeSpan.Zero);
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, timeout.Token);
        }

        async Task<bool> IsLoadedAsync() => (await management.GetDetailedGrainStatistics()).Any(activation => activation.GrainId == id);
    }

    /// <summary>Creates a directory whose lookups outlast a busy machine. No sweep runs here, so nothing would repeat a deferred message.</summary>
    internal static EmailDirectory NewDirectory(SubscriberIndex index, TimeProvider time) => new(index, time) { Patience = PimClientOptions.LongestPatience };

    // The regions are in memory and fail at once, so only a busy machine could reach a timeout or cause a hedged call.
    private void UsePatientTimeouts(IServiceCollection services)
    {
        var timeout = PimClientOptions.LongestPatience;
        services.Configure<PimGrainsOptions>(grains => grains.Register.ReplicaTimeout = ReplicaTimeout);
        services.Configure<PimClientOptions>(client => client.AnswerPatience = timeout);
        services.Configure<SiloMessagingOptions>(messaging => messaging.ResponseTimeout = 2 * timeout);
        services.Configure<ClusterMembershipOptions>(membership => membership.NumMissedProbesLimit = 100);
    }

    private async Task CountAsync(IIncomingGrainCallContext call)
    {
        if (typeof(ISubscriberGrain).IsAssignableTo(call.InterfaceMethod.DeclaringType) && call.MethodName != nameof(ISubscriberGrain.AuthenticateAsync))
            _calls.AddOrUpdate(call.TargetId.Key.ToString()!, 1, (_, count) => count + 1);
        await call.Invoke();
        var listed = call.Result switch
        {
            SubscriberInfo info => info.Collections.Count,
            IReadOnlyList<CollectionInfo> collections => collections.Count,
            ChangeMarks marks => marks.Collections.Count,
            _ => 0,
        };
        if (listed > 0)
            _listed.AddOrUpdate(call.TargetId.Key.ToString()!, listed, (_, most) => Math.Max(most, listed));
    }
}
