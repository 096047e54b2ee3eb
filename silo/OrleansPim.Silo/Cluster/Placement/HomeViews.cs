using Orleans.Metadata;
using OrleansPim.Contracts.Silos;
using OrleansPim.Silo.Rollouts;

namespace OrleansPim.Silo.Cluster.Placement;

/// <summary>Keeps this silo's <see cref="HomeView"/> up to date with the membership, the rollout and the probes. Thread-safe.</summary>
internal sealed class HomeViews(RolloutWatch rollouts, SiloAnswers answers, IClusterMembershipService membership, IClusterManifestProvider manifests)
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
    public IReadOnlyList<SiloAddress> Members => ListMembers().Silos;

    /// <summary>Whether a member runs a version without probes and leases.</summary>
    public bool HasOlderMember => ListMembers().Older.Count > 0;

    /// <summary>Whether to probe a member. A home that dies just after joining may never send its manifest, so its version decides until then.</summary>
    public bool IsProbed(SiloAddress silo)
    {
        if (HasProbe(silo) is { } hasProbe)
            return hasProbe;
        return rollouts.Plan.Silos.TryGetValue(silo, out var version) && SiloVersion.HasProbe(version);
    }

    /// <summary>Whether a member answers probes; <see langword="null"/> if its manifest is unknown, as just after it has joined.</summary>
    private bool? HasProbe(SiloAddress silo) => manifests.Current.Silos.TryGetValue(silo, out var manifest) ? SiloProbes.IsIn(manifest) : null;

    private MemberList ListMembers()
    {
        var (snapshot, manifest) = (membership.CurrentSnapshot, manifests.Current);
        if (_members is { } known && ReferenceEquals(known.Snapshot, snapshot) && ReferenceEquals(known.Manifest, manifest))
            return known;
        var serving = snapshot.Members.Values.Where(member => member.Status is SiloStatus.Active or SiloStatus.ShuttingDown or SiloStatus.Stopping);
        var silos = serving.Select(member => member.SiloAddress).ToList();

        // Orleans drops the manifest of a silo that begins to stop.
        var knownOlder = _members?.Older ?? [];
        var older = silos.FindAll(silo => HasProbe(silo) == false || knownOlder.Contains(silo));
        return _members = new MemberList(snapshot, manifest, silos, older);
    }

    private sealed record MemberList(ClusterMembershipSnapshot Snapshot, ClusterManifest Manifest, List<SiloAddress> Silos, List<SiloAddress> Older);
}
