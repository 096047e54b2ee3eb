using System.Globalization;
using System.IO.Hashing;
using System.Text;
using OrleansPim.Grains.Ledger;
using OrleansPim.Silo.Rollouts;

namespace OrleansPim.Silo.Cluster.Placement;

/// <summary>Chooses every subscriber's home among the active silos that answer, and that a rollout allows. Pure and immutable.</summary>
/// <remarks>
/// If the new version's silos are all silent, the old ones serve its cohort. If the old ones are all silent, their subscribers wait for the membership,
/// because a failover must not give an unchecked version more subscribers.
/// </remarks>
internal sealed class HomeView : IHomeView
{
    private readonly SiloAddress[] _hosts;
    private readonly SiloAddress[] _cohortHosts;

    public HomeView(RolloutPlan plan, IReadOnlySet<SiloAddress> silent)
    {
        (Plan, Silent) = (plan, silent);
        var allowed = plan.IsConfining ? plan.HostsOf(subscriber: null) : plan.Silos.Keys;
        var answering = allowed.Except(silent).ToList();
        _hosts = [.. (answering.Count > 0 ? answering : allowed).Order()];
        _cohortHosts = plan.IsConfining ? [.. plan.NewSilos.Except(silent).Order()] : [];
        Fingerprint = XxHash64.HashToUInt64(Encoding.UTF8.GetBytes(Describe()));
    }

    public RolloutPlan Plan { get; }

    /// <summary>The members that do not answer.</summary>
    public IReadOnlySet<SiloAddress> Silent { get; }

    /// <inheritdoc/>
    public ulong Fingerprint { get; }

    /// <inheritdoc/>
    public SiloAddress? HomeOf(string subscriber)
    {
        var hosts = _cohortHosts.Length > 0 && Plan.Admitted.Contains(subscriber) ? _cohortHosts : _hosts;
        return hosts.Length == 0 ? null : Homes.Of(subscriber, hosts);
    }

    /// <summary>Whether a rollout forbids a silo to serve a subscriber.</summary>
    /// <remarks>An old silo may serve anybody, so a subscriber has a host even while two silos have different plans.</remarks>
    public bool Forbids(string subscriber, SiloAddress silo)
    {
        var hasRollout = Plan.IsConfining && Plan.Rollout.Id != Guid.Empty;
        if (!hasRollout)
            return false;
        var isNewSilo = Plan.Silos.ContainsKey(silo) && !Plan.IsOld(silo);
        return isNewSilo && Plan.IsMisplaced(subscriber, silo);
    }

    // Silos of different versions compare this text, so a change of its format only makes them grant each other no leases.
    private string Describe()
    {
        var hosts = string.Join(' ', _hosts.Select(silo => silo.ToParsableString()));
        if (_cohortHosts.Length == 0)
            return hosts;
        var cohortHosts = string.Join(' ', _cohortHosts.Select(silo => silo.ToParsableString()));
        var listed = string.Join(' ', Plan.Admitted.Listed.Order(StringComparer.Ordinal));
        return string.Create(CultureInfo.InvariantCulture, $"{hosts}\n{cohortHosts}\n{Plan.Admitted.Rollout}\n{Plan.Admitted.Share:R}\n{listed}");
    }
}
