using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Scrubbing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Tests.Replication.Repair.Progress;

/// <summary>Goal: background reads follow what changed, not silos times blobs. Method: count the reads of simulated silos with 200 subscribers.</summary>
[Trait("Category", "Slow")]
public sealed class BackgroundCostTests(ITestOutputHelper output)
{
    private const int Blobs = ScrubWorld.Subscribers * (ScrubWorld.Segments + 2);

    [Fact]
    public async Task Three_silos_read_at_most_a_tenth_more_than_one()
    {
        var (one, three) = (await CountAsync(silos: 1), await CountAsync(silos: 3));

        output.WriteLine($"reads: {one} with one silo, {three} with three");
        Assert.InRange(one, 3 * Blobs, 4 * Blobs);
        Assert.InRange(three, 3 * Blobs, 1.1 * one);

        static async Task<long> CountAsync(int silos)
        {
            var world = await ScrubWorld.CreateAsync(seed: 1);
            var all = Enumerable.Range(0, silos).Select(_ => world.Start()).ToList();
            world.Run(ScrubWorld.PassTime);
            Assert.All(all, silo => Assert.True(silo.IsComplete && silo.Regions.Regions.All(region => region.Figures.LastDeepScrub is not null)));
            return world.Reads;
        }
    }

    [Fact]
    public async Task A_clean_restart_reads_no_subscriber_until_a_pass_is_due()
    {
        var world = await ScrubWorld.CreateAsync(seed: 2);
        world.Stop(world.StartAndScrub());

        var silo = world.Start();
        var reads = world.CountReads(ScrubWorld.PassTime);

        output.WriteLine($"reads after a clean restart: {reads}");
        Assert.InRange(reads, 1, ScrubWorld.Subscribers / 4);
        Assert.True(silo.IsComplete);
        Assert.All(silo.Regions.Regions, region => Assert.True(region.Figures is { LastScrub: not null, LastDeepScrub: not null }));
        Assert.InRange(silo.Scrubber.OldestUnverifiedAge, ScrubWorld.PassTime, 3 * ScrubWorld.PassTime);
        Assert.InRange(world.CountReads(world.Options.ScrubInterval), 3 * Blobs, 4 * Blobs);
    }

    [Fact]
    public async Task A_write_that_is_throttled_until_it_gives_up_repairs_that_blob_alone()
    {
        var world = await ScrubWorld.CreateAsync(seed: 3);
        var silo = world.StartAndScrub();
        var (key, failures) = (ScrubWorld.Segment(subscriber: 7, number: 99), 0);
        silo.Stores[2].BeforeWrite = (written, _, _) => FailIf(written == key && ++failures <= Retry.MaximumBriefAttempts);
        var blobs = new ImmutableBlobs(silo.Regions, new LedgerOptions(), silo.Clock, silo);

        silo.Begin(() => blobs.WriteAsync(key, ScrubWorld.Content(99), CancellationToken.None));
        var reads = world.CountReads(TimeSpan.FromSeconds(30));

        output.WriteLine($"reads after a missed write: {reads}");
        Assert.InRange(reads, 1, 19);
        Assert.True(world.IsIntact(2, key) && silo.IsComplete);
        Assert.Equal((1, 0), (silo.Regions.Regions[2].Figures.Repairs[RepairReason.Scrub], silo.Regions.Figures.UnderReplicated));
    }

    [Theory, InlineData(2, false), InlineData(12, true)]
    public async Task Failed_reads_of_a_marker_make_a_comparison_due_only_after_an_outage(int seconds, bool isCompared)
    {
        var world = await ScrubWorld.CreateAsync(seed: 4);
        var silo = world.StartAndScrub();
        var (count, heads) = (silo.Stores[1].BeforeRead, 0);
        world.OnRead = (_, key) => heads += key.Value.StartsWith(LedgerKeys.HeadPrefix, StringComparison.Ordinal) ? 1 : 0;
        silo.Stores[1].BeforeRead = key =>
        {
            FailIf(key == StoreMarker.Key);
            return count(key);
        };

        silo.Inspect();
        Assert.True(world.RunUntil(() => !silo.IsComplete, TimeSpan.FromSeconds(20)));
        world.Run(TimeSpan.FromSeconds(seconds));
        silo.Stores[1].BeforeRead = count;
        silo.Inspect();
        world.Run(TimeSpan.FromMinutes(1));

        Assert.Equal((isCompared ? 3 * ScrubWorld.Subscribers : 0, true), (heads, silo.IsComplete));
    }

