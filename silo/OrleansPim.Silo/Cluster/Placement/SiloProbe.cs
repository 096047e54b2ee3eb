using OrleansPim.Client;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Cluster.Placement;

/// <summary>Probes the other silos while this silo places subscribers. An idle silo sends nothing.</summary>
internal sealed partial class SiloProbe(SiloAnswers answers, ISiloStatusOracle silos, IGrainFactory grains, TimeProvider time, ILogger<SiloProbe> logger)
    : IPeriodicJob
{
    /// <summary>The time between two probes, and the timeout for each silo's answer.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    public TimeSpan Period => Interval;

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (!answers.TakeInterest())
            return;
        var others = silos.GetApproximateSiloStatuses(onlyActive: true).Keys.Where(silo => !silo.Equals(silos.SiloAddress));
        answers.Note(await Task.WhenAll(others.Select(async silo => (silo, await AnswersAsync(silo, cancellationToken)))));
    }

    private async Task<bool> AnswersAsync(SiloAddress silo, CancellationToken cancellationToken)
    {
        try
        {
            await grains.GetGrain<IManagementGrain>(0).GetRuntimeStatistics([silo], cancellationToken).WaitOrAbandonAsync(Interval, time, cancellationToken);
            return true;
        }
        catch (Exception exception) when (exception is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            LogNoAnswer(silo, exception.Message);
            return false;
        }
    }

    [LoggerMessage(5577, LogLevel.Debug, "Silo {Silo} did not answer a probe: {Reason}")]
    private partial void LogNoAnswer(SiloAddress silo, string reason);
}
