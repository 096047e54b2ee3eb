using OrleansPim.Replication.Recovery;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Encryption;
using OrleansPim.Replication.Repair.Witness;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Seals.Encryption;
using OrleansPim.Replication.Stores;
using static OrleansPim.Tests.Replication.Encryption.EncryptedWorld;

namespace OrleansPim.Tests.Replication.Encryption;

/// <summary>Goal: only a command rotates the key, it loses nothing, and it takes the former key's power. Method: real silos on simulated stores.</summary>
public sealed class RotationTests
{
    private const string Newer = "the contact after the rotation";
    private static readonly RecordKey Third = new("the third integrity key of this deployment");
    private static readonly byte[] LargePhoto = new byte[BlobConversion.PhotoLength + 1];

    private static RecordSeals Both => new([Second, First]);

    [Theory, InlineData(true), InlineData(false)]
    public void New_first_key_begins_nothing_and_can_be_taken_back(bool isEncrypted)
    {
        var world = new EncryptedWorld(isEncrypted);
        var (silo, outdated) = (world.Start(Both), world.Start(new RecordSeals([First])));
        world.Write(silo, Head, Newer);
        world.Scrub(silo);
        world.Pass(60);
        silo.Gate.Kill();

        Assert.All([outdated, world.Start(new RecordSeals([First]))], process => Assert.Equal(Newer, world.Read(process)));
        Assert.DoesNotContain(Second.Id, world.KeysInUse());
    }