    [Fact]
    public async Task More_missed_writes_than_the_queue_holds_make_a_comparison_due()
    {
        var world = await ScrubWorld.CreateAsync(seed: 5);
        var silo = world.StartAndScrub();
        var region = silo.Regions.Regions[0];
        for (var number = 0; number < RepairQueue.Capacity; number++)
            region.Repairs.Add(new BlobKey($"heads/none{number}"));
        Assert.Null(region.Repairs.Comparison);
        world.Cluster.Stores[0].Lose(ScrubWorld.Segment(5));

        region.MissWrite(ScrubWorld.Segment(5), silo.Clock.GetTimestamp());

        var (keys, ticket) = region.Repairs.Peek();
        Assert.Equal(RepairQueue.Capacity, keys.Count);
        region.Repairs.CompleteKeys(ticket);
        Assert.False(silo.IsComplete);
        Assert.True(world.RunUntil(() => silo.IsComplete, TimeSpan.FromSeconds(50)));
        Assert.True(world.IsIntact(0, ScrubWorld.Segment(5)));
    }

    [Fact]
    public async Task Between_verifications_a_comparison_reads_only_registers_that_changed()
    {
        var world = await ScrubWorld.CreateAsync(seed: 6);
        world.Options.VerificationInterval = 3 * world.Options.ScrubInterval;
        world.StartAndScrub();
        var (changed, rotten, read) = (ScrubWorld.KeysOf(3).Head.Key, ScrubWorld.KeysOf(4).Head.Key, new HashSet<BlobKey>());
        await world.WriteAsync(changed, "a newer head"u8.ToArray());
        world.FlipBit(1, rotten);
        var damage = world.Cluster.Stores[1].Peek(rotten)!.Value.Version;
        world.OnRead = (_, key) => read.Add(key);

        world.Run(world.Options.ScrubInterval);
        Assert.Equal([changed], read.Where(key => key != MissedWrites.ScrubProgress && key != ScrubSilo.LossProbe));
        world.Run(2 * world.Options.ScrubInterval);

        Assert.NotEqual(damage, world.Cluster.Stores[1].Peek(rotten)!.Value.Version);
        Assert.NotNull(world.Cluster.RecordAt(1, rotten.Value));
    }

    [Fact]
    public async Task A_restart_does_not_forget_which_registers_were_equal()
    {
        var world = await ScrubWorld.CreateAsync(seed: 7);
        world.Options.VerificationInterval = 30 * world.Options.ScrubInterval;
        world.Stop(world.StartAndScrub());
        var (changed, lagging, read) = (ScrubWorld.KeysOf(3).Head.Key, ScrubWorld.KeysOf(4).Head.Key, new HashSet<BlobKey>());
        var (store, old) = (world.Cluster.Stores[1], world.Cluster.Stores[1].Peek(lagging)!.Value.Content);
        await world.WriteAsync(changed, "a newer head"u8.ToArray());
        await world.WriteAsync(lagging, "a newer head"u8.ToArray());
        await store.TryWriteAsync(lagging, old, store.Peek(lagging)!.Value.Version, CancellationToken.None);
        world.OnRead = (_, key) => read.Add(key);

        world.Start();
        world.Run(world.Options.ScrubInterval);

        Assert.Equal([changed, lagging], read.Where(key => key.Value.Contains("/49151", StringComparison.Ordinal)).Order());
        Assert.Equal("a newer head"u8.ToArray(), world.Cluster.RecordAt(1, lagging.Value)!.Payload.ToArray());
    }

    [Fact]
    public async Task In_a_large_deployment_a_new_register_costs_the_reads_of_one_block()
    {
        var world = await ScrubWorld.CreateAsync(seed: 8);
        var (cluster, read) = (world.Cluster, new ConcurrentDictionary<BlobKey, bool>());
        var regions = cluster.NewProcess(cluster.Seals, index => new HookedRegionStore(cluster.Stores[index]) { AfterRead = key => read[key] = true });
        var context = new RepairContext(
            cluster.Ids, cluster.Time, cluster.Options, new ReplicaClock(cluster.Time, cluster.Options.ReplicaTimeout), NullLogger.Instance);
        var supervisor = new RegionSupervisor(regions, cluster.Ids, cluster.Time, cluster.Options, world.Options, NullLogger.Instance);
        await cluster.DriveAsync(supervisor.InspectAsync(CancellationToken.None));
        var blocks = await CompareAsync([]);
        await world.WriteAsync(new BlobKey("heads/491510100a"), "a head"u8.ToArray());
        read.Clear();

        await CompareAsync(blocks);

        Assert.InRange(blocks.Count, 10, ScrubWorld.Subscribers / 4);
        Assert.Contains(new BlobKey("heads/491510100a"), read.Keys);
        Assert.InRange(read.Count, 2, ScrubWorld.Subscribers / 2);

        async Task<List<ulong>> CompareAsync(List<ulong> known)
        {
            var equal = new EqualRegisters(regions, new RegisterMemory(period: 0), known.ToHashSet(), allRegisters: 30_000);
            await cluster.DriveAsync(new Scrub(regions, regions.Regions, context) { Equal = equal }.RunAsync(CancellationToken.None));
            return equal.EqualBlocks;
        }
    }

    private static void FailIf(bool fails)
    {
        if (fails)
            throw new RegionUnavailableException(RegionFailure.Busy, "503 ServerBusy");
    }
}
