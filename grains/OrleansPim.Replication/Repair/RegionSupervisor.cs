using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Encryption;
using OrleansPim.Replication.Repair.Rebuild;
using OrleansPim.Replication.Repair.Replacement;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Repair.Witness;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair;

/// <summary>Monitors the region stores for one process, and tracks which of them vote, are quarantined or are being rebuilt.</summary>
/// <remarks>
/// A store gets a vote only if its marker has the incarnation that the configuration records (rule V3). A later inspection never lifts a quarantine; only a
/// rebuild under a new incarnation does. Reading <see cref="Statuses"/> is thread-safe. Inspections run one at a time.
/// </remarks>
public sealed class RegionSupervisor
{
    /// <summary>How many inspection intervals a quarantine that ends a hold waits for its effect in this process.</summary>
    private const int IntervalsForQuarantine = 5;

    private readonly RegionSet _regions;
    private readonly SupervisorOptions _options;
    private readonly RepairContext _context;
    private readonly ConfigurationRegister _configurationRegister;
    private readonly RegionOrders _orders = new();
    private readonly AsyncLock _inspection = new();
    private readonly RegionJudge _judge;
    private readonly RebuildQueue _rebuilds;
    private readonly NewcomerPromotion _newcomers;
    private readonly QuarantineOrders _quarantines;
    private readonly SettingsCheck _settings;
    private readonly UnknownKeyCheck _keys;
    private readonly bool[] _wasAvailable;
    private volatile IReadOnlyList<RegionStatus> _statuses;
    private volatile UnknownKey? _lackedKey;
    private volatile IReadOnlyList<UnknownKeyStore> _underUnknownKeys = [];
    private Task _raiseTask = Task.CompletedTask;

    /// <summary>Initializes a new instance without accessing any store.</summary>
    /// <param name="regions">The regions whose standings the supervisor sets.</param>
    /// <param name="ids">The source of incarnation ids.</param>
    /// <param name="time">The clock.</param>
    /// <param name="registerOptions">The options that specify the replica timeout.</param>
    /// <param name="options">The monitoring options.</param>
    /// <param name="logger">The logger.</param>
    public RegionSupervisor(
        RegionSet regions, IIdSource ids, TimeProvider time, RegisterOptions registerOptions, SupervisorOptions options, ILogger logger)
        : this(regions, ids, time, registerOptions, options, logger, host: null)
    {
    }

    /// <summary>Initializes a new instance that shares rebuilds with other silos, unless <c>host</c> is <see langword="null"/>.</summary>
    internal RegionSupervisor(
        RegionSet regions, IIdSource ids, TimeProvider time, RegisterOptions registerOptions, SupervisorOptions options, ILogger logger, RebuildHost? host)
    {
        _regions = regions;
        _options = options;
        _context = new RepairContext(ids, time, registerOptions, new ReplicaClock(time, registerOptions.ReplicaTimeout), logger);
        Host = host;
        _configurationRegister = new ConfigurationRegister(regions, ids, time, registerOptions, logger);
        _judge = new RegionJudge(_configurationRegister, _orders, _context);
        _rebuilds = new RebuildQueue(regions, _configurationRegister, _orders, host, _context);
        _newcomers = new NewcomerPromotion(regions, _configurationRegister, _context);
        _quarantines = new QuarantineOrders(regions, _configurationRegister, _orders, _context);
        _settings = new SettingsCheck(regions, _configurationRegister);
        _keys = new UnknownKeyCheck(regions);
        KeyRing = new KeyRingKeeper(regions, _configurationRegister, _context);
        regions.Seals.DataKeys.ReadConfigurationAsync = async cancellationToken => (await _configurationRegister.ReadAsync(cancellationToken))?.Keys;
        _wasAvailable = new bool[regions.Regions.Count];
        _statuses = [.. regions.Regions.Select(region => new RegionStatus(region, false, "Not inspected yet.", null))];
    }

    /// <summary>Gets the status of each region as of the last inspection, in configuration order.</summary>
    public IReadOnlyList<RegionStatus> Statuses => _statuses;

    /// <summary>Gets the configuration as last read, or <see langword="null"/> before the first successful inspection.</summary>
    public ClusterConfiguration? Configuration => _configurationRegister.Known;

    /// <inheritdoc cref="RegionRebuild.Host"/>
    internal RebuildHost? Host { get; }

    /// <summary>Changes the key ring.</summary>
    internal KeyRingKeeper KeyRing { get; }

    /// <summary>The region lists found in the individual stores while the configuration is unknown.</summary>
    internal IReadOnlyList<IReadOnlyCollection<RegionName>> ShownRegions => _configurationRegister.Evidence.Shown;

