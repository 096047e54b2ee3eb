using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Encryption;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Seals;

namespace OrleansPim.Replication.Repair;

/// <summary>
/// Adds MACs (seals) to existing records at an operator's request, in a deployment that was created without an integrity key or is rotating its key.
/// </summary>
/// <remarks>This type is thread-safe. If a run is interrupted, repeating the request in any process resumes it.</remarks>
public sealed class RegionSealer
{
    private readonly RegionSet _regions;
    private readonly RegionSupervisor _supervisor;
    private readonly RepairContext _context;
    private readonly BackgroundOrder<SealingRun> _order;

    /// <summary>Initializes a new instance without accessing any store.</summary>
    /// <param name="regions">The regions.</param>
    /// <param name="supervisor">The supervisor that monitors the regions.</param>
    /// <param name="ids">The source of ids.</param>
    /// <param name="time">The clock.</param>
    /// <param name="options">The options that specify the replica timeout.</param>
    /// <param name="logger">The logger.</param>
    /// <param name="stopping">Cancels background work when the process stops.</param>
    public RegionSealer(
        RegionSet regions, RegionSupervisor supervisor, IIdSource ids, TimeProvider time, RegisterOptions options, ILogger logger, CancellationToken stopping)
    {
        (_regions, _supervisor) = (regions, supervisor);
        _order = new BackgroundOrder<SealingRun>(stopping);
        _context = new RepairContext(ids, time, options, new ReplicaClock(time, options.ReplicaTimeout), logger);
    }

    /// <summary>Gets the progress of adding MACs.</summary>
    public SealingStatus Status
    {
        get
        {
            var (run, isRunning, failure) = _order.State;

            // A successful run has stored the stage Demanded, but the supervisor sees that only at its next inspection.
            var stage = run is not null && !isRunning && failure is null ? SealStage.Demanded : _supervisor.Configuration?.SealStage ?? _regions.Seals.Stage;
            return new SealingStatus(stage, isRunning, run?.Done ?? 0, failure);
        }
    }

    /// <summary>Starts or resumes adding MACs in the background.</summary>
    /// <param name="olderSilos">The live silos that cannot read authenticated records.</param>
    /// <returns>The reason for refusal, or <see langword="null"/> if the run was started or is already in progress.</returns>
    public string? Order(IReadOnlyCollection<string> olderSilos)
    {
        if ((FindObstacle(olderSilos) ?? RotationCheck.FindForSealing(_regions.Seals)) is { } obstacle)
            return obstacle;
        Begin(new SealingOrder(_regions.Seals.Keys.All[0].Id));
        return null;
    }

    /// <summary>The order of the run that is in progress in this process; <see langword="null"/> if there is none.</summary>
    internal SealingOrder? Running => _order.State is ({ } run, true, _) ? run.Order : null;

    /// <summary>Returns why no rotation can start or resume now, whatever its key; <see langword="null"/> if one can.</summary>
    internal string? FindRotationObstacle() => Running is { } running ? DescribeRunning(running)
        : FindObstacle([]) is { } obstacle ? $"{obstacle} {RotationCheck.Again}"
        : RotationCheck.FindForAnyKey(_regions.Seals);

    /// <summary>Starts or resumes a rotation to the process's first key in the background. It ends by retiring the process's other keys.</summary>
    /// <remarks>The caller has checked that every live process has that key first, and that none is older than 0.6.0.</remarks>
    /// <returns>The reason for refusal, or <see langword="null"/> if the run was started.</returns>
    internal string? OrderRotation(bool rewritesPhotos) =>
        FindRotationObstacle() ?? RotationCheck.FindForRotation(_regions.Seals, rewritesPhotos)
        ?? (Begin(new SealingOrder(_regions.Seals.Keys.All[0].Id, RetiresOthers: true, rewritesPhotos)) is { } run ? DescribeRunning(run.Order) : null);

    /// <summary>Returns a task that completes when no run is in progress.</summary>
    public Task WaitAsync() => _order.WaitAsync();

    private static string DescribeRunning(SealingOrder running) =>
        $"The records are being sealed with integrity key {running.Key}, and no rotation can begin before that has finished. {RotationCheck.Again}";

    // Returns null if a new run has started, and otherwise the run that is already in progress.
    private SealingRun? Begin(SealingOrder order) => _order.Begin(
        () => new SealingRun(_regions, new ConfigurationRegister(_regions, _context.Ids, _context.Time, _context.Options, _context.Logger), _context, order),
        RunAsync,
        exception => RepairLog.InspectionBroke(_context.Logger, exception));

    private string? FindObstacle(IReadOnlyCollection<string> olderSilos)
    {
        if (_regions.Seals.KeyIds.Count == 0)
            return "This process has no integrity key. Give all silos the same key (Pim:Replication:RecordKeys), restart them, and run the command again.";
        if (olderSilos.Count > 0)
            return $"These silos run a version that cannot read authenticated (sealed) records: {string.Join(", ", olderSilos)}. "
                + "Upgrade them first, and also the gateways and other programs that access the regions.";
        if (_supervisor.Configuration is not { } known)
            return "The configuration has not been read yet.";

        // The second phase of a full restore may take days. Only a first sealing waits for it, because the restore may have no key.
        var recovery = known.SealStage == SealStage.Demanded ? known.Recoveries.Holding : known.Recovery;
        if (known.Change is not null || known.Resize is not null || recovery is { IsUnderWay: true })
            return "A region replacement, a resize or a recovery is in progress. Wait until it has finished.";
        return _supervisor.Statuses.FirstOrDefault(status => !status.IsAvailable || !status.Region.Standing.HasVote) is { } sick
            ? $"Region {sick.Region.Name} is not healthy: {(sick.Reason.Length > 0 ? sick.Reason : sick.Region.Standing.Reason)} All records are rewritten, "
                + "so every region must be available."
            : null;
    }

    private async Task RunAsync(SealingRun run, CancellationToken cancellationToken)
    {
        if (await _order.TryAsync(run.RunAsync(cancellationToken), reason => RepairLog.SealingBrokeOff(_context.Logger, reason), cancellationToken))
            RepairLog.Sealed(_context.Logger, run.Done);
    }
}
