using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Standing;

namespace OrleansPim.Replication.Repair.Resizing;

/// <summary>Changes the number of regions at an operator's request, in a process whose settings list all five.</summary>
/// <param name="regions">The regions.</param>
/// <param name="supervisor">The supervisor that monitors them.</param>
/// <param name="options">The supervisor's options.</param>
/// <param name="context">The clock, ids and options.</param>
/// <param name="stopping">Cancels the background work when the process stops.</param>
/// <remarks>Thread-safe. Repeating the request in any process resumes the resize. A request with the former regions undoes it, by the same steps.</remarks>
internal sealed class RegionResizer(
    RegionSet regions, RegionSupervisor supervisor, SupervisorOptions options, RepairContext context, CancellationToken stopping)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly BackgroundOrder<ResizeCoordinator> _order = new(stopping);
    private readonly AsyncLock _requests = new();

    /// <summary>The latest coordinator of this process, whether it runs, and why it was last interrupted.</summary>
    public (ResizeCoordinator? Coordinator, bool IsRunning, string? Failure) State => _order.State;

    /// <summary>Completes when no coordinator runs in this process.</summary>
    public Task WaitAsync() => _order.WaitAsync();

    /// <summary>Records the regions that are to vote in the configuration, and continues in the background.</summary>
    /// <param name="target">Three or five of the configured regions.</param>
    /// <param name="cancellationToken">Cancels the checks, but not work that has started.</param>
    /// <returns>The reason for refusal; <see langword="null"/> if the resize runs, or the deployment already has these regions.</returns>
    /// <exception cref="ReplicationException">It is unknown whether the request was recorded. Repeat it.</exception>
    public async Task<string?> OrderAsync(IReadOnlyList<RegionName> target, CancellationToken cancellationToken)
    {
        if (FindInvalid(target) is { } invalid)
            return invalid;
        await _requests.TakeAsync(cancellationToken);
        try
        {
            var (refusal, resize) = await RecordAsync(target, cancellationToken);
            if (resize is null)
                return refusal;

            // A running coordinator may have just read that the previous resize has ended.
            await _order.ForgetAsync();

            // Two inspections, each of which may wait for a silent region twice.
            var notice = 2 * (options.InspectionInterval + (2 * context.Clock.ReplicaTimeout));
            var coordinator = new ResizeCoordinator(regions, supervisor, notice, context) { Resize = resize };
            _order.Begin(() => coordinator, RunAsync, failure => RepairLog.ResizeFailed(context.Logger, failure));
            return null;
        }
        finally
        {
            _requests.Release();
        }
    }

    private async Task RunAsync(ResizeCoordinator coordinator, CancellationToken cancellationToken)
    {
        while (true)
        {
            var attempt = coordinator.AdvanceAsync(cancellationToken);
            if (await _order.TryAsync(attempt, reason => RepairLog.ResizeInterrupted(context.Logger, reason), cancellationToken) && await attempt)
                return;
            await context.Clock.DelayAsync(RetryDelay, cancellationToken);
        }
    }

    private string? FindInvalid(IReadOnlyList<RegionName> target)
    {
        if (target.Count is not (3 or 5) || target.Distinct().Count() != target.Count)
            return "Name the three or five different regions that are to vote.";
        if (regions.Regions.Count != RegionResize.Stores)
            return "The settings of this process list three regions. List all five in Pim:Regions of every process, and restart them one at a time.";
        return target.Except(regions.Regions.Select(region => region.Name)).ToList() is [var unknown, ..]
            ? $"There is no region named {unknown}."
            : supervisor.SettingsFault;
    }

    private async Task<(string? Refusal, RegionResize? Resize)> RecordAsync(IReadOnlyList<RegionName> target, CancellationToken cancellationToken)
    {
        var configuration = new ConfigurationRegister(regions, context.Ids, context.Time, context.Options, context.Logger);
        var findings = await configuration.LookAsync(cancellationToken);
        var known = await configuration.ReadAsync(cancellationToken) ?? throw new CorruptReplicasException("The configuration is missing.");
        if (known.Resize is null && known.Incarnations.Keys.ToHashSet().SetEquals(target))
            return default;
        if (FindObstacle(known, target) is { } obstacle)
            return (obstacle, null);
        foreach (var (region, finding) in regions.Regions.Zip(findings).Where(pair => !known.Incarnations.ContainsKey(pair.First.Name)))
        {
            if (await NewStoreCheck.FindObstacleAsync(region, finding, context, cancellationToken) is { } occupied)
                return (occupied, null);
        }

        // A joining region is listed with an incarnation that no store has, so it is rebuilt.
        var listed = regions.Regions.ToDictionary(
            region => region.Name, region => known.Incarnations.GetValueOrDefault(region.Name, new StoreIncarnation(context.Ids.NextId())));
        var requested = known with { Incarnations = listed, Resize = (known.Resize ?? new RegionResize(target, known.Voters)) with { Target = target } };
        await configuration.ChangeAsync(
            before => before?.Version == known.Version
                ? requested
                : throw new QuorumUnavailableException("The configuration changed during the checks. Repeat the command."),
            cancellationToken);
        return (null, requested.Resize);
    }

    private string? FindObstacle(ClusterConfiguration known, IReadOnlyList<RegionName> target)
    {
        if (known.Incarnations.Keys.Except(regions.Regions.Select(region => region.Name)).ToList() is [var absent, ..])
            return $"The settings of this process do not list region {absent}. Correct them, and restart.";
        if (known.Resize is not null)
            return null;
        if (known.Change is { } change)
            return $"Region {change.Old} is being replaced by region {change.New}. Wait until that has finished.";
        if (known.Recovery is { IsUnderWay: true } || known.Recoveries.Restore is not null)
            return "A recovery or a full restore is in progress. Wait until it has finished.";
        if (target.Count == known.Incarnations.Count)
            return $"The deployment already has {target.Count} regions. To exchange one, run `pim region replace`.";
        return regions.Regions.Any(region => region.Figures.Undecided.Count > 0)
            ? "Some registers are undecided, and could not be moved. Resolve them first; pim impact explains how."
            : null;
    }
}
