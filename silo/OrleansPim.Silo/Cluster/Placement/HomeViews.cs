using OrleansPim.Silo.Rollouts;

namespace OrleansPim.Silo.Cluster.Placement;

/// <summary>Keeps this silo's <see cref="HomeView"/> up to date with the membership, the rollout and the probes. Thread-safe.</summary>
internal sealed class HomeViews(RolloutWatch rollouts, SiloAnswers answers, IClusterMembershipService membership)
{
    private volatile HomeView? _view;
    private volatile MemberList? _members;

    public HomeView Current
    {
        get
        {
            var (plan, silent) = (rollouts.Plan, answers.Silent);
            if (_view is { } view && ReferenceEquals(view.Plan, plan) && ReferenceEquals(view.Silent, silent))
                return view;
            return _view = new HomeView(plan, silent);
        }
    }

    /// <summary>The silos that may respond to calls. One that is shutting down is nobody's home, but still finishes its calls.</summary>
    public IReadOnlyList<SiloAddress> Members
    {
        get
        {
            var snapshot = membership.CurrentSnapshot;
            if (_members is { } known && ReferenceEquals(known.Snapshot, snapshot))
                return known.Silos;
            var serving = snapshot.Members.Values.Where(member => member.Status is SiloStatus.Active or SiloStatus.ShuttingDown or SiloStatus.Stopping);
            var members = new MemberList(snapshot, [.. serving.Select(member => member.SiloAddress)]);
            _members = members;
            return members.Silos;
        }
    }

    private sealed record MemberList(ClusterMembershipSnapshot Snapshot, IReadOnlyList<SiloAddress> Silos);
}
