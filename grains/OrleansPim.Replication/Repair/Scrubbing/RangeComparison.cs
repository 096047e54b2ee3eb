using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Progress;
using OrleansPim.Replication.Repair.Wire;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Scrubbing;

/// <summary>Compares the key ranges that are due, one step at a time, and records the results in the shared progress.</summary>
/// <remarks>One call at a time; <see cref="IsCompared"/>, <see cref="FindCompared"/> and the properties may be used from any thread.</remarks>
internal sealed class RangeComparison(RegionSet regions, RepairContext context, SharedProgress progress, SupervisorOptions options)
{
    private RegisterMemory? _memory;
    private HashSet<Region> _wereCompared = [];
    private volatile Scrub? _whole;

    /// <summary>The number of blobs in the fullest region, as far as it has been compared.</summary>
    public long Blobs => progress.State.Comparison.Sum(range => Math.Clamp(range.Blobs, 0, int.MaxValue));

    /// <summary>The replicas that a running <see cref="RunAsync"/> has reached; otherwise 0.</summary>
    public long ReplicasReached => _whole?.Replicas ?? 0;

    /// <summary>Whether every range of a region was compared after its last outage or rebuild, and after the last crash of a silo.</summary>
    public bool IsCompared(Region region)
    {
        var state = progress.State;
        var stamp = StampOf(state, region);
        return state.Comparison.All(range => ResultOf(range, region)?.Stamp == stamp);
    }

    /// <summary>Returns the blobs of the ranges that need no further comparison in a region, and the time since the first of them was begun.</summary>
    public (long Blobs, TimeSpan Elapsed) FindCompared(Region region)
    {
        var state = progress.State;
        var stamp = StampOf(state, region);
        var compared = state.Comparison.Where(range => ResultOf(range, region)?.Stamp == stamp).ToList();
        var elapsed = compared.Select(range => progress.AgeOf(ResultOf(range, region))).Where(age => age < TimeSpan.MaxValue).DefaultIfEmpty().Max();
        return (compared.Sum(range => Math.Clamp(range.Blobs, 0, int.MaxValue)), elapsed);
    }

    /// <summary>Makes all ranges due, on every silo, for the regions whose repair queues request a comparison.</summary>
    public async Task ScheduleRequestedAsync(IReadOnlyList<Region> usable, CancellationToken cancellationToken)
    {
        var requests = usable.Select(region => (Region: region, Ticket: region.Repairs.Comparison)).Where(request => request.Ticket is not null).ToList();
        if (requests.Count == 0)
            return;
        await progress.ChangeAsync(state => requests.ForEach(request => state.RegionSalts[request.Region.Name.Value] = progress.NewSalt()), cancellationToken);
        requests.ForEach(static request => request.Region.Repairs.CompleteComparison(request.Ticket!.Value));
    }

    /// <summary>Compares a part of the first range that is due and free.</summary>
    /// <param name="usable">The regions that respond and vote.</param>
    /// <param name="after">Ranges that start before this key are skipped, so that a range that fails is attempted once in a sweep.</param>
    /// <param name="cancellationToken">Cancels the step.</param>
    /// <returns><see langword="null"/> if there is no such range.</returns>
    public async Task<ComparisonStep?> StepAsync(IReadOnlyList<Region> usable, BlobKey? after, CancellationToken cancellationToken)
    {
        var claim = await progress.ClaimAsync(
            static state => state.Comparison,
            (state, keys, range) => Nullable.Compare(keys.After, after) >= 0 && usable.Any(region => IsDue(state, range, region)) ? TimeSpan.Zero : null,
            cancellationToken);
        if (claim is not { Keys: var claimed })
            return null;
        var scrub = new Scrub(regions, usable, context) { Range = claimed, TimeLimit = SharedProgress.Step, Equal = NewEqualRegisters() };
        return await CompareAsync(scrub, usable, cancellationToken);
    }

    /// <summary>Compares everything and reads every register, whatever is due or claimed.</summary>
    public async Task<ComparisonStep> RunAsync(IReadOnlyList<Region> usable, CancellationToken cancellationToken)
    {
        var scrub = new Scrub(regions, usable, context);
        _whole = scrub;
        try
        {
            return await CompareAsync(scrub, usable, cancellationToken);
        }
        finally
        {
            _whole = null;
        }
    }

    /// <summary>Copies the results of all silos to this process's statistics.</summary>
    public void Publish()
    {
        var compared = regions.Regions.Where(IsCompared).ToHashSet();
        foreach (var region in regions.Regions)
        {
            var results = progress.State.Comparison.Select(range => ResultOf(range, region)).OfType<RangeResult>().ToList();
            if (results.Count < progress.State.Comparison.Count)
                continue;
            var strays = RangeMap.Sum(results.Select(result => result.Strays));
            if (strays.Count > 0 && strays != region.Figures.Strays)
                RepairLog.Strays(context.Logger, region.Name, strays.Count, strays);
            (region.Figures.Strays, region.Figures.Undecided) = (strays, RangeMap.Sum(results.Select(result => result.Undecided)));
            if (compared.Contains(region) && results.Min(result => result.At) is > 0 and var oldest)
                region.Figures.CompleteScrub(DateTimeOffset.FromUnixTimeMilliseconds(oldest));
        }

        // Another silo may have repaired what this process counts as missing.
        foreach (var region in compared.Except(_wereCompared))
            region.QueueMissedWrites();
        _wereCompared = compared;
    }

