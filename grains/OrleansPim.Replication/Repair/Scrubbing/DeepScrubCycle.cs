using System.Collections.Concurrent;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Repair.Progress;
using OrleansPim.Replication.Repair.Wire;
using OrleansPim.Replication.Stores;
using OrleansPim.Replication.Verification;

namespace OrleansPim.Replication.Repair.Scrubbing;

/// <summary>Verifies the contents of all stores once in every verification interval: oldest range first, at an even pace, and within a budget.</summary>
/// <remarks>One call at a time; the properties and <see cref="HasBrokenOff"/> may be used from any thread.</remarks>
internal sealed class DeepScrubCycle(RegionSet regions, RepairContext context, SharedProgress progress, SupervisorOptions options)
{
    /// <summary>The minimum number of blobs per second and store, so that a small store is done soon.</summary>
    public const int MinimumRate = 20;

    /// <summary>How many blobs are read of each store before other work has its turn.</summary>
    public const int MaximumBatch = 250;

    /// <summary>How long <see cref="RunAsync"/> waits for stores that do not respond: a damaged one never will.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    private readonly ConcurrentDictionary<Region, DeepScrub> _broken = [];
    private volatile IReadOnlyList<DeepScrub> _requested = [];
    private Step? _step;
    private long? _paidUntil;
    private double _blobCredit = 1;
    private double _byteCredit = 1;

    /// <summary>The conversion to the active data key, which is part of this work.</summary>
    public ConversionProgress Conversion { get; } = new(regions, context.Clock, progress, options);

    /// <summary>How many blobs of all stores the last <see cref="RunAsync"/> has read.</summary>
    public long Done => _requested.Sum(store => store.Done);

    /// <summary>How many of them were damaged.</summary>
    public long Damaged => _requested.Sum(store => store.Damaged);

    /// <summary>How many of them are still damaged, or were skipped.</summary>
    public long Failed => _requested.Sum(store => store.Failed);

    /// <summary>The time within which every blob is read.</summary>
    public TimeSpan Interval => options.VerificationInterval ?? options.ScrubInterval;

    /// <summary>The time since the oldest range of any region was read. A range that was never read counts from the creation of the progress.</summary>
    public TimeSpan OldestAge
    {
        get
        {
            var state = progress.State;
            var oldest = state.Verification.Min(range => regions.Regions.Min(
                region => ResultOf(range, region) is { At: > 0 } result ? result.At : state.CreatedAt));
            return TimeSpan.FromMilliseconds(Math.Max(0, progress.Now - oldest));
        }
    }

    /// <summary>Whether the store failed a read, and still does.</summary>
    public bool HasBrokenOff(Region region) => _broken.ContainsKey(region);

    /// <summary>Does the work that is due by now.</summary>
    /// <param name="usable">The stores that respond and vote.</param>
    /// <param name="blobs">The estimated number of blobs in a store.</param>
    /// <param name="cancellationToken">Cancels the work.</param>
    public async Task AdvanceAsync(IReadOnlyList<Region> usable, long blobs, CancellationToken cancellationToken)
    {
        await Task.WhenAll(usable.Where(HasBrokenOff).Select(region => _broken[region]).Select(store => TryAsync(store, store.ProbeAsync, cancellationToken)));
        Conversion.Observe();
        Earn(blobs);
        while (_blobCredit >= 1 && _byteCredit > 0 && (_step ??= await ClaimAsync(usable, cancellationToken)) is { } step)
        {
            var (limit, bytes) = (Math.Min(MaximumBatch, (int)_blobCredit), step.Bytes);
            step.Stores.RemoveAll(store => !usable.Contains(store.Region));
            await AdvanceAsync(step.Stores, limit, cancellationToken);
            _blobCredit -= limit;
            _byteCredit -= step.Bytes - bytes;
            step.Stores.RemoveAll(store => HasBrokenOff(store.Region));
            if (step.Stores.TrueForAll(store => store.IsOver) || IsTimeUp(step))
                await SaveAsync(cancellationToken);
            if (_blobCredit >= 1)
                await context.Clock.DelayAsync(Pause, cancellationToken);
        }

        if (_step is { } waiting && IsTimeUp(waiting))
            await SaveAsync(cancellationToken);
    }

