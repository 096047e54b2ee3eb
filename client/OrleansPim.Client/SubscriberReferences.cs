namespace OrleansPim.Client;

/// <summary>Caches the grain references of recently used subscribers. Thread-safe.</summary>
/// <remarks>
/// Orleans creates each reference by reflection, which takes about as long as a local call. A request needs the reference twice, and a poll is four
/// requests. A reference is only an address, so it never becomes stale. A subscriber replaces the one that has the same slot.
/// </remarks>
internal sealed class SubscriberReferences(IGrainFactory grains)
{
    /// <summary>The most references that are kept.</summary>
    public const int Capacity = 1_024;

    private readonly Entry?[] _slots = new Entry?[Capacity];

    public ISubscriberGrain Get(SubscriberId id)
    {
        ref var slot = ref _slots[(uint)id.GetHashCode() % Capacity];
        if (Volatile.Read(ref slot) is { } known && known.Id == id)
            return known.Grain;
        var grain = grains.GetGrain<ISubscriberGrain>(id.Value);
        Volatile.Write(ref slot, new Entry(id, grain));
        return grain;
    }

    private sealed record Entry(SubscriberId Id, ISubscriberGrain Grain);
}