    /// <summary>The high-water marks of the stores, for rollback detection.</summary>
    internal WitnessBook Book => _configurationRegister.Witness.Book;

    /// <summary>
    /// Gets a description of the problem with this process's integrity keys and its remedy, or <see langword="null"/> unless too few regions vote for that
    /// reason.
    /// </summary>
    public string? KeyObstacle => KeyHold ?? (HasQuorum ? null : _lackedKey?.Describe());

    /// <summary>Why nothing is served although a quorum is intact, and the ways out (rule V3a); <see langword="null"/> if there is no such hold.</summary>
    internal string? KeyHold => DescribeHold(_underUnknownKeys);

    /// <summary>The integrity key that this process lacks; <see langword="null"/> unless <see cref="KeyObstacle"/> reports it.</summary>
    internal RecordKeyId? MissingKey => HasQuorum ? null : _lackedKey?.Id;

    /// <summary>Gets a value indicating whether enough stores have a vote for reads and writes.</summary>
    public bool HasQuorum => _regions.Regions.Count(region => region.Standing.HasVote) >= _regions.Quorum.Size;

    /// <summary>
    /// Gets a description of how the configured regions differ from the deployment's, and the remedy, or <see langword="null"/> if no mismatch is known. No
    /// requests are served during a mismatch.
    /// </summary>
    public string? SettingsFault { get; private set; }

    /// <summary>Gets a value indicating whether any store has evidence of a deployment. If so, a missing store is never treated as new.</summary>
    public bool KnowsDeployment => Configuration is not null || _configurationRegister.Evidence.Shown.Count > 0;

    /// <summary>
    /// Creates all stores, writes their markers, and writes the first configuration. Use it only for a deployment that has never acknowledged a write. It
    /// completes an interrupted initialization, and leaves an initialized deployment unchanged.
    /// </summary>
    /// <exception cref="RegionUnavailableException">A store cannot be created.</exception>
    /// <exception cref="ReplicationException">The configuration cannot be written, or the stores do not belong to the same deployment.</exception>
    public Task FormAsync(CancellationToken cancellationToken) => FormAsync(restored: null, recovery: null, cancellationToken);

    /// <summary>Initializes the stores, optionally for a full restore. A restored deployment keeps its id, and starts with its subscribers on hold.</summary>
    /// <inheritdoc cref="FormAsync(CancellationToken)"/>
    internal async Task FormAsync(Guid? restored, ClusterRecovery? recovery, CancellationToken cancellationToken)
    {
        // A vault may hold blobs of the newest format, so a restored deployment must keep older releases out.
        var isFinalized = restored is not null || _options.FormsFinalized;
        var forming = new RegionForming(_regions, _configurationRegister, _context)
        {
            Encrypts = isFinalized && _options.FormsEncrypted,
            IsAfterTotalLoss = _options.FormsAfterTotalLoss,
        };
        await forming.RunAsync(restored, recovery, isFinalized, cancellationToken);
        await InspectAsync(cancellationToken);
    }

