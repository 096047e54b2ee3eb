using OrleansPim.Contracts.Silos;

namespace OrleansPim.Silo.Cluster.Placement;

/// <summary>Decides from this silo's probes which other members are <i>silent</i>. A silent silo is still a member, but the home of nobody.</summary>
/// <remarks>
/// A wrong verdict only moves subscribers, but under overload that makes the overload worse. So the limit follows the slowest recent answer, a silo that
/// misses most of the others suspects itself first, and a silent silo returns slowly. Thread-safe, with one caller of <see cref="Advance"/>.
/// </remarks>
internal sealed class SiloAnswers
{
    /// <summary>The beats that a silo may miss in a cluster that answers promptly.</summary>
    public const int FewestMisses = 4;

    /// <summary>For how many beats a silent silo must answer before it gets its subscribers back.</summary>
    public const int BeatsToReturn = 50;

    /// <summary>The limit as a multiple of the slowest recent answer.</summary>
    private const int SlownessFactor = 3;

    /// <summary>What remains of a slow answer after each beat: half of it after 7 s.</summary>
    private const double Decay = 0.99;

    private readonly Lock _gate = new();
    private readonly Dictionary<SiloAddress, Peer> _peers = [];
    private volatile HashSet<SiloAddress> _silent = [];
    private double _slowestBeats;

    /// <summary>The silent silos. The set is replaced when it changes.</summary>
    public IReadOnlySet<SiloAddress> Silent => _silent;

    /// <summary>For how long a silo may now fail to answer.</summary>
    public TimeSpan Patience => ProbeSchedule.Beat * AllowedMisses;

    private int AllowedMisses => (int)Math.Clamp(SlownessFactor * Volatile.Read(ref _slowestBeats), FewestMisses, ProbeSchedule.MostMisses);

    /// <summary>Counts a beat.</summary>
    /// <param name="peers">The other members that can be probed.</param>
    /// <param name="isBusy">Whether this silo has calls to route or to serve.</param>
    /// <returns>The silos that the caller must probe.</returns>
    public List<SiloAddress> Advance(IReadOnlyCollection<SiloAddress> peers, bool isBusy)
    {
        lock (_gate)
        {
            _slowestBeats *= Decay;
            foreach (var gone in _peers.Keys.Except(peers).ToList())
                _peers.Remove(gone);
            var due = new List<SiloAddress>();
            foreach (var silo in peers)
            {
                if (!_peers.TryGetValue(silo, out var peer))
                    _peers[silo] = peer = new Peer();
                if (peer.Probes.Advance(isBusy || peer.IsSilent))
                    due.Add(silo);
            }

            Judge();
            return due;
        }
    }

    /// <summary>Records the answer to a probe.</summary>
    public void NoteAnswer(SiloAddress silo, TimeSpan duration)
    {
        lock (_gate)
        {
            var beats = Math.Min(duration / ProbeSchedule.Beat, (double)ProbeSchedule.MostMisses / SlownessFactor);
            _slowestBeats = Math.Max(_slowestBeats, beats);
            _peers.GetValueOrDefault(silo)?.Probes.NoteAnswer();
        }
    }

    /// <summary>Records that a probe could not be delivered, as to a process that has ended.</summary>
    public void NoteFailure(SiloAddress silo)
    {
        lock (_gate)
        {
            _peers.GetValueOrDefault(silo)?.Suspect();
            Publish();
        }
    }

    private void Judge()
    {
        var members = _peers.Count + 1;
        var unheard = _peers.Values.Count(peer => peer.Probes.Misses > 1);
        var allowed = 2 * unheard > members ? ProbeSchedule.MostMisses : AllowedMisses;
        foreach (var peer in _peers.Values)
        {
            var isOverdue = peer.Probes.Misses > (peer.IsSilent ? AllowedMisses : allowed);
            if (isOverdue)
                peer.Suspect();
            else if (peer.IsSilent)
                peer.BeatsUntilReturn--;
        }

        Publish();
    }

    private void Publish()
    {
        var silent = _peers.Where(peer => peer.Value.IsSilent).Select(peer => peer.Key).ToHashSet();
        if (!silent.SetEquals(_silent))
            _silent = silent;
    }

    private sealed class Peer
    {
        public ProbeSchedule Probes { get; } = new();

        public int BeatsUntilReturn { get; set; }

        public bool IsSilent => BeatsUntilReturn > 0;

        public void Suspect() => BeatsUntilReturn = BeatsToReturn;
    }
}
