using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using OrleansPim.Fuzz.Mutations;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Seals.Encryption;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Fuzz.Specimens;

/// <summary>The keys of an encrypted deployment after one rotation. All bytes are the same in every run, so that an input can be repeated.</summary>
internal static class SpecimenKeys
{
    /// <summary>The length of an envelope's header, whose last four bytes are its checksum.</summary>
    public const int HeaderLength = 17;

    public static RecordKey Former { get; } = new("the former integrity key of all specimens");

    public static RecordKey Active { get; } = new("the active integrity key of all specimens");

    public static IReadOnlyList<StoreMarker> Markers { get; } =
    [
        .. Enumerable.Range(0, 3).Select(index => new StoreMarker(SpecimenStore.Deployment, SpecimenStore.RegionAt(index), SpecimenStore.Incarnation)
        {
            Secret = ByteString.CopyFrom(ByteMutation.Random(new SeededRandom((ulong)index), DataKey.Length)),
        }),
    ];

    public static ClusterConfiguration Configuration { get; } = NewConfiguration();

    public static DataKey DataKeyOf(RecordKey key) => key.DeriveDataKey(SpecimenStore.Deployment);

    /// <summary>Returns an envelope whose salt and nonce are zero.</summary>
    public static byte[] Encrypt(DataKey key, string name, ReadOnlySpan<byte> content)
    {
        var (salt, nonce) = (new byte[DataKey.SaltLength], new byte[DataKey.NonceLength]);
        var (ciphertext, tag) = (new byte[content.Length], new byte[DataKey.TagLength]);
        var header = BlobEnvelope.Of(key, name, content)[..HeaderLength];
        using var aes = new AesGcm(HMACSHA256.HashData(key.Secret, salt), tag.Length);
        aes.Encrypt(nonce, content, ciphertext, tag, [.. header, .. Encoding.ASCII.GetBytes(name)]);
        return [.. header, .. salt, .. nonce, .. ciphertext, .. tag];
    }

    private static ClusterConfiguration NewConfiguration()
    {
        var configuration = new ClusterConfiguration(SpecimenStore.Deployment, 1, Markers.ToDictionary(marker => marker.Region, marker => marker.Incarnation));
        var (active, secrets) = (DataKeyOf(Active), configuration.SecretsIn(Markers));
        var pairs = RegionPair.Of(secrets.Keys).Select(pair => Wrap(active, pair.FindKey(secrets)!, pair));
        var ring = new KeyRing(active.Id, [Wrap(DataKeyOf(Former), active, pair: null), .. pairs]) { Generation = 2 };
        return configuration with { SealStage = SealStage.Demanded, KeyRing = ring };
    }

    private static KeyWrap Wrap(DataKey key, DataKey opener, RegionPair? pair) =>
        new(key.Id, ByteString.CopyFrom(Encrypt(opener, $"key {key.Id}", key.Secret)), pair);
}
