using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Encryption;
using OrleansPim.Replication.Repair.Progress;
using OrleansPim.Replication.Repair.Scrubbing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair;

/// <summary>Repairs missed writes, compares the stores after startup, after an outage and periodically, and verifies their contents.</summary>
/// <remarks>Use one instance per process. Checks run one at a time.</remarks>
public sealed class RegionScrubber
{
    /// <summary>The minimum time between two sweeps of comparisons, because a sweep may list everything.</summary>
    private static readonly TimeSpan MinimumGap = TimeSpan.FromSeconds(10);

    /// <summary>How long a silo may take to join its cluster before it compares the stores: the membership register may be what needs repair.</summary>
    private static readonly TimeSpan JoinTime = TimeSpan.FromSeconds(20);

    private readonly RegionSet _regions;
    private readonly SupervisorOptions _options;
    private readonly RepairContext _context;
    private readonly ClusterView? _cluster;
    private readonly RegionAbsences _absences;
    private readonly SharedProgress _progress;
    private readonly MissedWriteRepair _missed;
    private readonly RangeComparison _comparison;
    private readonly DeepScrubCycle _deep;
    private readonly SharedLossSearch? _lossSearch;
    private readonly RetryGap _gap;
    private readonly KeyRingKeeper _keyRing;
    private volatile bool _knowsCrashes;
    private volatile ScrubStage _stage;
    private long? _startedAt;
    private long _requestedAt;
    private long _endedAt;
    private long _completed;

    /// <summary>Initializes a new instance without accessing any store.</summary>
    /// <param name="regions">The regions to compare.</param>
    /// <param name="supervisor">The supervisor that determines which regions are usable.</param>
    /// <param name="ids">The source of proposer ids.</param>
    /// <param name="time">The clock.</param>
    /// <param name="registerOptions">The options that specify the replica timeout.</param>
    /// <param name="options">The options that specify the scrub interval.</param>
    /// <param name="logger">The logger.</param>
    public RegionScrubber(
        RegionSet regions, RegionSupervisor supervisor, IIdSource ids, TimeProvider time, RegisterOptions registerOptions, SupervisorOptions options, ILogger logger)
        : this(regions, supervisor, new RepairContext(ids, time, registerOptions, new ReplicaClock(time, registerOptions.ReplicaTimeout), logger), options)
    {
    }

    /// <summary>Initializes a new instance that can share its work with the other silos of the deployment.</summary>
    /// <param name="regions">The regions to compare.</param>
    /// <param name="supervisor">The supervisor that determines which regions are usable.</param>
    /// <param name="context">The clock, the ids and the limits.</param>
    /// <param name="options">The intervals and the budget.</param>
    /// <param name="cluster">Detects crashed silos. Without it, the progress stays in memory and everything is due after each start.</param>
    /// <param name="losses">Searches for blobs that all regions have lost.</param>
    internal RegionScrubber(
        RegionSet regions, RegionSupervisor supervisor, RepairContext context, SupervisorOptions options,
        ClusterView? cluster = null, LossSearch? losses = null)
    {
        (_regions, _options, _context, _cluster, Losses) = (regions, options, context, cluster, losses);
        _absences = new RegionAbsences(supervisor, context.Clock);
        _progress = new SharedProgress(regions, context, cluster);
        _missed = new MissedWriteRepair(regions, context);
        _comparison = new RangeComparison(regions, context, _progress, options);
        _deep = new DeepScrubCycle(regions, context, _progress, options);
        _lossSearch = losses is null ? null : new SharedLossSearch(losses, context.Clock, _progress, options);
        _gap = new RetryGap(context.Clock, MinimumGap);
        _keyRing = supervisor.KeyRing;
    }

    /// <summary>Searches for blobs that all regions have lost; <see langword="null"/> if this process cannot interpret ledgers.</summary>
    internal LossSearch? Losses { get; }

    /// <summary>The time since the contents of the oldest key range were verified, by any silo.</summary>
    internal TimeSpan OldestUnverifiedAge => _deep.OldestAge;

    /// <summary>The time within which every blob should be verified.</summary>
    internal TimeSpan VerificationInterval => _deep.Interval;

    /// <summary>The estimated share of the blobs that are encrypted with the active data key, from 0 to 1. It is 1 only when all are.</summary>
    internal double EncryptedShare => _deep.Conversion.ShareOf(_comparison.Blobs);

