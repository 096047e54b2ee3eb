using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Ledger.Upkeep;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Seals.Encryption;
using OrleansPim.Replication.Stores;
using static OrleansPim.Tests.Replication.Encryption.EncryptedWorld;

namespace OrleansPim.Tests.Replication.Encryption;

/// <summary>Goal: damage is repaired and reported, and a missing key is never taken for damage. Method: changes beneath the encryption.</summary>
public sealed class DamagedEnvelopeTests
{
    private static readonly BlobKey[] Both = [new BlobKey(Head), Photo];

    private readonly EncryptedWorld _world = new();

    [Theory, InlineData(0), InlineData(4), InlineData(8), InlineData(15), InlineData(20), InlineData(40), InlineData(50), InlineData(-1)]
    public void Flipped_bit_is_repaired(int position) => AssertRepaired((_, bytes) =>
    {
        bytes[position < 0 ? ^1 : position] ^= 1;
        return bytes;
    });

    [Fact]
    public void Envelope_under_another_name_is_repaired()
    {
        var before = _world.Stores[0].TakeSnapshot()!;
        AssertRepaired((key, _) => before[Both.Single(other => other != key)].Content.ToArray());
    }

    [Fact]
    public void Envelope_of_another_deployment_with_the_same_integrity_key_is_repaired()
    {
        var other = new EncryptedWorld(seed: 57);
        AssertRepaired((key, _) => other.Stores[0].Peek(key)!.Value.Content.ToArray());
    }

    [Fact]
    public void Envelope_whose_key_is_in_no_ring_is_repaired() =>
        AssertRepaired((key, bytes) => BlobEnvelope.Of(Second.DeriveDataKey(Guid.Empty), key.Value, bytes));

    [Fact]
    public void Forged_ring_in_one_region_is_repaired_and_never_used()
    {
        var name = ConfigurationRegister.Name;
        _world.Stores[0].Damage(name.Key, bytes =>
        {
            RegisterRecordCodec.TryRead(bytes, name, out var record);
            var forged = ClusterConfiguration.Read(record!.Payload) with { KeyRing = KeyRing.Requested.Activating(Second.Id) };
            return RegisterRecordCodec.ToBytes(RecordForgery.Exceed(record) with { Payload = forged.ToBytes() }, new RecordSealer(Second, isDemanded: true));
        });

        var silo = _world.Start(new RecordSeals([First]));
        _world.Write(silo, "heads/bob", "new");
        _world.Scrub(silo);

        Assert.Equal([First.Id], _world.KeysInUse());
        Assert.NotEqual(0, silo.Regions.Regions[0].Figures.Violations[IntegrityViolation.Record]);
        Assert.Equal(RecordDamage.None, RegisterRecordCodec.TryRead(_world.Stores[0].Peek(name.Key)!.Value.Content, name, silo.Regions.Seals, out _));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Photo_that_is_an_envelope_is_served_before_during_and_after_the_conversion(bool isOwnKey)
    {
        var world = new EncryptedWorld(isEncrypted: false);
        var silo = world.Start(new RecordSeals([First]));
        var photo = BlobEnvelope.Of((isOwnKey ? First : Second).DeriveDataKey(silo.Supervisor.Configuration!.Deployment), Photo.Value, PhotoBytes);
        world.Put(silo, photo);
        world.Pass(1);
        world.Fail(1, 2);
        Assert.Equal(photo, world.Get(silo, KeyOf(photo)));
        world.Fail();

        world.Run(() => silo.Supervisor.RequestEncryptionAsync(Stop));
        world.Await(() => silo.Ring!.Active is not null);
        Assert.Equal(photo, world.Get(silo, KeyOf(photo)));
        world.AwaitConversion(silo, First);

        Assert.Equal(photo.Length + BlobEnvelope.Overhead, world.Stores[0].Peek(KeyOf(photo))!.Value.Content.Length);
        Assert.Equal(photo, world.Get(silo, KeyOf(photo)));
    }

    [Fact]
    public void Process_that_missed_a_new_key_reads_the_ring_instead_of_reporting_damage()
    {
        var outdated = _world.StartIdle(new RecordSeals([]));
        _world.AwaitConversion(_world.Start(new RecordSeals([Second, First])), Second);

        _world.AssertServes(outdated);

        Assert.All(outdated.Regions.Regions, region => Assert.Equal(0, region.Figures.Violations[IntegrityViolation.Blob]));
    }

    [Fact]
    public void Key_that_cannot_be_obtained_is_unavailability_and_nothing_is_overwritten()
    {
        var outdated = _world.StartIdle(new RecordSeals([First]));
        var silo = _world.Start(new RecordSeals([Second, First]));
        _world.AwaitConversion(silo, Second);
        silo.Gate.Kill();
        var before = _world.Stores.Take(3).Select(store => Both.Select(store.Peek).ToList()).ToList();

        var failure = Assert.Throws<QuorumUnavailableException>(() => _world.Get(outdated, Photo));
        Assert.Throws<QuorumUnavailableException>(() => _world.Read(outdated));
        Assert.Throws<QuorumUnavailableException>(() => _world.Put(outdated, PhotoBytes));
        Assert.Throws<QuorumUnavailableException>(() => _world.Write(outdated, Head, "other"));
        _world.Run(() => outdated.Scrubber.ScrubNowAsync(Stop));

        Assert.Contains($"integrity key {Second.Id}", failure.Message, StringComparison.Ordinal);
        Assert.Equal(before, _world.Stores.Take(3).Select(store => Both.Select(store.Peek).ToList()));
    }

    [Fact]
    public void Longest_blobs_of_the_product_fit_into_an_envelope() => Assert.All(
        [SegmentMerge.MaximumLength, SnapshotWriter.ChunkLength, RegisterRecord.MaximumPayloadLength],
        length => Assert.InRange(length + (256 * 1024), 0, EncryptedRegionStore.MaximumContentLength));

    private void AssertRepaired(Func<BlobKey, byte[], byte[]> damage)
    {
        var silo = _world.Start(new RecordSeals([First]));
        foreach (var key in Both)
            _world.Stores[0].Damage(key, bytes => damage(key, bytes));

        _world.AssertServes(silo);
        _world.Scrub(silo);

        var violations = silo.Regions.Regions[0].Figures.Violations;
        Assert.True(violations[IntegrityViolation.Record] > 0 && violations[IntegrityViolation.Blob] > 0);
        _world.KillAll();
        _world.Stores[1].Lose(Photo);
        _world.Fail(2);
        _world.AssertServes(_world.StartIdle(new RecordSeals([First])));
    }
}