    [Fact]
    public void Rotation_that_is_killed_at_any_request_is_finished_by_repeating_it()
    {
        for (var (requests, isKilled) = (1, true); isKilled; requests += 11)
        {
            var world = new EncryptedWorld();
            var first = world.StartIdle(Both);
            var sealer = world.NewSealer(first);
            first.Gate.StopAfter(requests, first.Gate.Kill);
            Assert.Null(world.Run(() => Task.FromResult(sealer.OrderRotation(rewritesPhotos: false))));
            world.Await(() => first.Gate.IsDead || sealer.Running is null);
            isKilled = first.Gate.IsDead;
            world.KillAll();

            var silo = world.Start(Both);
            world.AssertServes(silo);
            if (silo.Ring!.Retired.Count == 0)
                world.Rotate(silo);

            var next = world.StartIdle(new RecordSeals([Second]));
            world.AssertServes(next);
            Assert.Equal((Second.Id, false, First.Id), (next.Ring!.Active, next.Ring.IsRotating, Assert.Single(next.Ring.Retired).Id));
        }
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Process_that_missed_the_rotation_seals_with_the_new_key(bool hasItFirst)
    {
        var world = new EncryptedWorld();
        var paused = world.StartIdle(hasItFirst ? Both : new RecordSeals([First, Second]));
        world.Rotate(world.Start(Both));

        world.Write(paused, Head, Newer);
        world.Write(paused, "heads/ben", Newer);

        var next = world.StartIdle(Both);
        Assert.Equal((Newer, Newer), (world.Read(next), world.Read(next, "heads/ben")));
    }

    [Theory, InlineData("record"), InlineData("witness"), InlineData("configuration")]
    public void Retired_key_forges_nothing_although_the_processes_still_have_it(string target)
    {
        var world = new EncryptedWorld();
        var running = world.Start(Both);
        var (copy, before) = (world.Stores[2].TakeSnapshot()!, running.Supervisor.Configuration!);
        world.Rotate(running);
        running.Gate.Kill();
        var sealer = new RecordSealer(First, isDemanded: true);
        var witness = WitnessRecord.TryRead(world.Stores[2].Peek(WitnessRecord.Key)!.Value.Content.Span, out _)!;
        var accusing = witness with { Sightings = witness.Sightings.ToDictionary(line => line.Key, line => line.Value with { HasGoneBack = true }) };
        RegisterRecordCodec.TryRead(copy[StoreBlobs.Configuration].Content, new RegisterName(StoreBlobs.Configuration), out var record);
        var reversed = before with { KeyRing = before.KeyRing! with { Retired = [RetiredKey.Of(First) with { Id = Second.Id }] } };
        var (key, forged) = target switch
        {
            "record" => (new BlobKey(Head), RegisterRecordCodec.ToBytes(RecordForgery.Exceed(record!) with { Name = new(new BlobKey(Head)) }, sealer)),
            "witness" => (WitnessRecord.Key, accusing.ToBytes(sealer)),
            _ => (StoreBlobs.Configuration, RegisterRecordCodec.ToBytes(RecordForgery.Exceed(record!) with { Payload = reversed.ToBytes() }, sealer)),
        };
        world.Stores[2].Damage(key, _ => forged);

        var silo = world.StartIdle(Both);

        world.AssertServes(silo);
        Assert.Equal([Second.Id], silo.Regions.Seals.KeyIds);
    }

    [Fact]
    public void New_regions_retire_the_other_keys_of_their_process()
    {
        var world = new EncryptedWorld(keys: [First, Second]);

        Assert.Equal([First.Id], world.StartIdle(Both).Regions.Seals.KeyIds);
    }

    [Fact]
    public void Key_that_is_not_new_is_refused_and_nothing_is_changed()
    {
        var world = new EncryptedWorld();
        Assert.Contains($"{First.Id}, the first of this process, is already active", Refusal(world, First, Second), StringComparison.Ordinal);
        world.Activate(world.StartIdle(Both), Second);
        Assert.Matches($"{Second.Id} is unfinished.*{Third.Id}", Refusal(world, Third, Second, First));
        world.Rotate(world.Start(Both));
        world.KillAll();

        Assert.Contains($"{First.Id}, the first of this process, is retired", Refusal(world, First, Second), StringComparison.Ordinal);
        Assert.Contains("is retired", world.NewSealer(world.StartIdle(new RecordSeals([First, Second]))).Order([]), StringComparison.Ordinal);
        Assert.Contains("  pim upgrade finalize", Refusal(new EncryptedWorld(isEncrypted: false), Second, First), StringComparison.Ordinal);
    }

    [Theory, InlineData(RecoveryCause.Returning, true), InlineData(RecoveryCause.Restored, false), InlineData(RecoveryCause.Declared, false)]
    public void Only_the_second_phase_of_a_restore_allows_a_rotation(RecoveryCause cause, bool isAllowed)
    {
        var world = new EncryptedWorld();
        var silo = world.Start(Both);
        world.Run(() => VersionAfterLoss.ChangeAsync(
            silo.Regions, silo.Context, before => before.Recovering(new ClusterRecovery(world.Cluster.Ids.NextId(), DateTimeOffset.UnixEpoch, cause)), Stop));
        world.Pass(3);

        Assert.Equal(isAllowed, world.NewSealer(silo).FindRotationObstacle() is null);
        if (isAllowed)
            world.Rotate(silo);
    }

    [Fact]
    public void Photos_keep_their_key_unread_until_they_are_asked_for()
    {
        var (world, silo, copy) = RotateWithPhoto();

        world.Scrub(silo);
        Assert.Equal(PhotoVersion(copy), PhotoVersion(world.Stores[2].TakeSnapshot()!));
        Assert.Equal((1, true), (silo.Scrubber.EncryptedShare, silo.Ring!.KeepsPhotos));
        Assert.Equal(LargePhoto, world.Get(world.StartIdle(new RecordSeals([Second])), KeyOf(LargePhoto)));

        world.Rotate(silo, rewritesPhotos: true);
        world.Pass(3);

        world.AwaitConversion(silo, Second);
    }

    [Fact]
    public void Old_copy_is_refilled_without_converting_the_photos_of_any_region()
    {
        var (world, silo, copy) = RotateWithPhoto();
        var incarnation = silo.Regions.Regions[2].Standing.Incarnation;
        var before = world.Stores.Take(3).Select(store => PhotoVersion(store.TakeSnapshot()!)).ToList();

        world.Stores[2].Restore(copy);
        world.Await(() => silo.Regions.Regions[2] is { Standing.HasVote: true, LacksContent: false } region && region.Standing.Incarnation != incarnation);
        world.Await(() => silo.Ring!.IsConverted);

        Assert.True(silo.Ring!.SkipsPhotos);
        Assert.Equal(before, world.Stores.Take(3).Select(store => PhotoVersion(store.TakeSnapshot()!)));
        Assert.Equal(Second.Id, BlobEnvelope.KeyOf(world.Stores[2].Peek(Photo)!.Value.Content.Span));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Photo_in_plaintext_is_never_kept(bool isInOldCopy)
    {
        var world = new EncryptedWorld(isEncrypted: false);
        var silo = world.Start(Both);
        world.Put(silo, LargePhoto);
        world.Pass(1);
        var copy = world.Stores[2].TakeSnapshot()!;
        world.Protected = isInOldCopy ? null : KeyOf(LargePhoto);
        world.Run(() => silo.Supervisor.RequestEncryptionAsync(Stop));
        world.Await(() => silo.Ring is { Active: not null } ring && (ring.IsConverted || !isInOldCopy));
        world.Rotate(silo);
        world.Protected = KeyOf(LargePhoto);
        if (isInOldCopy)
            world.Stores[2].Restore(copy);

        world.Pass(120);
        Assert.False(silo.Ring!.IsConverted);
        world.Protected = null;
        world.Scrub(silo);
        world.Await(() => silo.Ring!.IsConverted);

        Assert.DoesNotContain(null, world.KeysInUse());
    }

    [Fact]
    public void Copies_of_all_regions_from_before_open_with_the_retired_key()
    {
        var world = new EncryptedWorld();
        var copies = world.Stores.Select(store => store.TakeSnapshot()).ToList();
        world.Rotate(world.Start(Both));
        world.KillAll();

        foreach (var (store, copy) in world.Stores.Zip(copies))
            store.Restore(copy);

        world.AssertServes(world.Start(Both));
    }

    [Fact]
    public void Two_old_copies_are_merged_with_the_current_region_and_supply_what_it_lacks()
    {
        var world = new EncryptedWorld();
        var silo = world.Start(Both);
        world.Write(silo, "heads/ben", Text);
        var copies = world.Stores.Select(store => store.TakeSnapshot()).ToList();
        world.Rotate(silo);
        world.Write(silo, Head, Newer);
        world.KillAll();
        world.Stores[0].Restore(copies[0]);
        world.Stores[1].Restore(copies[1]);
        world.Cluster.Delete(2, "heads/ben");

        var next = world.Start(Both);

        Assert.Equal((false, null), (next.Supervisor.HasQuorum, next.Supervisor.KeyObstacle));
        Assert.Contains($"old copy under integrity key {First.Id}", next.Supervisor.Statuses[0].Reason, StringComparison.Ordinal);
        Assert.Null(world.Recover(next));
        Assert.Equal((Newer, Text), (world.Read(next), world.Read(next, "heads/ben")));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Store_of_a_rotation_that_a_recovery_gave_up_retires_nothing_and_is_rebuilt(bool isRestarted)
    {
        var world = new EncryptedWorld();
        var copy = world.Stores[0].TakeSnapshot();
        world.Rotate(world.Start(Both));
        world.KillAll();
        var rotated = world.Stores[2].TakeSnapshot();
        world.Stores[0].Restore(copy);
        Array.ForEach([1, 2], region => world.Stores[region].Restore(new Dictionary<BlobKey, Blob>()));
        var silo = world.Start(Both);
        Assert.Null(world.Recover(silo));
        world.Await(() => silo.Regions.AllVote);
        world.Write(silo, Head, Newer);
        world.Pass(5);
        if (isRestarted)
            world.KillAll();
        else
            world.Fail(1);

        world.Stores[2].Restore(rotated);
        silo = isRestarted ? world.Start(Both) : silo;
        world.Pass(10);
        world.Fail();
        world.Pass(10);

        Assert.Empty(silo.Regions.Seals.Keys.Retired);
        world.Await(() => silo.Regions.AllVote);
        Assert.Equal(Newer, world.Read(silo));
    }

    [Fact]
    public void Store_of_another_deployment_with_the_same_keys_retires_nothing()
    {
        var (world, other) = (new EncryptedWorld(), new EncryptedWorld(seed: 57, keys: [Second, First]));
        world.Stores[2].Restore(other.Stores[2].TakeSnapshot());

        world.AssertServes(world.StartIdle(Both));
    }

    [Fact]
    public void Copy_under_an_earlier_key_is_refilled_even_if_it_has_no_counter()
    {
        var world = new EncryptedWorld();
        var copy = world.Stores[2].TakeSnapshot()!.Where(blob => blob.Key != WitnessRecord.Key).ToDictionary();
        world.Seal(world.Start(Both));
        world.KillAll();
        world.Stores[2].Restore(copy);

        var silo = world.Start(new RecordSeals([Second]));

        world.Await(() => silo.Regions.AllVote);
        world.Fail(0);
        world.AssertServes(silo);
    }

    private static string? Refusal(EncryptedWorld world, params RecordKey[] keys)
    {
        var sealer = world.NewSealer(world.StartIdle(new RecordSeals(keys)));
        var refusal = sealer.OrderRotation(rewritesPhotos: false);
        Assert.Null(sealer.Running);
        Assert.Contains("Nothing was changed", refusal, StringComparison.Ordinal);
        return refusal;
    }

    private static (EncryptedWorld World, Process Silo, IReadOnlyDictionary<BlobKey, Blob> Copy) RotateWithPhoto()
    {
        var world = new EncryptedWorld();
        var silo = world.Start(Both);
        world.Put(silo, LargePhoto);
        world.Scrub(silo);
        var (copy, verified) = (world.Stores[2].TakeSnapshot()!, silo.Regions.Regions[0].Figures.LastDeepScrub);
        var reads = 0;
        world.Network.Add(new(request => request.Key == KeyOf(LargePhoto) && ++reads < 0));

        world.Rotate(silo);
        world.Await(() => silo.Ring is { IsConverted: true, IsRotating: false });

        Assert.Equal((0, verified), (reads, silo.Regions.Regions[0].Figures.LastDeepScrub));
        Assert.Equal(Second.Id, BlobEnvelope.KeyOf(world.Stores[0].Peek(Photo)!.Value.Content.Span));
        return (world, silo, copy);
    }

    private static BlobVersion PhotoVersion(IReadOnlyDictionary<BlobKey, Blob> blobs) => blobs[KeyOf(LargePhoto)].Version;
}
