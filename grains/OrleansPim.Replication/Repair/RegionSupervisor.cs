using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Rebuild;
using OrleansPim.Replication.Repair.Replacement;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Repair.Witness;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair;

/// <summary>Watches the region stores of one process: who votes, who is quarantined, who is being rebuilt.</summary>
/// <remarks>
/// Gives votes only to stores whose marker names the incarnation that the configuration records (rule V3). A quarantine is never lifted
/// by looking again, only by a rebuild under a new incarnation. Thread-safe for readers of <see cref="Statuses"/>; inspections one at a time.
/// </remarks>
public sealed class RegionSupervisor
{
    private readonly RegionSet _regions;
    private readonly SupervisorOptions _options;
    private readonly RepairContext _context;
    private readonly ConfigurationRegister _configurationRegister;
    private readonly RegionOrders _orders = new();
    private readonly RegionJudge _judge;
    private readonly RebuildQueue _rebuilds;
    private readonly NewcomerPromotion _newcomers;
    private readonly QuarantineOrders _quarantines;
    private readonly SettingsCheck _settings;
    private readonly bool[] _wasAvailable;
    private volatile IReadOnlyList<RegionStatus> _statuses;
    private volatile MarkerFinding? _keyObstacle;
    private Task _raiseTask = Task.CompletedTask;

    /// <summary>Makes a supervisor; no store is called yet.</summary>
    /// <param name="regions">The regions whose standings it sets.</param>
    /// <param name="ids">Where incarnations come from.</param>
    /// <param name="time">The clock.</param>
    /// <param name="registerOptions">The replica timeout.</param>
    /// <param name="options">How to watch.</param>
    /// <param name="logger">Where it reports.</param>
    public RegionSupervisor(
        RegionSet regions, IIdSource ids, TimeProvider time, RegisterOptions registerOptions, SupervisorOptions options, ILogger logger)
    {
        _regions = regions;
        _options = options;
        _context = new RepairContext(ids, time, registerOptions, new ReplicaClock(time, registerOptions.ReplicaTimeout), logger);
        _configurationRegister = new ConfigurationRegister(regions, ids, time, registerOptions, logger);
        _judge = new RegionJudge(_configurationRegister, _orders, _context);
        _rebuilds = new RebuildQueue(regions, _configurationRegister, _orders, _context);
        _newcomers = new NewcomerPromotion(regions, _configurationRegister, _context);
        _quarantines = new QuarantineOrders(regions, _configurationRegister, _orders, _context);
        _settings = new SettingsCheck(regions, _configurationRegister);
        _wasAvailable = new bool[regions.Regions.Count];
        _statuses = [.. regions.Regions.Select(region => new RegionStatus(region, false, "Not inspected yet.", null))];
    }

    /// <summary>The regions as of the last inspection, in the order of the configuration.</summary>
    public IReadOnlyList<RegionStatus> Statuses => _statuses;

    /// <summary>The configuration as last read; <see langword="null"/> before the first successful inspection.</summary>
    public ClusterConfiguration? Configuration => _configurationRegister.Known;

    /// <summary>How far the stores are known to have come.</summary>
    internal WitnessBook Book => _configurationRegister.Witness.Book;

    /// <summary>
    /// Why nothing can be told because of the record keys of this process, and what to do; <see langword="null"/> unless too few regions vote for that reason.
    /// </summary>
    public string? KeyObstacle => HasQuorum ? null : _keyObstacle?.Reason;

    /// <summary>The record key that this process would need; <see langword="null"/> unless <see cref="KeyObstacle"/> says so.</summary>
    internal RecordKeyId? MissingKey => HasQuorum ? null : _keyObstacle?.OtherKey;

    /// <summary>Whether enough stores have a vote for anything to be read or written.</summary>
    public bool HasQuorum => _regions.Regions.Count(region => region.Standing.HasVote) >= _regions.Quorum.Size;

    /// <summary>Why the regions of the settings are not those of the deployment, and what to do; nothing is served then. <see langword="null"/> if nothing is known to be wrong.</summary>
    public string? SettingsFault { get; private set; }

    /// <summary>Whether any store knows a deployment: then none that is missing is new.</summary>
    public bool KnowsDeployment => Configuration is not null || _configurationRegister.Evidence.Shown.Count > 0;

