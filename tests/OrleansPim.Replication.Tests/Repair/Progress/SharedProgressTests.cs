using Google.Protobuf;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Repair.Progress;
using OrleansPim.Replication.Repair.Wire;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Tests.Replication.Repair.Progress;

/// <summary>Goal: shared progress saves work, and never hides a fault. Method: stop and kill simulated silos, and tamper with the progress.</summary>
[Trait("Category", "Slow")]
public sealed class SharedProgressTests
{
    private static readonly BlobKey First = ScrubWorld.Segment(0);
    private static readonly BlobKey Last = ScrubWorld.Segment(ScrubWorld.Subscribers - 1);

    [Fact]
    public async Task Verification_reaches_the_last_key_although_no_silo_lives_for_a_whole_pass()
    {
        var world = await ScrubWorld.CreateAsync(seed: 11);
        world.FlipBit(2, Last);

        for (var start = 0; start < 8; start++)
        {
            var silo = world.Start();
            world.Run(TimeSpan.FromSeconds(15));
            world.Stop(silo);
            Assert.True(start > 0 || !world.IsIntact(2, Last));
        }

        Assert.True(world.IsIntact(2, Last));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_crash_makes_the_comparison_due_for_a_survivor_or_a_successor(bool hasSurvivor)
    {
        var world = await ScrubWorld.CreateAsync(seed: 12);
        var survivor = hasSurvivor ? world.Start() : null;
        var victim = world.StartAndScrub();
        world.Cluster.Stores[1].Lose(Last);

        victim.Kill();
        world.Run(ScrubSilo.DetectionTime);
        var silo = survivor ?? world.Start();

        Assert.True(world.RunUntil(() => !silo.IsComplete, TimeSpan.FromSeconds(10)));
        Assert.True(world.RunUntil(() => silo.IsComplete, TimeSpan.FromSeconds(30)));
        Assert.True(world.IsIntact(1, Last));
    }

    [Fact]
    public async Task A_graceful_stop_is_no_crash_for_the_other_silos()
    {
        var world = await ScrubWorld.CreateAsync(seed: 13);
        var survivor = world.Start();
        world.Stop(world.StartAndScrub());

        Assert.False(world.RunUntil(() => !survivor.IsComplete, ScrubWorld.PassTime));
    }

    [Fact]
    public async Task The_crash_of_a_silo_in_another_cluster_is_noticed_when_its_entry_expires()
    {
        var world = await ScrubWorld.CreateAsync(seed: 14);
        world.Start();
        world.StartAndScrub().Gate.Kill();
        world.Cluster.Stores[1].Lose(Last);

        Assert.True(world.RunUntil(() => world.IsIntact(1, Last), ScrubMembers.Expiry));
    }

    [Fact]
    public async Task A_silo_that_stops_with_a_missed_write_leaves_a_comparison_due()
    {
        var world = await ScrubWorld.CreateAsync(seed: 15);
        var silo = world.StartAndScrub();
        world.Cluster.Stores[1].Lose(Last);
        silo.Regions.Regions[1].MissWrite(Last, silo.Clock.GetTimestamp());

        world.Stop(silo);
        Assert.False(world.IsIntact(1, Last));
        world.StartAndScrub();

        Assert.True(world.IsIntact(1, Last));
    }

    [Fact]
    public async Task A_silo_that_cannot_join_its_cluster_compares_the_regions()
    {
        var world = await ScrubWorld.CreateAsync(seed: 16);
        world.Stop(world.StartAndScrub());
        world.Cluster.Stores[1].Lose(Last);

        var silo = world.Start();
        silo.HasJoined = false;

        Assert.True(world.RunUntil(() => silo.IsComplete, ScrubWorld.PassTime));
        Assert.True(world.IsIntact(1, Last));
    }

    [Fact]
    public async Task Every_silo_reports_losses_and_unknown_blobs_also_after_a_restart()
    {
        var world = await ScrubWorld.CreateAsync(seed: 17);
        world.Lost.Add(ScrubWorld.KeysOf(150).Id);
        await world.Cluster.Stores[2].TryWriteAsync(new BlobKey("notes.txt"), "a stray"u8.ToArray(), null, CancellationToken.None);
        var other = world.Start();
        world.Stop(world.StartAndScrub());

        ScrubSilo[] silos = [other, world.StartAndScrub()];

        Assert.All(silos, silo => Assert.Equal((1, "notes.txt"), (silo.Scrubber.Losses!.Incomplete, $"{silo.Regions.Regions[2].Figures.Strays}")));
        world.Lost.Clear();
        other.Scrubber.Request();
        world.Run(ScrubWorld.PassTime);
        Assert.All(silos, silo => Assert.Empty(silo.Scrubber.Losses!.Found));
    }

    [Fact]
    public async Task A_silo_that_stops_while_it_shares_a_loss_still_shares_it()
    {
        var world = await ScrubWorld.CreateAsync(seed: 21);
        world.Lost.Add(ScrubWorld.KeysOf(150).Id);
        var silo = world.Start();
        world.OnRead = (_, key) =>
        {
            if (key != MissedWrites.ScrubProgress || silo.Scrubber.Losses!.Found.Count == 0)
                return;
            world.OnRead = static (_, _) => { };
            world.Scheduler.Schedule(TimeSpan.Zero, silo.Stop);
        };

        Assert.True(world.RunUntil(() => silo.Gate.IsDead, ScrubWorld.PassTime));

        Assert.Equal(1, world.StartAndScrub().Scrubber.Losses!.Incomplete);
    }

    [Theory]
    [InlineData("deleted"), InlineData("damaged"), InlineData("unparsable"), InlineData("future"), InlineData("unordered"), InlineData("truncated")]
    [InlineData("claimed for ever")]
    public async Task Progress_that_is_lost_damaged_or_forged_hides_no_range(string fault)
    {
        var world = await ScrubWorld.CreateAsync(seed: 18);
        world.Stop(world.StartAndScrub());
        world.FlipBit(0, First);
        world.FlipBit(2, Last);
        world.Cluster.Stores[1].Lose(Last);
        world.Lost.Add(ScrubWorld.KeysOf(150).Id);
        await TamperAsync(world, fault);

        var silo = world.StartAndScrub();

        Assert.True(world.IsIntact(0, First) && world.IsIntact(1, Last) && world.IsIntact(2, Last));
        Assert.Equal(1, silo.Scrubber.Losses!.Incomplete);
        world.Stop(silo);
        world.Start();
        Assert.InRange(world.CountReads(ScrubWorld.PassTime), 1, ScrubWorld.Subscribers / 4);
    }

    [Fact]
    public async Task A_region_that_lacks_the_last_progress_is_compared_after_a_clean_restart()
    {
        var world = await ScrubWorld.CreateAsync(seed: 19);
        world.Stop(world.StartAndScrub());
        world.Cluster.Stores[1].Lose(Last);
        world.Cluster.Stores[1].Lose(MissedWrites.ScrubProgress);

        world.StartAndScrub();

        Assert.True(world.IsIntact(1, Last));
    }

    [Fact]
    public void Merging_ranges_never_makes_a_key_look_newer_or_more_complete()
    {
        var state = new ScrubState();
        var (map, random) = (new RangeMap(state.Comparison), new SeededRandom(20));
        var keys = Enumerable.Range(0, 500).Select(number => ScrubWorld.KeysOf(number).Head.Key).ToList();
        var truth = keys.ToDictionary(key => key, _ => new RangeResult());
        map.Sanitize(long.MaxValue);

        for (var time = 1; time <= 300; time++)
        {
            var (first, result) = (random.Next(490), new RangeResult { At = time, Stamp = (ulong)random.Next(3) });
            foreach (var range in map.Cut(new(keys[first], keys[first + 5])))
                range.Results["r0"] = result.Clone();
            keys.GetRange(first + 1, 5).ForEach(key => truth[key] = result);
            map.Compact();
        }

        var all = map.All;
        Assert.Equal(RangeMap.MaximumRanges, all.Count);
        Assert.Contains(all, one => one.Range.Results.Count > 0);
        Assert.All(keys, key => Assert.All(
            all.First(one => one.Keys.Reaches(key)).Range.Results.Values,
            result => Assert.True(result.At <= truth[key].At && (result.Stamp == 0 || result.Stamp == truth[key].Stamp))));
    }

    private static async Task TamperAsync(ScrubWorld world, string fault)
    {
        var key = MissedWrites.ScrubProgress;
        var state = ScrubState.Parser.ParseFrom(world.Cluster.RecordAt(0, key.Value)!.Payload.Span);
        var future = state.CreatedAt + (long)TimeSpan.FromDays(365).TotalMilliseconds;
        state.Members["ghost"] = state.CreatedAt;
        foreach (var pass in new[] { state.Comparison, state.Verification, state.LossSearch })
        {
            if (fault == "unordered")
                pass.Insert(0, new ScrubRange(pass[0]) { Last = "zzz" });
            if (fault is "unordered" or "truncated")
                pass.Insert(1, new ScrubRange(pass[0]) { Last = LedgerKeys.HeadPrefix + "a" });
            if (fault == "truncated")
                pass[^1].Last = "zzz";
            foreach (var range in pass.Where(_ => fault is "future" or "claimed for ever"))
            {
                (range.Owner, range.ClaimedAt) = fault == "future" ? (string.Empty, 0) : ("ghost", future);
                range.Results.Values.ToList().ForEach(result => result.At = future);
            }
        }

        await world.WriteAsync(key, fault == "unparsable" ? [0xFF, 0xFF, 0xFF] : state.ToByteArray());
        for (var region = 0; region < 3; region++)
        {
            if (fault == "deleted")
                world.Cluster.Stores[region].Lose(key);
            if (fault == "damaged" && region > 0)
                world.FlipBit(region, key);
        }
    }
}