    /// <summary>Verifies everything at once, whatever is due or claimed, and without a budget.</summary>
    /// <returns>Whether every store was read to its end.</returns>
    public async Task<bool> RunAsync(IReadOnlyList<Region> usable, CancellationToken cancellationToken)
    {
        Conversion.Observe();
        var step = NewStep(KeyRange.Everything, usable, skipsPhotos: false, static _ => null);
        (_requested, _step) = ([.. step.Stores], null);
        var lastAnswer = step.StartedAt;
        while (step.Stores.Exists(store => !store.IsOver && store.Region.Standing.HasVote) && context.Clock.ElapsedSince(lastAnswer) < Patience)
        {
            var before = Done;
            await AdvanceAsync(step.Stores, MaximumBatch, cancellationToken);
            if (Done != before)
                lastAnswer = context.Clock.Timestamp;
            await context.Clock.DelayAsync(Done == before ? context.Options.LaneDelay : Pause, cancellationToken);
        }

        var unfinished = step.Stores.RemoveAll(store => !store.IsOver);
        _step = step;
        await SaveAsync(cancellationToken);
        return unfinished == 0;
    }

    /// <summary>Records how far the current step has come, and ends it.</summary>
    public async Task SaveAsync(CancellationToken cancellationToken)
    {
        if (_step is not { } step)
            return;
        var cursors = step.Stores.Where(store => !store.IsOver).Select(store => store.Cursor).ToList();
        var hasAdvanced = !cursors.Contains(step.Keys.After);
        var done = hasAdvanced && cursors.Count > 0 ? step.Keys with { Last = cursors.Min() } : step.Keys;
        await progress.RecordAsync(
            static state => state.Verification,
            done,
            ranges =>
            {
                foreach (var (range, store) in ranges.SelectMany(range => step.Stores.Where(_ => hasAdvanced).Select(store => (range, store))))
                {
                    // A count cannot be divided among the ranges, so the first range gets it all.
                    var blobs = ReferenceEquals(range, ranges[0]) ? store.Done : 0;

                    // Without its photos, the range is not verified, so the time and the failures of its last verification stay.
                    var verified = store.SkipsPhotos ? ResultOf(range, store.Region) ?? new RangeResult() : new RangeResult { At = step.Began };
                    range.Results[store.Region.Name.Value] = new()
                    {
                        At = verified.At,
                        HasFailures = verified.HasFailures || store.Failed > 0,
                        HasSuspectPhotos = verified.HasSuspectPhotos || store.HasSuspectPhotos,
                        Stamp = step.Stamp,
                        Blobs = blobs,
                    };
                }
            },
            cancellationToken);
        _step = null;
        Publish();
    }

    /// <summary>Copies the results of all silos to this process's statistics.</summary>
    public void Publish()
    {
        foreach (var region in regions.Regions)
        {
            if (progress.State.Verification.Min(range => ResultOf(range, region) is { HasFailures: false } result ? result.At : 0) is > 0 and var oldest)
                region.Figures.CompleteDeepScrub(DateTimeOffset.FromUnixTimeMilliseconds(oldest));
        }
    }

    // Refills the token buckets for blobs and bytes. The rate covers a store in half of the interval, which leaves time to catch up after a pause.
    private void Earn(long blobs)
    {
        var now = context.Clock.Timestamp;
        var seconds = context.Time.GetElapsedTime(_paidUntil ?? now, now).TotalSeconds;
        var rate = Math.Max(Conversion.Target is null ? MinimumRate : MaximumBatch, blobs / (Interval / 2).TotalSeconds);
        _blobCredit = Math.Min(Math.Max(MaximumBatch, rate), _blobCredit + (rate * seconds));
        _byteCredit = Math.Min(options.VerificationBytesPerSecond, _byteCredit + (options.VerificationBytesPerSecond * seconds));
        _paidUntil = now;
    }

    // A conversion that skips the photos comes first, or it would take as long as their verification.
    private async Task<Step?> ClaimAsync(IReadOnlyList<Region> usable, CancellationToken cancellationToken)
    {
        if (Conversion.Target is { SkipsPhotos: true } && await ClaimAsync(usable, Conversion.IsDue, skipsPhotos: true, cancellationToken) is { } step)
            return step;
        return await ClaimAsync(usable, IsDue, skipsPhotos: false, cancellationToken);
    }

