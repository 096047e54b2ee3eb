using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Figures;

/// <summary>Tracks the blobs that one region is known to be missing, and since when.</summary>
/// <remarks>
/// The scrubber checks these blobs by name, and decides what to repair by reading the stores. This type is thread-safe. Times are timestamps of the process's
/// <see cref="TimeProvider"/>.
/// </remarks>
public sealed class MissedWrites
{
    /// <summary>The maximum number of blobs tracked. Beyond it, the statistics are lower bounds.</summary>
    public const int MaximumCount = 10_000;

    /// <summary>The key of the scrub's own progress. It holds only hints, so a region that lacks it is not incomplete, and it is never tracked.</summary>
    internal static readonly BlobKey ScrubProgress = new("cluster/scrub");

    private readonly Lock _gate = new();
    private readonly Dictionary<BlobKey, long> _since = [];
    private volatile int _count;

    /// <summary>Gets the number of blobs that the region is known to be missing.</summary>
    public int Count => _count;

    /// <summary>Gets the timestamp of the oldest missed write, or <see langword="null"/> if nothing is missing.</summary>
    public long? Oldest
    {
        get
        {
            lock (_gate)
                return _since.Count == 0 ? null : _since.Values.Min();
        }
    }

    /// <summary>Gets the ledgers that have data missing in this region.</summary>
    public IReadOnlySet<string> Ledgers
    {
        get
        {
            lock (_gate)
                return _since.Keys.Select(LedgerOf).Where(ledger => ledger.Length > 0).ToHashSet(StringComparer.Ordinal);
        }
    }

    /// <summary>The keys of the missing blobs.</summary>
    internal IReadOnlyList<BlobKey> Keys
    {
        get
        {
            lock (_gate)
                return [.. _since.Keys];
        }
    }

    /// <summary>Returns the ledgers with a blob that has been missing since before a time.</summary>
    /// <param name="timestamp">The time.</param>
    internal IReadOnlySet<string> LedgersBefore(long timestamp)
    {
        lock (_gate)
            return _since.Where(missing => missing.Value < timestamp).Select(missing => LedgerOf(missing.Key)).Where(ledger => ledger.Length > 0).ToHashSet(StringComparer.Ordinal);
    }

    /// <summary>Records a missed write. A blob that is already missing keeps its earlier timestamp.</summary>
    internal void Add(BlobKey key, long now)
    {
        lock (_gate)
        {
            if (_since.Count < MaximumCount && key != ScrubProgress)
                _since.TryAdd(key, now);
            _count = _since.Count;
        }
    }

    /// <summary>Records that the region now has the blob.</summary>
    internal void Remove(BlobKey key)
    {
        // This runs with every delivery, and nearly always nothing is missing.
        if (_count == 0)
            return;
        lock (_gate)
        {
            _since.Remove(key);
            _count = _since.Count;
        }
    }

    /// <summary>Drops the misses up to <paramref name="timestamp"/>, at which a completed scrub or rebuild began.</summary>
    internal void ForgetUntil(long timestamp)
    {
        lock (_gate)
        {
            foreach (var (key, _) in _since.Where(missing => missing.Value <= timestamp).ToList())
                _since.Remove(key);
            _count = _since.Count;
        }
    }

    // Keys are "kind/ledger" and "kind/ledger/hash"; the configuration, which is of no ledger, has no slash.
    private static string LedgerOf(BlobKey key)
    {
        var parts = key.Value.Split('/');
        return parts.Length > 1 ? parts[1] : string.Empty;
    }
}
