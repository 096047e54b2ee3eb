namespace OrleansPim.Grains.Scheduling;

/// <summary>Serves the guests who were invited by mail.</summary>
internal sealed class GuestResponses(SchedulingContext context, MessageReceiver receiver)
{
    /// <inheritdoc cref="ISchedulingGrain.OpenInvitationAsync"/>
    public Task<GuestInvitation?> OpenAsync(GuestToken token, CancellationToken cancellationToken) =>
        throw new UnavailableException($"{context.Subscriber.Id} cannot serve guests yet.");

    /// <inheritdoc cref="ISchedulingGrain.RespondAsync"/>
    public Task<GuestResponseOutcome> RespondAsync(RequestId requestId, GuestToken token, GuestResponse response, CancellationToken cancellationToken) =>
        throw new UnavailableException($"{context.Subscriber.Id} cannot serve guests yet: {receiver}.");
}