    private async Task<Step?> ClaimAsync(IReadOnlyList<Region> usable, Func<RangeResult?, bool> isDue, bool skipsPhotos, CancellationToken cancellationToken)
    {
        var claim = await progress.ClaimAsync(
            static state => state.Verification,
            (_, _, range) => DueIn(range).Max(region => (TimeSpan?)UrgencyOf(ResultOf(range, region))),
            cancellationToken);
        return claim is var (keys, claimed) ? NewStep(keys, DueIn(claimed), skipsPhotos, region => TurnsAfter(ResultOf(claimed, region))) : null;

        IEnumerable<Region> DueIn(ScrubRange range) => usable.Where(region => !HasBrokenOff(region) && isDue(ResultOf(range, region)));
    }

    private bool IsDue(RangeResult? result)
    {
        var isRetryDue = result is { HasFailures: true } && progress.IsDue(result, options.ScrubInterval);
        var isRepeated = isRetryDue || result is { HasSuspectPhotos: true };
        return isRepeated || progress.IsDue(result, Interval) || Conversion.IsDue(result);
    }

    private TimeSpan UrgencyOf(RangeResult? result) => result is { HasSuspectPhotos: true } ? TimeSpan.MaxValue : progress.AgeOf(result);

    // A failure may concern a photo, and must not vanish because that photo's turn is over. A conversion needs all photos or none.
    private PhotoTurns? TurnsAfter(RangeResult? last)
    {
        var needsAllPhotos = last is { HasFailures: true } or { HasSuspectPhotos: true } || Conversion.Target is { SkipsPhotos: false };
        if (!options.ReadsPhotosInTurns || needsAllPhotos)
            return null;
        var visitedAt = last is { At: > 0 } ? DateTimeOffset.FromUnixTimeMilliseconds(last.At) : (DateTimeOffset?)null;
        return new PhotoTurns(visitedAt, context.Time.GetUtcNow(), Interval);
    }

    private bool IsTimeUp(Step step) => context.Clock.ElapsedSince(step.StartedAt) >= SharedProgress.Step;

    // The step's time is taken first, so that the next step's turns begin no later than this one's end.
    private Step NewStep(KeyRange keys, IEnumerable<Region> due, bool skipsPhotos, Func<Region, PhotoTurns?> findTurns)
    {
        var began = progress.Now;
        var stores = due.Select(region => new DeepScrub(region, regions, context, keys) { SkipsPhotos = skipsPhotos, Turns = findTurns(region) });
        return new Step(keys, [.. stores], began, context.Clock.Timestamp) { Stamp = Conversion.Target?.Stamp ?? 0 };
    }

    private async Task AdvanceAsync(List<DeepScrub> stores, int limit, CancellationToken cancellationToken) => await Task.WhenAll(
        stores.Where(store => !store.IsOver).Select(store => TryAsync(store, token => store.AdvanceAsync(limit, token), cancellationToken)));

    private async Task TryAsync(DeepScrub store, Func<CancellationToken, Task> read, CancellationToken cancellationToken)
    {
        try
        {
            await read(cancellationToken);
            _broken.TryRemove(store.Region, out _);
        }
        catch (Exception exception) when (exception is RegionUnavailableException
            || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            _broken[store.Region] = store;
            RepairLog.ScrubBrokeOff(context.Logger, exception.Message);
        }
    }

    private static RangeResult? ResultOf(ScrubRange range, Region region) => range.Results.TryGetValue(region.Name.Value, out var result) ? result : null;

    /// <summary>The work on one claimed range. <paramref name="Began"/> is in Unix milliseconds, and <paramref name="StartedAt"/> is a timestamp.</summary>
    private sealed record Step(KeyRange Keys, List<DeepScrub> Stores, long Began, long StartedAt)
    {
        private readonly DeepScrub[] _all = [.. Stores];

        /// <summary>The stamp of the key ring to which the step converts; 0 if it began outside a conversion.</summary>
        public ulong Stamp { get; init; }

        /// <summary>The bytes read, also from stores that have dropped out.</summary>
        public long Bytes => _all.Sum(store => store.Bytes);
    }
}