    /// <summary>Gets the progress of the most recently requested scrub.</summary>
    public ScrubProgress Progress
    {
        get
        {
            var isRunning = _stage is ScrubStage.Waiting or ScrubStage.Comparing or ScrubStage.Verifying;
            var end = isRunning ? _context.Clock.Timestamp : Interlocked.Read(ref _endedAt);
            var hasVerified = _stage is ScrubStage.Verifying or ScrubStage.Done or ScrubStage.Incomplete;
            return new ScrubProgress(
                _stage,
                hasVerified ? _deep.Done : 0,
                _comparison.Blobs * _absences.Usable.Count,
                Interlocked.Read(ref _completed),
                hasVerified ? _deep.Damaged : 0,
                hasVerified ? _deep.Failed : 0,
                _context.Time.GetElapsedTime(Interlocked.Read(ref _requestedAt), end))
            {
                Incomplete = Losses?.Incomplete ?? 0,
                Compared = _comparison.ReplicasReached,
            };
        }
    }

    /// <summary>Requests an immediate comparison and verification of all data. Has no effect if a requested scrub is already pending or running.</summary>
    /// <remarks>This method is thread-safe.</remarks>
    public void Request()
    {
        if (_stage is ScrubStage.Waiting or ScrubStage.Comparing or ScrubStage.Verifying)
            return;
        Interlocked.Exchange(ref _requestedAt, _context.Clock.Timestamp);
        _stage = ScrubStage.Waiting;
    }

    /// <inheritdoc cref="GivenUpLosses.Request"/>
    internal void GiveUp(IEnumerable<LedgerId> ids) => _lossSearch?.GivenUp.Request(ids);

    /// <summary>
    /// Determines whether a region has no known missing data: it is readable, was compared after its last outage, and its missed writes are repaired.
    /// </summary>
    /// <remarks>This method is thread-safe. Each region is evaluated separately, so an unhealthy region does not make the others incomplete.</remarks>
    public bool IsComplete(Region region) =>
        _knowsCrashes && _absences.Usable.Contains(region) && region is { HasMissedWrites: false, LacksContent: false }
        && _comparison.IsCompared(region) && !_deep.HasBrokenOff(region);

    /// <summary>Returns the progress of the comparison that a region awaits, or <see langword="null"/> if it awaits none or cannot take part.</summary>
    /// <remarks>This method is thread-safe.</remarks>
    internal (long Blobs, TimeSpan Elapsed)? FindComparison(Region region) =>
        _absences.Usable.Contains(region) && !_comparison.IsCompared(region) ? _comparison.FindCompared(region) : null;

