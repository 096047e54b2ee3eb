using OrleansPim.Client;
using OrleansPim.Silo.Rollouts.Gateways;
using OrleansPim.Silo.Rollouts.Judging;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Rollouts.Observing;

/// <summary>Sends a gateway's observations to the judge of a rollout.</summary>
internal sealed class JudgeReporter(
    CallObserver calls, RequestObserver requests, ReceiptQueue receipts, ReadSampler reads, CohortRouter router, ChangeInstruments library,
    IGrainFactory grains, NodeSettings settings)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private long _reportedChecks;

    private IRolloutJudgeGrain Judge => grains.GetGrain<IRolloutJudgeGrain>(0);

    /// <summary>Sends the counts and the comparisons, and learns which cohort to observe. After a failure, the faults and the cohort stay.</summary>
    public async Task SendCountsAsync(CancellationToken cancellationToken)
    {
        var observed = calls.Cohort;
        var ofCalls = calls.Counter.Take();
        var dropped = receipts.Dropped;
        var failedChecks = library.Checks.Count;
        var gateway = router.Report();
        var counts = observed is null ? new CallCounts([]) : CallCounts.Of(ofCalls);
        counts = counts with { Gateway = gateway, Requests = failedChecks > _reportedChecks ? CallCounts.OfFailedCheck() : null };
        try
        {
            requests.Follow(await Judge.ReportAsync(settings.Version, observed, counts, dropped, cancellationToken));
        }
        catch
        {
            calls.Counter.Return(ofCalls);
            throw;
        }
        finally
        {
            router.Begin();
        }

        _reportedChecks = failedChecks;
        router.Forget(gateway);
        receipts.ForgetDropped(dropped);
    }

    /// <summary>Sends the oldest receipts. An unfinished receipt is sent again, and counted as unchecked if that keeps failing.</summary>
    public async Task SendReceiptsAsync(CancellationToken cancellationToken)
    {
        if (receipts.Take(calls.Cohort?.Damaged ?? []) is not { Count: > 0 } taken)
            return;
        IReadOnlyList<string>? unfinished = null;
        try
        {
            unfinished = await Judge.CheckAsync(taken.ConvertAll(waiting => waiting.Receipt), cancellationToken);
        }
        finally
        {
            foreach (var waiting in taken)
            {
                if (unfinished?.Contains(waiting.Receipt.Subscriber) == false)
                    receipts.Finish(waiting);
                else
                    receipts.Return(waiting);
            }
        }
    }

    /// <summary>Sends the samples of reads. A failure loses them, but a step without enough samples does not advance.</summary>
    public Task SendReadsAsync(CancellationToken cancellationToken) =>
        reads.Take() is { Count: > 0 } samples ? Judge.CompareAsync(samples, cancellationToken) : Task.CompletedTask;
}
