using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Tests.Replication.Recovery;

/// <summary>Goal: a deployment in which no quorum votes goes on from all that is left. Method: simulated stores that are lost, or put back from copies.</summary>
public sealed class RegionRecoveryTests
{
    private static readonly CancellationToken Stop = CancellationToken.None;

    [Theory, InlineData(0), InlineData(1), InlineData(2)]
    public async Task One_whole_region_of_three_is_enough_to_go_on_from(int left)
    {
        var trial = new RecoveryTrial();
        var before = await trial.FormAsync();
        await trial.WriteAsync(before, "heads/ann", "v1");
        await trial.WriteAsync(before, "heads/ann", "v2");
        var photo = await trial.PutAsync("a photo", 0, 1, 2);
        foreach (var lost in Enumerable.Range(0, 3).Where(region => region != left))
            trial.Cluster.Stores[lost].Remove();

        var after = await trial.StartAsync(Stop);
        Assert.False(after.Supervisor.HasQuorum);
        Assert.Null(await trial.BeginAsync(after));
        await trial.InspectAsync(after);
        await trial.InspectAsync(after);

        Assert.All(after.Regions.Regions, region => Assert.True(region.Standing.HasVote, $"{region.Name}: {region.Standing.Reason}"));
        Assert.Equal(RecoveryCause.GoneOn, after.Regions.Recovery?.Cause);
        trial.Cluster.Lose(left);
        Assert.Equal("v2", await trial.ReadAsync(after, "heads/ann"));
        Assert.All(trial.Cluster.Stores, store => Assert.NotNull(store.Peek(photo)));
    }

    [Fact]
    public async Task Copies_of_different_moments_give_the_newest_that_any_of_them_holds()
    {
        var trial = new RecoveryTrial();
        var before = await trial.FormAsync();
        var copies = new List<IReadOnlyDictionary<BlobKey, Blob>?>();
        for (var region = 0; region < 3; region++)
        {
            await trial.WriteAsync(before, "heads/ann", $"v{region}");
            await trial.WriteAsync(before, $"heads/s{region}", "made");
            copies.Add(trial.Cluster.Stores[region].TakeSnapshot());
            await trial.PassAsync(before, 10);
        }

        for (var region = 0; region < 3; region++)
            trial.Cluster.Stores[region].Restore(copies[region]);
        var after = await trial.StartAsync(Stop);
        Assert.False(after.Supervisor.HasQuorum);
        await Assert.ThrowsAnyAsync<ReplicationException>(() => trial.ReadAsync(after, "heads/ann"));

        Assert.Null(await trial.BeginAsync(after));
        await trial.InspectAsync(after);

        Assert.Equal("v2", await trial.ReadAsync(after, "heads/ann"));
        Assert.Equal("made", await trial.ReadAsync(after, "heads/s2"));
        Assert.Null(await trial.ReadAsync(after, "heads/never"));
        await trial.WriteAsync(after, "heads/never", "new");
        trial.Cluster.Lose(2);
        Assert.Equal("new", await trial.ReadAsync(after, "heads/never"));
    }

    [Fact]
    public async Task Copies_from_right_after_an_earlier_recovery_get_new_incarnations()
    {
        var trial = new RecoveryTrial();
        var stores = trial.Cluster.Stores;
        await trial.WriteAsync(await trial.FormAsync(), "heads/ann", "v1");
        stores[1].Remove();
        stores[2].Remove();
        var first = await trial.StartAsync(Stop);
        Assert.Null(await trial.BeginAsync(first));
        var copies = stores.Select(store => store.TakeSnapshot()).ToList();
        await trial.PassAsync(first, 10);
        stores[0].Remove();
        stores[1].Remove();
        var second = await trial.StartAsync(Stop);
        Assert.Null(await trial.BeginAsync(second));
        await trial.PassAsync(second, 10);
        await trial.WriteAsync(second, "heads/ann", "v2");
        stores[0].Restore(copies[0]);
        stores[1].Restore(copies[1]);

        var third = await trial.StartAsync(Stop);
        Assert.Null(await trial.BeginAsync(third));
        await trial.InspectAsync(third);

        Assert.True(third.Supervisor.HasQuorum, third.Recoverer.Work?.Failure);
        Assert.Equal("v2", await trial.ReadAsync(third, "heads/ann"));
    }

