using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Cluster.Placement;

/// <summary>Asks all silos for their numbers of activations while this silo places grains, and updates its plan. An idle silo sends nothing.</summary>
internal sealed partial class PlacementPlanner(
    BalancedLocalPlacement placement, ISiloStatusOracle silos, IGrainFactory grains, TimeProvider time, ILogger<PlacementPlanner> logger) : IPeriodicJob
{
    /// <summary>The time between two plans, and the timeout for each silo's answer.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    public TimeSpan Period => Interval;

    /// <summary>Adds the placement to a silo of a cluster. It is also the default, so that a rollout keeps the shared grains on old silos.</summary>
    public static void AddTo(IServiceCollection services) => services
        .AddSingleton<BalancedLocalPlacement>()
        .AddSingleton<PlacementStrategy, PreferLocalPlacement>()
        .AddPeriodicJob<PlacementPlanner>()
        .AddPlacementDirector<PreferLocalPlacement>(node => node.GetRequiredService<BalancedLocalPlacement>());

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (!placement.TakeActivity())
            return;
        var active = silos.GetApproximateSiloStatuses(onlyActive: true).Keys;
        var answers = await Task.WhenAll(active.Select(async silo => (Silo: silo, Count: await CountAsync(silo, cancellationToken))));
        var counts = answers.Where(answer => answer.Count is not null).ToDictionary(answer => answer.Silo, answer => answer.Count!.Value);
        placement.Follow(new PlacementPlan(silos.SiloAddress, counts));
    }

    private async Task<int?> CountAsync(SiloAddress silo, CancellationToken cancellationToken)
    {
        try
        {
            var answer = grains.GetGrain<IManagementGrain>(0).GetRuntimeStatistics([silo], cancellationToken);
            answer.Ignore();
            return (await answer.WaitAsync(Interval, time, cancellationToken))[0].ActivationCount;
        }
        catch (Exception exception) when (exception is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            // A silo that is slow or gone is left out of the plan, and so receives nothing.
            LogNoAnswer(silo, exception.Message);
            return null;
        }
    }

    [LoggerMessage(5577, LogLevel.Debug, "Silo {Silo} did not report its number of activations: {Reason}")]
    private partial void LogNoAnswer(SiloAddress silo, string reason);
}
