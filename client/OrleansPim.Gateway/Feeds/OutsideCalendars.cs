using OrleansPim.Client.Checks;
using OrleansPim.Contracts.Feeds;

namespace OrleansPim.Gateway.Feeds;

/// <summary>Caches the last good copy of each external calendar for all subscribers with its URL, and refreshes a stale copy on request.</summary>
/// <remarks>
/// The ledger records the hash and time of the newest fetch (a reading). A gateway with an older copy fetches again, or serves no copy.
/// A reading without events is never recorded, so a feed has a recorded reading exactly if devices may have seen its events.
/// Thread-safe; one for a process.
/// </remarks>
internal sealed class OutsideCalendars(FeedFetcher fetcher, FeedMemory memory, TimeProvider time)
{
    /// <summary>How long a listing of several calendars waits for one remote server.</summary>
    public static readonly TimeSpan ShortPatience = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan Usual = TimeSpan.FromHours(1), Longest = TimeSpan.FromDays(1);

    // The retry delay after a failure, and the minimum time between two recorded readings. Without that minimum, a server whose every response
    // differs would make gateways invalidate each other's copies all the time.
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(5);

    private readonly Dictionary<string, Task<FeedState>> _running = [];

    /// <summary>Returns a feed's state, after a fetch if one is due. A fetch that exceeds the timeout continues for the next request.</summary>
    public async Task<FeedState> ReadAsync(SubscriberClient subscriber, Feed feed, TimeSpan patience, CancellationToken cancellationToken)
    {
        RequestTrial.Exclude();
        var (address, keepsReminders) = (new Uri(feed.Source!), feed.Settings.KeepsReminders);
        var state = For(feed, memory.Find<FeedState>(subscriber.Id, KeyOf(address, keepsReminders)) ?? new FeedState(null, null, DateTimeOffset.UnixEpoch));
        try
        {
            if (IsDue(state, feed, time.GetUtcNow()))
                state = For(feed, await FetchAsync(subscriber.Id, address, keepsReminders).WaitAsync(patience, time, cancellationToken));
        }
        catch (TimeoutException)
        {
            // The cached copy is used instead.
        }

        if (IsBehind(state, feed))
            return state with { Copy = null };
        await TellAsync(subscriber, feed, state.Copy, Pause, cancellationToken);
        return state;
    }

    /// <summary>Fetches a feed now and records the reading, so that other gateways refresh their copies too.</summary>
    public async Task<FeedState> ReadNowAsync(SubscriberClient subscriber, Feed feed, CancellationToken cancellationToken)
    {
        var state = For(feed, await FetchAsync(subscriber.Id, new Uri(feed.Source!), feed.Settings.KeepsReminders).WaitAsync(cancellationToken));
        await TellAsync(subscriber, feed, state.Copy, TimeSpan.Zero, cancellationToken);
        return state;
    }

    /// <summary>Fetches a URL, or joins the fetch that is in progress.</summary>
    public Task<FeedState> FetchAsync(SubscriberId user, Uri address, bool keepsReminders)
    {
        RequestTrial.Exclude();
        var key = KeyOf(address, keepsReminders);
        lock (_running)
            return _running.TryGetValue(key, out var running) ? running : _running[key] = RunAsync();

        async Task<FeedState> RunAsync()
        {
            // The task must be added to _running before it removes itself.
            await Task.Yield();
            try
            {
                var former = memory.Find<FeedState>(user, key)?.Copy;
                var state = await fetcher.FetchAsync(address, keepsReminders, former);
                if (!memory.Fits(BytesOf(key, state)))
                    state = new FeedState(former, FeedTrouble.NoRoom, state.TriedAt);
                return memory.Keep(user, key, state, BytesOf(key, state), Dropped);
            }
            finally
            {
                lock (_running)
                    _running.Remove(key);
            }
        }
    }

    /// <summary>Whether the feed must be fetched again.</summary>
    public static bool IsDue(FeedState state, Feed feed, DateTimeOffset now)
    {
        var interval = state.Trouble is not null || state.Copy is null ? Pause
            : feed.Settings.Minutes is { } minutes ? TimeSpan.FromMinutes(minutes)
            : TimeSpan.FromTicks(Math.Clamp(state.Copy.Interval?.Ticks ?? 0, Usual.Ticks, Longest.Ticks));
        return now - state.TriedAt >= interval * state.Spread || (state.TriedAt < feed.Reading?.At && (state.Copy is null || IsBehind(state, feed)));
    }

    // An empty copy is shown only to a subscriber whose feed has never had events.
    private static FeedState For(Feed feed, FeedState state) =>
        state.Copy is { IsEmpty: true } && feed.Reading is not null ? state with { Copy = null, Trouble = state.Trouble ?? FeedTrouble.Empty } : state;

    // An evicted copy counts as a failed attempt, so that calendars which do not fit in memory together are not fetched at each request.
    private FeedState Dropped() => new(null, FeedTrouble.NoRoom, time.GetUtcNow());

    private static long BytesOf(string key, FeedState state) => (sizeof(char) * key.Length) + (state.Copy?.Calendar.Bytes ?? 0);

    private static bool IsBehind(FeedState state, Feed feed) =>
        state.Copy is { } copy && feed.Reading is { } newest && copy.Calendar.Tag != newest.Tag && copy.ReadAt < newest.At;

    private static string KeyOf(Uri address, bool keepsReminders) => $"{keepsReminders} {address.AbsoluteUri}";

    // Records a reading in the ledger. An unchanged calendar is recorded once a day, so that "last read" survives a gateway restart.
    private static async Task TellAsync(SubscriberClient subscriber, Feed feed, FeedCopy? copy, TimeSpan pause, CancellationToken cancellationToken)
    {
        if (copy is not { IsEmpty: false } || (feed.Reading is { } known && copy.ReadAt - known.At <= (copy.Calendar.Tag == known.Tag ? Longest : pause)))
            return;
        var put = new PutFeed { Id = feed.Id, Reading = new FeedReading(copy.Calendar.Tag, copy.ReadAt) };
        await subscriber.Feeds.RecordReadingAsync(put, cancellationToken);
    }
}
