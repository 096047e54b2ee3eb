namespace OrleansPim.Grains.Scheduling;

/// <summary>Applies the messages that other subscribers send.</summary>
internal sealed class MessageReceiver(SchedulingContext context, OutboxJobs jobs)
{
    /// <inheritdoc cref="ISchedulingGrain.ReceiveAsync"/>
    public Task<DeliveryStatus> ReceiveAsync(IncomingMessage message, CancellationToken cancellationToken) =>
        throw new UnavailableException($"{context.Subscriber.Id} cannot receive yet: {jobs}.");
}
