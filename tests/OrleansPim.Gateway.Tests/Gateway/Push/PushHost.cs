using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Gateway;
using OrleansPim.Outbound.Network;
using OrleansPim.Outbound.Push;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Network;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Push;

/// <summary>Two silos with gateways, which may reach the loopback address, and whose push messages wait for a test.</summary>
public sealed class PushHost : IAsyncLifetime
{
    public const string Contact = "mailto:ops@example.org";

    /// <summary>The limit on event streams at <see cref="Second"/>.</summary>
    public const int StreamsOfSecond = 3;

    private readonly List<PushOutlet> _outlets = [];

    public PushHost()
    {
        Gateway = new GatewayHost { Configure = Add };
        Second = new GatewayHost
        {
            Configure = services => Add(services.Configure<GatewayOptions>(gateway => gateway.MaximumEventStreams = StreamsOfSecond)),
            Cluster = Gateway.Cluster,
            First = Gateway,
        };
    }

    public GatewayHost Gateway { get; }

    /// <summary>Another silo of the cluster, for those with whom something is shared: a subscriber lives in the silo at which it was made.</summary>
    public GatewayHost Second { get; }

    /// <summary>The clock of the queues alone.</summary>
    public TestClock Clock { get; } = new(DateTimeOffset.UnixEpoch, patience: 600, tick: TimeSpan.FromSeconds(1));

    public async ValueTask InitializeAsync()
    {
        await Gateway.InitializeAsync();
        await Second.InitializeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Second.DisposeAsync();
        await Gateway.DisposeAsync();
    }

    /// <summary>Lets another subscriber read and write somebody's calendar.</summary>
    /// <returns>Its address in the other's home.</returns>
    public async Task<string> ShareAsync(Phone owner, Phone holder)
    {
        var (client, device, stop) = (Gateway.Client, new DeviceId("phone"), TestContext.Current.CancellationToken);
        await client.Operator.Shares(owner.Subscriber).GiveAsync(NewRequest(), device, new GiveShare(CollectionId.Calendar, holder.Subscriber, ShareAccess.ReadWrite), stop);
        var link = (await client.Operator.Subscriber(holder.Subscriber).GetInfoAsync(ReadConsistency.Bounded, stop)).Shares!.Links.Single();
        Assert.True(await client.Operator.Shares(holder.Subscriber).AnswerAsync(NewRequest(), device, link.Id, ShareState.Accepted, stop));
        return $"/dav/calendars/{holder.Segment}/{link.Address.Name}/";
    }

    public static RequestId NewRequest() => new(Guid.CreateVersion7());

    internal PushReceiver NewReceiver() => new(FreePort.Take(), Clock);

    /// <summary>Lets time pass until nothing waits any more.</summary>
    internal Task SettleAsync() => Clock.AdvanceUntilAsync(TimeSpan.FromSeconds(30), "no message waits", () => _outlets.All(outlet => outlet.Waiting <= 0));

    private void Add(IServiceCollection services) => services
        .Configure<OutboundOptions>(outbound => outbound.AllowedHosts = "127.0.0.1")
        .Configure<PushOptions>(push => push.Contact = Contact)
        .AddSingleton(provider =>
        {
            _outlets.Add(ActivatorUtilities.CreateInstance<PushOutlet>(provider, Clock));
            return _outlets[^1];
        });
}
