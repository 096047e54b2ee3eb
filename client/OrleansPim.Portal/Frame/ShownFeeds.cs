using OrleansPim.Contracts.Feeds;
using OrleansPim.Gateway.Feeds;

namespace OrleansPim.Portal.Frame;

/// <summary>Finds the external calendars that pages show beside the subscriber's own. Birthdays come from the contacts instead.</summary>
internal sealed class ShownFeeds(OutsideCalendars outside)
{
    /// <summary>How long a page waits for a site.</summary>
    private static readonly TimeSpan FeedTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>Costs no call where there are none.</summary>
    public Task<ShownFeed[]> FindAsync(Visit visit) =>
        Task.WhenAll((visit.Info.Feeds?.Calendars ?? []).Where(feed => feed is { IsOn: true, Source: not null }).Select(feed => FindAsync(visit, feed)));

    private async Task<ShownFeed> FindAsync(Visit visit, Feed feed)
    {
        var made = await TryReadAsync(visit, feed);

        // Its sequence never changes, so to the digests each state is another collection.
        var collection = FeedSource.Describe(feed, made) with { CreatedSequence = made is null ? 0 : BitConverter.ToInt64(made.Tag.ToByteArray()) };
        return new ShownFeed(collection, new FeedSource(visit.Subscriber, feed.Id, feed, (_, _) => Task.FromResult(made)));
    }

    private async Task<MadeCalendar?> TryReadAsync(Visit visit, Feed feed)
    {
        try
        {
            return (await outside.ReadAsync(visit.Subscriber, feed, FeedTimeout, visit.Cancellation)).Copy?.Calendar;
        }
        catch (PimException)
        {
            // The page says that it is left out.
            return null;
        }
    }
}

/// <summary>The version of an external calendar that one page shows.</summary>
internal sealed record ShownFeed(CollectionInfo Collection, ICollectionSource Source)
{
    /// <summary>Whether its events are not to be had now.</summary>
    public bool IsAway => Collection.Origin?.Epoch is null;
}
