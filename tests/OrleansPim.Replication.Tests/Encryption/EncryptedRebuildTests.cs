using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Encryption;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Seals.Encryption;
using OrleansPim.Replication.Stores;
using static OrleansPim.Tests.Replication.Encryption.EncryptedWorld;

namespace OrleansPim.Tests.Replication.Encryption;

/// <summary>Goal: a rebuild ends despite a missing key, destroys nothing for it, and hides no plaintext. Method: real silos on simulated stores.</summary>
public sealed class EncryptedRebuildTests
{
    private const string LateHead = "heads/bob";
    private static readonly BlobKey LatePhoto = KeyOf([7]);

    [Fact]
    public void Rebuild_ends_without_a_blob_whose_key_is_missing_and_the_region_is_incomplete_until_the_key_is_back()
    {
        var world = LoseRing((world, paused) => world.Put(paused, [7]));
        var before = Copies(world, LatePhoto);
        var silo = world.Start(new RecordSeals([Second]));

        Rebuild(world, silo, () => world.Cluster.Wipe(2));
        world.Scrub(silo);

        Assert.NotNull(world.Stores[2].Peek(Photo));
        Assert.Contains(LatePhoto, silo.Regions.Regions[2].Figures.Missed.Keys);
        Assert.False(silo.Scrubber.IsComplete(silo.Regions.Regions[2]));
        Assert.Equal([before[0], before[1], null], Copies(world, LatePhoto));
        Assert.Contains($"{First.Id}", Assert.Throws<QuorumUnavailableException>(() => world.Get(silo, LatePhoto)).Message, StringComparison.Ordinal);

        var next = ReturnKey(world);
        world.Fail(0, 1);
        Assert.Equal([7], world.Get(next, LatePhoto));
    }

    [Fact]
    public void Register_whose_key_is_missing_is_undecided_after_a_rebuild_and_has_its_value_once_the_key_is_back()
    {
        var head = new BlobKey(LateHead);
        var world = LoseKeyOfLateHead();
        var before = Copies(world, head);
        var silo = world.Start(new RecordSeals([Second]));

        Rebuild(world, silo, () => world.Cluster.Wipe(2));
        world.Cluster.Delete(0, Photo.Value);
        world.Scrub(silo);

        Assert.NotNull(world.Stores[0].Peek(Photo));
        Assert.Equal(before[..2], Copies(world, head)[..2]);
        var mark = world.Run(() => ReplicaReader.ReadAsync(silo.Regions.Regions[2], new(head), silo.Regions.ConfigurationId, silo.Context.Clock, Stop));
        Assert.Equal(AnswerKind.Undecided, mark.Kind);
        Assert.False(silo.Scrubber.IsComplete(silo.Regions.Regions[2]));
        Assert.Contains($"{First.Id}", Assert.Throws<QuorumUnavailableException>(() => world.Read(silo, LateHead)).Message, StringComparison.Ordinal);

        var next = ReturnKey(world);
        world.Fail(0);
        Assert.Equal("late", world.Read(next, LateHead));
    }

    [Fact]
    public void Rebuild_keeps_the_stores_own_copy_of_a_blob_whose_key_is_missing()
    {
        var world = LoseRing((world, paused) => world.Put(paused, [7]));
        var before = Copies(world, LatePhoto);
        var silo = world.Start(new RecordSeals([Second]));

        Rebuild(world, silo, () => world.Cluster.Delete(2, StoreMarker.Key.Value));

        Assert.Equal(before, Copies(world, LatePhoto));
    }

