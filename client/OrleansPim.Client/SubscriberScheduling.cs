using System.Runtime.CompilerServices;

namespace OrleansPim.Client;

/// <summary>Typed calls on one subscriber's invitations. To send some, store an event with <see cref="PutItem.Scheduling"/>.</summary>
/// <remarks>Thread-safe. Throws and retries like <see cref="SubscriberClient"/>.</remarks>
public sealed class SubscriberScheduling
{
    private readonly SubscriberClient _subscriber;
    private readonly ISubscriberGrain _grain;
    private readonly CallPolicy _policy;
    private readonly RequestIdSource _requestIds;

    internal SubscriberScheduling(SubscriberClient subscriber, ISubscriberGrain grain, CallPolicy policy, RequestIdSource requestIds) =>
        (_subscriber, _grain, _policy, _requestIds) = (subscriber, grain, policy, requestIds);

    /// <inheritdoc cref="ISchedulingGrain.GetSchedulingAsync"/>
    public Task<SchedulingInfo> GetInfoAsync(CancellationToken cancellationToken) =>
        Calls().ExecuteAsync(_grain, static (grain, token) => grain.GetSchedulingAsync(token), isChange: false, cancellationToken);

    /// <inheritdoc cref="ISchedulingGrain.GetInboxAsync"/>
    public Task<SchedulingInbox> GetInboxAsync(CancellationToken cancellationToken) =>
        Calls().ExecuteAsync(_grain, static (grain, token) => grain.GetInboxAsync(token), isChange: false, cancellationToken);

    /// <summary>Returns the iCalendar text of a message in the inbox.</summary>
    public async Task<byte[]> ReadAsync(InboxMessage message, CancellationToken cancellationToken) =>
        await _subscriber.ReadBodyAsync(null, message.Content, cancellationToken).ConfigureAwait(false);

    /// <summary>Makes one change with a newly generated request id.</summary>
    /// <inheritdoc cref="ISchedulingGrain.ChangeSchedulingAsync"/>
    public Task<RefusalReason?> ChangeAsync(DeviceId device, SchedulingChange change, CancellationToken cancellationToken) =>
        ChangeAsync(_requestIds.Next(), device, change, cancellationToken);

    /// <inheritdoc cref="ISchedulingGrain.ChangeSchedulingAsync"/>
    public Task<RefusalReason?> ChangeAsync(RequestId requestId, DeviceId device, SchedulingChange change, CancellationToken cancellationToken) =>
        Calls().ExecuteAloneAsync(_grain, (grain, token) => grain.ChangeSchedulingAsync(requestId, device, change, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="ISchedulingGrain.FindByAddressAsync"/>
    public Task<SubscriberId?> FindByAddressAsync(string address, CancellationToken cancellationToken) =>
        Calls().ExecuteAloneAsync(_grain, (grain, token) => grain.FindByAddressAsync(address, token), isChange: false, cancellationToken);

    /// <inheritdoc cref="ISchedulingGrain.OpenInvitationAsync"/>
    public Task<GuestInvitation?> OpenInvitationAsync(GuestToken token, CancellationToken cancellationToken) =>
        Calls().ExecuteAloneAsync(_grain, (grain, stop) => grain.OpenInvitationAsync(token, stop), isChange: false, cancellationToken);

    /// <inheritdoc cref="ISchedulingGrain.RespondAsync"/>
    public Task<GuestResponseOutcome> RespondAsync(RequestId requestId, GuestToken token, GuestResponse response, CancellationToken cancellationToken) =>
        Calls().ExecuteAloneAsync(_grain, (grain, stop) => grain.RespondAsync(requestId, token, response, stop), isChange: true, cancellationToken);

    private TracedCalls Calls([CallerMemberName] string method = "") => new(_policy, method);
}