    /// <summary>Leaders of before had come further than the region that was left: by their ballots alone what they wrote would look newer than all that came after.</summary>
    [Fact]
    public async Task Changes_since_a_recovery_outlast_a_store_of_before_that_is_found_again()
    {
        var trial = new RecoveryTrial();
        var before = await trial.FormAsync();
        await trial.WriteAsync(before, "heads/ann", "left");
        trial.Cluster.Lose(0);
        for (var leader = 0; leader < 5; leader++)
            await trial.WriteAsync(before, "heads/ann", "given up");
        var found = trial.Cluster.Stores[1].TakeSnapshot();
        trial.Cluster.Stores[1].Remove();
        trial.Cluster.Stores[2].Remove();
        trial.Cluster.Heal(0);
        var after = await trial.StartAsync(Stop);
        Assert.Null(await trial.BeginAsync(after));
        await trial.InspectAsync(after);
        await trial.InspectAsync(after);
        Assert.Equal("left", await trial.ReadAsync(after, "heads/ann"));
        await trial.WriteAsync(after, "heads/ann", "acknowledged");
        await trial.PassAsync(after, 10);

        trial.Cluster.Stores[1].Restore(found);
        trial.Cluster.Stores[2].Remove();
        var last = await trial.StartAsync(Stop);
        Assert.False(last.Supervisor.HasQuorum);
        Assert.Null(await trial.BeginAsync(last));
        await trial.InspectAsync(last);

        Assert.Equal("acknowledged", await trial.ReadAsync(last, "heads/ann"));
    }

    [Fact]
    public async Task Store_that_lost_its_marker_and_the_configuration_gives_what_only_it_holds()
    {
        var trial = new RecoveryTrial();
        var before = await trial.FormAsync();
        await trial.WriteAsync(before, "heads/ann", "v1");
        trial.Cluster.Lose(0);
        await trial.WriteAsync(before, "heads/ann", "v2");
        trial.Cluster.Heal(0);
        trial.Cluster.Stores[1].Remove();
        trial.Cluster.Delete(2, "marker");
        trial.Cluster.Delete(2, "cluster/configuration");

        var after = await trial.StartAsync(Stop);
        Assert.False(after.Supervisor.HasQuorum);
        Assert.Null(await trial.BeginAsync(after));
        await trial.InspectAsync(after);

        Assert.Equal("v2", await trial.ReadAsync(after, "heads/ann"));
    }

    /// <summary>What the stores have noted down of each other still says which regions there are, and whose.</summary>
    [Fact]
    public async Task Marker_and_configuration_that_are_gone_everywhere_keep_nobody_from_going_on()
    {
        var trial = new RecoveryTrial();
        var before = await trial.FormAsync();
        await trial.WriteAsync(before, "heads/ann", "v1");
        await trial.PassAsync(before, 10);
        trial.Cluster.Lose(0);
        await trial.WriteAsync(before, "heads/ann", "v2");
        trial.Cluster.Heal(0);
        LoseEverywhere(trial, "marker", "cluster/configuration");

        var after = await trial.StartAsync(Stop);
        Assert.False(after.Supervisor.HasQuorum);
        await Assert.ThrowsAnyAsync<ReplicationException>(() => trial.ReadAsync(after, "heads/ann"));
        Assert.Null(await trial.BeginAsync(after));
        await trial.InspectAsync(after);

        Assert.Equal("v2", await trial.ReadAsync(after, "heads/ann"));
        Assert.Equal(RecoveryCause.GoneOn, after.Regions.Recovery?.Cause);
        var (old, now) = (before.Supervisor.Configuration!, after.Supervisor.Configuration!);
        Assert.Equal((old.Deployment, old.SealStage), (now.Deployment, now.SealStage));
        await trial.InspectAsync(before);
        Assert.Equal(now.Version, before.Supervisor.Configuration!.Version);
    }

