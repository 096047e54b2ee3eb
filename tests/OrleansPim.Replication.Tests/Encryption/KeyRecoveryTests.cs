using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Seals.Encryption;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Simulation;
using static OrleansPim.Tests.Replication.Encryption.EncryptedWorld;

namespace OrleansPim.Tests.Replication.Encryption;

/// <summary>Goal: encryption adds no way to lose data. Method: each recovery, on simulated stores.</summary>
public sealed class KeyRecoveryTests
{
    private const string Configuration = "cluster/configuration";

    private readonly EncryptedWorld _world = new();

    private static RecordSeals WithoutFirst => new([Second], [First.Id]);

    [Theory, InlineData(0), InlineData(1), InlineData(2)]
    public void Any_two_regions_replace_a_lost_integrity_key(int wiped)
    {
        _world.Cluster.Wipe(wiped);

        var silo = _world.Start(WithoutFirst);

        _world.AssertServes(silo);
        _world.AwaitConversion(silo, Second);
        _world.Seal(silo);
        _world.AssertServes(_world.StartIdle(new RecordSeals([Second])));
    }

    [Fact]
    public void Rebuilt_region_opens_the_ring_from_the_moment_that_it_votes()
    {
        _world.Cluster.Wipe(2);
        var silo = _world.StartIdle(new RecordSeals([First]));
        Assert.Null(silo.Supervisor.OrderRebuild(new RegionName("r2"), admits: true));
        _world.Run(() => silo.Supervisor.InspectAsync(Stop));
        _world.Run(silo.Supervisor.WaitForRebuildAsync);
        _world.KillAll();

        _world.Fail(0);

        Assert.Equal(Text, _world.Read(_world.StartIdle(WithoutFirst)));
    }

    [Fact]
    public void Replacement_region_opens_the_ring_and_the_retired_one_does_not()
    {
        var retired = MarkerOf(0);
        var silo = _world.Start(new RecordSeals([First]));
        var stamp = silo.Ring!.Stamp;
        _world.Replace(silo, old: 0, standby: 3);
        _world.KillAll();
        _world.Fail(0, 1);

        var heir = _world.StartIdle(WithoutFirst, 3, 1, 2);

        Assert.Equal(stamp, heir.Ring!.Stamp);
        _world.AssertServes(heir);
        Assert.False(Opens(heir.Supervisor.Configuration!, retired, MarkerOf(2)));
        Assert.Equal([First.Id], _world.KeysInUse());
    }

    [Fact]
    public void After_a_resize_any_two_regions_open_the_ring_and_no_single_one_does()
    {
        int[] five = [0, 1, 2, 3, 4];
        var silo = _world.Start(new RecordSeals([First]), five);

        _world.Resize(silo, five);

        var configuration = silo.Supervisor.Configuration!;
        Assert.All(five, one => Assert.All(five, other => Assert.Equal(one != other, Opens(configuration, MarkerOf(one), MarkerOf(other)))));
        Assert.Equal([First.Id], _world.KeysInUse());
    }

    [Fact]
    public void Process_without_an_integrity_key_still_reads()
    {
        _world.AssertServes(_world.StartIdle(new RecordSeals([])));
    }

    [Fact]
    public void Forced_recovery_from_one_region_needs_only_the_integrity_key()
    {
        _world.Cluster.Wipe(1);
        _world.Cluster.Wipe(2);
        var silo = _world.Start(new RecordSeals([First]));

        Assert.Null(_world.Recover(silo));

        _world.AssertServes(silo);
        _world.Await(() => silo.Regions.Regions.All(region => region.Standing.HasVote));
        Assert.Equal([First.Id], _world.KeysInUse());
        Assert.True(Opens(silo.Supervisor.Configuration!, MarkerOf(1), MarkerOf(2)));
    }

    [Fact]
    public void One_region_opens_under_the_successor_of_a_lost_key_even_before_the_rotation()
    {
        _world.Fail(2);
        Assert.Equal(First.Id, _world.Start(WithoutFirst).Ring!.Active);
        _world.KillAll();
        _world.Fail();
        _world.Cluster.Wipe(1);
        _world.Cluster.Wipe(2);
        var silo = _world.Start(WithoutFirst);

        Assert.Null(_world.Recover(silo));

        _world.AssertServes(silo);
    }

