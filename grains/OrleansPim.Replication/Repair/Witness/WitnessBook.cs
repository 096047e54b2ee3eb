using System.Collections.Immutable;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Replication.Repair.Witness;

/// <summary>How far this process knows every store to have come, from the stores themselves and from what they say of each other.</summary>
/// <remarks>
/// Only grows. What a store says that went back in time itself, or that lost its vote, is old and still true, so everything is
/// taken that is whole and of the same deployment. Thread-safe.
/// </remarks>
internal sealed class WitnessBook
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(Guid Deployment, RegionName Region), Sighting> _sightings = [];
    private ImmutableDictionary<Guid, long> _versions = ImmutableDictionary<Guid, long>.Empty;

    /// <summary>For each deployment the newest version of its configuration that anybody noted down: no older one can be the chosen one.</summary>
    public ImmutableDictionary<Guid, long> Versions => Volatile.Read(ref _versions);

    /// <summary>How far a store was seen; <see langword="null"/> if nobody ever said.</summary>
    public Sighting? Of(Guid deployment, RegionName region)
    {
        lock (_gate)
            return _sightings.TryGetValue((deployment, region), out var sighting) ? sighting : null;
    }

    /// <summary>Takes over what a record says; it must have been read from a store, or written there for certain.</summary>
    public void Learn(WitnessRecord record)
    {
        lock (_gate)
        {
            Learn(record.Deployment, record.Region, new Sighting(record.Incarnation, record.Counter, record.Version, HasGoneBack: false, record.RaiseId));
            foreach (var (region, sighting) in record.Sightings)
                Learn(record.Deployment, region, sighting);
        }
    }

    /// <summary>Why a store that shows this marker and this record went back in time; <see langword="null"/> if nothing says so.</summary>
    /// <param name="marker">The marker that it shows.</param>
    /// <param name="record">Its witness record; <see langword="null"/> if it has no whole one.</param>
    /// <param name="sighting">How far it was seen before it showed them; by a younger one a store is accused that has come farther since.</param>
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

/// <summary>How far a store was once seen to have come. A fact: it is never wrong later, only weaker than a newer one.</summary>
/// <param name="Incarnation">The incarnation that the configuration named.</param>
/// <param name="Counter">The counter that the store held in it; 0 if none was read.</param>
/// <param name="Version">The newest <see cref="ClusterConfiguration.Version"/> that is known to name this incarnation.</param>
/// <param name="HasGoneBack">Whether somebody saw this incarnation go back in time.</param>
/// <param name="RaiseId">Which raise made the counter what it was; <see cref="Guid.Empty"/> if nobody said.</param>
internal readonly record struct Sighting(StoreIncarnation Incarnation, long Counter, long Version, bool HasGoneBack, Guid RaiseId)
{
    /// <summary>What two sightings of one store say together, whoever told them and in whatever order.</summary>
    /// <remarks>
    /// One version of the configuration names one incarnation of a store, so of two incarnations the one that is named by a later version is the later.
    /// </remarks>
    public Sighting And(Sighting other)
    {
        if (Incarnation != other.Incarnation)
            return other.Version > Version ? other : this;
        var farther = other.Counter > Counter ? other : this;
        var raise = Counter == other.Counter && RaiseId == Guid.Empty ? other.RaiseId : farther.RaiseId;
        return new Sighting(
            Incarnation, farther.Counter, Math.Max(Version, other.Version), HasGoneBack || other.HasGoneBack || Contradicts(other), raise);
    }

    /// <summary>
    /// Whether two raises made the counter the same in one incarnation: the second found the store as it was before the first. The reading that it
    /// goes by, and the token, are those of a copy that was put back meanwhile.
    /// </summary>
    private bool Contradicts(Sighting other) =>
        Counter == other.Counter && RaiseId != other.RaiseId && RaiseId != Guid.Empty && other.RaiseId != Guid.Empty;
}
