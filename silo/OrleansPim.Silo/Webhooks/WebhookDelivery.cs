using System.Diagnostics.Metrics;
using OrleansPim.Outbound.Webhooks;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Webhooks;

/// <summary>Sends the queue to the receiver once a second. A subscriber's changes between two runs become one notice.</summary>
internal sealed class WebhookDelivery : IPeriodicJob
{
    /// <summary>The most requests that run at once.</summary>
    public const int MaximumParallel = 8;

    /// <summary>How long a stopping silo tries to deliver what is left.</summary>
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(3);

    private readonly WebhookQueue _queue;
    private readonly WebhookSender _sender;
    private readonly TimeProvider _time;

    public WebhookDelivery(WebhookQueue queue, WebhookSender sender, IMeterFactory meters, TimeProvider time)
    {
        (_queue, _sender, _time) = (queue, sender, time);
        var meter = meters.Create(SiloMeter.Name);
        meter.CreateObservableGauge("pim.webhook.waiting", () => queue.Count, description: "Change notifications that are queued or being sent.");
        meter.CreateObservableGauge("pim.webhook.delay", () => Status.Delay.TotalSeconds, "s", "How long the webhook receiver has been behind.");
        meter.CreateObservableCounter(
            "pim.webhook.overflow", () => queue.Overflow.Count, description: "Change notifications that found the queue full, and were left to a catch-up.");
    }

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    public WebhookStatus Status
    {
        get
        {
            var age = (_time.GetUtcNow() - _queue.OldestQueued) ?? TimeSpan.Zero;
            return new WebhookStatus(age > _sender.FailingFor ? age : _sender.FailingFor, _sender.Error);
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // Notices that arrive during the run wait for the next one, so that they can merge.
        for (var due = _queue.Count; due > 0 && !_sender.IsPaused;)
        {
            // After a failure, a single request finds out whether the receiver is back.
            var batches = _queue.Peek(_sender.Error is null ? MaximumParallel : 1);
            var results = await Task.WhenAll(batches.Select(batch => TrySendAsync(batch, cancellationToken)));
            if (results.Length == 0 || results.Contains(false))
                return;
            due -= batches.Sum(batch => batch.Count);
        }
    }

    public async Task StopAsync()
    {
        using var deadline = new CancellationTokenSource(DrainTimeout, _time);
        try
        {
            await RunAsync(deadline.Token);
        }
        catch (OperationCanceledException)
        {
            // The heartbeat then records the time of the oldest undelivered change in the journal, for a later catch-up.
        }
    }

    private async Task<bool> TrySendAsync(WebhookBatch batch, CancellationToken cancellationToken)
    {
        var isSent = await _sender.TrySendAsync(batch.Id, batch.ToJson(), cancellationToken);
        if (isSent)
            _queue.Remove(batch);
        return isSent;
    }
}

/// <summary>How far the receiver is behind one silo.</summary>
/// <param name="Delay">The age of the oldest undelivered change, or the duration of the receiver's failure if that is longer.</param>
/// <param name="Error">Why the last request failed; <see langword="null"/> if it succeeded.</param>
internal sealed record WebhookStatus(TimeSpan Delay, string? Error);
