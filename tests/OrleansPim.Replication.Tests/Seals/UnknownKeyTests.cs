using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair.Witness;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;
using OrleansPim.Tests.Replication.Encryption;
using static OrleansPim.Tests.Replication.Encryption.EncryptedWorld;

namespace OrleansPim.Tests.Replication.Seals;

/// <summary>
/// Goal: a store under a key that the process lacks never lets it serve an old state, and stops the service only if that store may be newer.
/// Method: copies from before a rotation, and forgeries in one region.
/// </summary>
public sealed class UnknownKeyTests
{
    private const string Newer = "the contact after the rotation";
    private static readonly RecordKey Stranger = new("the key of somebody who can write one region");
    private static readonly RegionName Third = new("r2");

    [Theory, InlineData(true, true), InlineData(true, false), InlineData(false, true), InlineData(false, false)]
    public void Copies_from_before_a_rotation_are_not_served_beside_a_current_region(bool isEncrypted, bool isFinished)
    {
        var world = RollBackPastRotation(isEncrypted, isFinished);
        var current = world.Stores[2].TakeSnapshot()!.ToDictionary();

        var silo = world.Start(new RecordSeals([First]));

        Assert.Throws<QuorumUnavailableException>(() => world.Read(silo));
        Assert.Matches($"r2 .*{Second.Id}.*RecordKeys.*`pim region quarantine r2`", silo.Supervisor.KeyObstacle);
        Assert.Equal(silo.Supervisor.KeyObstacle, world.Recover(silo));
        Assert.Equal(current, world.Stores[2].TakeSnapshot()!.ToDictionary());
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Supplying_the_key_and_recovering_loses_nothing_however_long_the_hold_lasted(bool isFinished)
    {
        var world = RollBackPastRotation(isEncrypted: true, isFinished);
        world.Start(new RecordSeals([First]));
        world.Pass(300);
        world.KillAll();

        var silo = world.Start(new RecordSeals([Second, First]));

        Assert.False(silo.Supervisor.HasQuorum);
        Assert.Null(world.Recover(silo));
        Assert.Equal(Newer, world.Read(silo));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void One_quarantine_ends_the_hold_in_every_process_and_a_rebuild_restores_the_vote(bool isFinished)
    {
        var world = RollBackPastRotation(isEncrypted: true, isFinished);
        var (silo, other) = (world.Start(new RecordSeals([First])), world.Start(new RecordSeals([First])));
        var current = world.Stores[2].TakeSnapshot()!.ToDictionary();
        Assert.NotNull(world.Run(() => silo.Supervisor.QuarantineAsync(new RegionName("r0"), Stop)));

        Assert.Null(world.Run(() => silo.Supervisor.QuarantineAsync(Third, Stop)));

        world.AssertServes(silo);
        world.Pass(3);
        Assert.All([other, world.Start(new RecordSeals([First]))], world.AssertServes);
        Assert.Equal(current, world.Stores[2].TakeSnapshot()!.ToDictionary());
        AssertRebuilds(world, silo);
    }

    [Fact]
    public void Hold_begins_when_the_current_region_first_responds_and_outlasts_its_next_outage()
    {
        var world = RollBackPastRotation(isEncrypted: true, isFinished: true);
        world.Fail(2);
        var silo = world.Start(new RecordSeals([First]));
        Assert.True(silo.Supervisor.HasQuorum);

        world.Fail();
        world.Pass(3);
        world.Fail(2);
        world.Pass(10);

        Assert.False(silo.Supervisor.HasQuorum);
        Assert.Null(world.Run(() => silo.Supervisor.QuarantineAsync(Third, Stop)));
        world.AssertServes(silo);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void One_copy_from_before_a_rotation_stops_nothing_and_is_rebuilt(bool isEncrypted)
    {
        var world = new EncryptedWorld(isEncrypted);
        var copies = Rotate(world, First, Second, isFinished: true);
        world.Stores[2].Restore(copies[2]);

        Assert.Equal(Newer, world.Read(world.StartIdle(new RecordSeals([Second]))));
        var silo = world.Start(new RecordSeals([Second]));

        world.Await(() => silo.Regions.AllVote);
        world.Fail(0);
        Assert.Equal(Newer, world.Read(silo));
    }

    [Fact]
    public void Earlier_key_that_was_made_the_first_again_is_no_sign_of_an_old_copy()
    {
        var world = new EncryptedWorld();
        Rotate(world, First, Second, isFinished: true);
        var copies = Rotate(world, Second, First, isFinished: true);
        world.Stores[0].Restore(copies[0]);
        world.Stores[1].Restore(copies[1]);

        Assert.Contains($"{First.Id}", world.Start(new RecordSeals([Second])).Supervisor.KeyObstacle, StringComparison.Ordinal);
    }

    [Fact]
    public void Rolling_rotation_never_takes_a_vote()
    {
        var world = new EncryptedWorld();
        Process[] silos = [world.Start(new RecordSeals([First])), world.Start(new RecordSeals([First]))];

        Roll(First, Second);
        Roll(Second, First);
        world.Seal(silos[0]);
        Roll(Second);

        void Roll(params RecordKey[] keys)
        {
            for (var index = 0; index < silos.Length; index++)
            {
                silos[index].Gate.Kill();
                Assert.True(world.StartIdle(new RecordSeals(keys)).Regions.AllVote);
                silos[index] = world.Start(new RecordSeals(keys));
                for (var step = 0; step < 20; step++, world.Pass(0.5))
                    Assert.All(silos, silo => Assert.True(silo.Regions.AllVote));
            }
        }
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Forgery_in_one_region_stops_no_running_process_and_after_a_quarantine_no_new_one(bool isOfMarker)
    {
        var world = new EncryptedWorld();
        var silo = world.Start(new RecordSeals([First]));

        Forge(world, isOfMarker, deployment: null);
        world.Pass(10);

        world.AssertServes(silo);
        Assert.Matches($"{Stranger.Id}.*`pim region quarantine r2`", silo.Supervisor.Statuses[2].Reason);
        Assert.Null(world.Run(() => silo.Supervisor.QuarantineAsync(Third, Stop)));
        world.AssertServes(world.StartIdle(new RecordSeals([First])));
        AssertRebuilds(world, silo);
    }

    [Fact]
    public void Store_of_another_deployment_is_no_evidence_and_is_left_unchanged()
    {
        var world = new EncryptedWorld();
        Forge(world, isOfMarker: true, deployment: world.Cluster.Ids.NextId());
        var foreign = world.Stores[2].TakeSnapshot()!.ToDictionary();

        var silo = world.Start(new RecordSeals([First]));

        world.AssertServes(silo);
        Assert.NotNull(world.Run(() => silo.Supervisor.QuarantineAsync(Third, Stop)));
        Assert.Equal(foreign, world.Stores[2].TakeSnapshot()!.ToDictionary());
    }

    [Fact]
    public void Process_without_the_new_key_of_an_unfinished_rotation_names_it()
    {
        var world = new EncryptedWorld();
        Rotate(world, First, Second, isFinished: false);

        var silo = world.Start(new RecordSeals([First]));

        Assert.All([silo.Supervisor.KeyObstacle, world.Recover(silo)], text => Assert.Contains($"{Second.Id}", text, StringComparison.Ordinal));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Current_region_whose_counter_is_damaged_or_absent_is_no_old_copy(bool isAbsent)
    {
        var world = RollBackPastRotation(isEncrypted: true, isFinished: true);
        if (isAbsent)
            world.Stores[2].Lose(WitnessRecord.Key);
        else
            world.Stores[2].Damage(WitnessRecord.Key, bytes => bytes[..^1]);
        var current = world.Stores[2].TakeSnapshot()!.ToDictionary();

        var silo = world.Start(new RecordSeals([First]));

        Assert.False(silo.Supervisor.HasQuorum);
        Assert.Equal(current, world.Stores[2].TakeSnapshot()!.ToDictionary());
    }

    [Fact]
    public void Current_region_that_was_mounted_late_causes_the_hold()
    {
        var world = RollBackPastRotation(isEncrypted: true, isFinished: true);
        var current = world.Stores[2].TakeSnapshot()!.ToDictionary();
        Unmount(world);
        var silo = world.Start(new RecordSeals([First]));

        Mount(world, current);

        Assert.False(silo.Supervisor.HasQuorum);
        Assert.Equal(current, world.Stores[2].TakeSnapshot()!.ToDictionary());
        Assert.Null(world.Run(() => silo.Supervisor.QuarantineAsync(Third, Stop)));
        AssertRebuilds(world, silo);
    }

    [Fact]
    public void Hold_outlasts_damage_to_the_marker_of_the_current_region()
    {
        var world = RollBackPastRotation(isEncrypted: true, isFinished: true);
        var silo = world.Start(new RecordSeals([First]));

        world.Stores[2].Damage(StoreMarker.Key, bytes => bytes[..^1]);
        world.Pass(10);

        Assert.False(silo.Supervisor.HasQuorum);
        Assert.Null(world.Run(() => silo.Supervisor.QuarantineAsync(Third, Stop)));
        AssertRebuilds(world, silo);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Store_under_an_unknown_key_that_replaces_an_empty_one_is_not_overwritten(bool isForeign)
    {
        var world = new EncryptedWorld();
        var silo = world.Start(new RecordSeals([First]));
        Forge(world, isOfMarker: true, deployment: isForeign ? world.Cluster.Ids.NextId() : null);
        world.Pass(5);
        var other = world.Stores[2].TakeSnapshot()!.ToDictionary();
        Unmount(world);
        world.Pass(5);

        Mount(world, other);

        Assert.Equal(other, world.Stores[2].TakeSnapshot()!.ToDictionary());
        world.AssertServes(silo);
    }

    /// <summary>Rule B6. After the long wait, the counters of the copies have passed what the quarantined region recorded of them.</summary>
    [Theory, InlineData(1), InlineData(300)]
    public void Change_after_the_quarantine_survives_when_the_key_is_found_again(int seconds)
    {
        const string Latest = "the contact after the quarantine";
        var world = new EncryptedWorld();
        var copies = Rotate(world, First, Second, isFinished: true);

        // A process that starts after the rotation uses higher ballots than the copies know.
        world.Write(world.Start(new RecordSeals([Second])), Head, Newer);
        world.KillAll();
        world.Stores[0].Restore(copies[0]);
        world.Stores[1].Restore(copies[1]);
        var silo = world.Start(new RecordSeals([First]));
        Assert.Null(world.Run(() => silo.Supervisor.QuarantineAsync(Third, Stop)));
        world.Write(silo, Head, Latest);
        world.Pass(seconds);
        world.KillAll();

        silo = world.Start(new RecordSeals([Second, First]));
        if (!silo.Supervisor.HasQuorum)
            Assert.Null(world.Recover(silo));

        Assert.Equal(Latest, world.Read(silo));
    }

    // An empty folder that cannot be written, as under a mount point.
    private static void Unmount(EncryptedWorld world)
    {
        world.Protected = StoreMarker.Key;
        world.Stores[2].Restore(new Dictionary<BlobKey, Blob>());
    }

    private static void Mount(EncryptedWorld world, Dictionary<BlobKey, Blob> blobs)
    {
        world.Stores[2].Restore(blobs);
        world.Pass(3);
        world.Protected = null;
        world.Pass(20);
    }

    private static EncryptedWorld RollBackPastRotation(bool isEncrypted, bool isFinished)
    {
        var world = new EncryptedWorld(isEncrypted);
        var copies = Rotate(world, First, Second, isFinished);
        world.Stores[0].Restore(copies[0]);
        world.Stores[1].Restore(copies[1]);
        return world;
    }

    // Returns the copies from before. An unfinished rotation has only activated the key, so the markers are still under the former key.
    private static List<IReadOnlyDictionary<BlobKey, Blob>?> Rotate(EncryptedWorld world, RecordKey former, RecordKey next, bool isFinished)
    {
        world.Start(new RecordSeals([former]));
        world.KillAll();
        world.Pass(1);
        var copies = world.Stores.Select(store => store.TakeSnapshot()).ToList();
        var silo = world.Start(new RecordSeals([next, former]));
        world.Activate(silo, next);
        world.Write(silo, Head, Newer);
        world.Write(silo, "heads/ben", Newer);
        world.Pass(10);
        if (isFinished)
            world.Seal(silo);
        world.KillAll();
        world.Pass(1);
        return copies;
    }

    private static void Forge(EncryptedWorld world, bool isOfMarker, Guid? deployment)
    {
        var (store, sealer) = (world.Stores[2], new RecordSealer(Stranger, isDemanded: true));
        var marker = StoreMarker.TryRead(store.Peek(StoreMarker.Key)!.Value.Content.Span)!;
        var witness = WitnessRecord.TryRead(store.Peek(WitnessRecord.Key)!.Value.Content.Span, out _)!;
        var (key, bytes) = isOfMarker
            ? (StoreMarker.Key, (marker with { Deployment = deployment ?? marker.Deployment }).ToBytes(sealer))
            : (WitnessRecord.Key, (witness with { Counter = witness.Counter + 100 }).ToBytes(sealer));
        world.Run(() => store.TryWriteAsync(key, bytes, store.Peek(key)!.Value.Version, Stop).AsTask());
    }

    private static void AssertRebuilds(EncryptedWorld world, Process silo)
    {
        Assert.Null(silo.Supervisor.OrderRebuild(Third, admits: true));
        world.Await(() => silo.Regions.AllVote && silo.Supervisor.Configuration!.LackingContent.Count == 0);
        world.Pass(5);
        world.Fail(0);
        world.AssertServes(world.Start(new RecordSeals([First])));
    }
}
