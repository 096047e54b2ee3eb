using System.Buffers.Binary;
using System.IO.Hashing;
using System.Security.Cryptography;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Witness;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Tests.Replication.Seals;

public sealed class RecordSealsTests
{
    private const int ChecksumLength = 16;
    private static readonly RecordKey Key = new("0123456789abcdef0123456789abcdef");
    private static readonly RecordKey Other = new("fedcba9876543210fedcba9876543210");
    private static readonly RegisterName Name = new(new BlobKey("heads/ann"));
    private static readonly Ballot Ballot = new(7, new ProposerId(new Guid(1, 2, 3, new byte[8])));
    private static readonly RegisterRecord Record = new(
        Name, 1, new StoreIncarnation(new Guid(4, 5, 6, new byte[8])), Ballot, new AcceptedAt(Ballot, 3), new Guid(7, 8, 9, new byte[8]), new byte[500]);

    [Fact]
    public void Sealed_record_is_read_with_its_key_and_by_its_checksum()
    {
        var bytes = RegisterRecordCodec.ToBytes(Record, NewSeals(Key).Sealer);

        Assert.Equal(RecordDamage.None, RegisterRecordCodec.TryRead(bytes, Name, NewSeals(Key), out var proven));
        Assert.Equal(RecordDamage.None, RegisterRecordCodec.TryRead(bytes, Name, new RecordSeals([]), out var believed));
        Assert.Equal((Record.Accepted, Record.WriteId), (proven!.Accepted, proven.WriteId));
        Assert.Equal((Record.Accepted, Record.Payload.Length), (believed!.Accepted, believed.Payload.Length));
    }

    /// <summary>Goal: the seal covers everything. Method: change each byte, and make the checksum right again, as anybody can.</summary>
    [Fact]
    public void No_byte_of_a_sealed_blob_can_be_changed_without_the_key()
    {
        var seals = NewSeals(Key);
        byte[][] blobs = [RegisterRecordCodec.ToBytes(Record, seals.Sealer), NewMarker().ToBytes(seals.Sealer), NewWitness().ToBytes(seals.Sealer)];
        foreach (var blob in blobs)
        {
            for (var at = 0; at < blob.Length - ChecksumLength; at++)
            {
                var forged = Forge(blob, at);
                Assert.NotEqual(RecordDamage.None, RegisterRecordCodec.TryRead(forged, Name, seals, out _));
                Assert.Null(StoreMarker.TryRead(forged, seals));
                Assert.Null(WitnessRecord.TryRead(forged, seals, out _));
            }
        }
    }

    /// <summary>Goal: every release proves what this one seals. Method: as RFC 2104 has it, while threads take from each other what the key has ready.</summary>
    [Fact]
    public void Key_makes_plain_HMACs_however_many_threads_seal()
    {
        var secret = HMACSHA256.HashData("OrleansPim record key"u8, "0123456789abcdef0123456789abcdef"u8);
        Parallel.For(0, 1_000, number =>
        {
            var content = BitConverter.GetBytes(number);
            var tag = new byte[HMACSHA256.HashSizeInBytes];
            Key.Authenticate(content, tag);
            Assert.Equal(HMACSHA256.HashData(secret, content), tag);
        });
    }

    [Fact]
    public void Nothing_unsealed_counts_once_a_seal_was_seen_that_demands_seals()
    {
        var demanded = RegisterRecordCodec.ToBytes(Record, NewSeals(Key).Sealer);
        var unsealed = RegisterRecordCodec.ToBytes(Record);
        var seals = new RecordSeals([Key]);
        Assert.Equal(RecordDamage.None, RegisterRecordCodec.TryRead(unsealed, Name, seals, out _));

        RegisterRecordCodec.TryRead(demanded, Name, seals, out _);

        Assert.Equal(SealStage.Demanded, seals.Stage);
        Assert.Equal(RecordDamage.Seal, RegisterRecordCodec.TryRead(unsealed, Name, seals, out _));
        Assert.Null(StoreMarker.TryRead(NewMarker().ToBytes(), seals));
        Assert.Null(WitnessRecord.TryRead(NewWitness().ToBytes(), seals, out var isTooNew));
        Assert.False(isTooNew);
    }

    [Fact]
    public void Key_that_is_not_here_is_no_damage()
    {
        var seals = new RecordSeals([Other]);
        Assert.Equal(RecordDamage.UnknownKey, RegisterRecordCodec.TryRead(RegisterRecordCodec.ToBytes(Record, NewSeals(Key).Sealer), Name, seals, out _));
        Assert.Null(WitnessRecord.TryRead(NewWitness().ToBytes(NewSeals(Key).Sealer), seals, out var isTooNew));
        Assert.True(isTooNew);
        Assert.Equal(SealStage.Unsealed, seals.Stage);
    }

