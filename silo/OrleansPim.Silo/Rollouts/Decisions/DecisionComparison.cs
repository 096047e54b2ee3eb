using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Rollouts.Judging;
using OrleansPim.Silo.Rollouts.Trials;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Rollouts.Decisions;

/// <summary>Has both versions decide a new silo's sampled calls again, and stops the rollout if they differ.</summary>
internal sealed partial class DecisionComparison(
    CallSampler samples, DecisionTrials trials, RolloutWatch watch, RolloutStore store, IGrainFactory grains, ILogger<DecisionComparison> logger) : IPeriodicJob
{
    private const int ChangesOfRun = 8;

    /// <summary>A confirmed difference that the rollout's record does not have yet.</summary>
    private (Guid Rollout, RolloutFault Fault)? _unstored;

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (trials.HasBudget)
            await Task.WhenAll(samples.Take(ChangesOfRun).Select(sample => CompareAsync(sample, cancellationToken)));
        if (_unstored is not var (rollout, fault))
            return;
        await store.ChangeAsync(stored => stored.Id == rollout ? stored.WithFaults([fault]) : stored, cancellationToken);
        _unstored = null;
        LogStopped(fault.Reason);
        await watch.RefreshAsync(cancellationToken);
    }

    public bool IsExpected(Exception failure) => failure is ReplicationException;

    private async Task CompareAsync(SampledCall sample, CancellationToken cancellationToken)
    {
        var head = await sample.Head;
        var isRunning = watch.Known is { State: RolloutState.Running } rollout && rollout.Id == sample.Rollout;
        if (head is null || !isRunning)
            return;

        // The term belongs to the real regions.
        var call = sample.Call with { Head = head.Naming(term: null).Write() };
        var comparison = await TrialComparison.RunAsync(
            round => TryOldAsync(call with { Round = round }, cancellationToken),
            round => trials.RunAsync(call with { Round = round }, cancellationToken));
        if (comparison.Verdict == Verdict.Different)
            _unstored ??= (sample.Rollout, RolloutFault.OfDecision(call.Subscriber, TrialCall.RouteOf(call.Method), comparison.Path, call.Now, head.Sequence));
        else if (comparison.Verdict != Verdict.Same)
            samples.Retry(sample);
        else if (!CallValues.IsRead(call.Method))
            await CountAsync(sample.Rollout, cancellationToken);
    }

    private async Task CountAsync(Guid rollout, CancellationToken cancellationToken)
    {
        try
        {
            await grains.GetGrain<IRolloutJudgeGrain>(0).CountDecisionAsync(rollout, cancellationToken);
        }
        catch (Exception exception) when (exception is UnavailableException || CallPolicy.IsTransport(exception))
        {
            // The step needs one more comparison.
        }
    }

    private async Task<Dictionary<string, string>?> TryOldAsync(TrialCall call, CancellationToken cancellationToken)
    {
        try
        {
            return await grains.GetGrain<IRolloutJudgeGrain>(0).TryAsync(call, cancellationToken);
        }
        catch (Exception exception) when (exception is UnavailableException || CallPolicy.IsTransport(exception))
        {
            // The step then lacks its evidence, which the status shows.
            return null;
        }
    }

    [LoggerMessage(5459, LogLevel.Error, "This silo has stopped the rollout of its version. {Reason}")]
    private partial void LogStopped(string reason);
}
