using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Seals.Encryption;
using OrleansPim.Replication.Stores;
using static OrleansPim.Tests.Replication.Encryption.EncryptedWorld;

namespace OrleansPim.Tests.Replication.Encryption;

/// <summary>Goal: a deployment gets to one key while it serves. Method: real silos on simulated stores, and a look at the stored bytes.</summary>
public sealed class ConversionTests
{
    [Fact]
    public void New_deployment_is_encrypted_from_its_first_blob()
    {
        var world = new EncryptedWorld();

        var silo = world.Start(new RecordSeals([First]));

        world.AssertServes(silo);
        Assert.Equal([First.Id], world.KeysInUse());
        Assert.Equal(1, silo.Scrubber.EncryptedShare);
        Assert.InRange(world.Stores[0].Peek(Photo)!.Value.Content.Length - PhotoBytes.Length, 1, 64);
        Assert.DoesNotContain(world.Stores[0].TakeSnapshot()!.Values, blob => blob.Content.Span.IndexOf("secret"u8) >= 0);
    }

    [Fact]
    public void Existing_deployment_stays_in_plaintext_until_encryption_is_requested()
    {
        var world = new EncryptedWorld(isEncrypted: false);
        var silo = world.Start(new RecordSeals([First]));
        world.Pass(30);
        Assert.Equal([null], world.KeysInUse());

        world.Run(() => silo.Supervisor.RequestEncryptionAsync(Stop));

        world.AwaitConversion(silo, First);
        world.AssertServes(world.StartIdle(new RecordSeals([First])));
    }

    [Fact]
    public void Unsealed_deployment_is_encrypted_once_it_is_sealed()
    {
        var world = new EncryptedWorld(isSealed: false);
        var silo = world.Start(new RecordSeals([First]));
        world.Pass(30);
        Assert.Equal([null], world.KeysInUse());

        world.Seal(silo);

        world.AwaitConversion(silo, First);
    }

    [Fact]
    public void No_key_becomes_active_while_a_region_could_not_open_it_with_another()
    {
        var world = new EncryptedWorld(isEncrypted: false);
        var silo = world.Start(new RecordSeals([First]));
        world.Fail(2);

        world.Run(() => silo.Supervisor.RequestEncryptionAsync(Stop));
        world.Pass(30);

        Assert.Null(silo.Ring!.Active);
        world.Fail();
        world.AwaitConversion(silo, First);
    }

    [Fact]
    public void Conversion_resumes_after_a_kill_and_shows_its_share()
    {
        var world = new EncryptedWorld(isEncrypted: false);
        var silo = world.Start(new RecordSeals([First]));
        foreach (var (store, content) in world.Stores.Take(3).SelectMany(store => Enumerable.Range(0, 6_000).Select(n => (store, BitConverter.GetBytes(n)))))
            Assert.True(store.TryWriteAsync(KeyOf(content), content, null, Stop).AsTask().IsCompletedSuccessfully);
        world.Scrub(silo);
        world.Run(() => silo.Supervisor.RequestEncryptionAsync(Stop));
        world.Await(() => silo.Scrubber.EncryptedShare > 0);
        var share = silo.Scrubber.EncryptedShare;
        var converted = world.Stores[0].TakeSnapshot()!.Values.Count(blob => BlobEnvelope.KeyOf(blob.Content.Span) is not null) / 6_000.0;
        Assert.InRange(share, converted - 0.05, Math.Min(0.9, converted + 0.05));

        world.KillAll();
        var next = world.Start(new RecordSeals([First]));

        Assert.InRange(next.Scrubber.EncryptedShare, share - 0.05, 0.99);
        world.AwaitConversion(next, First);
    }

    [Fact]
    public void Conversion_leaves_a_stray_alone_and_is_not_finished_while_a_region_is_unreachable()
    {
        var world = new EncryptedWorld(isEncrypted: false);
        var stray = new BlobKey("notes/readme.txt");
        world.Run(() => world.Stores[0].TryWriteAsync(stray, "not ours"u8.ToArray(), null, Stop).AsTask());
        var silo = world.Start(new RecordSeals([First]));
        world.Run(() => silo.Supervisor.RequestEncryptionAsync(Stop));
        world.Await(() => silo.Ring!.Active is not null);
        world.Fail(1);

        world.Pass(60);

        Assert.False(silo.Ring!.IsConverted);
        Assert.InRange(silo.Scrubber.EncryptedShare, 0.01, 0.99);
        world.Fail();
        world.AwaitConversion(silo, First);
        Assert.Equal("not ours"u8.ToArray(), world.Stores[0].Peek(stray)!.Value.Content.ToArray());
    }

