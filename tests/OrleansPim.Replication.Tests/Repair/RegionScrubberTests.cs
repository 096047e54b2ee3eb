using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Replication.Repair;

/// <summary>Goal: what lies on a quorum only is completed everywhere. Method: leave something behind in one store, then look.</summary>
public sealed class RegionScrubberTests
{
    private static readonly CancellationToken Stop = CancellationToken.None;
    private static readonly byte[] Content = Encoding.UTF8.GetBytes("a segment");
    private static readonly BlobKey Segment = new($"segments/s/{Convert.ToHexStringLower(SHA256.HashData(Content))}");

    [Fact]
    public async Task A_blob_that_a_kill_left_on_a_quorum_is_completed_after_the_start()
    {
        var (cluster, _, scrubber) = await FormAsync(seed: 21);
        await cluster.Stores[0].TryWriteAsync(Segment, Content, null, Stop);
        await cluster.Stores[2].TryWriteAsync(Segment, Content, null, Stop);

        Assert.Equal(1, await cluster.DriveAsync(scrubber.LookAsync(Stop)));

        Assert.Equal(Content, cluster.Stores[1].TakeSnapshot()![Segment].Content.ToArray());
    }

    [Fact]
    public async Task A_record_that_a_killed_leader_left_behind_is_brought_up_to_date()
    {
        var (cluster, _, scrubber) = await FormAsync(seed: 22);
        await WriteAsync(cluster, "v1", flush: true);
        cluster.Faults[1].DropsWrites = true;
        await WriteAsync(cluster, "v2", flush: false);
        cluster.Faults[1].DropsWrites = false;
        Assert.Equal(1, cluster.RecordAt(1, "heads/s")!.Accepted.Version);

        await cluster.DriveAsync(scrubber.LookAsync(Stop));

        var records = Enumerable.Range(0, 3).Select(region => cluster.RecordAt(region, "heads/s")!).ToList();
        Assert.All(records, record => Assert.Equal(records[0].Accepted, record.Accepted));
        Assert.All(records, record => Assert.Equal("v2", Encoding.UTF8.GetString(record.Payload.Span)));
    }

    [Fact]
    public async Task Equal_replicas_are_left_alone_and_nothing_is_due_any_more()
    {
        var (cluster, _, scrubber) = await FormAsync(seed: 23);
        await WriteAsync(cluster, "v1", flush: true);
        var before = cluster.RecordAt(0, "heads/s");

        Assert.Equal(0, await cluster.DriveAsync(scrubber.LookAsync(Stop)));
        Assert.Null(await cluster.DriveAsync(scrubber.LookAsync(Stop)));

        Assert.Equal(before!.Accepted, cluster.RecordAt(0, "heads/s")!.Accepted);
    }

    [Fact]
    public async Task A_bit_that_flipped_is_found_and_repaired_by_a_verification_that_was_asked_for()
    {
        var (cluster, _, scrubber) = await FormAsync(seed: 41);
        foreach (var store in cluster.Stores)
            await store.TryWriteAsync(Segment, Content, null, Stop);
        cluster.Stores[1].Damage(Segment, bytes => [.. bytes[..^1], 0]);
        scrubber.Request();
        Assert.Equal(ScrubStage.Waiting, scrubber.Progress.Stage);

        await cluster.DriveAsync(scrubber.ScrubNowAsync(Stop));

        Assert.Equal(Content, cluster.Stores[1].TakeSnapshot()![Segment].Content.ToArray());
        Assert.Equal((ScrubStage.Done, 1, 0), (scrubber.Progress.Stage, scrubber.Progress.Damaged, scrubber.Progress.Failed));
        Assert.Equal(1, cluster.Regions.Regions[1].Figures.Scrubbed[ScrubOutcome.Damaged]);
        Assert.All(cluster.Regions.Regions, region => Assert.NotNull(region.Figures.LastDeepScrub));
    }

