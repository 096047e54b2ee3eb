using Orleans.Runtime.Placement;
using OrleansPim.Silo.Rollouts;

namespace OrleansPim.Silo.Cluster.Placement;

/// <summary>Activates a grain on the silo that received the call, unless another silo has clearly fewer activations.</summary>
/// <remarks>
/// An Orleans client keeps sending each grain's calls through the same silo for as long as its connection lives, so local placement alone never gives a
/// new silo any grains. This replaces the director of <see cref="PreferLocalPlacement"/> instead of adding a strategy, because silos of older releases
/// could not resolve a new strategy or placement filter in the cluster's manifest. During a rollout, it chooses among the silos of one version. Thread-safe.
/// </remarks>
internal sealed class BalancedLocalPlacement(RolloutWatch rollouts) : IPlacementDirector
{
    private volatile PlacementPlan? _plan;
    private int _placements;

    /// <summary>Replaces the plan.</summary>
    public void Follow(PlacementPlan plan) => _plan = plan;

    /// <summary>Whether a grain was placed since the last call.</summary>
    public bool TakeActivity() => Interlocked.Exchange(ref _placements, 0) != 0;

    /// <inheritdoc/>
    public Task<SiloAddress> OnAddActivation(PlacementStrategy strategy, PlacementTarget target, IPlacementContext context)
    {
        Interlocked.Increment(ref _placements);
        var compatible = Confine(context.GetCompatibleSilos(target), target.GrainIdentity);
        var hash = target.GrainIdentity.GetUniformHashCode();
        if (IPlacementDirector.GetPlacementHint(target.RequestContextData, compatible) is { } hint)
            return Task.FromResult(hint);
        if (_plan?.TakeReceiver(hash) is { } receiver && compatible.Contains(receiver))
            return Task.FromResult(receiver);
        var staysLocal = context.LocalSiloStatus == SiloStatus.Active && compatible.Contains(context.LocalSilo);
        return Task.FromResult(staysLocal ? context.LocalSilo : compatible[hash % compatible.Length]);
    }

    // If no silo of the right version can host the grain, any silo does: a rollout never leaves a subscriber unserved.
    private SiloAddress[] Confine(SiloAddress[] compatible, GrainId grain)
    {
        if (rollouts.Plan is not { IsConfining: true } plan)
            return compatible;
        var hosts = plan.HostsOf(grain.Type == LocalSubscribers.Type ? grain.Key.ToString() : null);
        return Array.FindAll(compatible, hosts.Contains) is { Length: > 0 } confined ? confined : compatible;
    }
}