    [Fact]
    public void Plaintext_of_a_process_that_was_paused_is_served_and_converted_by_the_next_scrub()
    {
        var world = new EncryptedWorld(isEncrypted: false);
        var paused = world.StartIdle(new RecordSeals([First]));
        var silo = world.Start(new RecordSeals([First]));
        world.Run(() => silo.Supervisor.RequestEncryptionAsync(Stop));
        world.AwaitConversion(silo, First);

        world.Write(paused, "heads/bob", "late");
        world.Put(paused, [1]);

        Assert.Contains(null, world.KeysInUse());
        Assert.Equal("late", world.Read(silo, "heads/bob"));
        Assert.Equal([1], world.Get(silo, KeyOf([1])));
        world.Scrub(silo);
        Assert.Equal([First.Id], world.KeysInUse());
    }

    [Fact]
    public void Region_that_is_rolled_back_to_plaintext_is_converted_by_its_rebuild()
    {
        var world = new EncryptedWorld(isEncrypted: false);
        var silo = world.Start(new RecordSeals([First]));
        var (copy, incarnation) = (world.Stores[2].TakeSnapshot(), silo.Regions.Regions[2].Standing.Incarnation);
        world.Run(() => silo.Supervisor.RequestEncryptionAsync(Stop));
        world.AwaitConversion(silo, First);

        world.Stores[2].Restore(copy);
        world.Await(() => silo.Regions.Regions[2] is { Standing.HasVote: true, LacksContent: false } region && region.Standing.Incarnation != incarnation);

        Assert.Equal([First.Id], world.KeysInUse());
    }

    [Theory, InlineData(2_000), InlineData(200_000)]
    public void Regions_share_the_envelope_of_an_immutable_blob_but_not_that_of_a_reused_buffer(int length)
    {
        var world = new EncryptedWorld();
        var silo = world.StartIdle(new RecordSeals([First]));
        var (large, name, store) = (new byte[length], new BlobKey("states/shop/cart"), silo.Regions.Regions[0].Store);
        world.Put(silo, large);
        world.Pass(1);
        Assert.Single(world.Stores.Take(3).Select(one => Convert.ToHexString(one.Peek(KeyOf(large))!.Value.Content.Span)).Distinct());

        var version = world.Run(() => store.TryWriteAsync(name, large, null, Stop).AsTask());
        large[0] = 1;
        world.Run(() => store.TryWriteAsync(name, large, version, Stop).AsTask());

        Assert.Equal(large, world.Run(() => store.ReadAsync(name, Stop).AsTask())!.Value.Content.ToArray());
    }

    [Fact]
    public void Rotation_converts_everything_and_a_late_write_under_the_removed_key_stays_readable()
    {
        var world = new EncryptedWorld();
        var paused = world.StartIdle(new RecordSeals([First]));
        var behind = world.Start(new RecordSeals([First, Second]));
        var silo = world.Start(new RecordSeals([Second, First]));

        world.AwaitConversion(silo, Second);
        world.AssertServes(behind);
        Assert.Equal(2, silo.Ring!.Generation);
        behind.Gate.Kill();
        world.Seal(silo);
        silo.Gate.Kill();
        var late = "a late photo"u8.ToArray();
        world.Put(paused, late);

        Assert.Contains(First.Id, world.KeysInUse());
        var next = world.StartIdle(new RecordSeals([Second]));
        world.AssertServes(next);
        Assert.Equal(late, world.Get(next, KeyOf(late)));
    }

    [Fact]
    public void Former_integrity_key_does_not_open_the_new_data_key()
    {
        var world = new EncryptedWorld();
        var silo = world.Start(new RecordSeals([Second, First]));
        world.AwaitConversion(silo, Second);
        var configuration = silo.Supervisor.Configuration!;

        var thief = new DataKeys([First]);
        thief.Open(configuration.Keys, configuration.SecretsIn([StoreMarker.TryRead(world.Stores[0].Peek(StoreMarker.Key)!.Value.Content.Span)!]));

        Assert.Null(thief.Find(configuration.Deployment, Second.Id));
    }

    [Fact]
    public void Sealing_returns_to_an_earlier_key()
    {
        var world = new EncryptedWorld();
        world.AwaitConversion(world.Start(new RecordSeals([Second, First])), Second);
        world.KillAll();
        var silo = world.Start(new RecordSeals([First, Second]));
        Assert.Equal(Second.Id, silo.Ring!.Active);

        world.Seal(silo);

        world.AwaitConversion(silo, First);
        world.AssertServes(world.StartIdle(new RecordSeals([First])));
    }
}