    private EqualRegisters? NewEqualRegisters()
    {
        if (options.SkipPeriod is not { } length)
            return null;
        var (period, ranges) = (progress.Now / (long)length.TotalMilliseconds, progress.State.Comparison);
        if (_memory?.Period != period)
            _memory = new RegisterMemory(period);
        var registers = ranges.Sum(range => Math.Clamp(range.Registers, 0, int.MaxValue));
        return new EqualRegisters(regions, _memory, ranges.SelectMany(range => range.EqualBlocks).ToHashSet(), registers);
    }

    private bool IsDue(ScrubState state, ScrubRange range, Region region) =>
        ResultOf(range, region) is var result && (result?.Stamp != StampOf(state, region) || progress.IsDue(result, options.ScrubInterval));

    private async Task<ComparisonStep> CompareAsync(Scrub scrub, IReadOnlyList<Region> usable, CancellationToken cancellationToken)
    {
        // Taken before the work, so that an outage or a crash during the step invalidates its result.
        var (began, stamps) = (progress.Now, usable.ToDictionary(region => region, region => StampOf(progress.State, region)));
        try
        {
            var repaired = await scrub.RunAsync(cancellationToken);
            await progress.RecordAsync(static state => state.Comparison, scrub.Done, ranges => Record(ranges, scrub, began, stamps), cancellationToken);
            return new ComparisonStep(repaired, scrub.Done.Last, usable.All(scrub.HasCompleted));
        }
        catch (QuorumUnavailableException exception)
        {
            RepairLog.ScrubBrokeOff(context.Logger, exception.Message);
            var failed = usable.Where(region => !scrub.HasCompleted(region)).ToList();
            await progress.RecordAsync(static state => state.Comparison, scrub.Range, ranges => Forget(ranges, failed), cancellationToken);
            return new ComparisonStep(Repaired: null, Next: null, IsComplete: false);
        }
    }

    // Counts, digests and findings cannot be divided among the ranges, so the first range gets them all.
    private static void Record(IReadOnlyList<ScrubRange> ranges, Scrub scrub, long began, Dictionary<Region, ulong> stamps)
    {
        for (var index = 0; index < ranges.Count; index++)
        {
            ranges[index].Blobs = index == 0 ? scrub.Blobs : 0;
            ranges[index].Registers = index == 0 ? scrub.Registers : 0;
            ranges[index].EqualBlocks.Clear();
            ranges[index].Results.Clear();
            foreach (var (region, (strays, undecided)) in scrub.Findings)
            {
                ranges[index].Results[region.Name.Value] = new RangeResult
                {
                    At = began,
                    Stamp = scrub.HasCompleted(region) ? stamps[region] : 0,
                    Strays = index == 0 ? RangeMap.ToStored(strays) : null,
                    Undecided = index == 0 ? RangeMap.ToStored(undecided) : null,
                };
            }
        }

        ranges[0].EqualBlocks.AddRange(scrub.Equal?.EqualBlocks ?? []);
    }

    private static void Forget(IReadOnlyList<ScrubRange> ranges, List<Region> failed)
    {
        foreach (var range in ranges)
            failed.ForEach(region => range.Results.Remove(region.Name.Value));
    }

    private static RangeResult? ResultOf(ScrubRange range, Region region) => range.Results.TryGetValue(region.Name.Value, out var result) ? result : null;

    // A result is valid only while it has this stamp, which changes with the salts and the incarnation. Never 0, which marks an incomplete comparison.
    private static ulong StampOf(ScrubState state, Region region)
    {
        var regionSalt = state.RegionSalts.TryGetValue(region.Name.Value, out var salt) ? salt : 0;

        // A comparison that left the content to a rebuild counts only while that rebuild lasts.
        regionSalt = region.LacksContent ? ~regionSalt : regionSalt;
        return (state.Salt ^ regionSalt ^ SharedProgress.Fold(region.Standing.Incarnation.Value)) is not 0 and var stamp ? stamp : 1;
    }
}

/// <summary>The outcome of one step of a comparison.</summary>
/// <param name="Repaired">The number of blobs that were missing or outdated, or <see langword="null"/> if fewer regions than a quorum responded.</param>
/// <param name="Next">The key after which the sweep continues, or <see langword="null"/> if it is over.</param>
/// <param name="IsComplete">Whether nothing remains missing in any region that took part.</param>
internal readonly record struct ComparisonStep(long? Repaired, BlobKey? Next, bool IsComplete);