    /// <summary>Runs scrubs as they become due, until canceled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        RegionTraffic.AttributeTo(TrafficCause.Scrub);
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await AdvanceAsync(cancellationToken);
                await _context.Clock.DelayAsync(_options.InspectionInterval, cancellationToken);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                break;
            }
            catch (Exception exception)
            {
                // The loop must survive its own bugs, or replicas would diverge unnoticed.
                RepairLog.ScrubBroke(_context.Logger, exception);
                await Task.Delay(_options.InspectionInterval, _context.Time, CancellationToken.None);
            }
        }

        await LeaveAsync();
    }

    /// <summary>Repairs missed writes, and compares the stores if a scrub is due.</summary>
    /// <returns>The number of blobs repaired, or <see langword="null"/> if nothing was due.</returns>
    public async Task<long?> LookAsync(CancellationToken cancellationToken)
    {
        if (await SynchronizeAsync(cancellationToken) is not { } usable)
            return null;
        var repaired = await _missed.RunIfDueAsync(usable, cancellationToken);
        return _gap.HasPassed ? Add(repaired, await SweepAsync(usable, cancellationToken)) : repaired;
    }

    /// <summary>Compares and verifies everything now.</summary>
    internal async Task ScrubNowAsync(CancellationToken cancellationToken)
    {
        var isComplete = false;
        try
        {
            _stage = ScrubStage.Comparing;
            var isCompared = await CompareNowAsync(cancellationToken);
            var usable = _absences.Usable;
            _stage = ScrubStage.Verifying;
            var isVerified = await _deep.RunAsync(usable, cancellationToken);
            var isNothingLost = _lossSearch is null || await _lossSearch.RunAsync(cancellationToken);
            isComplete = isNothingLost && isVerified && isCompared && _deep.Failed == 0 && usable.Count == _regions.Regions.Count;
        }
        finally
        {
            Interlocked.Exchange(ref _endedAt, _context.Clock.Timestamp);
            _stage = isComplete ? ScrubStage.Done : ScrubStage.Incomplete;
        }
    }

    private async Task AdvanceAsync(CancellationToken cancellationToken)
    {
        if (_stage == ScrubStage.Waiting)
            await ScrubNowAsync(cancellationToken);
        else
            await LookAsync(cancellationToken);
        var usable = _absences.Usable;
        if (usable.Count < _regions.Quorum.Size)
            return;
        await _deep.AdvanceAsync(usable, _comparison.Blobs, cancellationToken);
        if (_deep.Conversion is { Target: { } converted, IsFinished: true })
            await _keyRing.RecordConversionAsync(converted, cancellationToken);
        if (_lossSearch is not null)
            await _lossSearch.AdvanceAsync(usable.Count == _regions.Regions.Count, cancellationToken);
    }

    // Returns the usable regions, or null if they are fewer than a quorum.
    private async Task<IReadOnlyList<Region>?> SynchronizeAsync(CancellationToken cancellationToken)
    {
        var usable = _absences.Observe();
        if (usable.Count < _regions.Quorum.Size)
            return null;
        _startedAt ??= _context.Clock.Timestamp;
        var hasJoined = _cluster?.HasJoined() ?? true;
        if (!hasJoined && !_knowsCrashes && _context.Clock.ElapsedSince(_startedAt.Value) >= JoinTime)
        {
            foreach (var region in _regions.Regions)
                region.Repairs.RequestComparison();
            hasJoined = true;
        }

        var poll = usable.All(_comparison.IsCompared) ? SharedProgress.IdlePoll : _options.InspectionInterval;
        await _progress.SynchronizeAsync(usable, poll, cancellationToken);
        _comparison.Publish();
        _deep.Publish();
        _knowsCrashes |= hasJoined;
        return usable;
    }

    // Passes once over the ranges that are due and that no other silo has claimed. Missed writes and requested scrubs wait for one step at most.
    private async Task<long?> SweepAsync(IReadOnlyList<Region> usable, CancellationToken cancellationToken)
    {
        await _comparison.ScheduleRequestedAsync(usable, cancellationToken);
        var (repaired, steps, isComplete, after) = (default(long?), 0, true, default(BlobKey?));
        try
        {
            while (await _comparison.StepAsync(usable, after, cancellationToken) is { } step)
            {
                (repaired, steps, isComplete, after) = (Add(repaired, step.Repaired), steps + 1, isComplete && step.IsComplete, step.Next);
                _comparison.Publish();
                if (after is null || _stage == ScrubStage.Waiting || await SynchronizeAsync(cancellationToken) is not { } stillUsable)
                    break;
                usable = stillUsable;
                repaired = Add(repaired, await _missed.RunIfDueAsync(usable, cancellationToken));
            }
        }
        catch
        {
            _gap.End(hasSucceeded: false);
            throw;
        }

        if (steps > 0)
            _gap.End(isComplete);
        if (repaired is { } blobs)
            RepairLog.Scrubbed(_context.Logger, usable.Count, blobs);
        return repaired;
    }

    private async Task<bool> CompareNowAsync(CancellationToken cancellationToken)
    {
        Interlocked.Exchange(ref _completed, 0);
        if (await SynchronizeAsync(cancellationToken) is not { } usable)
            return false;
        var byName = await _missed.RunAsync(usable, cancellationToken);
        await _comparison.ScheduleRequestedAsync(usable, cancellationToken);
        var step = await _comparison.RunAsync(usable, cancellationToken);
        _comparison.Publish();
        _gap.End(step.IsComplete);
        Interlocked.Exchange(ref _completed, Add(byName, step.Repaired) ?? 0);
        if (step.Repaired is not null)
            RepairLog.Scrubbed(_context.Logger, usable.Count, _completed);
        return step.IsComplete;
    }

    // A process that knows of anything left to repair stays listed, so that the other silos or its successor treat its end as a crash.
    private async Task LeaveAsync()
    {
        if (_cluster is null || _absences.Observe().Count < _regions.Regions.Count)
            return;
        using var limit = new CancellationTokenSource(2 * _context.Clock.ReplicaTimeout, _context.Time);
        try
        {
            await _deep.SaveAsync(limit.Token);
            if (_lossSearch is not null)
                await _lossSearch.SaveAsync(limit.Token);
            if (_regions.Regions.All(region => !region.HasMissedWrites && region.Figures.Missed.Count == 0))
                await _progress.LeaveAsync(limit.Token);
        }
        catch (OperationCanceledException exception)
        {
            RepairLog.ProgressNotShared(_context.Logger, exception.Message);
        }
    }

    private static long? Add(long? one, long? other) => one is null ? other : one + (other ?? 0);
}
