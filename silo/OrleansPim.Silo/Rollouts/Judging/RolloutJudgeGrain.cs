using Orleans.Concurrency;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Ledger;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Processes;
using OrleansPim.Silo.Rollouts.Decisions;
using OrleansPim.Silo.Rollouts.Repair;

namespace OrleansPim.Silo.Rollouts.Judging;

/// <inheritdoc cref="IRolloutJudgeGrain"/>
/// <remarks>It keeps no request. A gateway keeps each receipt until it was checked, so the loss of this grain's silo loses none.</remarks>
[Reentrant]
internal sealed partial class RolloutJudgeGrain(
    RolloutWatch watch, RolloutStore store, RolloutInstruments instruments, RestartHistory restarts, KnownProcesses processes, RequestRepair repair,
    DecisionTrials trials, LedgerSettings ledgers, TimeProvider time, ILogger<RolloutJudgeGrain> logger)
    : Grain, IRolloutJudgeGrain, IDisposable
{
    /// <summary>How long the cohort is still observed after the last new process has gone, so that its crash counts against it.</summary>
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan MaximumSilence = TimeSpan.FromSeconds(10);

    /// <summary>The time for the checks of one call, and for its checks and repairs together. So no slow ledger prevents the repair of the others.</summary>
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(10), CallTimeout = TimeSpan.FromSeconds(25);

    /// <summary>Limit the ledgers whose newest entries are read at once, and those that are loaded whole, for all gateways together.</summary>
    private readonly SemaphoreSlim _reads = new(16), _loads = new(2);

    private readonly ReadComparison _comparison = new(ledgers);
    private readonly CheckedRequests _checked = new();
    private readonly GatewayList _gateways = new(time);
    private readonly long _activatedAt = time.GetTimestamp();
    private StepEvidence _step = new(Guid.Empty, 0, time);
    private long? _newSiloAt, _newGatewayAt, _oldGatewayAt;

    /// <inheritdoc/>
    public async Task<Cohort?> ReportAsync(string version, Cohort? observed, CallCounts? counts, int dropped, CancellationToken cancellationToken)
    {
        var (plan, now) = (watch.Plan, time.GetTimestamp());
        var rollout = plan.Rollout;
        if (version != ledgers.WriterRelease)
            watch.ReadSoon();
        if (counts?.Gateway is { } sender)
            _gateways.Note(sender.Self, version);
        if (rollout.Id == Guid.Empty || IsSuspect(plan))
            return null;
        var isNew = rollout.State != RolloutState.None && rollout.IsNew(version);
        (_newGatewayAt, _oldGatewayAt) = isNew ? (now, _oldGatewayAt) : (_newGatewayAt, (long?)now);
        _newSiloAt = plan.HasNewSilos ? now : _newSiloAt;
        if (rollout.State == RolloutState.None)
            return null;

        // The step is taken before any await. Later, the rollout may have advanced, and StepOf would discard the new step's evidence.
        var step = StepOf(rollout);
        if (dropped > 0 && !rollout.HasUncheckedChanges)
            await ChangeAsync(rollout, stored => stored.HasUncheckedChanges ? stored : stored with { HasUncheckedChanges = true }, cancellationToken);
        step.Unchecked += dropped;
        instruments.Checked("unknown", dropped);
        if (rollout.State == RolloutState.Running && (FindRestarts(rollout) ?? Add(step, observed, counts, isNew)) is { } fault)
            rollout = await StopAsync(rollout, [fault], cancellationToken);
        rollout = await StopAsync(rollout, FindGatewayFaults(rollout, step, counts, isNew), cancellationToken);
        return !IsWithin(_newSiloAt, Aftermath) && !IsWithin(_newGatewayAt, Aftermath) ? null : plan.Observed with
        {
            ComparesReads = rollout.State == RolloutState.Running && plan.HasNewSilos,
            Routes = _gateways.RoutesOf(rollout, isNew, GatewayLoad.NeedsNewGateways(rollout, processes.All)),
            Damaged = [.. rollout.Damaged.Select(one => one.Id)],
        };
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> CheckAsync(IReadOnlyList<ChangeReceipt> receipts, CancellationToken cancellationToken)
    {
        if (RequireJudge(receipts.Count) is not { } rollout)
            return [];
        using CancellationTokenSource timeout = new(CheckTimeout, time), deadline = new(CallTimeout, time);
        var (step, own) = (StepOf(rollout), receipts.ToLookup(receipt => receipt.Subscriber));
        var checks = own.Select(async group =>
            (group.Key, Found: await TryAsync(_reads, stop => EntryCheck.RunAsync(ledgers, rollout, [.. group], stop), timeout.Token))).ToList();

        // The first fault stops the rollout at once, because another ledger may take the whole timeout. The record gets all damage afterwards.
        var judged = rollout;
        try
        {
            await foreach (var check in Task.WhenEach(checks))
            {
                if (judged.State == RolloutState.Running && (await check).Found is { Faults: [var first, ..] })
                    judged = await StopAsync(judged, [first], cancellationToken);
            }
        }
        finally
        {
            // The timeout's source must not be disposed before all checks have ended.
            await Task.WhenAll(checks);
        }

        var found = (await Task.WhenAll(checks)).Where(check => check.Found is not null).ToDictionary(check => check.Key, check => check.Found!);
        var faults = found.Values.SelectMany(one => one.Faults).ToList();
        foreach (var one in found.Values)
            _checked.Add(one.OfNewVersion.Select(written => written.Receipt), one.Faulty);
        judged = await StopAsync(judged, faults, cancellationToken);
        step.Checked += found.Values.Sum(one => one.OfNewVersion.Count);
        instruments.Checked("damaged", faults.Count);
        instruments.Checked("good", Math.Max(0, found.Keys.Sum(subscriber => own[subscriber].Count()) - faults.Count));
        return [.. own.Select(group => group.Key).Except(found.Keys), .. await RepairAsync(judged, found, deadline, cancellationToken)];
    }

    /// <inheritdoc/>
    public async Task CompareAsync(IReadOnlyList<ReadSample> samples, CancellationToken cancellationToken)
    {
        if (RequireJudge(samples.Count) is not { } rollout)
            return;
        using var timeout = new CancellationTokenSource(CheckTimeout, time);
        var step = StepOf(rollout);
        foreach (var group in samples.GroupBy(sample => sample.Subscriber))
        {
            var found = await TryAsync(_loads, stop => _comparison.RunAsync(rollout, [.. group], stop), timeout.Token);
            step.Reads += found.Same + found.Different;
            if (found.Fault is { } fault)
                rollout = await StopAsync(rollout, [fault], cancellationToken);
        }
    }

    /// <inheritdoc/>
    public async Task<Dictionary<string, string>?> TryAsync(TrialCall call, CancellationToken cancellationToken)
    {
        if (RequireJudge(count: 1) is null)
            return null;
        return await trials.RunAsync(call, cancellationToken);
    }

    /// <inheritdoc/>
    public Task CountDecisionAsync(Guid rollout, CancellationToken cancellationToken)
    {
        if (RequireJudge(count: 1) is { } running && running.Id == rollout)
            StepOf(running).Decisions++;
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task<JudgeFindings> GetFindingsAsync(CancellationToken cancellationToken)
    {
        var rollout = watch.Plan.Rollout;
        var step = StepOf(rollout);
        var findings = step.ToFindings(hasWitness: IsWithin(_oldGatewayAt ?? _activatedAt, MaximumSilence));
        var changes = TrialCall.RouteOf(nameof(ISubscriberGrain.ChangeAsync));
        var expectsDecisions = step.Decisions > 0 || (ledgers.Regions.Allows(Features.DecisionTrials) && !rollout.Accepted.Contains(changes));
        return Task.FromResult(findings with { Decisions = expectsDecisions ? step.Decisions : null });
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _reads.Dispose();
        _loads.Dispose();
    }

    // The result is the default if the ledger cannot be read or written now.
    private static async Task<T?> TryAsync<T>(SemaphoreSlim limit, Func<CancellationToken, Task<T>> work, CancellationToken timeout)
    {
        try
        {
            await limit.WaitAsync(timeout);
            try
            {
                return await work(timeout);
            }
            finally
            {
                limit.Release();
            }
        }
        catch (Exception exception) when (exception is ReplicationException or UnavailableException or UnknownOutcomeException or OperationCanceledException)
        {
            return default;
        }
    }

    private bool IsWithin(long? timestamp, TimeSpan period) => timestamp is { } at && time.GetElapsedTime(at) < period;

    // Whether this silo runs the new version, which must not judge itself. The grain may have been activated before the rollout, or while no old silo ran.
    private bool IsSuspect(RolloutPlan plan)
    {
        if (plan.Rollout.State == RolloutState.None || !plan.Rollout.IsNew(ledgers.WriterRelease))
            return false;
        if (plan.IsConfining)
            DeactivateOnIdle();
        return true;
    }

    // Returns null if the rollout has ended.
    private Rollout? RequireJudge(int count)
    {
        var plan = watch.Plan;
        if (count > IRolloutJudgeGrain.MaximumReceipts)
            throw new InvalidException(InvalidReason.Limit, $"A call may have at most {IRolloutJudgeGrain.MaximumReceipts} receipts or samples.");
        if (plan.Rollout.Id == Guid.Empty || IsSuspect(plan))
            throw new UnavailableException("This silo cannot judge the rollout now.");
        return plan.Rollout.State == RolloutState.None ? null : plan.Rollout;
    }

    private StepEvidence StepOf(Rollout rollout) =>
        _step.Step == (rollout.Id, rollout.Step) ? _step : _step = new StepEvidence(rollout.Id, rollout.Step, time);

    private RolloutFault? Add(StepEvidence step, Cohort? observed, CallCounts? counts, bool isNewGateway)
    {
        if (observed is null || observed.Rollout != step.Step.Rollout || counts is null)
            return null;
        return IsWithin(_newSiloAt, Aftermath) ? step.AddCalls(counts, observed.Share, isNewGateway) : null;
    }

    private List<RolloutFault> FindGatewayFaults(Rollout rollout, StepEvidence step, CallCounts? counts, bool isNew)
    {
        var faults = new List<RolloutFault>();
        if (isNew && rollout.State == RolloutState.Running && counts?.Requests is { } requests && CallCounts.HasFailedCheck(CallCounts.Fit(requests)))
        {
            var hasCohort = IsWithin(_oldGatewayAt, MaximumSilence) && !GatewayLoad.NeedsNewGateways(rollout, processes.All);
            faults.Add(new RolloutFault("A response of a new gateway failed a check, and was withheld.")
            {
                Misled = hasCohort ? MisledDevices.Cohort : MisledDevices.All,
            });
        }

        if (counts?.Gateway is not { } report)
            return faults;
        step.AddGateway(report, isNew);
        var differences = report.Differences.Where(difference => difference.Rollout == rollout.Id);
        faults.AddRange(differences.Select(difference => RolloutFault.OfDifference(difference, wereAllCompared: rollout.Step == 0)));
        return faults;
    }

    // A failing machine or network restarts the old version too, so the new one must have restarted more than twice as often.
    private RolloutFault? FindRestarts(Rollout rollout) =>
        restarts.FindWorst(rollout.StartedAt, rollout.IsNew) is { Restarts: >= RestartHistory.Loop } worst
        && worst.Restarts > 2 * (restarts.FindWorst(rollout.StartedAt, version => !rollout.IsNew(version))?.Restarts ?? 0)
            ? new RolloutFault(worst.Describe())
            : null;

    // Returns the subscribers whose repair must be tried again.
    private async Task<List<string>> RepairAsync(
        Rollout rollout, Dictionary<string, EntryFindings> found, CancellationTokenSource deadline, CancellationToken cancellationToken)
    {
        var timeout = deadline.Token;

        // A revert also undoes the correct changes in its period, so those are repaired together with the faulty ones.
        var needs = found.Select(one => (Id: one.Key, one.Value.Faulty, All: one.Value.OfNewVersion
            .Where(written => rollout.MayRevert(one.Key, written.Time)).Select(written => written.Receipt).Union(one.Value.Faulty).ToList()));
        var repairs = await Task.WhenAll(needs.Where(need => need.All.Count > 0).Select(async need =>
            (need.Id, need.All, Result: await TryAsync(_loads, stop => repair.RunAsync(new(rollout, _checked), need.All, need.Faulty, stop), timeout))));
        if (repairs.Length == 0)
            return [];
        await StopAsync(rollout, [.. repairs.Where(one => one.Result.IsLossy).Select(one => RolloutFault.OfUnrepaired(one.Id))], cancellationToken);
        var changes = repairs.SelectMany(one => one.All, (one, receipt) => (one.Result.IsFinished, Change: new WaitingRepair(one.Id, receipt.Request)))
            .ToLookup(one => one.IsFinished, one => one.Change);
        await ChangeAsync(rollout, stored => stored.WithRepairs(finished: changes[true], unfinished: changes[false]), cancellationToken);
        await watch.RefreshAsync(cancellationToken);
        var unfinished = repairs.Where(one => !one.Result.IsFinished).Select(one => one.Id).ToList();
        LogRepaired(rollout.Version, repairs.Length - unfinished.Count, unfinished.Count);
        return unfinished;
    }

    private async Task<Rollout> StopAsync(Rollout judged, List<RolloutFault> faults, CancellationToken cancellationToken)
    {
        if (faults.Count == 0)
            return judged;
        await ChangeAsync(judged, stored => stored.WithFaults(faults), cancellationToken);
        if (judged.State == RolloutState.Running)
            LogStopped(judged.Version, faults[0].Reason);
        await watch.RefreshAsync(cancellationToken);
        return judged.WithFaults(faults);
    }

    private async Task ChangeAsync(Rollout judged, Func<Rollout, Rollout> change, CancellationToken cancellationToken)
    {
        try
        {
            await store.ChangeAsync(stored => stored.Id == judged.Id ? change(stored) : stored, cancellationToken);
        }
        catch (ReplicationException exception)
        {
            throw ReplicationErrors.ToPim(exception);
        }
    }

    [LoggerMessage(5452, LogLevel.Error, "The rollout of version {Version} was stopped. {Reason} Run pim rollout status for the next steps.")]
    private partial void LogStopped(string version, string reason);

    [LoggerMessage(5453, LogLevel.Information, "Repaired changes of version {Version}. Subscribers done: {Finished}; to be tried again: {Unfinished}.")]
    private partial void LogRepaired(string version, int finished, int unfinished);
}
