using Orleans.Concurrency;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Grains.Ledger;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Silo.Rollouts.Judging;

/// <inheritdoc cref="IRolloutJudgeGrain"/>
/// <remarks>It keeps only counts in memory. A gateway keeps each receipt until it was checked, so the loss of this grain's silo loses none.</remarks>
[Reentrant]
internal sealed partial class RolloutJudgeGrain(
    RolloutWatch watch, RolloutStore store, RolloutInstruments instruments, LedgerSettings ledgers, TimeProvider time, ILogger<RolloutJudgeGrain> logger)
    : Grain, IRolloutJudgeGrain, IDisposable
{
    /// <summary>How long the cohort is still observed after the last new silo has gone, so that its crash counts against it.</summary>
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan MaximumSilence = TimeSpan.FromSeconds(10), CheckTimeout = TimeSpan.FromSeconds(20);

    /// <summary>Limits the ledgers that are read at once, for all gateways together.</summary>
    private readonly SemaphoreSlim _reads = new(16);

    private Step _step = new(Guid.Empty, 0, new CohortComparison(time));
    private long _reportedAt = time.GetTimestamp();
    private long? _newSilosSeenAt;

    /// <inheritdoc/>
    public async Task<Cohort?> ReportAsync(string version, Cohort? observed, CallCounts? counts, int dropped, CancellationToken cancellationToken)
    {
        var plan = watch.Plan;
        if (plan.Rollout.Id == Guid.Empty || plan.Rollout.IsNew(version) || IsSuspect(plan))
            return null;
        _reportedAt = time.GetTimestamp();
        _newSilosSeenAt = plan.HasNewSilos ? _reportedAt : _newSilosSeenAt;
        if (plan.Rollout.State == RolloutState.None)
            return null;
        if (dropped > 0 && !plan.Rollout.HasUncheckedChanges)
            await ChangeAsync(plan.Rollout, stored => stored.HasUncheckedChanges ? stored : stored with { HasUncheckedChanges = true }, cancellationToken);
        var (step, cohort) = (StepOf(plan.Rollout), plan.Observed);
        step.Unchecked += dropped;
        instruments.Checked("unknown", dropped);
        if (_newSilosSeenAt is not { } seenAt || time.GetElapsedTime(seenAt) > Aftermath)
            return null;
        if (plan.Rollout.State == RolloutState.Running && observed?.Rollout == cohort.Rollout && counts is { Values.Length: CallCounts.Length }
            && step.Comparison.Add(counts, observed.Share) is { } reason)
        {
            await StopAsync(plan.Rollout, reason, [], cancellationToken);
        }

        return cohort;
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> CheckAsync(IReadOnlyList<ChangeReceipt> receipts, CancellationToken cancellationToken)
    {
        var plan = watch.Plan;
        if (receipts.Count > IRolloutJudgeGrain.MaximumReceipts)
            throw new InvalidException(InvalidReason.Limit, $"A call may have at most {IRolloutJudgeGrain.MaximumReceipts} receipts.");
        if (plan.Rollout.Id == Guid.Empty || IsSuspect(plan))
            throw new UnavailableException("This silo cannot judge the rollout now.");
        if (plan.Rollout.State == RolloutState.None)
            return [];
        using var timeout = new CancellationTokenSource(CheckTimeout, time);
        var checks = receipts.GroupBy(receipt => receipt.Subscriber)
            .Select(async own => (own.Key, Count: own.Count(), Faults: await TryCheckAsync(plan.Rollout, [.. own], timeout.Token))).ToList();

        // The first fault stops the rollout at once, because another ledger may take the whole timeout. The record gets all damage afterwards.
        var judged = plan.Rollout;
        try
        {
            await foreach (var check in Task.WhenEach(checks))
            {
                if (judged.State == RolloutState.Running && (await check).Faults is [var first, ..])
                    judged = await StopAsync(judged, first.Reason, DamageOf([first]), cancellationToken);
            }
        }
        finally
        {
            // The checks need their timeout until they end.
            await Task.WhenAll(checks);
        }

        var results = await Task.WhenAll(checks);
        var faults = results.SelectMany(result => result.Faults ?? []).ToList();
        if (faults.Count > 0)
            await StopAsync(judged, faults[0].Reason, DamageOf(faults), cancellationToken);
        var done = results.Where(result => result.Faults is not null).Sum(result => result.Count);
        StepOf(plan.Rollout).Checked += done;
        instruments.Checked("damaged", faults.Count);
        instruments.Checked("good", Math.Max(0, done - faults.Count));
        return results.Where(result => result.Faults is null).Select(result => result.Key).ToList();
    }

    /// <inheritdoc/>
    public Task<JudgeFindings> GetFindingsAsync(CancellationToken cancellationToken)
    {
        var step = StepOf(watch.Plan.Rollout);
        long[] calls = [.. new[] { step.Comparison.Total(isCohort: true), step.Comparison.Total(isCohort: false) }
            .SelectMany(side => new[] { side.Calls, side.Failed, side.Slow, side.Held })];
        return Task.FromResult(new JudgeFindings(calls, step.Checked, step.Unchecked, time.GetElapsedTime(_reportedAt) < MaximumSilence));
    }

    /// <inheritdoc/>
    public void Dispose() => _reads.Dispose();

    // The grain may have been activated before the rollout started, or while no old silo ran.
    private bool IsSuspect(RolloutPlan plan)
    {
        if (plan.Rollout.State == RolloutState.None || !plan.Rollout.IsNew(ledgers.WriterRelease))
            return false;
        if (plan.IsConfining)
            DeactivateOnIdle();
        return true;
    }

    private Step StepOf(Rollout rollout) => (_step.Rollout, _step.Index) == (rollout.Id, rollout.Step)
        ? _step
        : _step = new Step(rollout.Id, rollout.Step, new CohortComparison(time));

    private async Task<IReadOnlyList<EntryFault>?> TryCheckAsync(Rollout rollout, IReadOnlyList<ChangeReceipt> receipts, CancellationToken timeout)
    {
        try
        {
            await _reads.WaitAsync(timeout);
            try
            {
                return await EntryCheck.RunAsync(ledgers, rollout, receipts, timeout);
            }
            finally
            {
                _reads.Release();
            }
        }
        catch (Exception exception) when (exception is ReplicationException or OperationCanceledException)
        {
            return null;
        }
    }

    private static List<DamagedSubscriber> DamageOf(List<EntryFault> faults) => [.. faults.Select(fault => fault.Damage).OfType<DamagedSubscriber>()];

    private async Task<Rollout> StopAsync(Rollout judged, string reason, IReadOnlyList<DamagedSubscriber> damaged, CancellationToken cancellationToken)
    {
        await ChangeAsync(judged, stored => stored.WithFault(reason, damaged), cancellationToken);
        if (judged.State == RolloutState.Running)
            LogStopped(judged.Version, reason);
        await watch.RefreshAsync(cancellationToken);
        return judged.WithFault(reason, damaged);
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

    [LoggerMessage(5452, LogLevel.Error, "The rollout of version {Version} was stopped. {Reason} Run pim rollout status for the revert command.")]
    private partial void LogStopped(string version, string reason);

    private sealed record Step(Guid Rollout, int Index, CohortComparison Comparison)
    {
        public long Checked { get; set; }

        public long Unchecked { get; set; }
    }
}
