using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger.Format;

namespace OrleansPim.Replication.Ledger.Upkeep;

/// <summary>Moves a head's tail into a segment (a fold). It runs off the commit path: its blobs have no effect until a head references them.</summary>
internal static class SegmentFolding
{
    /// <summary>How many segments that a snapshot covers gather in the head before an index takes them over.</summary>
    /// <remarks>The number is small because each commit rewrites these references, and above one because each index is a blob.</remarks>
    public const int IndexRun = 8;

    /// <summary>Folds the whole tail of <paramref name="head"/>, which may grow meanwhile.</summary>
    /// <exception cref="Errors.ReplicationException">Nothing changed; try again.</exception>
    public static Task<Fold> FoldAsync(LedgerBlobs blobs, LedgerHead head, CancellationToken cancellationToken) =>
        FoldAsync(blobs, head, mergesEagerly: false, cancellationToken);

    /// <summary>The same, optionally with <see cref="SegmentMerge.ChooseEagerly"/>.</summary>
    /// <inheritdoc cref="FoldAsync(LedgerBlobs, LedgerHead, CancellationToken)"/>
    public static async Task<Fold> FoldAsync(LedgerBlobs blobs, LedgerHead head, bool mergesEagerly, CancellationToken cancellationToken)
    {
        // Only segments that a snapshot covers go to an index, so that opening a ledger never needs an index.
        var covered = head.Snapshots.Count > 0 ? head.Snapshots[^1].Sequence : 0;
        var indexed = head.Segments.TakeWhile(segment => segment.LastSequence <= covered).ToArray();
        var fresh = head.Segments.Skip(indexed.Length).ToArray();
        long[] lengths = [.. fresh.Select(segment => segment.Length)];
        var merged = fresh.TakeLast(mergesEagerly ? SegmentMerge.ChooseEagerly(lengths, head.TailLength) : SegmentMerge.Choose(lengths, head.TailLength))
            .ToArray();
        SegmentReference segment;
        try
        {
            segment = await blobs.WriteSegmentAsync(merged, head.Tail, head.Chain, cancellationToken);
        }
        catch (CorruptReplicasException) when (merged.Length > 0)
        {
            // An older segment is lost: that costs a part of the past, and must not keep newer entries from being stored.
            merged = [];
            segment = await blobs.WriteSegmentAsync(merged, head.Tail, head.Chain, cancellationToken);
        }

        return indexed.Length < IndexRun
            ? new Fold(segment, merged.Length, Index: null, IndexedSegments: 0)
            : new Fold(segment, merged.Length, await blobs.WriteIndexAsync(head.Index, indexed, cancellationToken), indexed.Length);
    }
}

/// <summary>The result of a fold, to be applied to the next head. Every blob that it references is on a quorum.</summary>
/// <param name="Segment">The segment that ends with the newest moved entry.</param>
/// <param name="MergedSegments">How many of the newest segments it takes the place of.</param>
/// <param name="Index">Names segments that the head drops; <see langword="null"/> if it drops none.</param>
/// <param name="IndexedSegments">How many of the oldest segments the head drops.</param>
internal sealed record Fold(SegmentReference Segment, int MergedSegments, SegmentIndexReference? Index, int IndexedSegments);

/// <summary>Decides which of the newest segments are merged with a run of entries that leaves the tail. Pure.</summary>
/// <remarks>
/// Size-tiered, as log-structured merge trees do it (O'Neil et al., "The Log-Structured Merge-Tree", 1996): a segment is merged
/// once enough of its size have gathered, so an entry is rewritten O(log n) times and O(log n) small segments remain. Only segments that no snapshot covers are
/// merged, and a small state gets its next snapshot before enough small segments have gathered. So most busy subscribers never have an entry rewritten. That
/// matters because the disk limits a busy node's commit rate.
/// </remarks>
internal static class SegmentMerge
{
    /// <summary>How many small segments become one.</summary>
    public const int SmallFanIn = 24;

    /// <summary>How many merged segments become one of the next tier.</summary>
    public const int FanIn = 4;

    /// <summary>A segment of this length is not merged any more, in bytes; below the longest blob.</summary>
    public const int MaximumLength = 3 * 1024 * 1024;

    /// <summary>An eager merge stops at this length, in bytes, because each fold writes the whole segment again.</summary>
    public const int EagerLength = 128 * 1024;

    /// <summary>The first tier, in bytes: no longer than a full tail.</summary>
    private const int SmallestTier = 64 * 1024;

    /// <summary>How many of the newest segments to merge with the run.</summary>
    /// <param name="lengths">The lengths of the segments that no snapshot covers, oldest first.</param>
    /// <param name="runLength">The run's length.</param>
    public static int Choose(IReadOnlyList<long> lengths, long runLength)
    {
        var merged = 0;
        var total = runLength;
        while (true)
        {
            var tier = Tier(total);
            var peers = 0;
            var length = total;
            for (var i = lengths.Count - 1 - merged; i >= 0 && Tier(lengths[i]) <= tier && length + lengths[i] <= MaximumLength; i--)
            {
                length += lengths[i];
                peers++;
            }

            if (peers < (tier == 0 ? SmallFanIn : FanIn) - 1)
                return merged;
            merged += peers;
            total = length;
        }
    }

    /// <summary>The same for a ledger that is opened far more often than it is folded: all short segments become one, which an opening reads at once.</summary>
    /// <inheritdoc cref="Choose"/>
    public static int ChooseEagerly(IReadOnlyList<long> lengths, long runLength)
    {
        var total = runLength;
        return Math.Max(Choose(lengths, runLength), lengths.Reverse().TakeWhile(length => (total += length) <= EagerLength).Count());
    }

    private static int Tier(long length)
    {
        var tier = 0;
        for (var limit = (long)SmallestTier; length >= limit; limit *= FanIn)
            tier++;
        return tier;
    }
}