    /// <summary>
    /// Makes all stores, marks them and writes the first configuration: only for a deployment that never acknowledged anything.
    /// Finishes a forming that broke off; leaves a formed deployment as it is.
    /// </summary>
    /// <exception cref="RegionUnavailableException">A store cannot be made.</exception>
    /// <exception cref="ReplicationException">The configuration cannot be written, or the stores are not of one deployment.</exception>
    public Task FormAsync(CancellationToken cancellationToken) => FormAsync(restored: null, recovery: null, cancellationToken);

    /// <summary>The same for a deployment whose stores are all gone, and which is brought back into new ones: it keeps its name, and serves nobody before the recovery ends.</summary>
    /// <inheritdoc cref="FormAsync(CancellationToken)"/>
    internal async Task FormAsync(Guid? restored, ClusterRecovery? recovery, CancellationToken cancellationToken)
    {
        // A vault may hold blobs of the newest format, so a restored deployment must keep older releases out.
        var isFinalized = restored is not null || _options.FormsFinalized;
        await new RegionForming(_regions, _configurationRegister, _context).RunAsync(restored, recovery, isFinalized, cancellationToken);
        await InspectAsync(cancellationToken);
    }

    /// <summary>Inspects for ever, until stopped.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await InspectAsync(cancellationToken);
                await _context.Clock.DelayAsync(_options.InspectionInterval, cancellationToken);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                break;
            }
            catch (Exception exception)
            {
                // The watch must outlive any fault of its own: without it a wiped store would keep its vote.
                RepairLog.InspectionBroke(_context.Logger, exception);
                await Task.Delay(_options.InspectionInterval, _context.Time, CancellationToken.None);
            }
        }

        await Task.WhenAll(_rebuilds.Running, _raiseTask);
    }

    /// <summary>Looks at every store once, judges it, and starts a rebuild where one is due.</summary>
    public async Task InspectAsync(CancellationToken cancellationToken)
    {
        var (known, findings) = await LookAsync(cancellationToken);
        if (_settings.FindFault(known, findings) is { } fault)
        {
            if (fault != SettingsFault)
                RepairLog.SettingsWrong(_context.Logger, fault);
            SettingsFault = fault;
            RegionJudge.Dismiss(_regions, fault);
            Publish(findings);
            return;
        }

        SettingsFault = null;
        if (known is not null)
            await JudgeAsync(findings, known, cancellationToken);
        Publish(findings);
    }

    /// <summary>Takes a region's vote away by order of an operator, in every process, and keeps it from being rebuilt until another order.</summary>
    /// <remarks>
    /// The order stands in the configuration, and the store stays as it is. It holds as long as a quorum votes without the region: if others forget
    /// meanwhile, it votes again. A process of a release that does not know such orders goes on counting it.
    /// </remarks>
    /// <returns>Why not; <see langword="null"/> if it was done.</returns>
    /// <exception cref="ReplicationException">It cannot be told whether it was done: ask again.</exception>
    public async Task<string?> QuarantineAsync(RegionName name, CancellationToken cancellationToken) =>
        Find(name) is { Standing.HasVote: true } region && Configuration is not null
            ? await _quarantines.WithholdAsync(region, cancellationToken)
            : $"Region {name} has no vote to take away.";

    /// <summary>Orders the rebuild of a quarantined region; the next inspection begins it, or goes on with it.</summary>
    /// <param name="name">Which region.</param>
    /// <param name="admits">Whether it gets its vote once everything in it is verified.</param>
    /// <returns>Why not; <see langword="null"/> if it was ordered.</returns>
    public string? OrderRebuild(RegionName name, bool admits)
    {
        if (!Find(name).Standing.IsQuarantined && Configuration is not null)
            return $"Region {name} is not quarantined: there is nothing to rebuild.";
        _orders.Rebuild(name, admits);
        return null;
    }

    /// <summary>Orders that a rebuilt region gets its vote; everything in it is verified once more before.</summary>
    /// <returns>Why not; <see langword="null"/> if it was ordered.</returns>
    public string? OrderAdmission(RegionName name)
    {
        if (Find(name).Standing.HasVote)
            return $"Region {name} has its vote.";
        return _orders.IsVerified(name)
            ? OrderRebuild(name, admits: true)
            : $"Region {name} gets no vote before it was rebuilt and verified: pim region rebuild {name}";
    }

    /// <summary>Allows blob format 3 in the whole deployment, permanently. The caller has checked that no older process runs.</summary>
    /// <remarks>Idempotent. Other processes follow with their next inspection.</remarks>
    /// <exception cref="ReplicationException">The outcome is unknown: call it again.</exception>
    internal async Task FinalizeUpgradeAsync(CancellationToken cancellationToken)
    {
        await _configurationRegister.ChangeAsync(
            before => before is null ? throw new CorruptReplicasException("The configuration is gone.")
                : before.IsUpgradeFinalized ? before : before with { IsUpgradeFinalized = true },
            cancellationToken);
        _regions.IsUpgradeFinalized = true;
    }

    /// <summary>Completes when no rebuild is running.</summary>
    public Task WaitForRebuildAsync() => _rebuilds.Running;

    // A store is judged by a look that is younger than the configuration: only then is an incarnation that is named and not found over. By
    // an older look, one that was admitted in between would be taken for one that forgot.
    private async Task<(ClusterConfiguration? Known, IReadOnlyList<MarkerFinding> Findings)> LookAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var known = Configuration;
            var findings = await _configurationRegister.LookAsync(cancellationToken);

            // Where no store is, nothing can be read: no fault of a deployment that is new, or about to come back from its vault.
            if (known is null && findings.All(finding => finding.State == MarkerState.Missing))
                return (known, findings);
            await ReadConfigurationAsync(cancellationToken);
            if (ReferenceEquals(known, Configuration))
                return (known, findings);
        }
    }

    private async Task JudgeAsync(IReadOnlyList<MarkerFinding> findings, ClusterConfiguration known, CancellationToken cancellationToken)
    {
        for (var index = 0; index < findings.Count; index++)
            _judge.Judge(_regions.Regions[index], findings[index], known);
        if (HasQuorum)
            _rebuilds.Start(findings, _options.RebuildsByItself, cancellationToken);
        else
            await _quarantines.YieldAsync(findings, known, _options.RebuildsByItself, cancellationToken);
        if (_raiseTask.IsCompleted)
            _raiseTask = RaiseAsync(findings, known, cancellationToken);
    }

    private async Task ReadConfigurationAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _configurationRegister.ReadAsync(cancellationToken);
        }
        catch (ReplicationException exception)
        {
            // What was read before still holds: an incarnation, once replaced, never gets its vote back.
            RepairLog.ConfigurationUnreadable(_context.Logger, exception.Message);
        }

        if (Configuration is not { } configuration)
            return;
        _regions.ConfigurationId = configuration.ConfigurationId;
        _regions.IsUpgradeFinalized = configuration.IsUpgradeFinalized;
        _regions.Learn(configuration.Version);
        _regions.Learn(configuration.Recovery);
    }

    // Beside the inspections: a store that takes no writes must not delay the look at the others.
    private async Task RaiseAsync(IReadOnlyList<MarkerFinding> findings, ClusterConfiguration known, CancellationToken cancellationToken)
    {
        try
        {
            await _configurationRegister.Witness.RaiseAsync(_regions, findings, known, _options.WitnessInterval, cancellationToken);
            await _newcomers.PromoteAsync(findings, known, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Stopped with the watch.
        }
        catch (Exception exception)
        {
            // Nobody waits for it, so a fault of ours in it is reported here; the next inspection tries again.
            RepairLog.InspectionBroke(_context.Logger, exception);
        }
    }

    private Region Find(RegionName name) => _regions.Regions.Single(region => region.Name == name);

    private void Publish(IReadOnlyList<MarkerFinding> findings)
    {
        var statuses = new RegionStatus[findings.Count];
        for (var index = 0; index < statuses.Length; index++)
        {
            var region = _regions.Regions[index];
            var isAvailable = findings[index].State is not MarkerState.Unavailable and not MarkerState.Missing;
            if (!isAvailable && _wasAvailable[index])
                RepairLog.Unavailable(_context.Logger, region.Name, findings[index].Reason);
            _wasAvailable[index] = isAvailable;
            var reason = isAvailable && Configuration is not null ? region.Standing.Reason : ReasonOf(findings[index], region);
            if (region.Standing.IsQuarantined && _rebuilds.FailureOf(region) is { } brokeOff)
                reason += brokeOff;
            statuses[index] = new RegionStatus(region, isAvailable, reason, _rebuilds.ProgressOf(region)) { IsVerified = _orders.IsVerified(region.Name) };
        }

        _keyObstacle = findings.FirstOrDefault(finding => finding.OtherKey is not null);
        _statuses = statuses;
    }

    // Before the configuration was read no region was judged; what its marker says may be why it cannot be read.
    private static string ReasonOf(MarkerFinding finding, Region region) =>
        finding is { State: MarkerState.Found, Marker.Role: MarkerRole.Newcomer } ? NewcomerPromotion.NotNamed
        : finding.Reason.Length > 0 ? finding.Reason
        : region.Standing.Reason;
}
