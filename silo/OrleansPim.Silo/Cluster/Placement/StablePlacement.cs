using Orleans.Runtime.Placement;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Silo.Rollouts;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Cluster.Placement;

/// <summary>Activates a subscriber at its <see cref="Homes">home</see>, and any other grain on the silo that received the call.</summary>
/// <remarks>
/// Any silo may serve any subscriber, so a wrong choice only costs region requests. This replaces the director of <see cref="PreferLocalPlacement"/> instead of
/// adding a strategy, because silos of older releases could not resolve a new strategy or placement filter in the cluster's manifest. During a rollout, it
/// chooses among the silos of one version. Thread-safe.
/// </remarks>
internal sealed class StablePlacement(RolloutWatch rollouts, SiloAnswers answers, ILocalSiloDetails local) : IPlacementDirector, IHostingRule
{
    /// <summary>Adds the placement to a silo of a cluster. It is also the default, so that a rollout keeps the shared grains on old silos.</summary>
    public static void AddTo(IServiceCollection services) => services
        .AddSingleton<SiloAnswers>()
        .AddSingleton<StablePlacement>()
        .AddSingleton<IHostingRule>(node => node.GetRequiredService<StablePlacement>())
        .AddSingleton<PlacementStrategy, PreferLocalPlacement>()
        .AddPeriodicJob<SiloProbe>()
        .AddPlacementDirector<PreferLocalPlacement>(node => node.GetRequiredService<StablePlacement>());

    /// <inheritdoc/>
    public Task<SiloAddress> OnAddActivation(PlacementStrategy strategy, PlacementTarget target, IPlacementContext context)
    {
        var subscriber = target.GrainIdentity.Type == LocalSubscribers.Type ? target.GrainIdentity.Key.ToString() : null;
        var compatible = Confine(context.GetCompatibleSilos(target), subscriber);
        if (IPlacementDirector.GetPlacementHint(target.RequestContextData, compatible) is { } hint)
            return Task.FromResult(hint);
        if (subscriber is not null)
            return Task.FromResult(Homes.Of(subscriber, answers.WithoutSilent(compatible)));
        var staysLocal = context.LocalSiloStatus == SiloStatus.Active && compatible.Contains(context.LocalSilo);
        return Task.FromResult(staysLocal ? context.LocalSilo : compatible[target.GrainIdentity.GetUniformHashCode() % compatible.Length]);
    }

    /// <inheritdoc/>
    /// <remarks>After a silo has joined, callers with a cached address would activate a subscriber at its former home for days.</remarks>
    public bool Refuses(string subscriber) => Homes.FindMove(subscriber, local.SiloAddress, rollouts.Plan) is { } home && answers.HasJustAnswered(home);

    // If no silo of the right version can host the grain, any silo does: a rollout never leaves a subscriber unserved.
    private SiloAddress[] Confine(SiloAddress[] compatible, string? subscriber)
    {
        if (rollouts.Plan is not { IsConfining: true } plan)
            return compatible;
        var hosts = plan.HostsOf(subscriber);
        return Array.FindAll(compatible, hosts.Contains) is { Length: > 0 } confined ? confined : compatible;
    }
}