    [Fact]
    public void Forced_recovery_without_any_way_to_the_key_is_refused_and_changes_nothing()
    {
        _world.Cluster.Wipe(1);
        _world.Cluster.Wipe(2);
        var before = _world.Stores[0].TakeSnapshot()!.ToDictionary();

        var refusal = _world.Recover(_world.StartIdle(WithoutFirst));

        Assert.Contains($"integrity key {First.Id}, which this process cannot obtain", refusal, StringComparison.Ordinal);
        Assert.Equal(before, _world.Stores[0].TakeSnapshot()!.ToDictionary());
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Ring_that_is_deleted_in_all_regions_is_recreated_by_a_forced_recovery(bool isRestarted)
    {
        var running = _world.Start(new RecordSeals([First]));
        foreach (var region in (int[])[0, 1, 2])
            _world.Cluster.Delete(region, Configuration);
        _world.Pass(3);
        _world.AssertServes(running);
        if (isRestarted)
            _world.KillAll();

        var silo = _world.Start(new RecordSeals([First]));
        Assert.Null(_world.Recover(silo));

        _world.AssertServes(silo);
        _world.AwaitConversion(silo, First);
        Assert.True(Opens(silo.Supervisor.Configuration!, MarkerOf(0), MarkerOf(1)));
    }

    // Simulation seed 1950000277.
    [Fact]
    public void Forced_recovery_wraps_the_key_for_a_region_that_falls_silent_before_the_last_write()
    {
        foreach (var region in (int[])[0, 1, 2])
            _world.Cluster.Delete(region, Configuration);
        var silo = _world.StartIdle(new RecordSeals([First]));
        _world.Network.Add(new NetworkRule(request => request.Region == 1 && _world.Stores[2].Peek(StoreBlobs.Configuration) is not null));

        Assert.Null(_world.Recover(silo));

        _world.Network.Heal();
        _world.Fail(0);
        _world.AssertServes(_world.StartIdle(WithoutFirst));
    }

    [Fact]
    public void Forced_recovery_without_the_ring_keeps_data_whose_key_is_lost_too()
    {
        _world.Start(new RecordSeals([First])).Gate.Kill();
        foreach (var region in (int[])[0, 1, 2])
            _world.Cluster.Delete(region, Configuration);

        Assert.Contains($"{First.Id}", _world.Recover(_world.Start(WithoutFirst)), StringComparison.Ordinal);

        _world.KillAll();
        var silo = _world.Start(new RecordSeals([First, Second]));
        Assert.Null(_world.Recover(silo));
        _world.AssertServes(silo);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Recreated_ring_never_takes_a_blob_under_an_earlier_key_for_damage(bool hasEarlierKey)
    {
        var paused = _world.StartIdle(new RecordSeals([First]));
        var silo = _world.Start(new RecordSeals([Second, First]));
        _world.AwaitConversion(silo, Second);
        _world.Seal(silo);
        silo.Gate.Kill();
        var late = KeyOf([7]);
        _world.Put(paused, [7]);
        _world.Pass(1);
        _world.KillAll();
        foreach (var region in (int[])[0, 1, 2])
            _world.Cluster.Delete(region, Configuration);

        Assert.Null(_world.Recover(_world.StartIdle(new RecordSeals(hasEarlierKey ? [Second, First] : [Second]))));

        var next = _world.StartIdle(new RecordSeals([Second]));
        if (hasEarlierKey)
            Assert.Equal([7], _world.Get(next, late));
        else
            Assert.Contains($"{First.Id}", Assert.Throws<QuorumUnavailableException>(() => _world.Get(next, late)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Recreated_ring_does_not_let_its_key_open_a_successor()
    {
        _world.Start(new RecordSeals([First])).Gate.Kill();
        foreach (var region in (int[])[0, 1, 2])
            _world.Cluster.Delete(region, Configuration);
        Assert.Null(_world.Recover(_world.StartIdle(new RecordSeals([First]))));

        var prepared = _world.Start(new RecordSeals([First, Second]));

        Assert.True(prepared.Ring!.MayLackKeys);
        Assert.False(prepared.Ring.HasUsed(Second.Id));
    }

    [Fact]
    public void Survivor_that_shows_its_marker_and_configuration_from_before_the_encryption_gets_no_plaintext()
    {
        var world = new EncryptedWorld(isEncrypted: false);
        var old = world.Stores[0].TakeSnapshot()!;
        var silo = world.Start(new RecordSeals([First]));
        world.Run(() => silo.Supervisor.RequestEncryptionAsync(Stop));
        world.AwaitConversion(silo, First);
        world.KillAll();
        world.Cluster.Wipe(1);
        world.Cluster.Wipe(2);
        foreach (var key in (BlobKey[])[StoreBlobs.Marker, StoreBlobs.Configuration])
            world.Stores[0].Damage(key, _ => old[key].Content.ToArray());
        var next = world.Start(new RecordSeals([First]));

        Assert.Null(world.Recover(next));

        Assert.Equal([First.Id], world.KeysInUse());
        world.AwaitConversion(next, First);
    }

    [Fact]
    public void Envelope_that_a_surviving_region_made_up_does_not_block_a_forced_recovery()
    {
        var silo = _world.Start(new RecordSeals([First]));
        _world.Write(silo, "heads/bob", "bob");
        _world.KillAll();
        _world.Cluster.Wipe(1);
        _world.Cluster.Wipe(2);
        var invented = BlobEnvelope.Of(Second.DeriveDataKey(Guid.Empty), "heads/eve", new byte[200]);
        _world.Run(() => _world.Stores[0].TryWriteAsync(new BlobKey("heads/eve"), invented, null, Stop).AsTask());
        _world.Run(() => _world.Stores[0].TryWriteAsync(KeyOf([1]), invented, null, Stop).AsTask());
        var next = _world.Start(new RecordSeals([First]));

        Assert.Null(_world.Recover(next));

        _world.AssertServes(next);
        Assert.Contains(_world.Stores[0].TakeSnapshot()!.Keys, key => key.Value.StartsWith("content/-unreadable/", StringComparison.Ordinal));
    }

    [Fact]
    public void Copies_from_before_a_rotation_open_with_their_key()
    {
        var copies = _world.Stores.Select(store => store.TakeSnapshot()).ToList();
        _world.AwaitConversion(_world.Start(new RecordSeals([Second, First])), Second);
        _world.KillAll();
        foreach (var (store, copy) in _world.Stores.Zip(copies))
            store.Restore(copy);

        _world.AssertServes(_world.StartIdle(WithoutFirst));
        _world.AssertServes(_world.StartIdle(new RecordSeals([First])));
    }

    private static bool Opens(ClusterConfiguration configuration, params StoreMarker[] markers)
    {
        var keys = new DataKeys([]);
        keys.Open(configuration.Keys, configuration.SecretsIn(markers));
        return keys.Find(configuration.Deployment, configuration.KeyRing!.Active!.Value) is not null;
    }

    private StoreMarker MarkerOf(int region) => StoreMarker.TryRead(_world.Stores[region].Peek(StoreMarker.Key)!.Value.Content.Span)!;
}
