using OrleansPim.Contracts.Feeds;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Feeds;

/// <summary>Mounts the enabled feeds (the birthday calendar and external calendars) in the subscriber's calendar home.</summary>
internal sealed class FeedProvider(BirthdayCalendars birthdays, OutsideCalendars outside) : ICollectionProvider
{
    /// <summary>How long a request for one external calendar waits for the remote server.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    public bool Serves(CollectionId id) => Feed.IsAddress(id);

    public ICollectionSource Open(SubscriberClient subscriber, SubscriberInfo info, CollectionId id)
    {
        var feeds = info.Feeds ?? throw new UnavailableException("The silo runs an older version that does not support feeds.");
        return new FeedSource(
            subscriber, id, feeds.Calendars.FirstOrDefault(feed => feed.Id == id && feed.IsOn), (feed, stop) => MakeAsync(subscriber, info, feed, Patience, stop));
    }

    public async Task<IReadOnlyList<CollectionInfo>> ListAsync(SubscriberClient subscriber, SubscriberInfo info, CancellationToken cancellationToken)
    {
        return info.Feeds is { Calendars: { Count: > 0 } feeds } ? await Task.WhenAll(feeds.Where(feed => feed.IsOn).Select(DescribeAsync)) : [];

        async Task<CollectionInfo> DescribeAsync(Feed feed)
        {
            try
            {
                return FeedSource.Describe(feed, await MakeAsync(subscriber, info, feed, OutsideCalendars.ShortPatience, cancellationToken));
            }
            catch (Exception exception) when (exception is PimException or HttpRefusal)
            {
                // One feed must not fail the listing. A request for the calendar itself returns and logs the error.
                return FeedSource.Describe(feed, null);
            }
        }
    }

    private async Task<MadeCalendar?> MakeAsync(SubscriberClient subscriber, SubscriberInfo info, Feed feed, TimeSpan patience, CancellationToken cancellationToken) =>
        feed.Source is null
            ? await birthdays.MakeAsync(subscriber, info, feed.Settings, cancellationToken)
            : (await outside.ReadAsync(subscriber, feed, patience, cancellationToken)).Copy?.Calendar;
}