    [Fact]
    public async Task Regions_that_say_nothing_of_their_deployment_are_left_alone_and_the_vault_is_named()
    {
        var trial = new RecoveryTrial();
        var before = await trial.FormAsync();
        await trial.WriteAsync(before, "heads/ann", "v1");
        await trial.PassAsync(before, 10);
        LoseEverywhere(trial, "marker", "cluster/configuration", "cluster/witness");

        var after = await trial.StartAsync(Stop);
        var refusal = await trial.BeginAsync(after);

        Assert.Contains("pim vault restore --all", refusal, StringComparison.Ordinal);
        Assert.All(trial.Cluster.Stores, store => Assert.Null(store.Peek(StoreMarker.Key)));
    }

    /// <summary>Stopped before each single write of the recovery: all that it has done by then is there, and nobody is served.</summary>
    [Theory, InlineData(false, false), InlineData(true, false), InlineData(false, true)]
    [Trait("Category", "Slow")]
    public async Task Recovery_that_breaks_off_anywhere_is_finished_by_the_next(bool isLastRegion, bool isNameless)
    {
        for (var writes = 0; ; writes++)
        {
            var trial = new RecoveryTrial(seed: writes + 1);
            var before = await trial.FormAsync();
            await trial.WriteAsync(before, "heads/ann", "v1");
            await trial.PutAsync("a photo", 0, 1, 2);
            await trial.PassAsync(before, 3);
            trial.Cluster.Stores[isLastRegion ? 1 : 2].Remove();
            trial.Cluster.Stores[0].Remove();
            if (isNameless)
                LoseEverywhere(trial, "marker", "cluster/configuration");

            var broken = await trial.StartAsync(Stop);
            var left = writes;
            foreach (var store in broken.Stores)
                store.BeforeWrite = (_, _, _) => _ = left-- > 0 ? 0 : throw new RegionUnavailableException(RegionFailure.Unreachable, "It was cut off.");
            await trial.BeginAsync(broken);
            var isDone = broken.Recoverer.Work is { Failure: null };

            var next = await trial.StartAsync(Stop);
            if (!next.Supervisor.HasQuorum)
                Assert.Null(await trial.BeginAsync(next));
            await trial.InspectAsync(next);
            Assert.Null(next.Recoverer.Work?.Failure);
            Assert.Equal("v1", await trial.ReadAsync(next, "heads/ann"));
            Assert.NotNull(next.Regions.Recovery);
            if (isDone)
                break;
        }
    }

    [Fact]
    public async Task Silent_region_may_know_more_and_is_waited_for()
    {
        var trial = new RecoveryTrial();
        var before = await trial.FormAsync();
        await trial.WriteAsync(before, "heads/ann", "v1");
        trial.Cluster.Stores[0].Remove();
        trial.Cluster.Lose(1);
        var after = await trial.StartAsync(Stop);
        var marker = trial.Cluster.Stores[2].Peek(StoreMarker.Key);

        var refusal = await trial.BeginAsync(after);

        Assert.Contains("Region r1 is not responding", refusal, StringComparison.Ordinal);
        Assert.Equal(marker!.Value.Version, trial.Cluster.Stores[2].Peek(StoreMarker.Key)!.Value.Version);
        trial.Cluster.Heal(1);
        await trial.InspectAsync(after);
        await trial.InspectAsync(after);
        Assert.Equal("v1", await trial.ReadAsync(after, "heads/ann"));
        Assert.Null(after.Regions.Recovery);
    }

