using System.Buffers.Binary;
using System.IO.Hashing;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Fuzz.Mutations;
using OrleansPim.Fuzz.Specimens;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Seals.Encryption;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Fuzz.Targets;

/// <summary>An encrypted record or photo. A changed envelope is damage, but the same bytes are a valid photo in plaintext.</summary>
internal sealed class EnvelopeTarget : IFuzzTarget
{
    private const int ChecksumAt = SpecimenKeys.HeaderLength - sizeof(uint);

    private static readonly RegisterName Register = new(new BlobKey("any/register"));
    private static readonly DataKey Key = SpecimenKeys.DataKeyOf(SpecimenKeys.Active);

    private readonly SpecimenStore _store = new();
    private readonly RegionSet _regions;
    private readonly (BlobKey Name, byte[] Content, byte[] Envelope)[] _blobs;

    public EnvelopeTarget()
    {
        var (seals, keys) = (new RecordSeals([SpecimenKeys.Active]), SpecimenKeys.Configuration.Keys);
        seals.Raise(SealStage.Demanded);
        seals.DataKeys.Open(keys, new Dictionary<string, Google.Protobuf.ByteString>());
        seals.DataKeys.Learn(keys);
        seals.DataKeys.ReadConfigurationAsync = _ => Task.FromResult<DeploymentKeys?>(keys);
        _regions = _store.NewRegions(seals);
        _store.Add(StoreMarker.Key, SpecimenKeys.Markers[0].ToBytes(seals.Sealer));
        var photo = ByteMutation.Random(new SeededRandom(7), 100);
        _blobs = [NewBlob(NameOf(photo), photo), NewBlob(Register.Key, SpecimenRecords.Write(Register, photo, seals.Sealer))];
        if (!Array.TrueForAll(_blobs, blob => ReadAsync(blob.Name, blob.Envelope).IsCompletedSuccessfully))
            throw new InvalidOperationException("An undamaged envelope cannot be read.");
    }

    public string Name => "envelope";

    public FuzzCase Next(SeededRandom random)
    {
        var (name, content, envelope) = random.Pick(_blobs);
        var bytes = ByteMutation.Apply(random, envelope, out var damage);
        (bytes, damage) = random.Next(20) switch
        {
            0 => (SpecimenKeys.Encrypt(Key, "another/name", content), "of another name"),
            1 => (SpecimenKeys.Encrypt(SpecimenKeys.Active.DeriveDataKey(Guid.Empty), name.Value, content), "of another deployment"),
            < 10 => (RepairHeader(bytes), $"{damage}, with a valid header checksum"),
            _ => (bytes, damage),
        };
        if (random.Chance(0.2))
            return new FuzzCase(bytes, $"{damage}, as a photo", XxHash64.HashToUInt64(bytes), IsResealed: false, () => ReadPlaintextAsync(bytes));

        // Repairing the checksum may have undone the damage. No other bytes may be read at all.
        return new FuzzCase(bytes, damage, XxHash64.HashToUInt64(envelope), IsResealed: false, async () =>
        {
            await ReadAsync(name, bytes);
            return XxHash64.HashToUInt64(bytes);
        });
    }

    private static BlobKey NameOf(byte[] photo) => SpecimenLedger.Keys.Content(BlobHash.Of(photo));

    private static (BlobKey, byte[], byte[]) NewBlob(BlobKey name, byte[] content) => (name, content, SpecimenKeys.Encrypt(Key, name.Value, content));

    private static byte[] RepairHeader(byte[] bytes)
    {
        if (bytes.Length >= SpecimenKeys.HeaderLength)
            BinaryPrimitives.WriteUInt32BigEndian(bytes.AsSpan(ChecksumAt), Crc32.HashToUInt32(bytes.AsSpan(0, ChecksumAt)));
        return bytes;
    }

    private async Task<ulong> ReadPlaintextAsync(byte[] photo)
    {
        try
        {
            return XxHash64.HashToUInt64((await ReadAsync(NameOf(photo), photo)).Span);
        }
        catch (CorruptReplicasException exception)
        {
            throw new InvalidOperationException("An intact photo was taken for damage.", exception);
        }
    }

    private async Task<ReadOnlyMemory<byte>> ReadAsync(BlobKey name, byte[] stored)
    {
        _store.Damage(new Dictionary<BlobKey, ReadOnlyMemory<byte>> { [name] = stored });
        if (name == Register.Key)
            return (await SpecimenRecords.ReadAsync(_regions, Register)).Payload;
        var blobs = new ImmutableBlobs(_regions, new LedgerOptions(), TimeProvider.System, NullLogger.Instance);
        return await blobs.ReadAsync(name, BlobHash.In(name), CancellationToken.None);
    }
}
