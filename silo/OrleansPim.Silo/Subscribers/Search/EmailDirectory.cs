using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Silo.Subscribers.Search;

/// <summary>Finds the subscribers of an email address in the <see cref="SubscriberIndex"/>.</summary>
/// <remarks>Thread-safe. Anonymous requests reach it, so a lookup is a binary search, and lookups cause at most one index round per interval.</remarks>
internal sealed class EmailDirectory(SubscriberIndex index, TimeProvider time)
{
    /// <summary>The shortest interval between two rounds.</summary>
    public static readonly TimeSpan MinimumInterval = TimeSpan.FromSeconds(10);

    /// <summary>The interval grows with the number of subscribers, so that rounds list this many a second on average.</summary>
    private const int SubscribersPerSecond = 1_000;

    private readonly Lock _gate = new();
    private volatile Round _last = new(new EmailTable(new IndexView([], WholeAt: null)), IsComplete: false, EndedAt: 0, MinimumInterval);
    private Task? _refresh;

    /// <inheritdoc cref="IEmailDirectoryGrain.FindAsync"/>
    public async Task<IReadOnlyList<SubscriberId>> FindAsync(string address, CancellationToken cancellationToken)
    {
        try
        {
            await RefreshIfDueAsync().WaitAsync(SubscriberSearch.Patience, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            // The previous table answers while the round continues.
        }

        var (table, isComplete, endedAt, interval) = _last;
        var found = table.Find(address);
        return found.Count > 0 || (isComplete && time.GetElapsedTime(endedAt) < 2 * interval)
            ? found
            : throw new UnavailableException("The directory of email addresses is incomplete or outdated.");
    }

    private Task RefreshIfDueAsync()
    {
        lock (_gate)
        {
            if (_refresh is null || (_refresh.IsCompleted && time.GetElapsedTime(_last.EndedAt) >= _last.Interval))
                _refresh = RefreshAsync();
            return _refresh;
        }
    }

    private async Task RefreshAsync()
    {
        // The round and the sort leave the grain's scheduler, so that the grain answers meanwhile.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var (table, isComplete) = (_last.Table, false);
        try
        {
            await index.FollowAsync(time.GetTimestamp(), CancellationToken.None);
            var view = index.View;
            (table, isComplete) = (new EmailTable(view), view.WholeAt is not null);
        }
        finally
        {
            // A failed round starts an interval too.
            var interval = TimeSpan.FromSeconds(Math.Max(MinimumInterval.TotalSeconds, index.View.Count / (double)SubscribersPerSecond));
            _last = new Round(table, isComplete, time.GetTimestamp(), interval);
        }
    }

    private sealed record Round(EmailTable Table, bool IsComplete, long EndedAt, TimeSpan Interval);
}

/// <summary>The entries of an index that have an address, sorted by <see cref="IndexEntry.EmailKey"/>. Immutable.</summary>
internal sealed class EmailTable
{
    private readonly IndexEntry[] _entries;
    private readonly int[] _keys;

    public EmailTable(IndexView view)
    {
        _entries = view.Parts.SelectMany(part => part).Where(entry => entry.EmailKey != IndexEntry.NoEmail).ToArray();
        _keys = Array.ConvertAll(_entries, entry => entry.EmailKey);
        Array.Sort(_keys, _entries);
    }

    /// <summary>The first subscribers of an address, by rank.</summary>
    public List<SubscriberId> Find(string address)
    {
        // No key has the rank 0, so the search for a hash always ends just before its first entry.
        var hash = IndexEntry.HashOf(address);
        return
        [
            .. _entries.Skip(~Array.BinarySearch(_keys, hash)).TakeWhile(entry => (entry.EmailKey & ~IndexEntry.RankBits) == hash)
                .Take(IEmailDirectoryGrain.MaximumResults).Select(entry => SubscriberId.Parse(entry.Id)),
        ];
    }
}

/// <summary>Gives all gateways of a cluster the <see cref="EmailDirectory"/> of one silo.</summary>
internal sealed class EmailDirectoryGrain(EmailDirectory directory) : Grain, IEmailDirectoryGrain
{
    /// <inheritdoc/>
    public Task<IReadOnlyList<SubscriberId>> FindAsync(string address, CancellationToken cancellationToken)
    {
        // A new activation on another silo would build a second index.
        DelayDeactivation(TimeSpan.FromDays(30));
        return directory.FindAsync(address, cancellationToken);
    }
}