    [Fact]
    public void Second_key_proves_and_seals_if_it_is_the_one_in_use()
    {
        var seals = new RecordSeals([Other, Key]);

        Assert.Equal(RecordDamage.None, RegisterRecordCodec.TryRead(RegisterRecordCodec.ToBytes(Record, NewSeals(Key).Sealer), Name, seals, out _));

        Assert.Equal(RecordDamage.None, RegisterRecordCodec.TryRead(RegisterRecordCodec.ToBytes(Record, seals.Sealer), Name, new RecordSeals([Key]), out _));
    }

    /// <summary>A lost key: what names it is believed as far as its checksum goes, and nothing else is.</summary>
    [Fact]
    public void Lost_key_is_believed_only_where_it_is_named()
    {
        var lost = new RecordSeals([Other], [Key.Id]);

        Assert.Equal(RecordDamage.None, RegisterRecordCodec.TryRead(RegisterRecordCodec.ToBytes(Record, NewSeals(Key).Sealer), Name, lost, out _));

        Assert.Equal(RecordDamage.Seal, RegisterRecordCodec.TryRead(RegisterRecordCodec.ToBytes(Record), Name, lost, out _));
    }

    [Fact]
    public void Process_without_a_key_writes_nothing_where_seals_are()
    {
        var keyless = new RecordSeals([]);
        Assert.Null(keyless.Sealer);

        RegisterRecordCodec.TryRead(RegisterRecordCodec.ToBytes(Record, NewSeals(Key).Sealer), Name, keyless, out _);

        Assert.False(keyless.MayWrite);
        Assert.Throws<QuorumUnavailableException>(() => keyless.Sealer);
    }

    /// <summary>Found after a record key was lost: gateways that had it went blind, although they need none.</summary>
    [Fact]
    public void Process_that_needs_no_key_goes_on_without_one_that_is_wrong_and_seals_nothing_with_it()
    {
        var gateway = new RecordSeals([Key]) { CanDoWithoutKeys = true };
        Assert.Equal(RecordDamage.None, RegisterRecordCodec.TryRead(RegisterRecordCodec.ToBytes(Record, NewSeals(Key).Sealer), Name, gateway, out _));
        Assert.Equal(RecordDamage.Seal, RegisterRecordCodec.TryRead(RegisterRecordCodec.ToBytes(Record), Name, gateway, out _));
        Assert.True(gateway.MayWrite);

        Assert.Equal(RecordDamage.None, RegisterRecordCodec.TryRead(RegisterRecordCodec.ToBytes(Record, NewSeals(Other).Sealer), Name, gateway, out _));

        Assert.False(gateway.MayWrite);
        Assert.Throws<QuorumUnavailableException>(() => gateway.Sealer);
    }

    /// <summary>What release 0.1.0 looks at before anything else: it must take a sealed blob for too new, and never for damaged.</summary>
    [Fact]
    public void Release_without_seals_takes_a_sealed_record_for_too_new()
    {
        var sealer = NewSeals(Key).Sealer;
        var record = RegisterRecordCodec.ToBytes(Record, sealer);
        Assert.Equal(2, BinaryPrimitives.ReadUInt16LittleEndian(record.AsSpan(6)));
        Assert.Equal(XxHash128.Hash(record.AsSpan(0, record.Length - ChecksumLength)), record[^ChecksumLength..]);

        var witness = NewWitness().ToBytes(sealer);
        Assert.Equal([8, 2], witness[4..6]);
        Assert.Equal(XxHash128.Hash(witness.AsSpan(0, witness.Length - ChecksumLength)), witness[^ChecksumLength..]);
    }

    private static RecordSeals NewSeals(RecordKey key)
    {
        var seals = new RecordSeals([key]);
        seals.Raise(SealStage.Demanded);
        return seals;
    }

    private static StoreMarker NewMarker() => new(new Guid(1, 1, 1, new byte[8]), new RegionName("alpha"), Record.Incarnation);

    private static WitnessRecord NewWitness() => new(
        new Guid(1, 1, 1, new byte[8]), new RegionName("alpha"), Record.Incarnation, 5, 1, new Dictionary<RegionName, Sighting>(), new Guid(2, 1, 1, new byte[8]));

    private static byte[] Forge(byte[] blob, int at)
    {
        byte[] forged = [.. blob];
        forged[at] ^= 1;
        XxHash128.Hash(forged.AsSpan(0, forged.Length - ChecksumLength), forged.AsSpan(forged.Length - ChecksumLength));
        return forged;
    }
}
