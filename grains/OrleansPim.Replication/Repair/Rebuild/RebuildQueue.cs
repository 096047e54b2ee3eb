using System.Collections.Concurrent;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Rebuild;

/// <summary>Starts this process's work on rebuilds.</summary>
/// <remarks>
/// Regions get their votes back one at a time and in turn. Copying content takes far longer, so it delays no other region. Started by one inspection at a
/// time; the progress may be read from any thread.
/// </remarks>
internal sealed class RebuildQueue(
    RegionSet regions, ConfigurationRegister configurationRegister, RegionOrders orders, RebuildHost? host, RepairContext context)
{
    /// <summary>Precedes the failure in <see cref="FailureOf"/>.</summary>
    public const string Interrupted = "Its rebuild was interrupted and will resume:";

    /// <summary>The pause after a failure of work that no vote waits for. A second region may be away for days.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<Region, Job> _jobs = [];
    private readonly ConcurrentDictionary<Region, (string Reason, long At)> _brokeOff = [];
    private Task _helping = Task.CompletedTask;
    private long? _helpFailedAt;
    private int _lastRebuilt = -1;

    /// <summary>Completes when the work that has been started is over.</summary>
    public Task Running => Task.WhenAll(regions.Regions.Select(region => _jobs.GetValueOrDefault(region)?.Task ?? Task.CompletedTask).Append(_helping));

    /// <summary>How far the rebuild of a region is; <see langword="null"/> if none runs here, and the region lacks no content.</summary>
    public RebuildProgress? ProgressOf(Region region) =>
        _jobs.TryGetValue(region, out var job) && (!job.Task.IsCompleted || IsCopyDue(region)) ? job.Rebuild.Progress : null;

    /// <summary>Why a region's last rebuild was interrupted, as text to append to a sentence; <see langword="null"/> if it was not.</summary>
    public string? FailureOf(Region region) =>
        _brokeOff.TryGetValue(region, out var failure) ? $" {Interrupted} {failure.Reason}" : null;

    /// <summary>Starts the work that is due and not running; only while a quorum votes.</summary>
    /// <param name="findings">The findings of the last inspection.</param>
    /// <param name="byItself">Whether a rebuild may start without an operator's request.</param>
    /// <param name="cancellationToken">Stops the work; a later start continues it.</param>
    public void Start(IReadOnlyList<MarkerFinding> findings, bool byItself, CancellationToken cancellationToken)
    {
        if (configurationRegister.Known is not { } configuration)
            return;
        foreach (var region in regions.Regions.Where(region => !IsRunning(region)))
        {
            if (IsCopyDue(region))
                StartCopying(region, byItself, cancellationToken);
            else if (!configuration.LacksContent(region.Name))
                _jobs.TryRemove(region, out _);
        }

        // A region that is to join gets all content before its vote, which must not keep a lost voter waiting.
        var filling = regions.Regions.Where(region => IsRunning(region) && !region.Standing.HasVote).ToList();
        if (filling.TrueForAll(region => configuration.IsSpare(region.Name)))
            StartNext(findings, configuration, byItself, mayFillSpare: filling.Count == 0, cancellationToken);
        if (host is not null && _helping.IsCompleted && IsOver(_helpFailedAt))
            _helping = HelpAsync(configuration, cancellationToken);
    }

    private void StartNext(
        IReadOnlyList<MarkerFinding> findings, ClusterConfiguration configuration, bool byItself, bool mayFillSpare, CancellationToken cancellationToken)
    {
        for (var step = 1; step <= findings.Count; step++)
        {
            // Round robin: a store that cannot be recreated now would otherwise block the other rebuilds forever.
            var index = (_lastRebuilt + step) % findings.Count;
            var region = regions.Regions[index];
            if (!region.Standing.IsQuarantined
                || !configuration.MayVote(region.Name)
                || (configuration.IsSpare(region.Name) && !mayFillSpare)
                || findings[index].State == MarkerState.Unavailable
                || !orders.MayRebuild(region.Name, byItself && !configuration.Withholds(region.Name)))
                continue;
            _lastRebuilt = index;

            // The rebuild overwrites the store, so its suspension becomes an ordinary quarantine.
            if (region.Standing is { IsWithheld: true } withheld)
                region.Judge(withheld with { IsWithheld = false });
            var rebuild = NewRebuild(region);
            _jobs[region] = new Job(rebuild, RunAsync(region, () => RebuildAsync(region, rebuild, configuration, cancellationToken)), MayCopy: true);
            return;
        }
    }

    // The rebuild was permitted when it began, so every silo continues it. A process that may not repair only reports it.
    private void StartCopying(Region region, bool byItself, CancellationToken cancellationToken)
    {
        var job = _jobs.GetOrAdd(region, _ => new Job(NewRebuild(region), Task.CompletedTask, MayCopy: byItself || host is not null));
        if (job.MayCopy && IsOver(_brokeOff.TryGetValue(region, out var failure) ? failure.At : null))
            _jobs[region] = job with { Task = RunAsync(region, () => job.Rebuild.CatchUpAsync(cancellationToken)) };
    }

    private async Task RebuildAsync(Region region, RegionRebuild rebuild, ClusterConfiguration configuration, CancellationToken cancellationToken)
    {
        if (!orders.Admits(region.Name))
        {
            await rebuild.FillStoreAsync(configuration, cancellationToken);
            orders.Verify(region.Name);
            return;
        }

        var admitted = await rebuild.RunAsync(configuration, cancellationToken);

        // It gets its vote, and what it still lacks, from the resize.
        if (admitted.IsSpare(region.Name))
            return;
        region.Judge(RegionStanding.Voting(admitted.Incarnations[region.Name]));
        orders.Forget(region.Name);
        _brokeOff.TryRemove(region, out _);
        await rebuild.CatchUpAsync(cancellationToken);
    }

    private async Task RunAsync(Region region, Func<Task> work)
    {
        if (await TryAsync(work) is not { } reason)
        {
            _brokeOff.TryRemove(region, out _);
            return;
        }

        _brokeOff[region] = (reason, context.Clock.Timestamp);
        RepairLog.RebuildBrokeOff(context.Logger, region.Name, reason);
    }

    // Only the process that got an operator's request knows it, and reports failures. Other silos learn of its passes from the shared progress.
    private async Task HelpAsync(ClusterConfiguration configuration, CancellationToken cancellationToken)
    {
        var failure = await TryAsync(async () =>
        {
            foreach (var region in regions.Regions.Where(region => region.Standing.IsQuarantined && configuration.MayVote(region.Name) && !IsRunning(region)))
                await NewRebuild(region).HelpAsync(configuration, cancellationToken);
            if (host?.HelpStandbyAsync is { } help)
                await help(configuration, cancellationToken);
        });
        _helpFailedAt = failure is null ? null : context.Clock.Timestamp;
    }

    // Returns the reason for a failure. A later inspection resumes the work.
    private async Task<string?> TryAsync(Func<Task> work)
    {
        RegionTraffic.AttributeTo(TrafficCause.Repair);
        try
        {
            await work();
            return null;
        }
        catch (Exception exception) when (exception is ReplicationException or RegionUnavailableException or OperationCanceledException)
        {
            return exception.Message;
        }
        catch (Exception exception)
        {
            // No caller awaits the work, so a bug in it is reported here.
            RepairLog.InspectionBroke(context.Logger, exception);
            return exception.Message;
        }
    }

    private RegionRebuild NewRebuild(Region region) => new(region, regions, configurationRegister, context) { Host = host };

    private bool IsRunning(Region region) => _jobs.TryGetValue(region, out var job) && !job.Task.IsCompleted;

    private bool IsCopyDue(Region region) => region.Standing.HasVote && configurationRegister.Known?.LacksContent(region.Name) == true;

    private bool IsOver(long? failedAt) => failedAt is not { } at || context.Clock.ElapsedSince(at) >= RetryDelay;

    /// <summary>The latest work on one region.</summary>
    private sealed record Job(RegionRebuild Rebuild, Task Task, bool MayCopy);
}
