using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Wire;

namespace OrleansPim.Replication.Repair.Progress;

/// <summary>Decides which of the processes in the shared progress have crashed.</summary>
/// <remarks>
/// A process is a member from its start until it stops with nothing left to repair. A member that is gone may therefore have left blobs on only a quorum.
/// Silos of other clusters are unknown to this cluster's membership, and count as crashed only when they stop renewing their entries. Not thread-safe.
/// </remarks>
internal sealed class ScrubMembers(ClusterView cluster, ReplicaClock clock)
{
    /// <summary>How often a member renews its entry.</summary>
    public static readonly TimeSpan Renewal = TimeSpan.FromMinutes(10);

    /// <summary>How long an entry lasts without renewal.</summary>
    public static readonly TimeSpan Expiry = 3 * Renewal;

    /// <summary>A silo that stops gracefully leaves its cluster first, and gets this long to remove its entry.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    private const int MaximumRemembered = 1_024;

    private readonly HashSet<(string Member, bool IsDead)> _handled = [];
    private Dictionary<string, long> _aliveAt = [];

    /// <summary>Returns the other members that are dead or have expired.</summary>
    /// <param name="state">The shared progress.</param>
    /// <param name="now">The time, in Unix milliseconds.</param>
    public IReadOnlyList<(string Member, bool IsDead)> FindGone(ScrubState state, long now)
    {
        var (gone, aliveAt, hasJoined) = (new List<(string, bool)>(), new Dictionary<string, long>(), cluster.HasJoined());
        foreach (var (member, renewedAt) in state.Members.Where(member => member.Key != cluster.Self))
        {
            var isDead = hasJoined && cluster.IsDead(member);
            if (hasJoined && !isDead)
                aliveAt[member] = clock.Timestamp;
            else if (_aliveAt.TryGetValue(member, out var seenAt) && clock.ElapsedSince(seenAt) < Grace)
                aliveAt[member] = seenAt;
            if (isDead && !aliveAt.ContainsKey(member))
                gone.Add((member, true));
            else if (Math.Abs((double)now - renewedAt) >= Expiry.TotalMilliseconds)
                gone.Add((member, false));
        }

        _aliveAt = aliveAt;
        return gone;
    }

    /// <summary>Whether this member's end has caused no comparison yet. So a live process that is repeatedly mistaken for gone causes only one.</summary>
    public bool IsNew((string Member, bool IsDead) gone) => !_handled.Contains(gone);

    /// <summary>Remembers that a comparison was scheduled for these members.</summary>
    public void Handle(IEnumerable<(string Member, bool IsDead)> gone)
    {
        if (_handled.Count >= MaximumRemembered)
            _handled.Clear();
        _handled.UnionWith(gone);
    }
}

/// <summary>The host's view of its cluster, such as Orleans' membership.</summary>
/// <param name="Self">The name of this process, which no earlier or later process has.</param>
/// <param name="HasJoined">Whether this process is an active member, so that the view is current.</param>
/// <param name="IsDead">Whether the process with a name is known to have ended.</param>
internal sealed record ClusterView(string Self, Func<bool> HasJoined, Func<string, bool> IsDead);
