using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Ledger.Upkeep;

namespace OrleansPim.Replication.Garbage;

/// <summary>Removes the entries before a snapshot from successive heads of one ledger.</summary>
/// <param name="blobs">The ledger's blobs.</param>
/// <param name="kept">The snapshots of the moments to keep, and then that of the new beginning.</param>
/// <remarks>It reuses the blobs that it wrote for an earlier head, so a retry usually needs no request, and can win against a writer.</remarks>
internal sealed class HistoryCut(LedgerBlobs blobs, IReadOnlyList<SnapshotReference> kept)
{
    /// <summary>The number of segments in one index, which makes about 50 KiB.</summary>
    private const int SegmentsPerIndex = 500;

    // Lists the kept segments up to its last sequence. A segment in an index is never merged, so this stays valid for later heads.
    private SegmentIndexReference? _index;
    private (SegmentReference Whole, SegmentReference Kept)? _first;

    /// <summary>Returns the head without the older entries. All blobs that it references are on a quorum.</summary>
    /// <exception cref="Errors.ReplicationException">A blob cannot be read or written.</exception>
    public async Task<LedgerHead> ApplyAsync(LedgerHead head, CancellationToken cancellationToken)
    {
        var beginning = kept[^1];
        head = await PendingHistory.EnsureSegmentAsync(blobs, head, cancellationToken);
        if (beginning.Sequence >= head.TailStart)
            head = head.With(await SegmentFolding.FoldAsync(blobs, head, cancellationToken));

        // At least one entry stays in a segment: it proves that there is no gap before the tail.
        var first = _index is null ? Math.Min(beginning.Sequence + 1, head.TailStart - 1) : _index.LastSequence + 1;
        var segments = (await blobs.FindSegmentsAsync(head, first - 1, cancellationToken)).ToArray();
        if (segments[0].FirstSequence < first)
            segments[0] = await CutAsync(segments[0], first, cancellationToken);

        var indexed = segments.TakeWhile(segment => segment.LastSequence < head.Segments[0].FirstSequence).ToArray();
        foreach (var run in indexed.Chunk(SegmentsPerIndex))
            _index = await blobs.WriteIndexAsync(_index, run, cancellationToken);
        return head.BeginningWith(beginning, _index, segments[indexed.Length..], kept.SkipLast(1));
    }

    private async Task<SegmentReference> CutAsync(SegmentReference whole, long first, CancellationToken cancellationToken)
    {
        if (_first is { } known && known.Whole.Equals(whole) && known.Kept.FirstSequence == first)
            return known.Kept;
        var entries = await blobs.ReadSegmentAsync(whole, cancellationToken);
        var end = new EntryChain(whole.LastSequence, BlobHash.Of(whole.LastHash));
        _first = (whole, await blobs.WriteSegmentAsync([], [.. entries.Skip((int)(first - whole.FirstSequence))], end, cancellationToken));
        return _first.Value.Kept;
    }
}
