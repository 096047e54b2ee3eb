using OrleansPim.Replication.Regions;

namespace OrleansPim.Replication.Figures;

/// <summary>Provides this process's statistics across all regions.</summary>
/// <remarks>This type is thread-safe.</remarks>
/// <param name="regions">The regions.</param>
public sealed class ReplicationFigures(RegionSet regions)
{
    /// <summary>
    /// Gets the number of ledgers whose latest head, or a blob that it references, is not in every region. Only failed writes of this process are counted,
    /// until a later delivery or scrub follows them.
    /// </summary>
    public int UnderReplicated => MissingRegions(static missed => missed.Ledgers).Count;

    /// <summary>
    /// Gets the number of under-replicated ledgers that are in fewer regions than a quorum, because of an unacknowledged write in flight or a second loss.
    /// </summary>
    public int BelowQuorum => CountBelowQuorum(static missed => missed.Ledgers);

    /// <summary>
    /// Returns the number of ledgers that have been below quorum for <see cref="Settling"/>. Shorter periods are normal when two writers alternate.
    /// </summary>
    public int StayingBelowQuorum(TimeProvider time)
    {
        var before = time.GetTimestamp() - (long)(Settling.TotalSeconds * time.TimestampFrequency);
        return CountBelowQuorum(missed => missed.LedgersBefore(before));
    }

    /// <summary>The maximum time until the outcome of a write in flight is known: 15 s.</summary>
    public static readonly TimeSpan Settling = TimeSpan.FromSeconds(15);

    /// <summary>Gets the number of replicas that are known to be missing data.</summary>
    public long RepairQueueLength => regions.Widest.Regions.Sum(region => (long)region.Figures.Missed.Count);

    /// <summary>Returns the age of the oldest pending repair, or zero if there is none.</summary>
    public TimeSpan OldestRepair(TimeProvider time)
    {
        var oldest = regions.Widest.Regions.Min(region => region.Figures.Missed.Oldest);
        return oldest is { } since ? time.GetElapsedTime(since) : TimeSpan.Zero;
    }

    private int CountBelowQuorum(Func<MissedWrites, IReadOnlySet<string>> ledgersOf) =>
        MissingRegions(ledgersOf).Values.Count(missing => regions.Quorum.Replicas - missing < regions.Quorum.Size);

    // A quarantined store counts as missing the ledger, because its data is not trusted.
    private Dictionary<string, int> MissingRegions(Func<MissedWrites, IReadOnlySet<string>> ledgersOf)
    {
        var missing = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var region in regions.Widest.Regions)
        {
            foreach (var ledger in ledgersOf(region.Figures.Missed))
                missing[ledger] = missing.GetValueOrDefault(ledger) + 1;
        }

        var distrusted = regions.Widest.Regions.Where(region => region.Standing.IsQuarantined).Select(region => ledgersOf(region.Figures.Missed)).ToList();
        foreach (var ledger in missing.Keys.ToList())
            missing[ledger] += distrusted.Count(ledgers => !ledgers.Contains(ledger));
        return missing;
    }
}
