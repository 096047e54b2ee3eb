using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Replacement;
using OrleansPim.Replication.Repair.Standing;

namespace OrleansPim.Replication.Repair;

/// <summary>Replaces a region at an operator's request, in a process whose settings include the new region.</summary>
/// <remarks>This type is thread-safe. Only one replacement runs at a time. If its process exits, repeating the request in any process resumes it.</remarks>
public sealed class RegionReplacer
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly RegionSet _regions;
    private readonly RegionSupervisor _supervisor;
    private readonly RepairContext _context;
    private readonly BackgroundOrder<RegionReplacement> _order;

    /// <summary>Initializes a new instance without accessing any store.</summary>
    /// <param name="regions">The regions.</param>
    /// <param name="supervisor">The supervisor that monitors the regions.</param>
    /// <param name="standby">The standby region that can replace another, or <see langword="null"/> if there is none.</param>
    /// <param name="ids">The source of incarnation ids.</param>
    /// <param name="time">The clock.</param>
    /// <param name="options">The options that specify the replica timeout.</param>
    /// <param name="logger">The logger.</param>
    /// <param name="stopping">Cancels background work when the process stops.</param>
    public RegionReplacer(
        RegionSet regions,
        RegionSupervisor supervisor,
        Region? standby,
        IIdSource ids,
        TimeProvider time,
        RegisterOptions options,
        ILogger logger,
        CancellationToken stopping)
    {
        (_regions, _supervisor, Standby) = (regions, supervisor, standby);
        _order = new BackgroundOrder<RegionReplacement>(stopping);
        _context = new RepairContext(ids, time, options, new ReplicaClock(time, options.ReplicaTimeout), logger);
        if (standby is not null)
            supervisor.Host?.HelpStandbyAsync = HelpAsync;
    }

    /// <summary>Gets the standby region, or <see langword="null"/> if there is none.</summary>
    public Region? Standby { get; }

    /// <summary>Gets the progress of the latest replacement in this process, or <see langword="null"/> if there has been none.</summary>
    public ReplacementStatus? Status =>
        _order.State is ({ } replacement, var isRunning, var failure) ? replacement.Status with { IsRunning = isRunning, Failure = failure } : null;

    /// <summary>Returns a task that completes when no replacement is running.</summary>
    public Task WaitAsync() => _order.WaitAsync();

    /// <summary>Starts a replacement in the background, or resumes one whose process exited.</summary>
    /// <param name="change">The outgoing region and its replacement.</param>
    /// <param name="cancellationToken">Cancels the check of the new region, but not work that has started.</param>
    /// <returns>The reason for refusal, or <see langword="null"/> if the replacement was started.</returns>
    public async Task<string?> OrderAsync(RegionChange change, CancellationToken cancellationToken)
    {
        if (FindObstacle(change) is { } obstacle)
            return obstacle;
        if (!IsUnderWay(change) && await FindObstacleInAsync(Standby!, cancellationToken) is { } full)
            return full;
        var running = _order.Begin(
            () => NewReplacement(change), (replacement, stop) => RunAsync(replacement, change, stop), exception => RepairLog.ReplacementBroke(_context.Logger, exception, change.Old));
        return running is null ? null : $"This process is already replacing region {running.Status.Change.Old}.";
    }

    /// <summary>Abandons an unfinished replacement. The outgoing region is rebuilt as after a quarantine.</summary>
    /// <returns>The reason for refusal, or <see langword="null"/> if the replacement was abandoned.</returns>
    /// <exception cref="ReplicationException">The replacement has already finished, or too few of the remaining regions are available.</exception>
    public async Task<string?> GiveUpAsync(RegionChange change, CancellationToken cancellationToken)
    {
        if (FindStranger(change) is { } stranger)
            return stranger;
        await NewReplacement(change).GiveUpAsync(cancellationToken);

        // If the replacement runs in another process, that process learns of this from the configuration.
        await _order.ForgetAsync();
        return null;
    }

    private RegionReplacement NewReplacement(RegionChange change) => new(change, Standby!.NewIncarnation(Standby.Store), _regions, _context, _supervisor.Host);

    // Every silo that knows the standby store helps to fill it, and copies its content even if the process that got the request is gone.
    private Task HelpAsync(ClusterConfiguration known, CancellationToken cancellationToken)
    {
        var change = known.Change ?? (known.LacksContent(Standby!.Name) && known.Former is [.., var old] ? new RegionChange(old, Standby.Name) : null);
        return change is { } ours && FindStranger(ours) is null && !_order.State.IsRunning
            ? NewReplacement(ours).HelpAsync(known, cancellationToken)
            : Task.CompletedTask;
    }

    private bool IsUnderWay(RegionChange change) =>
        _supervisor.Configuration is { } known && (known.Change == change || known.Incarnations.ContainsKey(change.New));

    // A started replacement retries by itself, like a rebuild, because the deployment tolerates one failure fewer until it is done.
    private async Task RunAsync(RegionReplacement replacement, RegionChange change, CancellationToken cancellationToken)
    {
        while (!await _order.TryAsync(replacement.RunAsync(cancellationToken), BrokeOff, cancellationToken) && replacement.IsBegun)
            await _context.Clock.DelayAsync(RetryDelay, cancellationToken);

        void BrokeOff(string reason) => RepairLog.ReplacementBrokeOff(_context.Logger, change.Old, change.New, reason);
    }

    private string? FindStranger(RegionChange change)
    {
        if (Standby?.Name != change.New)
            return $"Region {change.New} is not configured as the standby region of this process (Pim:Standby).";
        return _regions.Regions.Any(region => region.Name == change.Old) ? null : $"There is no region named {change.Old}.";
    }

    private string? FindObstacle(RegionChange change)
    {
        if (FindStranger(change) is { } stranger)
            return stranger;
        if (_supervisor.Configuration is not { } known)
            return "The configuration has not been read yet.";

        // A started replacement may resume even with unhealthy regions: finishing it never lowers the fault tolerance.
        if (IsUnderWay(change))
            return null;
        return known.Change is { } other
            ? $"Region {other.Old} is being replaced by region {other.New}. Only one replacement can run at a time."
            : FindObstacleInRegions();
    }

    private string? FindObstacleInRegions()
    {
        foreach (var status in _supervisor.Statuses)
        {
            var standing = status.Region.Standing;
            if (status.Rebuild is not null)
                return $"Region {status.Region.Name} is being rebuilt. Wait until that is complete.";
            if (!status.IsAvailable || !standing.HasVote)
                return $"Region {status.Region.Name} is not healthy: {(status.Reason.Length > 0 ? status.Reason : standing.Reason)} "
                    + "A replacement counts as the loss of one region, so all other regions must be healthy.";
            if (status.Region.Figures.Missed.Count is > 0 and var missing)
                return $"Region {status.Region.Name} is missing {missing} blobs. Wait until nothing is under-replicated, or start a scrub (pim scrub).";
        }

        return null;
    }

    private async Task<string?> FindObstacleInAsync(Region newcomer, CancellationToken cancellationToken)
    {
        var finding = await MarkerReader.ReadAsync(newcomer, _context.Clock, cancellationToken);
        if (finding is { State: MarkerState.Found, Marker: { Role: MarkerRole.Newcomer } marker } && marker.Deployment == _supervisor.Configuration!.Deployment)
            return null;
        return await NewStoreCheck.FindObstacleAsync(newcomer, finding, _context, cancellationToken);
    }
}
