using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Witness;

/// <summary>Reads a region store's witness record: its rollback detection counter, and the other stores' counters as it recorded them.</summary>
internal static class WitnessReader
{
    /// <summary>Reads within the replica timeout, and returns a store's failure as a reading.</summary>
    /// <exception cref="OperationCanceledException">The caller stopped the wait.</exception>
    public static Task<WitnessReading> ReadAsync(Region region, ReplicaClock clock, CancellationToken cancellationToken) =>
        ReadAsync(region, WitnessRecord.Key, region.Name, clock, cancellationToken);

    /// <summary>Reads the pulse in the same way: the second counter of a store that keeps blob versions.</summary>
    /// <returns><see langword="null"/> if the store has none.</returns>
    /// <exception cref="OperationCanceledException">The caller stopped the wait.</exception>
    public static async Task<WitnessReading?> ReadPulseAsync(Region region, ReplicaClock clock, CancellationToken cancellationToken) =>
        region.Store.KeepsVersions ? await ReadAsync(region, IRegionStore.Pulse, WitnessRecord.PulseOf(region.Name), clock, cancellationToken) : null;

    private static async Task<WitnessReading> ReadAsync(
        Region region, BlobKey key, RegionName name, ReplicaClock clock, CancellationToken cancellationToken)
    {
        using var deadline = clock.StartDeadline(cancellationToken);
        try
        {
            if (await Retry.BrieflyAsync(() => region.Store.ReadAsync(key, deadline.Token), clock.Time, deadline.Token) is not { } blob)
                return new WitnessReading(WitnessState.Absent, null, null);
            var record = WitnessRecord.TryRead(blob.Content.Span, region.Seals, out var isTooNew);
            if (isTooNew)
                return ReadUnverified(blob, name);
            return record is not null && record.Region == name
                ? new WitnessReading(WitnessState.Found, record, blob.Version)
                : new WitnessReading(WitnessState.Damaged, null, blob.Version);
        }
        catch (RegionUnavailableException)
        {
            return WitnessReading.Unavailable;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return WitnessReading.Unavailable;
        }
    }

    // Either a newer version wrote the record, or its key is unknown. Only in the second case can it be parsed without checking the seal.
    private static WitnessReading ReadUnverified(Blob blob, RegionName name)
    {
        var claim = WitnessRecord.TryRead(blob.Content.Span, out var isTooNew);
        if (isTooNew)
            return WitnessReading.Unavailable;
        return claim?.Region == name
            ? new WitnessReading(WitnessState.UnknownKey, null, blob.Version) { OtherKey = WitnessRecord.KeyOf(blob.Content.Span), Claim = claim }
            : new WitnessReading(WitnessState.Damaged, null, blob.Version);
    }
}

/// <summary>The result of reading a store's witness record.</summary>
/// <param name="State">What kind of finding it is.</param>
/// <param name="Record">The record, if it is intact.</param>
/// <param name="Blob">The version of the blob; <see langword="null"/> if there is none.</param>
internal sealed record WitnessReading(WitnessState State, WitnessRecord? Record, BlobVersion? Blob)
{
    /// <summary>Nothing is known.</summary>
    public static WitnessReading Unavailable { get; } = new(WitnessState.Unavailable, null, null);

    /// <summary>The integrity key that the record names, if this process does not have it.</summary>
    public RecordKeyId? OtherKey { get; init; }

    /// <summary>With <see cref="OtherKey"/>, the unverified record. It is evidence only against its own store.</summary>
    public WitnessRecord? Claim { get; init; }

    /// <summary>Treats an unverified record that another incarnation left behind as damage, so that the next raise replaces it.</summary>
    public WitnessReading In(StoreIncarnation incarnation) =>
        Claim is { } claim && claim.Incarnation != incarnation ? new WitnessReading(WitnessState.Damaged, null, Blob) : this;
}

/// <summary>The state of a store's witness record.</summary>
internal enum WitnessState
{
    /// <summary>The store did not respond, or only a newer release can read the record.</summary>
    Unavailable,

    /// <summary>The store works and has no record: its counter was never raised, or is lost.</summary>
    Absent,

    /// <summary>The record is damaged, so the counter is unknown.</summary>
    Damaged,

    /// <summary>The record is intact, but sealed with a key that this process does not have.</summary>
    UnknownKey,

    /// <summary>The record is intact.</summary>
    Found,
}
