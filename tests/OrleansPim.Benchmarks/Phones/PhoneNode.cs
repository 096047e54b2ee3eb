using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Core.Internal;
using OrleansPim.Benchmarks.Nodes;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Drills.Targets;
using OrleansPim.Drills.Workload.Phones;

namespace OrleansPim.Benchmarks.Phones;

/// <summary>A node without a vault, as a silo of a cluster is, with filled subscribers and their phones.</summary>
internal sealed class PhoneNode : IAsyncDisposable
{
    private static readonly (string Name, string Value)[] Settings = [("Pim__Vault__Enabled", "false"), ("Pim__Faults__Allowed", "true")];
    private static readonly string[] Regions = ["alpha", "beta", "gamma"];

    private readonly BenchmarkNode _node;
    private readonly HttpClient _gateway;
    private readonly HttpClient _operators;
    private readonly AdministrationClient _administration;
    private IHost _client;

    private PhoneNode(BenchmarkNode node, IHost client)
    {
        (_node, _client) = (node, client);
        _gateway = new HttpClient { BaseAddress = node.Gateway, Timeout = TimeSpan.FromSeconds(30) };
        _operators = new HttpClient { BaseAddress = node.Administration };
        _administration = new AdministrationClient(_operators, node.Token);
    }

    public PollingPhone[] Phones { get; private set; } = [];

    public MeasuredProcess Process => _node.Process;

    public Uri Gateway => _node.Gateway;

    public AdministrationClient Administration => _administration;

    public PimClient Client => _client.Services.GetRequiredService<PimClient>();

    private IGrainFactory Grains => _client.Services.GetRequiredService<IGrainFactory>();

    /// <param name="program">The node's program; <see langword="null"/> for that of this build.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <param name="more">Variables that it gets besides the usual ones.</param>
    public static async Task<PhoneNode> StartAsync(string? program, CancellationToken cancellationToken, params (string Name, string Value)[] more)
    {
        var node = await BenchmarkNode.StartAsync(cancellationToken, program, [.. Settings, .. more]);
        return new PhoneNode(node, await BenchmarkNode.ConnectAsync(node.SiloGatewayPort, cancellationToken));
    }

    public PollingPhone NewPhone(SubscriberAdded account) => new(_gateway, account, TimeProvider.System);

    /// <summary>Adds the subscribers, and leaves none of them in memory.</summary>
    public async Task FillAsync(int count, SubscriberShape shape, CancellationToken cancellationToken)
    {
        Phones = new PollingPhone[count];
        await Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = 8, CancellationToken = cancellationToken }, async (number, stop) =>
        {
            var account = await _administration.AddSubscriberAsync($"phone-{number:D6}", device: null, stop);
            var phone = Phones[number] = NewPhone(account);
            await phone.FillAsync(shape, stop);
            await EvictAsync(phone);
        });
        await FinishScrubAsync(cancellationToken);
    }

    /// <summary>Restarts it, as this build, with a heap limit.</summary>
    public async Task RestartAsync(long heapLimit, CancellationToken cancellationToken)
    {
        await DisconnectAsync();
        await _node.RestartAsync(cancellationToken, [.. Settings, ("DOTNET_GCHeapHardLimit", $"0x{heapLimit:X}")]);
        _client = await BenchmarkNode.ConnectAsync(_node.SiloGatewayPort, cancellationToken);
        await FinishScrubAsync(cancellationToken);
    }

    /// <summary>Deactivates a subscriber, so that its next request is cold.</summary>
    public async Task EvictAsync(PollingPhone phone) =>
        await Grains.GetGrain<ISubscriberGrain>(phone.Subscriber).AsReference<IGrainManagementExtension>().DeactivateOnIdle();

    public Task<MetricSamples> ReadMetricsAsync(CancellationToken cancellationToken) =>
        MetricSamples.ReadAsync(_operators, _node.Administration, TimeProvider.System, cancellationToken);

    /// <summary>The bytes that are left after a full collection.</summary>
    public async Task<double> MeasureHeapAsync(CancellationToken cancellationToken)
    {
        await Grains.GetGrain<IManagementGrain>(0).ForceGarbageCollection([], cancellationToken);
        var metrics = await ReadMetricsAsync(cancellationToken);
        return metrics.Sum("dotnet_gc_last_collection_heap_size_bytes") - metrics.Sum("dotnet_gc_last_collection_heap_fragmentation_size_bytes");
    }

    /// <summary>Adds a delay to every request to a region; zero removes it.</summary>
    public Task DelayRegionsAsync(TimeSpan delay, CancellationToken cancellationToken) => DelayRegionsAsync([delay, delay, delay], cancellationToken);

    /// <summary>Gives each of the three regions its own delay.</summary>
    public async Task DelayRegionsAsync(TimeSpan[] delays, CancellationToken cancellationToken)
    {
        foreach (var (region, delay) in Regions.Zip(delays))
        {
            if (delay == TimeSpan.Zero)
                await _administration.HealAsync(region, cancellationToken);
            else
                await _administration.InjectFaultAsync(region, new FaultRequest("latency", 600, (int)delay.TotalMilliseconds), cancellationToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await DisconnectAsync();
        _gateway.Dispose();
        _operators.Dispose();
        await _node.DisposeAsync();
    }

    /// <summary>Otherwise the node verifies its regions in the background while it is measured.</summary>
    public async Task FinishScrubAsync(CancellationToken cancellationToken)
    {
        var scrub = await _administration.BeginScrubAsync(cancellationToken);
        while (scrub.Stage is not ("done" or "incomplete"))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(250), TimeProvider.System, cancellationToken);
            scrub = await _administration.GetScrubAsync(cancellationToken);
        }
    }

    private async Task DisconnectAsync()
    {
        using var client = _client;
        await client.StopAsync(CancellationToken.None);
    }
}