    /// <summary>Inspects the stores repeatedly until canceled.</summary>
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
                // The loop must survive its own bugs: without it a wiped store would keep its vote.
                RepairLog.InspectionBroke(_context.Logger, exception);
                await Task.Delay(_options.InspectionInterval, _context.Time, CancellationToken.None);
            }
        }

        await Task.WhenAll(_rebuilds.Running, _raiseTask);
    }

    /// <summary>Inspects every store once, evaluates its standing, and starts any rebuild that is due. It first waits for a running inspection.</summary>
    public async Task InspectAsync(CancellationToken cancellationToken)
    {
        await _inspection.TakeAsync(cancellationToken);
        try
        {
            await InspectAloneAsync(cancellationToken);
        }
        finally
        {
            _inspection.Release();
        }
    }

    /// <summary>Suspends a region's vote in every process at an operator's request, and prevents its rebuild until a further request.</summary>
    /// <remarks>
    /// The suspension is recorded in the configuration, and the store is left unchanged. It lasts as long as a quorum can vote without the region: if other
    /// regions lose data in the meantime, the region votes again. A process whose software version does not support suspensions continues to count the region's
    /// vote. Suspending a region under an unknown integrity key also ends the hold that it causes, and accepts the loss of the changes that only it has.
    /// </remarks>
    /// <returns>The reason for refusal, or <see langword="null"/> if the vote was suspended.</returns>
    /// <exception cref="ReplicationException">The outcome is unknown. Repeat the request.</exception>
    public async Task<string?> QuarantineAsync(RegionName name, CancellationToken cancellationToken)
    {
        var (region, isUnderUnknownKey) = (Find(name), _underUnknownKeys.Any(store => store.Region == name));
        if (!(region.Standing.HasVote || isUnderUnknownKey) || Configuration is null)
            return $"Region {name} has no vote to suspend.";
        var refusal = await _quarantines.WithholdAsync(region, isUnderUnknownKey, cancellationToken);

        // Only an inspection gives the other regions their votes, and the caller reports the standings next.
        for (var interval = 0; refusal is null && CausesKeyHold(name) && interval < IntervalsForQuarantine; interval++)
            await _context.Clock.DelayAsync(_options.InspectionInterval, cancellationToken);
        return refusal;
    }

    /// <summary>Whether a region is a cause of <see cref="KeyHold"/>.</summary>
    internal bool CausesKeyHold(RegionName name) => _underUnknownKeys.Any(store => store.MayBeNewer && store.Region == name);

    /// <summary>Requests the rebuild of a quarantined region. The next inspection starts or resumes it.</summary>
    /// <param name="name">The name of the region.</param>
    /// <param name="admits">Whether the region gets its vote once all its data is verified.</param>
    /// <returns>The reason for refusal, or <see langword="null"/> if the request was accepted.</returns>
    public string? OrderRebuild(RegionName name, bool admits)
    {
        if (!Find(name).Standing.IsQuarantined && Configuration is not null)
            return $"Region {name} is not quarantined: there is nothing to rebuild.";
        _orders.Rebuild(name, admits);
        return null;
    }

    /// <summary>Requests that a rebuilt region gets its vote. All its data is verified once more first.</summary>
    /// <returns>The reason for refusal, or <see langword="null"/> if the request was accepted.</returns>
    public string? OrderAdmission(RegionName name)
    {
        if (Find(name).Standing.HasVote)
            return $"Region {name} already has a vote.";
        return _orders.IsVerified(name)
            ? OrderRebuild(name, admits: true)
            : $"Region {name} cannot vote until it has been rebuilt and verified. Run: pim region rebuild {name}";
    }

    /// <summary>Allows the newest formats in the whole deployment, permanently. The caller has checked that no older process runs.</summary>
    /// <remarks>Idempotent. Other processes follow with their next inspection.</remarks>
    /// <exception cref="ReplicationException">The outcome is unknown: call it again.</exception>
    internal async Task FinalizeUpgradeAsync(CancellationToken cancellationToken)
    {
        await ChangeAsync(Finalize, cancellationToken);
        _regions.Learn(FormatLevel.Newest);

        static ClusterConfiguration Finalize(ClusterConfiguration before) =>
            before.Format == FormatLevel.Newest ? before : before with { Format = FormatLevel.Newest };
    }

    /// <summary>Has the regions encrypted as soon as they are sealed, permanently. The caller has checked that no process older than 0.5.0 runs.</summary>
    /// <inheritdoc cref="FinalizeUpgradeAsync"/>
    internal Task RequestEncryptionAsync(CancellationToken cancellationToken) => ChangeAsync(KeyRingKeeper.Request, cancellationToken);

    /// <summary>Returns a task that completes when no rebuild is running.</summary>
    public Task WaitForRebuildAsync() => _rebuilds.Running;

    /// <summary>Reads the markers without judging the stores, as a quarantine does. It may overlap with an inspection.</summary>
    internal Task<IReadOnlyList<MarkerFinding>> ReadMarkersAsync(CancellationToken cancellationToken) => _configurationRegister.LookAsync(cancellationToken);

    // Sealing, the key ring and rebuilds write the configuration too, so a change may lose a race. It must be idempotent.
    private Task<ClusterConfiguration> ChangeAsync(Func<ClusterConfiguration, ClusterConfiguration> change, CancellationToken cancellationToken)
    {
        // The pause lets the winner finish.
        var loop = new UpdateLoop(attempts: 6)
        {
            BeforeRetryAsync = (attempt, _, stop) => _context.Clock.DelayAsync(TimeSpan.FromMilliseconds(200 * attempt), stop),
        };
        return loop.RunAsync(_ => _configurationRegister.ChangeAsync(Apply, cancellationToken), cancellationToken);

        ClusterConfiguration Apply(ClusterConfiguration? before) => change(before ?? throw new CorruptReplicasException("The configuration is missing."));
    }

    private async Task InspectAloneAsync(CancellationToken cancellationToken)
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
        var underUnknownKeys = known is null ? [] : _keys.Evaluate(known, findings);
        if (DescribeHold(underUnknownKeys) is { } hold)
        {
            if (hold != KeyHold)
                RepairLog.UnknownKey(_context.Logger, hold);
            RegionJudge.Dismiss(_regions, hold);
        }
        else if (known is not null)
        {
            await JudgeAsync(findings, known, cancellationToken);
        }

        Publish(findings);
        _underUnknownKeys = underUnknownKeys;
    }

    // The markers must be read after the configuration: only then has a named incarnation that is not found really ended. With older markers, an incarnation
    // that was admitted in between would look like one that lost its data.
    private async Task<(ClusterConfiguration? Known, IReadOnlyList<MarkerFinding> Findings)> LookAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var known = Configuration;
            var findings = await ReadMarkersAsync(cancellationToken);

            // Without stores there is no configuration to read. That is normal for a new deployment, and before a full restore.
            if (known is null && findings.All(finding => finding.State == MarkerState.Missing))
                return (known, findings);
            var areEmpty = known is null && findings.All(finding => finding.State is MarkerState.Missing or MarkerState.Absent);
            await ReadConfigurationAsync(areEmpty ? LogLevel.Debug : LogLevel.Error, cancellationToken);
            if (ReferenceEquals(known, Configuration))
                return (known, findings);
        }
    }

    private async Task JudgeAsync(IReadOnlyList<MarkerFinding> findings, ClusterConfiguration known, CancellationToken cancellationToken)
    {
        // Together with the votes, so that a joining region has one as soon as the quorum counts on it.
        _regions.Learn(known);
        for (var index = 0; index < findings.Count; index++)
            _judge.Judge(_regions.Regions[index], findings[index], known);
        if (HasQuorum)
            _rebuilds.Start(findings, _options.RebuildsByItself, cancellationToken);
        else
            await _quarantines.YieldAsync(findings, known, _options.RebuildsByItself, cancellationToken);
        if (_raiseTask.IsCompleted)
            _raiseTask = RaiseAsync(findings, known, cancellationToken);
    }

    private async Task ReadConfigurationAsync(LogLevel failureLevel, CancellationToken cancellationToken)
    {
        try
        {
            await _configurationRegister.ReadAsync(cancellationToken);
        }
        catch (ReplicationException exception)
        {
            // The previous configuration is still safe to use: a replaced incarnation never gets its vote back.
            RepairLog.ConfigurationUnreadable(_context.Logger, failureLevel, exception.Message);
        }

        if (Configuration is not { } configuration)
            return;
        _regions.Learn(configuration.Format);
        foreach (var region in _regions.Regions)
            region.LacksContent = configuration.LacksContent(region.Name);
        _regions.IsAfterTotalLoss = configuration.TotalLossAt is not null;
        _regions.Learn(configuration.Version);
        _regions.Learn(configuration.Recovery, configuration.DisplacedRestore);
    }

    // Runs in parallel with the inspections, so that a store that accepts no writes does not delay the inspection of the others.
    private async Task RaiseAsync(IReadOnlyList<MarkerFinding> findings, ClusterConfiguration known, CancellationToken cancellationToken)
    {
        try
        {
            await _configurationRegister.Witness.RaiseAsync(_regions, findings, known, _options.WitnessInterval, cancellationToken);
            await _newcomers.PromoteAsync(findings, known, cancellationToken);
            if (_options.KeepsKeyRing && HasQuorum)
                await KeyRing.KeepAsync(cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The supervisor is stopping.
        }
        catch (Exception exception)
        {
            // No caller awaits this task, so a bug is logged here. The next inspection tries again.
            RepairLog.InspectionBroke(_context.Logger, exception);
        }
    }

    private static string? DescribeHold(IReadOnlyList<UnknownKeyStore> stores) => stores.FirstOrDefault(store => store.MayBeNewer) is { } newer
        ? $"All subscribers are on hold. {newer.Key.Describe(newer.Region.Value)}"
        : null;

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
            if (findings[index].State == MarkerState.Absent && !KnowsDeployment)
                reason = "The store has no marker, and no region shows a deployment.";
            if (region is { LacksContent: true, Standing.HasVote: true } && reason.Length == 0)
                reason = "It votes, but its photos and other content are still being copied.";
            if ((region.Standing.IsQuarantined || region.LacksContent) && _rebuilds.FailureOf(region) is { } brokeOff)
                reason += brokeOff;
            statuses[index] = new RegionStatus(region, isAvailable, reason, _rebuilds.ProgressOf(region)) { IsVerified = _orders.IsVerified(region.Name) };
        }

        _lackedKey = findings.Select(finding => finding.Unknown).FirstOrDefault(key => key is { IsOldCopy: false });
        _statuses = statuses;
    }

    // No region has a standing before the configuration is read. Its marker may explain why the configuration is unreadable.
    private static string ReasonOf(MarkerFinding finding, Region region) =>
        finding is { State: MarkerState.Found, Marker.Role: MarkerRole.Newcomer } ? NewcomerPromotion.NotNamed
        : finding.Reason.Length > 0 ? finding.Reason
        : region.Standing.Reason;
}
