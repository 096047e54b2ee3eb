using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair.Witness;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Settings.Secrets;
using OrleansPim.Stores.Sqlite;

namespace OrleansPim.Silo.Vault;

/// <summary>What a region's store says about itself to a reader without any key. Nothing of it is verified; the node does that when it starts.</summary>
/// <param name="Region">Where the store is.</param>
/// <param name="Deployment">The deployment that its marker names.</param>
/// <param name="Keys">The integrity keys that its witness record and its marker name.</param>
/// <param name="Version">The configuration version in its witness record; 0 without one.</param>
/// <param name="Names">The regions in its witness record.</param>
internal sealed record RegionClaim(RegionOptions Region, Guid Deployment, IReadOnlyList<RecordKeyId> Keys, long Version, IReadOnlyList<string> Names)
{
    /// <summary>Reads a store, and writes nothing to it.</summary>
    /// <returns><see langword="null"/> if it has no marker of this region.</returns>
    /// <exception cref="RegionUnavailableException">The store is missing or cannot be read.</exception>
    public static async Task<RegionClaim?> ReadAsync(NodeOptions node, RegionOptions region, IIdSource ids, CancellationToken cancellationToken)
    {
        var store = region.IsFolder
            ? new SqliteRegionReader(node.PathOf(region))
            : ConfiguredRegions.OpenStore(node, region, ids, NullLogger<SqliteRegionStore>.Instance);
        try
        {
            var marker = (await store.ReadAsync(StoreMarker.Key, cancellationToken))?.Content ?? default;
            var witness = (await store.ReadAsync(WitnessRecord.Key, cancellationToken))?.Content ?? default;
            return Parse(region, marker.Span, witness.Span);
        }
        finally
        {
            (store as IDisposable)?.Dispose();
            if (store is IAsyncDisposable disposable)
                await disposable.DisposeAsync();
        }
    }

    private static RegionClaim? Parse(RegionOptions region, ReadOnlySpan<byte> markerBytes, ReadOnlySpan<byte> witnessBytes)
    {
        if (StoreMarker.TryRead(markerBytes) is not { } marker || marker.Region.Value != region.Name)
            return null;

        // To a process with a random key, exactly the sealed blobs are under an unknown key.
        var (stranger, keys) = (new RecordSeals([new RecordKey(SecretFile.NewSecret())]), new List<RecordKeyId>());
        var witness = WitnessRecord.TryRead(witnessBytes, out _) is { } read && read.Incarnation == marker.Incarnation ? read : null;
        if (witness is not null && WitnessRecord.TryRead(witnessBytes, stranger, out var isSealed) is null && isSealed)
            keys.Add(WitnessRecord.KeyOf(witnessBytes));
        if (StoreMarker.JudgeSeal(markerBytes, stranger) == SealFinding.UnknownKey)
            keys.Add(StoreMarker.KeyOf(markerBytes));
        return new RegionClaim(region, marker.Deployment, keys, witness?.Version ?? 0, [.. witness?.Incarnations.Keys.Select(name => name.Value) ?? []]);
    }
}
