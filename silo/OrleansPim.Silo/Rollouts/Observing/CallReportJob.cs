using OrleansPim.Silo.Rollouts.Judging;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Rollouts.Observing;

/// <summary>Reports a gateway's counts to the judge, and learns which cohort to observe.</summary>
internal sealed class CallReportJob(CallObserver calls, RequestObserver requests, ReceiptQueue receipts, IGrainFactory grains, NodeSettings settings)
    : IPeriodicJob
{
    public TimeSpan Period => TimeSpan.FromSeconds(2);

    public bool RunsAtStart => true;

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var (observed, ofCalls, ofRequests, dropped) = (calls.Cohort, calls.Counter.Take(), requests.Counter.Take(), receipts.Dropped);
        var counts = observed is null ? null : CallCounts.Of(ofCalls) with { Requests = ofRequests };
        try
        {
            requests.Follow(await grains.GetGrain<IRolloutJudgeGrain>(0).ReportAsync(settings.Version, observed, counts, dropped, cancellationToken));
        }
        catch
        {
            calls.Counter.Return(ofCalls);
            requests.Counter.Return(ofRequests);
            throw;
        }

        receipts.ForgetDropped(dropped);
    }

    // No silo may be reachable, which other alerts report, or all silos may be older than 0.5.0. The gateway keeps observing the same cohort.
    public bool IsExpected(Exception failure) => true;
}

/// <summary>Sends a gateway's receipts to the judge, at a limited rate. It is a job of its own, because a check waits for the regions.</summary>
internal sealed class ReceiptJob(CallObserver calls, ReceiptQueue receipts, IGrainFactory grains) : IPeriodicJob
{
    public TimeSpan Period => TimeSpan.FromSeconds(2);

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (receipts.Take(calls.Cohort?.Damaged ?? []) is not { Count: > 0 } taken)
            return;
        IReadOnlyList<string>? unfinished = null;
        try
        {
            unfinished = await grains.GetGrain<IRolloutJudgeGrain>(0).CheckAsync(taken.ConvertAll(waiting => waiting.Receipt), cancellationToken);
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

    // The receipts are sent again, and counted as unchecked if that keeps failing.
    public bool IsExpected(Exception failure) => true;
}

/// <summary>Sends a gateway's samples of reads to the judge.</summary>
internal sealed class ReadSampleJob(ReadSampler reads, IGrainFactory grains) : IPeriodicJob
{
    public TimeSpan Period => TimeSpan.FromSeconds(2);

    /// <inheritdoc/>
    public Task RunAsync(CancellationToken cancellationToken) =>
        reads.Take() is { Count: > 0 } samples ? grains.GetGrain<IRolloutJudgeGrain>(0).CompareAsync(samples, cancellationToken) : Task.CompletedTask;

    // The next samples replace these, and a step without enough of them does not advance.
    public bool IsExpected(Exception failure) => true;
}
