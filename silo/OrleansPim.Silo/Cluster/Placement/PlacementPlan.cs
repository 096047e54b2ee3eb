namespace OrleansPim.Silo.Cluster.Placement;

/// <summary>How many of its next activations a silo passes to silos that have clearly fewer than the average.</summary>
/// <remarks>Thread-safe. The quotas of all silos add up to what the receivers lack, so an old plan cannot overload anybody.</remarks>
internal sealed class PlacementPlan
{
    /// <summary>A silo receives activations when it has less than this share of the average, minus <see cref="Slack"/>.</summary>
    private const double Tolerance = 0.9;

    /// <summary>Differences of this many activations are noise, and not worth an extra hop for every call.</summary>
    private const int Slack = 8;

    private readonly (SiloAddress Silo, long Deficit)[] _receivers;
    private readonly long _deficit;
    private long _quota;

    /// <param name="local">The silo that uses the plan.</param>
    /// <param name="activations">The number of activations of each silo that answered.</param>
    public PlacementPlan(SiloAddress local, IReadOnlyDictionary<SiloAddress, int> activations)
    {
        var average = activations.Count == 0 ? 0 : activations.Values.Average();
        _receivers = [.. activations.Where(silo => silo.Value < Tolerance * average - Slack).Select(silo => (silo.Key, (long)(average - silo.Value)))];
        _deficit = _receivers.Sum(receiver => receiver.Deficit);
        if (activations.GetValueOrDefault(local) - average is > 0 and var excess)
            _quota = (long)Math.Ceiling(_deficit * excess / activations.Values.Sum(count => Math.Max(0, count - average)));
    }

    /// <summary>Chooses the silo for one activation, in proportion to what each receiver lacks.</summary>
    /// <param name="hash">A uniform hash of the grain's id.</param>
    /// <returns><see langword="null"/> if the activation stays on the local silo.</returns>
    public SiloAddress? TakeReceiver(uint hash)
    {
        if (Volatile.Read(ref _quota) <= 0 || Interlocked.Decrement(ref _quota) < 0)
            return null;
        var (index, rest) = (0, hash % _deficit);
        while (rest >= _receivers[index].Deficit)
            rest -= _receivers[index++].Deficit;
        return _receivers[index].Silo;
    }
}