    [Fact]
    public async Task A_requested_comparison_reports_the_replicas_that_it_has_reached()
    {
        const int Blobs = 3 * KeyWalk.Length;
        var (cluster, _, scrubber) = await FormAsync(seed: 45);
        foreach (var store in cluster.Stores)
        {
            for (var number = 0; number < Blobs; number++)
                await store.TryWriteAsync(new BlobKey($"stray/{number:d6}"), Content, null, Stop);
        }

        var reached = await cluster.DriveAsync(WatchAsync(scrubber.ScrubNowAsync(Stop)));

        Assert.Contains(reached, replicas => replicas is > 0 and < 3 * Blobs);
        Assert.Equal(0, scrubber.Progress.Compared);

        async Task<HashSet<long>> WatchAsync(Task scrub)
        {
            var seen = new HashSet<long>();
            while (!scrub.IsCompleted)
            {
                seen.Add(scrubber.Progress.Compared);
                await Task.Delay(TimeSpan.FromMilliseconds(1), cluster.Time, Stop);
            }

            await scrub;
            return seen;
        }
    }

    [Fact]
    public async Task A_blob_that_is_damaged_everywhere_leaves_the_verification_incomplete_and_as_it_is()
    {
        var (cluster, _, scrubber) = await FormAsync(seed: 42);
        foreach (var store in cluster.Stores)
        {
            await store.TryWriteAsync(Segment, Content, null, Stop);
            store.Damage(Segment, bytes => [.. bytes[..^1], 0]);
        }

        await cluster.DriveAsync(scrubber.ScrubNowAsync(Stop));

        Assert.Equal((ScrubStage.Incomplete, 3, 3), (scrubber.Progress.Stage, scrubber.Progress.Damaged, scrubber.Progress.Failed));
        Assert.Equal(0, cluster.Stores[0].TakeSnapshot()![Segment].Content.Span[^1]);
    }

    [Fact]
    public async Task A_store_that_can_never_be_read_does_not_keep_the_verification_from_its_end_and_is_not_called_complete()
    {
        var (cluster, _, scrubber) = await FormAsync(seed: 44);
        await cluster.DriveAsync(scrubber.LookAsync(Stop));
        cluster.Faults[1].Outage = RegionFailure.Corrupt;

        var ended = cluster.DriveAsync(scrubber.ScrubNowAsync(Stop));
        await ended.WaitAsync(TimeSpan.FromMinutes(1), Stop);

        Assert.Equal(ScrubStage.Incomplete, scrubber.Progress.Stage);
        Assert.Equal([true, false, true], cluster.Regions.Regions.Select(scrubber.IsComplete));
    }

    [Theory, InlineData(RegionFailure.Corrupt), InlineData(RegionFailure.Full)]
    public async Task One_sick_region_makes_no_other_incomplete_and_is_compared_again_when_it_is_well(RegionFailure failure)
    {
        var (cluster, _, scrubber) = await FormAsync(seed: 45);
        await cluster.Stores[0].TryWriteAsync(Segment, Content, null, Stop);
        await cluster.Stores[2].TryWriteAsync(Segment, Content, null, Stop);
        if (failure == RegionFailure.Full)
            cluster.Faults[1].DropsWrites = true;
        else
            cluster.Faults[1].Outage = failure;

        await cluster.DriveAsync(scrubber.LookAsync(Stop));

        Assert.Equal([true, false, true], cluster.Regions.Regions.Select(scrubber.IsComplete));
        Assert.Equal([true, false, true], cluster.Regions.Regions.Select(region => region.Figures.LastScrub is not null));
        cluster.Faults[1].Outage = null;
        cluster.Faults[1].DropsWrites = false;
        cluster.Time.Advance(TimeSpan.FromSeconds(20));
        await cluster.DriveAsync(scrubber.LookAsync(Stop));
        Assert.Equal([true, true, true], cluster.Regions.Regions.Select(scrubber.IsComplete));
    }

    [Fact]
    public async Task Every_blob_is_verified_within_the_interval_without_being_asked_for()
    {
        var (cluster, _, scrubber) = await FormAsync(seed: 43);
        foreach (var store in cluster.Stores)
            await store.TryWriteAsync(Segment, Content, null, Stop);
        cluster.Stores[2].Damage(Segment, bytes => [.. bytes[..^1], 0]);
        using var stop = new CancellationTokenSource();
        var running = scrubber.RunAsync(stop.Token);

        await cluster.DriveAsync(UntilAsync(() => cluster.Regions.Regions[2].Figures.LastDeepScrub is not null));

        Assert.Equal(Content, cluster.Stores[2].TakeSnapshot()![Segment].Content.ToArray());
        await stop.CancelAsync();
        await cluster.DriveAsync(running);
    }

    private static async Task UntilAsync(Func<bool> isSo)
    {
        while (!isSo())
            await Task.Yield();
    }

