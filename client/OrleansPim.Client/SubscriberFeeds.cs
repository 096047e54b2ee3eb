using System.Runtime.CompilerServices;
using OrleansPim.Contracts.Feeds;

namespace OrleansPim.Client;

/// <summary>Typed calls on one subscriber's secret calendar URLs, birthdays and external calendars. <see cref="SubscriberInfo.Feeds"/> lists them.</summary>
/// <remarks>Thread-safe. Throws and retries like <see cref="SubscriberClient"/>.</remarks>
public sealed class SubscriberFeeds
{
    private readonly ISubscriberGrain _grain;
    private readonly CallPolicy _policy;
    private readonly RequestIdSource _requestIds;

    internal SubscriberFeeds(ISubscriberGrain grain, CallPolicy policy, RequestIdSource requestIds) => (_grain, _policy, _requestIds) = (grain, policy, requestIds);

    /// <summary>Makes one change with a newly generated request id.</summary>
    /// <inheritdoc cref="ISubscriberGrain.ChangeFeedsAsync"/>
    public Task<RefusalReason?> ChangeAsync(DeviceId device, FeedChange change, CancellationToken cancellationToken) =>
        ChangeAsync(_requestIds.Next(), device, change, cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.ChangeFeedsAsync"/>
    public Task<RefusalReason?> ChangeAsync(RequestId requestId, DeviceId device, FeedChange change, CancellationToken cancellationToken) =>
        Calls().ExecuteAloneAsync(_grain, (grain, token) => grain.ChangeFeedsAsync(requestId, device, change, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.OpenCalendarLinkAsync"/>
    public Task<LinkedCalendar?> OpenLinkAsync(string hash, CancellationToken cancellationToken) =>
        Calls().ExecuteAloneAsync(_grain, (grain, token) => grain.OpenCalendarLinkAsync(hash, token), isChange: false, cancellationToken);

    /// <summary>Records what the service has fetched. That is the service's change, whichever device asked for the calendar.</summary>
    internal Task RecordReadingAsync(PutFeed reading, CancellationToken cancellationToken) =>
        new SubscriberFeeds(_grain, _policy.For(CallerBinding.Operator), _requestIds).ChangeAsync(DeviceId.Administration, reading, cancellationToken);

    private TracedCalls Calls([CallerMemberName] string method = "") => new(_policy, method);
}
