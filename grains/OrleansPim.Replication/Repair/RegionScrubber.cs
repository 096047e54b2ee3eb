using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Scrubbing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair;

/// <summary>Schedules scrubs, which compare the stores: after startup, after a region returns or misses a write, and periodically.</summary>
/// <remarks>Use one instance per process. Checks run one at a time.</remarks>
public sealed class RegionScrubber
{
    /// <summary>The time between the end of one comparison and the next, whatever happens: a comparison lists everything.</summary>
    private static readonly TimeSpan MinimumGap = TimeSpan.FromSeconds(10);

    /// <summary>The longest time until the next comparison after one that left something missing.</summary>
    private static readonly TimeSpan MaximumGap = TimeSpan.FromMinutes(10);

    private readonly RegionSet _regions;
    private readonly RegionSupervisor _supervisor;
    private readonly SupervisorOptions _options;
    private readonly RepairContext _context;
    private readonly DeepScrubCycle _deep;
    private volatile HashSet<RegionName> _wereUsable = [];
    private volatile ImmutableHashSet<RegionName> _compared = [];
    private volatile bool _isDue = true;
    private volatile ScrubStage _stage;
    private long _requestedAt;
    private long _endedAt;
    private long _blobs;
    private long _completed;
    private long? _lastEnd;
    private TimeSpan _gap = MinimumGap;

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
    {
        _regions = regions;
        _supervisor = supervisor;
        _options = options;
        _context = new RepairContext(ids, time, registerOptions, new ReplicaClock(time, registerOptions.ReplicaTimeout), logger);
        _deep = new DeepScrubCycle(regions, _context, options.ScrubInterval);
    }

    /// <summary>Looks for what is lost in every region; <see langword="null"/> where nobody knows what ledgers name.</summary>
    internal LossSearch? Losses { get; init; }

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
                Interlocked.Read(ref _blobs) * _wereUsable.Count,
                Interlocked.Read(ref _completed),
                hasVerified ? _deep.Damaged : 0,
                hasVerified ? _deep.Failed : 0,
                _context.Time.GetElapsedTime(Interlocked.Read(ref _requestedAt), end))
            {
                Incomplete = Losses?.Incomplete ?? 0,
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

    /// <summary>
    /// Determines whether a region has no known missing data: it is readable, and has been scrubbed since it last returned or missed a write.
    /// </summary>
    /// <remarks>This method is thread-safe. Each region is evaluated separately, so an unhealthy region does not make the others incomplete.</remarks>
    public bool IsComplete(Region region) => _compared.Contains(region.Name) && !region.HasMissedWrites && !_deep.HasBrokenOff(region);

    /// <summary>Runs scrubs as they become due, until canceled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        RegionTraffic.AttributeTo(TrafficCause.Scrub);
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                if (_stage == ScrubStage.Waiting)
                    await ScrubNowAsync(cancellationToken);
                else
                    await LookAsync(cancellationToken);
                await _deep.AdvanceAsync(Usable(), Interlocked.Read(ref _blobs), cancellationToken);
                if (Losses is not null)
                    await Losses.AdvanceAsync(cancellationToken);
                await _context.Clock.DelayAsync(_options.InspectionInterval, cancellationToken);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
            catch (Exception exception)
            {
                // The comparison must outlive any fault of its own, or replicas would drift apart unseen.
                RepairLog.ScrubBroke(_context.Logger, exception);
                await Task.Delay(_options.InspectionInterval, _context.Time, CancellationToken.None);
            }
        }
    }

    /// <summary>Compares the stores if a scrub is due.</summary>
    /// <returns>The number of blobs repaired, or <see langword="null"/> if no scrub was due.</returns>
    public async Task<long?> LookAsync(CancellationToken cancellationToken)
    {
        var usable = Usable();
        See(usable);
        _isDue |= usable.Exists(region => !_compared.Contains(region.Name) || region.HasMissedWrites)
            || SinceLastEnd >= _options.ScrubInterval;
        if (!_isDue || usable.Count < _regions.Quorum.Size || SinceLastEnd < _gap)
            return null;
        return await ScrubAsync(usable, cancellationToken);
    }

    /// <summary>Compares and verifies everything now.</summary>
    internal async Task ScrubNowAsync(CancellationToken cancellationToken)
    {
        var usable = Usable();
        See(usable);
        var isComplete = false;
        try
        {
            _stage = ScrubStage.Comparing;
            var completed = usable.Count < _regions.Quorum.Size ? null : await ScrubAsync(usable, cancellationToken);
            Interlocked.Exchange(ref _completed, completed ?? 0);
            _stage = ScrubStage.Verifying;
            var isVerified = await _deep.RunAsync(usable, cancellationToken);
            var isNothingLost = Losses is null || await Losses.RunAsync(cancellationToken);
            isComplete = isNothingLost && isVerified && completed is not null && !_isDue && _deep.Failed == 0 && usable.Count == _regions.Regions.Count;
        }
        finally
        {
            Interlocked.Exchange(ref _endedAt, _context.Clock.Timestamp);
            _stage = isComplete ? ScrubStage.Done : ScrubStage.Incomplete;
        }
    }

    private List<Region> Usable() =>
        [.. _supervisor.Statuses.Where(status => status.IsAvailable && status.Region.Standing.HasVote).Select(status => status.Region)];

    private TimeSpan SinceLastEnd => _lastEnd is { } end ? _context.Time.GetElapsedTime(end) : TimeSpan.MaxValue;

    // One that was away may have missed anything.
    private void See(List<Region> usable)
    {
        _wereUsable = usable.Select(region => region.Name).ToHashSet();
        _compared = _compared.Intersect(_wereUsable);
    }

    private async Task<long?> ScrubAsync(List<Region> usable, CancellationToken cancellationToken)
    {
        // Forgotten before the comparison: what is missed during it makes the next one due.
        foreach (var region in usable.Where(region => region.HasMissedWrites))
        {
            _compared = _compared.Remove(region.Name);
            region.ForgetMissedWrites();
        }

        var scrub = new Scrub(_regions, usable, _context);
        try
        {
            var began = _context.Clock.Timestamp;
            var completed = await scrub.RunAsync(cancellationToken);
            Interlocked.Exchange(ref _blobs, scrub.Blobs);
            Conclude(scrub, usable, began);
            RepairLog.Scrubbed(_context.Logger, usable.Count, completed);
            return completed;
        }
        catch (QuorumUnavailableException exception)
        {
            _compared = _compared.Except(usable.Where(region => !scrub.HasCompleted(region)).Select(region => region.Name));
            RepairLog.ScrubBrokeOff(_context.Logger, exception.Message);
            return null;
        }
        finally
        {
            _lastEnd = _context.Time.GetTimestamp();
        }
    }

    // What could not be completed stays due, ever more rarely: a comparison lists everything.
    private void Conclude(Scrub scrub, List<Region> usable, long began)
    {
        var complete = usable.Where(scrub.HasCompleted).ToList();
        _compared = _compared.Except(usable.Select(region => region.Name)).Union(complete.Select(region => region.Name));
        foreach (var region in complete)
            region.Figures.CompleteScrub(began, _context.Time.GetUtcNow());
        _isDue = complete.Count < _wereUsable.Count;
        _gap = !_isDue ? MinimumGap : _gap * 2 < MaximumGap ? _gap * 2 : MaximumGap;
    }
}
