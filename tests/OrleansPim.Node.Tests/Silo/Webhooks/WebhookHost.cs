using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Clustering.Documents;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Push;
using OrleansPim.Outbound.Network;
using OrleansPim.Outbound.Webhooks;
using OrleansPim.Silo.Subscribers;
using OrleansPim.Silo.Subscribers.Webhooks;
using OrleansPim.Silo.Webhooks;
using OrleansPim.TestKit.Network;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Silo.Webhooks;

/// <summary>A whole gateway and silo with a receiver on loopback. The tests run the webhook tasks themselves, and can replace them as a crash would.</summary>
public sealed class WebhookHost : IAsyncLifetime, IWebhookOutlet, IIncomingGrainCallFilter
{
    private readonly SkippingClock _clock = new();
    private int _changes;

    public WebhookHost() => Gateway = new GatewayHost
    {
        Configure = services => services.AddSingleton<IWebhookOutlet>(this).AddSingleton<IIncomingGrainCallFilter>(this).AddSingleton<SubscriberListing>()
            .Configure<OutboundOptions>(outbound => outbound.AllowedHosts = null)
            .Configure<WebhookOptions>(options =>
            {
                // As during a rotation, the receiver knows only the second secret.
                (options.Url, options.AllowsPrivateAddress) = (Receiver.Url, true);
                options.Secrets.Add($"whsec_{Convert.ToBase64String(new byte[24])}");
                options.Secrets.Add(Receiver.Secret);
            }),
    };

    public GatewayHost Gateway { get; }

    internal WebhookReceiver Receiver { get; } = new(FreePort.Take());

    /// <summary>The tasks that get the grains' notices.</summary>
    internal WebhookTasks Tasks { get; private set; } = null!;

    /// <summary>The calls for changes that the grains have not finished.</summary>
    internal int RunningChanges => Volatile.Read(ref _changes);

    internal DocumentPool Documents => Gateway.Services.GetRequiredService<DocumentPool>();

    public ValueTask InitializeAsync() => Gateway.InitializeAsync();

    public async ValueTask DisposeAsync()
    {
        await Gateway.DisposeAsync();
        await Receiver.DisposeAsync();
    }

    async Task IIncomingGrainCallFilter.Invoke(IIncomingGrainCallContext context)
    {
        var count = context.InterfaceMethod.Name == nameof(ISubscriberGrain.ChangeAsync) ? 1 : 0;
        Interlocked.Add(ref _changes, count);
        try
        {
            await context.Invoke();
        }
        finally
        {
            Interlocked.Add(ref _changes, -count);
        }
    }

    IDisposable IWebhookOutlet.Expect(DateTimeOffset since) => Tasks.Queue.Expect(since);

    void IWebhookOutlet.Send(ChangeNotice notice) => Tasks.Queue.Send(notice);

    /// <summary>Lets time pass for pauses and heartbeats. The time of day stays that of the ledgers.</summary>
    internal void Pass(TimeSpan time) => _clock.Skipped += time;

    /// <summary>Drops the tasks with their memory, and starts new ones.</summary>
    internal async Task StartAsync(string place)
    {
        var services = Gateway.Services;
        var queue = ActivatorUtilities.CreateInstance<WebhookQueue>(services, (TimeProvider)_clock);
        var sender = ActivatorUtilities.CreateInstance<WebhookSender>(services, (TimeProvider)_clock);
        var heartbeat = ActivatorUtilities.CreateInstance<WebhookHeartbeat>(services, place, queue, sender, (TimeProvider)_clock);
        Tasks?.Sender.Dispose();
        Tasks = new WebhookTasks(
            queue, sender, heartbeat, ActivatorUtilities.CreateInstance<WebhookDelivery>(services, queue, sender),
            ActivatorUtilities.CreateInstance<WebhookCatchUp>(services, heartbeat, sender));
        await heartbeat.RunAsync(CancellationToken.None);
    }

    private sealed class SkippingClock : TimeProvider
    {
        public TimeSpan Skipped { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Skipped.Ticks;
    }
}

internal sealed record WebhookTasks(WebhookQueue Queue, WebhookSender Sender, WebhookHeartbeat Heartbeat, WebhookDelivery Delivery, WebhookCatchUp CatchUp);