    [Fact]
    public async Task A_region_that_comes_back_makes_a_comparison_due()
    {
        var (cluster, supervisor, scrubber) = await FormAsync(seed: 24);
        await cluster.DriveAsync(scrubber.LookAsync(Stop));
        cluster.Lose(1);
        await cluster.DriveAsync(supervisor.InspectAsync(Stop));
        await cluster.DriveAsync(scrubber.LookAsync(Stop));
        await cluster.Stores[0].TryWriteAsync(Segment, Content, null, Stop);
        await cluster.Stores[2].TryWriteAsync(Segment, Content, null, Stop);

        cluster.Heal(1);
        await cluster.DriveAsync(supervisor.InspectAsync(Stop));
        cluster.Time.Advance(TimeSpan.FromSeconds(10));

        Assert.Equal(1, await cluster.DriveAsync(scrubber.LookAsync(Stop)));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_blob_that_one_region_lacks_is_completed_while_another_one_does_not_answer(bool isSilent)
    {
        var (cluster, supervisor, scrubber) = await FormAsync(seed: 27);
        await WriteAsync(cluster, "the ledger that has it", flush: true);
        await cluster.DriveAsync(scrubber.LookAsync(Stop));
        await cluster.Stores[0].TryWriteAsync(Segment, Content, null, Stop);
        await cluster.Stores[1].TryWriteAsync(Segment, Content, null, Stop);
        if (isSilent)
            cluster.Faults[0].Latency = TimeSpan.FromDays(1);
        else
            cluster.Lose(0);
        await cluster.DriveAsync(supervisor.InspectAsync(Stop));
        cluster.Regions.Regions[2].MissWrite(Segment, cluster.Time.GetTimestamp());
        cluster.Time.Advance(TimeSpan.FromSeconds(10));

        Assert.Equal(1, await cluster.DriveAsync(scrubber.LookAsync(Stop)));

        Assert.Equal(Content, cluster.Stores[2].Peek(Segment)?.Content.ToArray());
    }

    [Fact]
    public async Task A_missed_write_is_checked_at_the_next_look()
    {
        var (cluster, _, scrubber) = await FormAsync(seed: 25);
        await cluster.DriveAsync(scrubber.LookAsync(Stop));
        cluster.Time.Advance(TimeSpan.FromSeconds(10));
        Assert.Null(await cluster.DriveAsync(scrubber.LookAsync(Stop)));

        cluster.Regions.Regions[1].MissWrite(Segment, cluster.Time.GetTimestamp());

        Assert.Equal(0, await cluster.DriveAsync(scrubber.LookAsync(Stop)));
        Assert.False(cluster.Regions.Regions[1].HasMissedWrites);
    }

    [Fact]
    public async Task A_damaged_copy_is_never_spread()
    {
        var (cluster, _, scrubber) = await FormAsync(seed: 26);
        await cluster.Stores[0].TryWriteAsync(Segment, Encoding.UTF8.GetBytes("damage"), null, Stop);

        await cluster.DriveAsync(scrubber.LookAsync(Stop));

        Assert.False(cluster.Stores[1].TakeSnapshot()!.ContainsKey(Segment));
        Assert.False(cluster.Stores[2].TakeSnapshot()!.ContainsKey(Segment));
    }

    private static async Task<(SimulatedCluster Cluster, RegionSupervisor Supervisor, RegionScrubber Scrubber)> FormAsync(int seed)
    {
        var cluster = new SimulatedCluster(3, seed, isFormed: false);
        var options = new SupervisorOptions();
        var supervisor = new RegionSupervisor(cluster.Regions, cluster.Ids, cluster.Time, cluster.Options, options, NullLogger.Instance);
        await cluster.DriveAsync(supervisor.FormAsync(Stop));
        return (cluster, supervisor, new RegionScrubber(
            cluster.Regions, supervisor, cluster.Ids, cluster.Time, cluster.Options, options, NullLogger.Instance));
    }

    private static async Task WriteAsync(SimulatedCluster cluster, string text, bool flush)
    {
        await using var register = cluster.NewRegister("heads/s");
        await cluster.DriveAsync(register.AcquireAsync(Stop).AsTask());
        await cluster.DriveAsync(register.WriteAsync(Encoding.UTF8.GetBytes(text), cluster.Ids.NextId(), Stop).AsTask());
        if (flush)
            await cluster.DriveAsync(register.FlushAsync(TimeSpan.FromSeconds(1)).AsTask());
    }
}
