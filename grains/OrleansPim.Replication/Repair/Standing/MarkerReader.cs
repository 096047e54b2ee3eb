using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Witness;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Standing;

/// <summary>Reads the marker of a region store.</summary>
internal static class MarkerReader
{
    /// <summary>Reads within the replica timeout, and returns a store's failure as a finding.</summary>
    /// <exception cref="OperationCanceledException">The caller stopped the wait.</exception>
    public static async Task<MarkerFinding> ReadAsync(Region region, ReplicaClock clock, CancellationToken cancellationToken)
    {
        using var deadline = clock.StartDeadline(cancellationToken);
        try
        {
            var blob = await Retry.BrieflyAsync(() => region.Store.ReadAsync(StoreMarker.Key, deadline.Token), clock.Time, deadline.Token);
            if (blob is not { } found)
                return new MarkerFinding(MarkerState.Absent, null, "The store has no marker: it was wiped or recreated.");
            if (JudgeSeal(found.Content.Span, region) is { } stranger)
                return stranger;
            if (StoreMarker.TryRead(found.Content.Span) is not { } marker)
                return new MarkerFinding(MarkerState.Unusable, null, "The store's marker is damaged.");
            if (marker.Region == region.Name && marker.Role == MarkerRole.Retired)
                return new MarkerFinding(MarkerState.Retired, marker, "It is being replaced by another region.");
            return marker.Region == region.Name
                ? new MarkerFinding(MarkerState.Found, marker, string.Empty)
                : new MarkerFinding(MarkerState.Unusable, marker, $"The store belongs to region {marker.Region}.");
        }
        catch (RegionUnavailableException exception)
        {
            var state = exception.Reason == RegionFailure.Missing ? MarkerState.Missing : MarkerState.Unavailable;
            return new MarkerFinding(state, null, exception.Message);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new MarkerFinding(MarkerState.Unavailable, null, "The store did not respond within the replica timeout.");
        }
    }

    private static MarkerFinding? JudgeSeal(ReadOnlySpan<byte> bytes, Region region) => StoreMarker.JudgeSeal(bytes, region.Seals) switch
    {
        SealFinding.Good => null,
        SealFinding.UnknownKey => MarkerFinding.OfUnknownKey(region, StoreMarker.KeyOf(bytes), StoreMarker.TryRead(bytes)),
        _ => new MarkerFinding(MarkerState.Unusable, null, "The store's marker has no valid MAC (seal): it was written without the integrity key."),
    };
}

/// <summary>The result of reading a store's marker.</summary>
/// <param name="State">What kind of finding it is.</param>
/// <param name="Marker">The marker, if it is intact.</param>
/// <param name="Reason">The explanation for operators.</param>
internal sealed record MarkerFinding(MarkerState State, StoreMarker? Marker, string Reason)
{
    /// <summary>The store's rollback counter, and its records of the other stores' counters.</summary>
    public WitnessReading Witness { get; init; } = WitnessReading.Unavailable;

    /// <summary>The same from the blob <see cref="Stores.IRegionStore.Pulse"/>; <see langword="null"/> of a store that has none.</summary>
    public WitnessReading? Pulse { get; init; }

    /// <summary>Whether enough stores were compared to check this one for a rollback. A store without a vote gets one only if this is true.</summary>
    public bool IsProven { get; init; } = true;

    /// <summary>The integrity key of the store's marker or counters, if this process does not have it or it is retired.</summary>
    public RecordKeyId? OtherKey { get; init; }

    /// <summary>The classification of <see cref="OtherKey"/>. Only an inspection of all stores sets it.</summary>
    public UnknownKey? Unknown { get; init; }

    /// <summary>With <see cref="OtherKey"/>, the unverified marker if it names this region. Anyone who can write the store may have forged it.</summary>
    public StoreMarker? Claim { get; init; }

    /// <summary>The finding for a store under a key that this process lacks. It is unproven, because the process may be at fault and not the store.</summary>
    public static MarkerFinding OfUnknownKey(Region region, RecordKeyId key, StoreMarker? marker) =>
        new(MarkerState.Unusable, null, UnknownKey.Classify(region.Seals, key).Describe())
        {
            IsProven = false,
            OtherKey = key,
            Claim = marker?.Region == region.Name ? marker : null,
        };

    /// <summary>Whether the store passed the rollback check, and has the incarnation that the configuration lists.</summary>
    public bool IsListedIn(ClusterConfiguration known) => this is { State: MarkerState.Found, IsProven: true, Marker: { } marker }
        && known.Incarnations.TryGetValue(marker.Region, out var listed) && marker.Incarnation == listed;
}

/// <summary>The state of a store's marker.</summary>
internal enum MarkerState
{
    /// <summary>The marker is intact.</summary>
    Found,

    /// <summary>The marker is intact, but the store's counter is below a recorded value: the store was rolled back.</summary>
    Behind,

    /// <summary>The marker is intact, but the store is being replaced and has no vote.</summary>
    Retired,

    /// <summary>The store works and has no marker: it was wiped, or never joined.</summary>
    Absent,

    /// <summary>The store works and holds something else under the marker's key, the marker of another region, or data under an unknown key.</summary>
    Unusable,

    /// <summary>The whole store is gone.</summary>
    Missing,

    /// <summary>The store did not answer: nothing is known.</summary>
    Unavailable,
}
