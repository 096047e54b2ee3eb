using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Scrubbing;

/// <summary>Repairs the keys that regions are known to have missed, without listing anything.</summary>
/// <remarks>One call at a time.</remarks>
internal sealed class MissedWriteRepair(RegionSet regions, RepairContext context)
{
    /// <summary>How long a missing key is left to its leader's lane before it is repaired here. A lane may wait indefinitely to fill a hole.</summary>
    private static readonly TimeSpan LaneTime = TimeSpan.FromMinutes(1);

    private readonly RetryGap _gap = new(context.Clock, afterSuccess: TimeSpan.Zero);

    /// <summary>Repairs what is queued, unless the last attempt failed a short time ago.</summary>
    /// <returns>The number of blobs repaired, or <see langword="null"/> if nothing was due.</returns>
    public async Task<long?> RunIfDueAsync(IReadOnlyList<Region> usable, CancellationToken cancellationToken) =>
        _gap.HasPassed ? await RunAsync(usable, cancellationToken) : null;

    /// <summary>Repairs what is queued.</summary>
    /// <returns>The number of blobs repaired, or <see langword="null"/> if nothing was queued.</returns>
    public async Task<long?> RunAsync(IReadOnlyList<Region> usable, CancellationToken cancellationToken)
    {
        var due = usable.Where(region => region.Repairs.Peek().Keys.Count > 0 || IsLongMissing(region)).ToList();
        if (due.Count == 0)
            return null;
        due.ForEach(static region => region.QueueMissedWrites());
        var queued = due.ToDictionary(region => region, region => region.Repairs.Peek());
        var stores = new ComparedStores(usable, context);
        var isRepaired = false;
        try
        {
            var repaired = await RepairAsync(stores, queued.ToDictionary(queue => queue.Key, queue => queue.Value.Keys), cancellationToken);
            var complete = stores.Answering.Count() >= regions.Quorum.Size ? due.FindAll(stores.HasCompleted) : [];
            foreach (var region in complete)
                Complete(region, queued[region].Keys, queued[region].Ticket);

            // Only a comparison reports undecided registers to operators.
            foreach (var region in usable.Where(region => stores.UndecidedIn(region).Count > 0 && region.Figures.Undecided.Count == 0))
                region.Repairs.RequestComparison();
            isRepaired = complete.Count == due.Count;
            return repaired;
        }
        finally
        {
            _gap.End(isRepaired);
        }
    }

    private bool IsLongMissing(Region region) => region.Figures.Missed.Oldest is { } since && context.Clock.ElapsedSince(since) >= LaneTime;

    private async Task<long> RepairAsync(ComparedStores stores, Dictionary<Region, IReadOnlyList<BlobKey>> missed, CancellationToken cancellationToken)
    {
        var copied = 0L;
        foreach (var (region, keys) in missed)
        {
            var before = region.Figures.Repairs[RepairReason.Scrub];
            await stores.ForEachAsync(
                keys.Where(key => BlobCatalog.MethodOf(key) == RepairMethod.Immutable).TakeWhile(_ => stores.Answering.Contains(region)),
                key => stores.CompleteAsync(regions, region, key, cancellationToken),
                cancellationToken);
            copied += region.Figures.Repairs[RepairReason.Scrub] - before;
        }

        var registers = missed.Where(queue => stores.Answering.Contains(queue.Key)).SelectMany(queue => queue.Value)
            .Where(key => BlobCatalog.MethodOf(key) == RepairMethod.Register).Distinct();
        var laggards = new LaggardSearch(regions, stores, context);
        await laggards.CompareAsync([.. registers], cancellationToken);
        await laggards.SettleAsync(cancellationToken);
        return copied + laggards.Found;
    }

    private static void Complete(Region region, IReadOnlyList<BlobKey> keys, long ticket)
    {
        region.Repairs.CompleteKeys(ticket);
        foreach (var key in keys.Except(region.Repairs.Peek().Keys))
            region.Figures.Missed.Remove(key);
    }
}

/// <summary>The pause between two attempts, which doubles with every failure.</summary>
/// <param name="clock">The clock.</param>
/// <param name="afterSuccess">The pause after an attempt that succeeded.</param>
internal sealed class RetryGap(ReplicaClock clock, TimeSpan afterSuccess)
{
    private static readonly TimeSpan AfterFirstFailure = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Maximum = TimeSpan.FromMinutes(10);

    private long? _endedAt;
    private TimeSpan _gap;

    /// <summary>Whether the next attempt may start.</summary>
    public bool HasPassed => _endedAt is not { } end || clock.ElapsedSince(end) >= _gap;

    /// <summary>Records the end of an attempt.</summary>
    public void End(bool hasSucceeded)
    {
        _endedAt = clock.Timestamp;
        _gap = hasSucceeded ? afterSuccess : TimeSpan.FromTicks(Math.Clamp(2 * Math.Max(_gap.Ticks, afterSuccess.Ticks), AfterFirstFailure.Ticks, Maximum.Ticks));
    }
}
