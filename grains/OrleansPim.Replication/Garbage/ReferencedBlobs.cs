using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Garbage;

/// <summary>The blobs that a head references, kept up to date while a writer commits further heads.</summary>
/// <remarks>
/// The set only grows, so it may contain more than the newest head references, but never less. A writer adds references in three ways: (1) an entry names
/// content; (2) the head names a new segment or index, and a new index names segments; (3) the head names a new snapshot, which names chunks. A truncation
/// or a restore from the vault rewrites the history instead, and ends the collection.
/// </remarks>
internal sealed class ReferencedBlobs<TState>(LedgerBlobs blobs, IEnumerable<BlobKey> found)
    where TState : class, ILedgerState<TState>
{
    private readonly HashSet<BlobKey> _keys = [.. found];

    public bool Contains(BlobKey key) => _keys.Contains(key);

    /// <summary>Adds the references of <paramref name="newer"/> that <paramref name="older"/> lacks.</summary>
    /// <param name="older">A head that is not newer than the one whose references the set contains.</param>
    /// <param name="newer">A later head.</param>
    /// <param name="entries">The entries between the two heads.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="Errors.ReplicationException">The set is incomplete, and must not be used any more.</exception>
    public async Task AdvanceAsync(LedgerHead older, LedgerHead newer, IReadOnlyList<Entry> entries, CancellationToken cancellationToken)
    {
        if (!Equals(older.Beginning, newer.Beginning))
            throw HeadRace.Replaced(blobs.Keys.Id);
        _keys.UnionWith(entries.SelectMany(TState.ContentOf).Select(blobs.Keys.Content));
        _keys.UnionWith(await HistoryBlobs.FindAsync(
            blobs, newer.Segments.Except(older.Segments), newer.Snapshots.Except(older.Snapshots), (older.Index, newer.Index), cancellationToken));
    }
}
