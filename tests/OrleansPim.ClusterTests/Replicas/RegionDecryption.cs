using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Seals.Encryption;

namespace OrleansPim.ClusterTests.Replicas;

/// <summary>Decrypts copies of regions with the secrets in their markers. An envelope that does not open stays as it is.</summary>
internal static class RegionDecryption
{
    public static IReadOnlyList<RegionCopy> Of(IReadOnlyList<RegionCopy> copies)
    {
        var keys = new DataKeys([]);
        var markers = copies.Select(copy => StoreMarker.TryRead(copy.Blobs.GetValueOrDefault(StoreMarker.Key.Value))).OfType<StoreMarker>().ToList();
        foreach (var copy in copies)
        {
            var name = ConfigurationRegister.Name;
            if (RegisterRecordCodec.TryRead(copy.Blobs.GetValueOrDefault(name.Key.Value), name, out var record) != RecordDamage.None || record!.IsBlank)
                continue;
            var configuration = ClusterConfiguration.Read(record.Payload);
            keys.Open(configuration.Keys, configuration.SecretsIn(markers));
            keys.Learn(configuration.Keys);
        }

        return [.. copies.Select(copy => copy with { Blobs = copy.Blobs.ToDictionary(blob => blob.Key, blob => Open(keys, blob.Key, blob.Value)) })];
    }

    private static byte[] Open(DataKeys keys, string name, byte[] stored) =>
        BlobEnvelope.KeyOf(stored) is { } id && keys.Find(id) is { } key ? BlobEnvelope.TryOpen(key, name, stored) ?? stored : stored;
}
