using System.Collections.Immutable;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Replication.Repair.Witness;

/// <summary>The high-water marks of all stores that this process knows, from the stores' own counters and from their records about each other.</summary>
/// <remarks>
/// Invariant: once the configuration is known, the marks only grow. The records of a store that was rolled back or lost its vote are old but still true,
/// so every intact record of the same deployment is merged. Thread-safe.
/// </remarks>
internal sealed class WitnessBook
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(Guid Deployment, RegionName Region), Sighting> _sightings = [];
    private ImmutableDictionary<Guid, long> _versions = ImmutableDictionary<Guid, long>.Empty;

    /// <summary>For each deployment, the highest configuration version that any store has recorded. The chosen version cannot be lower.</summary>
    public ImmutableDictionary<Guid, long> Versions => Volatile.Read(ref _versions);

    /// <summary>The high-water mark of a store; <see langword="null"/> if none is known.</summary>
    public Sighting? Of(Guid deployment, RegionName region)
    {
        lock (_gate)
            return _sightings.TryGetValue((deployment, region), out var sighting) ? sighting : null;
    }

    /// <summary>Merges a record, which must have been read from a store or confirmed as written.</summary>
    public void Learn(WitnessRecord record)
    {
        lock (_gate)
        {
            Learn(record.Deployment, record.Region, new Sighting(record.Incarnation, record.Counter, record.Version, HasGoneBack: false, record.RaiseId));
            foreach (var (region, sighting) in record.Sightings)
                Learn(record.Deployment, region, sighting);
        }
    }

    /// <summary>Forgets all marks, because a key that authenticated them was retired. Only for a process that does not know the configuration yet.</summary>
    public void Clear()
    {
        lock (_gate)
        {
            _sightings.Clear();
            Volatile.Write(ref _versions, _versions.Clear());
        }
    }

    /// <summary>Returns the evidence that a store with this marker and record was rolled back; <see langword="null"/> if there is none.</summary>
    /// <param name="marker">The store's marker.</param>
    /// <param name="record">The store's witness record; <see langword="null"/> if it has no intact one.</param>
    /// <param name="sighting">
    /// The high-water mark from before the marker and record were read. A later one could accuse a store that has advanced since.
    /// </param>
    public static string? FindRollback(StoreMarker marker, WitnessRecord? record, Sighting? sighting)
    {
        if (sighting is not { } seen)
            return null;
        if (marker.Incarnation != seen.Incarnation)
        {
            return marker.MayFollow(seen.Incarnation, seen.Version)
                ? null
                : $"Its marker has an incarnation that has ended: other regions recorded that configuration version {seen.Version} listed a different one.";
        }

        var counter = record is not null && record.Incarnation == marker.Incarnation ? record.Counter : 0;
        if (counter < seen.Counter)
            return $"It was rolled back: its counter is {counter}, but other regions recorded {seen.Counter}.";
        return seen.HasGoneBack ? "It was previously detected as rolled back." : null;
    }

    private void Learn(Guid deployment, RegionName region, Sighting sighting)
    {
        var key = (deployment, region);
        _sightings[key] = _sightings.TryGetValue(key, out var known) ? known.And(sighting) : sighting;
        if (sighting.Version > _versions.GetValueOrDefault(deployment))
            Volatile.Write(ref _versions, _versions.SetItem(deployment, sighting.Version));
    }
}

/// <summary>A high-water mark of a store. It never becomes false; a newer one is only stronger.</summary>
/// <param name="Incarnation">The incarnation that the configuration listed.</param>
/// <param name="Counter">The store's counter in that incarnation; 0 if none was read.</param>
/// <param name="Version">The newest <see cref="ClusterConfiguration.Version"/> that is known to list this incarnation.</param>
/// <param name="HasGoneBack">Whether any process has detected a rollback of this incarnation.</param>
/// <param name="RaiseId">The id of the raise that set the counter; <see cref="Guid.Empty"/> if it is unknown.</param>
internal readonly record struct Sighting(StoreIncarnation Incarnation, long Counter, long Version, bool HasGoneBack, Guid RaiseId)
{
    /// <summary>Merges two high-water marks of one store. Their source and order do not matter.</summary>
    /// <remarks>Each configuration version lists one incarnation of a store, so of two incarnations, the one with the higher version is the later.</remarks>
    public Sighting And(Sighting other)
    {
        if (Incarnation != other.Incarnation)
            return other.Version > Version ? other : this;
        var higher = other.Counter > Counter ? other : this;
        var raise = Counter == other.Counter && RaiseId == Guid.Empty ? other.RaiseId : higher.RaiseId;
        return new Sighting(
            Incarnation, higher.Counter, Math.Max(Version, other.Version), HasGoneBack || other.HasGoneBack || Contradicts(other), raise);
    }

    /// <summary>
    /// Whether two different raises set the same counter value in one incarnation. The second must have found the store as it was before the first, version
    /// token included, which proves a rollback.
    /// </summary>
    private bool Contradicts(Sighting other) =>
        Counter == other.Counter && RaiseId != other.RaiseId && RaiseId != Guid.Empty && other.RaiseId != Guid.Empty;
}
