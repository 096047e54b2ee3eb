using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Garbage;

/// <summary>Finds the segments, indexes, snapshots and snapshot chunks that a head leads to. It reads only indexes and the roots of snapshots.</summary>
/// <remarks>The result is complete, or the call throws a <see cref="Errors.ReplicationException"/>.</remarks>
internal static class HistoryBlobs
{
    /// <summary>Returns all of them.</summary>
    public static Task<HashSet<BlobKey>> FindAsync(LedgerBlobs blobs, LedgerHead head, CancellationToken cancellationToken) =>
        FindAsync(blobs, head.Segments, head.Snapshots.Concat(head.Moments), (Known: null, Newest: head.Index), cancellationToken);

    /// <summary>Returns those that a part of a head leads to. The chain of indexes is followed from the newest to the known one.</summary>
    public static async Task<HashSet<BlobKey>> FindAsync(
        LedgerBlobs blobs,
        IEnumerable<SegmentReference> segments,
        IEnumerable<SnapshotReference> snapshots,
        (SegmentIndexReference? Known, SegmentIndexReference? Newest) indexes,
        CancellationToken cancellationToken)
    {
        var keys = KeysOf(blobs, segments).ToHashSet();

        // The reads may complete on different threads, so each has its own list.
        var found = await Task.WhenAll(snapshots.Select(snapshot => FollowAsync(blobs, snapshot, cancellationToken))
            .Append(FollowAsync(blobs, indexes.Known, indexes.Newest, cancellationToken)));
        keys.UnionWith(found.SelectMany(part => part));
        return keys;
    }

    private static IEnumerable<BlobKey> KeysOf(LedgerBlobs blobs, IEnumerable<SegmentReference> segments) => segments.Select(
        segment => PendingHistory.IsPlaceholder(segment) ? throw HeadRace.Replaced(blobs.Keys.Id) : blobs.Keys.Segment(BlobHash.Of(segment.Sha256)));

    private static async Task<List<BlobKey>> FollowAsync(LedgerBlobs blobs, SnapshotReference snapshot, CancellationToken cancellationToken)
    {
        var hash = BlobHash.Of(snapshot.Sha256);
        var root = BlobFrame.Read(BlobKind.Snapshot, SnapshotRecord.Parser, await blobs.Blobs.ReadAsync(blobs.Keys.Snapshot(hash), hash, cancellationToken));
        return [.. root.Chunks.Select(BlobHash.Of).Append(hash).Select(blobs.Keys.Snapshot)];
    }

    private static async Task<List<BlobKey>> FollowAsync(
        LedgerBlobs blobs, SegmentIndexReference? known, SegmentIndexReference? index, CancellationToken cancellationToken)
    {
        var keys = new List<BlobKey>();
        while (!Equals(index, known))
        {
            var hash = index is { IsPending: false } ? BlobHash.Of(index.Sha256) : throw HeadRace.Replaced(blobs.Keys.Id);
            var record = LedgerBlobs.ParseIndex(await blobs.Blobs.ReadAsync(blobs.Keys.Index(hash), hash, cancellationToken));
            keys.AddRange(KeysOf(blobs, record.Segments).Append(blobs.Keys.Index(hash)));
            index = record.Previous;
        }

        return keys;
    }
}
