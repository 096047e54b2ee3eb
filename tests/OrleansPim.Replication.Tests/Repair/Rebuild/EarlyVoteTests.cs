using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Tests.Replication.Repair.Rebuild;

/// <summary>Goal: a rebuilt region votes before its photos arrive, and counts as complete only afterwards. Method: silos on a simulated clock.</summary>
public sealed class EarlyVoteTests
{
    private static readonly CancellationToken Stop = CancellationToken.None;
    private static readonly RegionName Second = new("r1");
    private static readonly RegionName Standby = new("new");

    [Fact]
    public async Task Time_until_contacts_are_protected_does_not_depend_on_the_photos()
    {
        var (few, many) = (await MeasureAsync(photos: 1), await MeasureAsync(photos: 150));

        Assert.InRange(many / few, 0.9, 1.1);

        static async Task<TimeSpan> MeasureAsync(int photos)
        {
            var world = await RebuildWorld.CreateAsync(subscribers: 20, photos);
            var silo = world.StartAll(1)[0];
            world.Wipe(silo);
            var took = world.RunUntil(() => silo.Votes) + world.RunUntil(() => world.CountIn(0, world.Bodies) == world.Bodies.Count);
            Assert.Equal((world.Ledgers.Count, 0), (world.CountIn(0, world.Ledgers), world.CountIn(0, world.Photos)));
            return took;
        }
    }

    [Fact]
    public async Task Missing_photos_are_reported_and_copied_after_all_silos_were_killed()
    {
        var (world, first) = await UntilVoteAsync();
        first.Gate.Kill();

        var next = world.Start(rebuildsByItself: false);
        world.RunUntil(() => next.Status.Rebuild is not null);

        Assert.True(next.Votes);
        Assert.Contains("still being copied", next.Status.Reason, StringComparison.Ordinal);
        world.RunUntil(() => next.Status.Rebuild is null);
        Assert.Equal((true, world.Photos.Count, string.Empty), (next.IsComplete, world.CountIn(0, world.Photos), next.Status.Reason));
    }

    [Fact]
    public async Task Other_region_is_neither_quarantined_nor_replaced_until_the_photos_have_arrived()
    {
        var (world, silo) = await UntilVoteAsync(photos: 40);

        var quarantine = world.Complete(() => silo.Supervisor.QuarantineAsync(Second, Stop));
        var replacement = world.Complete(() => silo.Replacer.OrderAsync(new RegionChange(Second, Standby), Stop));

        Assert.Contains("Region r0 is still being rebuilt", quarantine, StringComparison.Ordinal);
        Assert.Contains("Region r0 is being rebuilt", replacement, StringComparison.Ordinal);
        world.RunUntil(() => silo.IsComplete);
        Assert.Null(world.Complete(() => silo.Supervisor.QuarantineAsync(Second, Stop)));
    }

    [Fact]
    public async Task Silent_region_delays_no_photo_of_the_other_and_keeps_the_rebuild_unfinished()
    {
        var (world, silo) = await UntilVoteAsync();
        world.Stores[2].Lose(world.Photos[0]);
        world.SetOutage(1, isOut: true);
        world.Scheduler.Post(async _ => await silo.Scrubber.RunAsync(Stop), null);

        world.Run(TimeSpan.FromMinutes(1));

        Assert.Equal((false, world.Photos.Count - 1), (silo.IsComplete, world.CountIn(0, world.Photos)));
        Assert.Equal((false, true), (silo.Scrubber.IsComplete(silo.Regions.Regions[0]), silo.Scrubber.IsComplete(silo.Regions.Regions[2])));
        Assert.Contains("Region r1 does not respond or has no vote", silo.Status.Reason, StringComparison.Ordinal);
        world.SetOutage(1, isOut: false);
        world.RunUntil(() => silo.IsComplete);
        Assert.Equal(world.Photos.Count, world.CountIn(0, world.Photos));
        world.RunUntil(() => silo.Scrubber.IsComplete(silo.Regions.Regions[0]));
    }

    [Fact]
    public async Task Second_region_that_is_lost_meanwhile_is_rebuilt_too()
    {
        var (world, silo) = await UntilVoteAsync();

        world.Wipe(silo, region: 1);
        world.RunUntil(() => silo.Regions.AllVote && silo.Regions.Regions.All(region => !region.LacksContent));

        Assert.All([0, 1], region => Assert.Equal(world.Photos.Count, world.CountIn(region, world.Photos)));
    }

