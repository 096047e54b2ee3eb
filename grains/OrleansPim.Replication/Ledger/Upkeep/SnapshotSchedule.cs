using OrleansPim.Replication.Ledger.Format;

namespace OrleansPim.Replication.Ledger.Upkeep;

/// <summary>Decides when a snapshot is written, and which one a full head drops. Pure.</summary>
internal static class SnapshotSchedule
{
    /// <summary>A packed snapshot takes about a fifth of the bytes and keeps replay out of every opening, so it pays this much earlier.</summary>
    private const int MinimumDivisor = 8, LengthDivisor = 16;

    /// <summary>A snapshot is not replaced to save fewer bytes than this.</summary>
    private const int MinimumSaving = 64 * 1024;

    /// <summary>Whether one is due whatever the load.</summary>
    public static bool IsDue(LedgerHead head, LedgerOptions options) =>
        head.ReplayLength > Math.Max(options.MinimumReplayLength, head.Snapshots is [.., var newest] ? newest.Length : 0);

    /// <summary>Whether a state has shrunk so much that a new snapshot makes opening it cheaper. Deletions are too short to make one due otherwise.</summary>
    /// <param name="before">The length of the state at the last snapshot, in bytes.</param>
    /// <param name="now">Its length now.</param>
    public static bool HasShrunk(long before, long now) => before - (before / 5) - MinimumSaving > now;

    /// <summary>Whether a ledger that is idle writes a packed one.</summary>
    public static bool IsPackingDue(LedgerHead head, LedgerOptions options)
    {
        // The replay length includes the whole tail, also where a snapshot covers it.
        var minimum = Math.Max(options.MinimumReplayLength / MinimumDivisor, 2L * options.TailSoftLimit);
        return head.Snapshots is [.., var newest]
            ? !newest.IsPacked || (newest.Sequence < head.Sequence && head.ReplayLength > Math.Max(minimum, newest.Length / LengthDivisor))
            : head.ReplayLength > minimum;
    }

    /// <summary>The position of the snapshot to drop.</summary>
    /// <param name="snapshots">Oldest first, one too many.</param>
    /// <param name="keepsFirst">Whether the history begins with the oldest.</param>
    /// <remarks>
    /// Packed snapshots follow each other closely: the newest few would cover only months, and older states would be replayed from the first entry.
    /// So the one is dropped that leaves the smallest gap for its age, and gaps grow with age. The newest two always stay.
    /// </remarks>
    public static int ChooseDropped(IReadOnlyList<SnapshotReference> snapshots, bool keepsFirst)
    {
        var first = keepsFirst ? 1 : 0;
        return snapshots[^1].IsPacked ? Enumerable.Range(first, snapshots.Count - 2 - first).MinBy(RelativeGap) : first;

        double RelativeGap(int position)
        {
            var before = position > 0 ? snapshots[position - 1].Sequence : 0;
            return (snapshots[position + 1].Sequence - before) / (double)Math.Max(1, snapshots[^1].Sequence - before);
        }
    }
}
