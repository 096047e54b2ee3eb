using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Rollouts.Judging;

/// <summary>Reports a gateway's counts to the judge, and learns which cohort to observe.</summary>
internal sealed class CallReportJob(CallObserver observer, IGrainFactory grains, NodeSettings settings) : IPeriodicJob
{
    public TimeSpan Period => TimeSpan.FromSeconds(2);

    public bool RunsAtStart => true;

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var (observed, counts, dropped) = (observer.Cohort, observer.TakeCounts(), observer.Dropped);
        observer.Cohort = await grains.GetGrain<IRolloutJudgeGrain>(0)
            .ReportAsync(settings.Version, observed, observed is null ? null : counts, dropped, cancellationToken);
        observer.ForgetDropped(dropped);
    }

    // No silo may be reachable, which other alerts report, or all silos may be older than 0.5.0. The gateway keeps observing the same cohort.
    public bool IsExpected(Exception failure) => true;
}

/// <summary>Sends a gateway's receipts to the judge, at a limited rate. It is a job of its own, because a check waits for the regions.</summary>
internal sealed class ReceiptJob(CallObserver observer, IGrainFactory grains) : IPeriodicJob
{
    public TimeSpan Period => TimeSpan.FromSeconds(2);

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (observer.TakeReceipts() is not { Count: > 0 } taken)
            return;
        IReadOnlyList<string>? unread = null;
        try
        {
            unread = await grains.GetGrain<IRolloutJudgeGrain>(0).CheckAsync(taken.ConvertAll(waiting => waiting.Receipt), cancellationToken);
        }
        finally
        {
            foreach (var waiting in taken.Where(waiting => unread?.Contains(waiting.Receipt.Subscriber) != false))
                observer.Keep(waiting);
        }
    }

    // The receipts are sent again, and counted as unchecked if that keeps failing.
    public bool IsExpected(Exception failure) => true;
}