    /// <summary>That the subscriber exists is recorded apart: without a head ann is lost, and not new.</summary>
    [Fact]
    public async Task Record_that_nobody_can_read_any_more_keeps_no_region_from_its_vote()
    {
        var trial = new RecoveryTrial();
        var before = await trial.FormAsync();
        await trial.WriteAsync(before, "heads/ann", "v1");
        await trial.WriteAsync(before, "heads/bob", "v1");
        trial.Cluster.Stores[0].Remove();
        trial.Cluster.Stores[1].Remove();
        trial.Cluster.Stores[2].Damage(new BlobKey("heads/ann"), bytes => bytes[..^1]);

        var after = await trial.StartAsync(Stop);
        Assert.Null(await trial.BeginAsync(after));
        await trial.InspectAsync(after);
        await trial.InspectAsync(after);

        Assert.All(after.Regions.Regions, region => Assert.True(region.Standing.HasVote, $"{region.Name}: {region.Standing.Reason}"));
        Assert.Equal("v1", await trial.ReadAsync(after, "heads/bob"));
        Assert.Null(await trial.ReadAsync(after, "heads/ann"));
        Assert.Single(trial.Cluster.Stores[2].TakeSnapshot()!.Keys, key => key.Value.StartsWith("content/-unreadable/", StringComparison.Ordinal));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Archived_blob_is_skipped_unless_it_is_a_register(bool isRegister)
    {
        var trial = new RecoveryTrial();
        await trial.WriteAsync(await trial.FormAsync(), "heads/ann", "v1");
        var (photo, other) = (await trial.PutAsync("a photo", 0, 1, 2), await trial.PutAsync("another photo", 0, 1, 2));
        trial.Cluster.Stores[0].Remove();
        trial.Cluster.Stores[1].Remove();
        var after = await trial.StartAsync(Stop);
        var archived = isRegister ? new BlobKey("heads/ann") : photo;
        after.Stores[2].BeforeRead = key => key == archived ? throw new RegionUnavailableException(RegionFailure.Archived, "archived") : Task.CompletedTask;

        await trial.BeginAsync(after);
        await trial.InspectAsync(after);

        Assert.Equal(!isRegister, after.Supervisor.HasQuorum);
        Assert.NotNull(trial.Cluster.Stores[2].Peek(archived));
        if (isRegister)
            Assert.Matches("^Register heads/.+ is archived in region .+ Rehydrate", after.Recoverer.Work!.Failure);
        else
            Assert.All(trial.Cluster.Stores, store => Assert.NotNull(store.Peek(other)));
    }

    [Fact]
    public async Task Where_a_quorum_votes_everybody_learns_of_the_recovery_and_of_its_end()
    {
        var trial = new RecoveryTrial();
        var one = await trial.FormAsync();
        await trial.WriteAsync(one, "heads/ann", "v1");
        var other = await trial.StartAsync(Stop);

        Assert.Null(await trial.BeginAsync(one));
        await trial.InspectAsync(other);
        var id = other.Regions.Recovery!.Id;
        Assert.Equal(id, one.Regions.Recovery!.Id);
        Assert.Contains("in progress", await trial.BeginAsync(other), StringComparison.Ordinal);
        Assert.True(other.Supervisor.Configuration!.Version > ClusterRecovery.VersionMargin);
        Assert.Equal("v1", await trial.ReadAsync(other, "heads/ann"));

        await trial.Cluster.DriveAsync(other.Recoverer.EndAsync(id, Stop));
        await trial.InspectAsync(one);
        Assert.Null(one.Regions.Recovery);
        Assert.Null(other.Regions.Recovery);
    }

    /// <summary>It knows the incarnations that were over, and no configuration that is newer: it has to wait for its replacement by a newer release.</summary>
    [Fact]
    public void Release_that_knows_no_recoveries_cannot_read_a_configuration_with_one()
    {
        var quiet = new ClusterConfiguration(Guid.NewGuid(), 1, new Dictionary<RegionName, StoreIncarnation> { [new("r0")] = new(Guid.NewGuid()) });
        var recovery = new ClusterRecovery(Guid.NewGuid(), DateTimeOffset.UnixEpoch.AddDays(1), RecoveryCause.GoneOn);

        var (begun, ended) = (quiet with { Recovery = recovery }, quiet with { Recovery = recovery with { EndedAt = DateTimeOffset.UnixEpoch.AddDays(2) } });

        Assert.Equal((1u, 3u, 1u), (ReaderOf(quiet), ReaderOf(begun), ReaderOf(ended)));
        Assert.Equal(begun.Recovery, ClusterConfiguration.Read(begun.ToBytes()).Recovery);
        Assert.Equal(ended.Recovery, ClusterConfiguration.Read(ended.ToBytes()).Recovery);
    }

    private static uint ReaderOf(ClusterConfiguration configuration) =>
        OrleansPim.Replication.Regions.Wire.ConfigurationMessage.Parser.ParseFrom(configuration.ToBytes()).MinimumReader;

    // Where there is a store at all.
    private static void LoseEverywhere(RecoveryTrial trial, params string[] keys)
    {
        foreach (var region in Enumerable.Range(0, trial.Cluster.Stores.Count).Where(region => trial.Cluster.Stores[region].TakeSnapshot() is not null))
        {
            foreach (var key in keys)
                trial.Cluster.Delete(region, key);
        }
    }
}
