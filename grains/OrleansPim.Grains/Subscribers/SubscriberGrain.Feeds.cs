using OrleansPim.Contracts.Feeds;
using OrleansPim.Grains.Feeds;
using OrleansPim.Grains.Items;

namespace OrleansPim.Grains.Subscribers;

// The calls about secret links, birthdays and outside calendars.
internal sealed partial class SubscriberGrain
{
    private LinkReaders LinkReaders => field ??= new LinkReaders(_ledger, _changes);

    /// <inheritdoc/>
    public Task<RefusalReason?> ChangeFeedsAsync(RequestId requestId, DeviceId device, FeedChange change, CancellationToken cancellationToken)
    {
        ChangeRules.Check(requestId, device);
        FeedDecider.Check(change);
        return _changes.RunAsync(requestId, device, (state, time) => FeedDecider.Decide(state, requestId, device, change, time), cancellationToken);
    }

    /// <inheritdoc/>
    public Task<LinkedCalendar?> OpenCalendarLinkAsync(string hash, CancellationToken cancellationToken) => LinkReaders.OpenAsync(hash, cancellationToken);
}