    [Fact]
    public void Replacement_does_not_retire_a_region_that_has_a_blob_whose_key_is_missing()
    {
        var world = LoseRing((world, paused) => world.Put(paused, [7]));
        var silo = world.Start(new RecordSeals([Second]));

        var replacer = world.BeginReplacement(silo, old: 0, standby: 3);
        world.Await(() => replacer.Status is { Failure: not null } or { Stage: ReplacementStage.Done });

        Assert.NotEqual(ReplacementStage.Done, replacer.Status!.Stage);
        Assert.Contains($"{First.Id}", replacer.Status.Failure, StringComparison.Ordinal);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Plaintext_that_a_rebuild_leaves_in_an_old_copy_never_counts_as_converted(bool isRefused)
    {
        var world = new EncryptedWorld(isEncrypted: false);
        var silo = world.Start(new RecordSeals([First]));
        var copy = world.Stores[2].TakeSnapshot()!.ToDictionary();

        // A rebuild does not read a segment that the other regions have collected.
        if (!isRefused)
            copy[new LedgerKeys(new LedgerId("ann")).Segment(BlobHash.Of(PhotoBytes))] = copy[Photo];
        world.Run(() => silo.Supervisor.RequestEncryptionAsync(Stop));
        world.AwaitConversion(silo, First);
        world.Protected = isRefused ? Photo : null;

        Rebuild(world, silo, () => world.Stores[2].Restore(copy));

        Assert.False(silo.Ring!.IsConverted && world.KeysInUse().Contains(null));
        world.Pass(60);
        Assert.Equal(isRefused, silo.Scrubber.EncryptedShare < 1);
        world.Protected = null;
        world.Scrub(silo);
        world.AwaitConversion(silo, First);
    }

    [Fact]
    public void Rebuild_of_a_converted_copy_starts_no_conversion()
    {
        var world = new EncryptedWorld();
        var silo = world.Start(new RecordSeals([First]));
        var stamp = silo.Ring!.Stamp;
        world.Stores[2].Damage(Photo, _ => [1, 2, 3]);

        Rebuild(world, silo, () => world.Cluster.Delete(2, StoreMarker.Key.Value));

        Assert.Equal((true, stamp), (silo.Ring!.IsConverted, silo.Ring.Stamp));
    }

    [Fact]
    public void Only_record_of_a_register_whose_key_is_missing_is_awaited_and_not_marked_undecided()
    {
        var world = LoseKeyOfLateHead();
        world.Cluster.Delete(1, LateHead);
        var silo = world.Start(new RecordSeals([Second]));

        world.Cluster.Wipe(2);
        world.Pass(30);

        Assert.False(silo.Regions.Regions[2].Standing.HasVote);
        world.KillAll();
        var next = world.Start(new RecordSeals([Second, First]));
        world.Await(() => next.Regions.AllVote);
        Assert.Equal("late", world.Read(next, LateHead));
    }

    [Fact]
    public void Recreated_ring_starts_above_the_generations_of_the_lost_one()
    {
        const long Lost = 2;
        var world = LoseRing((_, _) => { });

        Assert.True(world.StartIdle(new RecordSeals([Second])).Ring!.Generation > Lost);
    }

    [Fact]
    public void Rebuild_that_keeps_failing_restarts_the_conversion_once_and_the_conversion_waits_for_it()
    {
        var (world, silo, copy) = ConvertAfterCopy();
        var generation = silo.Ring!.Generation;
        world.Protected = new BlobKey(Head);

        world.Stores[2].Restore(copy);
        world.Pass(60);

        Assert.False(silo.Regions.Regions[2].Standing.HasVote);
        Assert.Equal((generation + 1, false), (silo.Ring!.Generation, silo.Ring.IsConverted));
    }

    [Fact]
    public void Rebuild_overwrites_no_plaintext_until_the_restart_of_the_conversion_is_stored()
    {
        var (world, silo, copy) = ConvertAfterCopy();
        var generation = silo.Ring!.Generation;
        world.Protected = StoreBlobs.Configuration;

        world.Stores[2].Restore(copy);
        world.Pass(30);

        Assert.Null(BlobEnvelope.KeyOf(world.Stores[2].Peek(new BlobKey(Head))!.Value.Content.Span));
        world.KillAll();
        world.Protected = null;
        var next = world.Start(new RecordSeals([First]));
        world.Await(() => next.Regions.AllVote);
        Assert.Equal(generation + 1, next.Ring!.Generation);
    }

    [Fact]
    public void Conversion_restarts_when_a_new_region_that_had_plaintext_becomes_a_voter()
    {
        var known = new EncryptedWorld().StartIdle(new RecordSeals([First])).Supervisor.Configuration!;
        var incarnation = new StoreIncarnation(new Guid(1, 0, 0, new byte[8]));
        var before = known with { KeyRing = known.KeyRing!.ReconvertingFor(incarnation.Value) with { IsConverted = true } };
        var admitted = before.Replaced(new RegionChange(new RegionName("r0"), new RegionName("r3")), incarnation);

        var after = KeyRingChanges.ReconvertForNewVoters(admitted, before);

        Assert.False(after.KeyRing!.IsConverted);
        Assert.NotEqual(before.KeyRing!.Stamp, after.KeyRing.Stamp);
        Assert.Same(after, KeyRingChanges.ReconvertForNewVoters(after, admitted));
    }

    // Returns a converted deployment, and a copy of its last store in plaintext.
    private static (EncryptedWorld World, Process Silo, Dictionary<BlobKey, Blob> Copy) ConvertAfterCopy()
    {
        var world = new EncryptedWorld(isEncrypted: false);
        var silo = world.Start(new RecordSeals([First]));
        var copy = world.Stores[2].TakeSnapshot()!.ToDictionary();
        world.Run(() => silo.Supervisor.RequestEncryptionAsync(Stop));
        world.AwaitConversion(silo, First);
        return (world, silo, copy);
    }

    // All records of the late head are under the first key, which the recreated ring lacks.
    private static EncryptedWorld LoseKeyOfLateHead()
    {
        var head = new BlobKey(LateHead);
        var world = LoseRing((_, _) => { });
        var writer = world.StartIdle(new RecordSeals([Second]));
        world.Write(writer, LateHead, "late");
        world.Pass(1);
        foreach (var region in (int[])[0, 1, 2])
        {
            var record = world.Run(() => writer.Regions.Regions[region].Store.ReadAsync(head, Stop).AsTask())!.Value.Content;
            world.Stores[region].Damage(head, _ => BlobEnvelope.Of(First.DeriveDataKey(writer.Supervisor.Configuration!.Deployment), LateHead, record.Span));
        }

        return world;
    }

    // Rotates to the second key, lets a paused process write under the first, and recreates the ring without the first.
    private static EncryptedWorld LoseRing(Action<EncryptedWorld, Process> writeLate)
    {
        var world = new EncryptedWorld();
        var paused = world.StartIdle(new RecordSeals([First]));
        var silo = world.Start(new RecordSeals([Second, First]));
        world.AwaitConversion(silo, Second);
        world.Seal(silo);
        silo.Gate.Kill();
        writeLate(world, paused);
        world.Pass(1);
        world.KillAll();
        foreach (var region in (int[])[0, 1, 2])
            world.Cluster.Delete(region, StoreBlobs.Configuration.Value);
        Assert.Null(world.Recover(world.StartIdle(new RecordSeals([Second]))));
        return world;
    }

    private static Process ReturnKey(EncryptedWorld world)
    {
        world.KillAll();
        var silo = world.Start(new RecordSeals([Second, First]));
        world.Scrub(silo);
        world.AwaitConversion(silo, Second);
        return silo;
    }

    private static void Rebuild(EncryptedWorld world, Process silo, Action loseData)
    {
        var region = silo.Regions.Regions[2];
        var incarnation = region.Standing.Incarnation;
        loseData();
        world.Await(() => region is { Standing.HasVote: true, LacksContent: false } && region.Standing.Incarnation != incarnation);
        world.Run(silo.Supervisor.WaitForRebuildAsync);
    }

    private static BlobVersion?[] Copies(EncryptedWorld world, BlobKey key) => [.. world.Stores.Take(3).Select(store => store.Peek(key)?.Version)];
}