    [Fact]
    public async Task Store_that_lacks_content_is_no_witness_for_another()
    {
        var world = await RebuildWorld.CreateAsync(subscribers: 5, photos: 2, regions: 5);
        var silo = world.StartAll(1)[0];
        Array.ForEach([2, 3], region => world.Stores[region].Lose(world.Photos[0]));
        world.OnRequest = request =>
        {
            if (request is { Verb: "read", Region: 4 } && request.Key == world.Photos[0])
                world.SetOutage(4, isOut: true);
        };
        world.Stores[1].Remove();
        world.Wipe(silo);

        world.Run(TimeSpan.FromMinutes(1));

        Assert.All(silo.Regions.Regions.Take(2), region => Assert.True(region is { Standing.HasVote: true, LacksContent: true }));
        world.OnRequest = _ => { };
        world.SetOutage(4, isOut: false);
        world.RunUntil(() => silo.Regions.Regions.All(region => !region.LacksContent));
        Assert.All([0, 1], region => Assert.Equal(world.Photos.Count, world.CountIn(region, world.Photos)));
    }

    [Fact]
    public async Task Scrub_copies_the_photos_if_an_older_version_has_dropped_the_mark()
    {
        var (world, first) = await UntilVoteAsync();
        first.Gate.Kill();
        var dropped = first.Supervisor.Configuration! with { LackingContent = new Dictionary<RegionName, StoreIncarnation>() };
        var older = new ConfigurationRegister(
            world.Cluster.NewProcess(), world.Cluster.Ids, world.Cluster.Time, world.Cluster.Options, first);
        await world.Cluster.DriveAsync(older.LookAsync(Stop));
        await world.Cluster.DriveAsync(older.ChangeAsync(_ => dropped, Stop));

        var silo = world.StartAll(1)[0];
        world.Scheduler.Post(async _ => await silo.Scrubber.RunAsync(Stop), null);
        world.RunUntil(() => silo.Scrubber.IsComplete(silo.Regions.Regions[0]));

        Assert.Equal(world.Photos.Count, world.CountIn(0, world.Photos));
    }

    [Fact]
    public async Task Replacement_names_the_new_region_before_the_photos_and_another_silo_finishes_them()
    {
        var world = await RebuildWorld.CreateAsync(subscribers: 5, photos: 10);
        var silos = world.StartAll(2);

        Assert.Null(world.Complete(() => silos[0].Replacer.OrderAsync(new RegionChange(RebuildWorld.Target, Standby), Stop)));
        world.RunUntil(() => silos[1].Supervisor.Configuration!.Incarnations.ContainsKey(Standby));
        silos[0].Gate.Kill();

        Assert.Equal((world.Ledgers.Count, 0), (world.CountIn(3, world.Ledgers), world.CountIn(3, world.Photos)));
        world.RunUntil(() => silos[1].Supervisor.Configuration is { Change: null } known && !known.LacksContent(Standby));
        Assert.Equal(world.Photos.Count, world.CountIn(3, world.Photos));
    }

    [Fact]
    public async Task Replacement_is_done_only_with_all_photos()
    {
        var world = await RebuildWorld.CreateAsync(subscribers: 5, photos: 10);
        var replacer = world.StartAll(1)[0].Replacer;

        Assert.Null(world.Complete(() => replacer.OrderAsync(new RegionChange(RebuildWorld.Target, Standby), Stop)));
        world.RunUntil(() => replacer.Status!.Stage == ReplacementStage.Copying);
        Assert.Equal(0, world.CountIn(3, world.Photos));
        world.RunUntil(() => replacer.Status!.Stage == ReplacementStage.Done);

        Assert.Equal(world.Photos.Count, world.CountIn(3, world.Photos));
    }

    [Fact]
    public async Task Blob_that_one_source_cannot_return_comes_from_the_other()
    {
        var world = await RebuildWorld.CreateAsync(subscribers: 5, photos: 2);
        var silo = world.StartAll(1)[0];
        BlobKey[] unreadable = [world.Ledgers[2], world.Bodies[0], world.Photos[0]];
        Array.ForEach(unreadable, world.Stores[1].MakeUnreadable);
        world.Stores[2].MakeUnreadable(world.Photos[1]);

        world.Wipe(silo);
        world.RunUntil(() => silo.IsComplete);

        Assert.Equal(4, world.CountIn(0, [.. unreadable, world.Photos[1]]));
    }

    private static async Task<(RebuildWorld World, RebuildSilo Silo)> UntilVoteAsync(int photos = 4)
    {
        var world = await RebuildWorld.CreateAsync(subscribers: 10, photos);
        var silo = world.StartAll(1)[0];
        world.Wipe(silo);
        world.RunUntil(() => silo.Votes);
        Assert.Equal(0, world.CountIn(0, world.Photos));
        return (world, silo);
    }
}
