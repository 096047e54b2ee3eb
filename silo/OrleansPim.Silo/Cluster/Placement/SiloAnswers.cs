namespace OrleansPim.Silo.Cluster.Placement;

/// <summary>Knows which other silos have answered the latest probes, so that a silo that hangs gets no subscribers while it is still a member.</summary>
/// <remarks>Thread-safe, with one caller of <see cref="Note"/>.</remarks>
internal sealed class SiloAnswers(TimeProvider time)
{
    /// <summary>One missed probe may be a pause of the garbage collector, which is not worth moving subscribers.</summary>
    private const int MissesOfSilence = 2;

    /// <summary>How long the result of a probe counts.</summary>
    private static readonly TimeSpan Validity = TimeSpan.FromSeconds(3);

    private volatile Round _last = new([], 0);
    private int _isAsked;

    private Dictionary<SiloAddress, int> Misses => _last is var last && time.GetElapsedTime(last.EndedAt) < Validity ? last.Misses : [];

    /// <summary>Whether anybody has asked since the last call.</summary>
    public bool TakeInterest() => Interlocked.Exchange(ref _isAsked, 0) != 0;

    /// <summary>Records one probe of all other silos.</summary>
    public void Note(IEnumerable<(SiloAddress Silo, bool HasAnswered)> probes)
    {
        var before = _last.Misses;
        var misses = probes.ToDictionary(probe => probe.Silo, probe => probe.HasAnswered ? 0 : before.GetValueOrDefault(probe.Silo) + 1);
        _last = new Round(misses, time.GetTimestamp());
    }

    /// <summary>Returns the silos that are not silent, or all if none is left.</summary>
    public SiloAddress[] WithoutSilent(SiloAddress[] silos)
    {
        var misses = Ask();
        return Array.FindAll(silos, silo => misses.GetValueOrDefault(silo) < MissesOfSilence) is { Length: > 0 } answering ? answering : silos;
    }

    /// <summary>Whether a silo has answered the latest probe, and that was recent.</summary>
    public bool HasJustAnswered(SiloAddress silo) => Ask().TryGetValue(silo, out var misses) && misses == 0;

    private Dictionary<SiloAddress, int> Ask()
    {
        Volatile.Write(ref _isAsked, 1);
        return Misses;
    }

    private sealed record Round(Dictionary<SiloAddress, int> Misses, long EndedAt);
}
