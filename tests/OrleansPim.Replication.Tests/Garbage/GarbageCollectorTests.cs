using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Garbage;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Upkeep;
using OrleansPim.Replication.Stores;
using OrleansPim.Replication.Verification;
using OrleansPim.TestKit;
using OrleansPim.Tests.Replication.Ledger;

namespace OrleansPim.Tests.Replication.Garbage;

/// <summary>Goal: garbage goes, and nothing that anybody may still name. Method: writers and late deletions at every point where they could meet.</summary>
public sealed class GarbageCollectorTests
{
    private static readonly CancellationToken Stop = CancellationToken.None;
    private static readonly byte[] Photo = [.. Enumerable.Repeat((byte)7, 500)];
    private static readonly BlobHash PhotoHash = BlobHash.Of(Photo);
    private static readonly BlobKey PhotoKey = new LedgerKeys(LedgerWorld.Id).Content(PhotoHash);

    [Fact]
    public Task What_nothing_names_is_condemned_deleted_everywhere_and_forgotten() => RunAsync(async world =>
    {
        await UploadAsync(world);

        var collected = await CollectAsync(world, TimeSpan.Zero);

        Assert.True(collected!.Condemned > 0);
        Assert.True(collected.Deleted.Copies >= 3);
        Assert.Equal(0, collected.Waiting);
        Assert.Empty(collected.Failures);
        Assert.Equal(0, CopiesOf(world, PhotoKey));
        await using var ledger = await world.OpenAsync();
        Assert.Empty(ledger.Head.Condemned);
        Assert.True(ledger.Head.Condemnations > 0);
        Assert.Equal(40, ledger.Committed.Contents.Count);
        Assert.Equal(40, (await ledger.ReplayAsync(40, Stop)).Contents.Count);
        Assert.Equal(20, (await ledger.ReplayAsync(20, Stop)).Contents.Count);
    });

    /// <summary>The stores date their blobs. One upload begins during the grace, and is still under way.</summary>
    [Fact]
    public Task The_run_after_the_grace_deletes_all_garbage_that_is_as_old() => RunAsync(async world =>
    {
        var (grace, keys) = (TimeSpan.FromMinutes(10), new LedgerKeys(LedgerWorld.Id));
        var blobs = new ImmutableBlobs(world.Cluster.Regions, world.Options, world.Cluster.Time, world.Settings.Logger);
        var video = Enumerable.Range(0, (2 * CondemnedBlobs.Maximum) + 49).Select(BitConverter.GetBytes).ToDictionary(part => keys.Content(BlobHash.Of(part)));
        foreach (var store in world.Cluster.Stores)
            store.Clock = world.Cluster.Time;
        foreach (var (key, part) in video)
            await blobs.WriteAsync(key, part, Stop);

        Assert.Equal(0, (await CollectAsync(world, grace))!.Deleted.Copies);
        world.Cluster.Time.Advance(grace);
        await UploadAsync(world);
        var collected = await CollectAsync(world, grace);

        Assert.Equal(0, video.Keys.Sum(key => CopiesOf(world, key)));
        Assert.Equal((3, 1), (CopiesOf(world, PhotoKey), collected!.Waiting));
    });

    [Fact]
    public Task What_was_condemned_is_not_deleted_before_its_time() => RunAsync(async world =>
    {
        await UploadAsync(world);

        var first = await CollectAsync(world, TimeSpan.FromMinutes(10));
        var soon = await CollectAsync(world, TimeSpan.FromMinutes(10));
        Assert.Equal(0, first!.Deleted.Copies);
        Assert.Equal(0, soon!.Deleted.Copies);
        Assert.True(soon.Waiting > 0);

        world.Cluster.Time.Advance(TimeSpan.FromMinutes(11));
        var later = await CollectAsync(world, TimeSpan.FromMinutes(10));

        Assert.True(later!.Deleted.Copies >= 3);
        Assert.Equal(0, CopiesOf(world, PhotoKey));
    });

    [Theory, InlineData(0), InlineData(10)]
    public Task A_condemnation_dated_in_the_future_restarts_the_grace(int minutes) => RunAsync(async world =>
    {
        await UploadAsync(world);
        var (grace, keys) = (TimeSpan.FromMinutes(minutes), new LedgerKeys(LedgerWorld.Id));
        await using (var register = world.Settings.NewRegister(keys.Head))
        {
            var heads = new HeadRegister(register, world.Settings.NewBlobs(LedgerWorld.Id), world.Settings);
            var head = await heads.OpenAsync(forWriting: true, Stop);
            Assert.True(await heads.WriteAsync(head!.Condemning([PhotoKey], world.Cluster.Time.GetUtcNow().AddDays(400))));
        }

        await CollectAsync(world, grace);
        Assert.Equal(minutes > 0, CopiesOf(world, PhotoKey) > 0);

        world.Cluster.Time.Advance(grace);
        await CollectAsync(world, grace);
        Assert.Equal(0, CopiesOf(world, PhotoKey));
    });

    [Fact]
    public Task Condemned_blob_that_is_named_again_is_written_anew_so_that_every_deletion_on_its_way_loses() => RunAsync(async world =>
    {
        await UploadAsync(world);

        await CollectAsync(world, TimeSpan.FromHours(1));
        var seen = world.Cluster.Stores.Select(store => store.Peek(PhotoKey)!.Value.Version).ToList();

        await using var ledger = await world.OpenAsync();
        Assert.Contains(PhotoKey, ledger.Head.Condemned);
        await NamePhotoAsync(world, ledger);

        Assert.DoesNotContain(PhotoKey, ledger.Head.Condemned);
        var lost = 0;
        for (var region = 0; region < 3; region++)
            lost += await world.Cluster.Stores[region].TryDeleteAsync(PhotoKey, seen[region], Stop) ? 1 : 0;
        Assert.True(lost <= 1);
        Assert.True(CopiesOf(world, PhotoKey) >= 2);
    });

    [Fact]
    public Task Deletions_that_land_after_the_blob_was_named_again_leave_it_on_a_quorum() => RunAsync(async world =>
    {
        await UploadAsync(world);
        await CollectAsync(world, TimeSpan.FromMinutes(1));
        world.Cluster.Time.Advance(TimeSpan.FromMinutes(2));

        // The head's commits go through in two regions while the deletions of all three are held.
        var hooks = HoldDeletions(world, out var held);
        await CollectAsync(world, TimeSpan.FromMinutes(1), hooks);
        Assert.True(held.Count > 3);
        Assert.Equal(3, CopiesOf(world, PhotoKey));
        await using (var ledger = await world.OpenAsync())
            await NamePhotoAsync(world, ledger);

        foreach (var deletion in held)
            await deletion();

        Assert.True(CopiesOf(world, PhotoKey) >= 2);
    });

    [Fact]
    public Task Collector_that_another_writer_overtook_keeps_what_that_writer_named() => RunAsync(async world =>
    {
        await UploadAsync(world);

        await CollectAsync(world, TimeSpan.Zero, whileItLooks: async () =>
        {
            await using var ledger = await world.CreateAsync();
            await NamePhotoAsync(world, ledger);
        });

        Assert.Equal(3, CopiesOf(world, PhotoKey));
    });

    /// <summary>Found by the simulation, seed 111234: it ended with a fault, though it condemned nothing.</summary>
    [Fact]
    public Task Collector_that_was_told_what_a_later_head_names_collects_what_only_the_earlier_one_named() => RunAsync(async world =>
    {
        await FoldUntilTheNextFoldMergesAsync(world);
        await using var before = await world.OpenAsync();

        await CollectAsync(world, TimeSpan.Zero, beforeItLooks: () => MergeAsync(world));

        await using var after = await world.OpenAsync();
        Assert.Contains(before.Head.DirectNames(), key => CopiesOf(world, key) == 0);
        Assert.All(after.Head.DirectNames(), key => Assert.Equal(3, CopiesOf(world, key)));
    });

    [Fact]
    public Task Collector_that_was_told_too_little_is_a_fault_and_condemns_nothing() => RunAsync(async world =>
    {
        await Assert.ThrowsAsync<WrongDeletionException>(() => CollectNamingNothingAsync(world));

        await using var after = await world.OpenAsync();
        Assert.NotEmpty(after.Head.DirectNames());
        Assert.Equal(0, after.Head.Condemnations);
    });

    [Fact]
    public Task Zombie_that_is_about_to_name_what_it_found_there_is_fenced() => RunAsync(async world =>
    {
        await UploadAsync(world);
        await using var zombie = await world.CreateAsync();
        await world.AppendAsync(zombie, new string('z', 5_000));
        await zombie.FlushAsync(TimeSpan.FromMinutes(1));

        // By now a segment is written that the zombie's next head would name.
        await CollectAsync(world, TimeSpan.Zero);

        await Assert.ThrowsAsync<FencedException>(() => NamePhotoAsync(world, zombie));
        await using var ledger = await world.OpenAsync();
        Assert.Equal(41, ledger.Committed.Contents.Count);
        await world.FillAsync(ledger, 10, 1_000);
        await ledger.FlushAsync(TimeSpan.FromMinutes(1));
        await using var again = await world.OpenAsync();
        Assert.Equal(51, again.Committed.Contents.Count);
    });

    [Fact]
    public Task Change_whose_content_was_looked_for_before_blobs_were_condemned_is_refused_before_anything_is_done() => RunAsync(async world =>
    {
        await UploadAsync(world);
        long condemnationsSeen;
        await using (var before = await world.OpenAsync())
            condemnationsSeen = before.Head.Condemnations;
        await CollectAsync(world, TimeSpan.Zero);

        await using var ledger = await world.OpenAsync();

        await Assert.ThrowsAsync<QuorumUnavailableException>(() => NamePhotoAsync(world, ledger, condemnationsSeen));
        Assert.Equal(40, ledger.Committed.Contents.Count);
    });

    [Fact]
    public Task Condemned_blob_that_is_gone_already_is_not_named() => RunAsync(async world =>
    {
        await UploadAsync(world);
        await CollectAsync(world, TimeSpan.FromHours(1));
        world.DeleteEverywhere(PhotoKey.Value);
        await using var ledger = await world.OpenAsync();

        await Assert.ThrowsAsync<QuorumUnavailableException>(() => NamePhotoAsync(world, ledger));

        Assert.Equal(40, ledger.Committed.Contents.Count);
        await world.AppendAsync(ledger, "goes on");
    });

    [Theory, InlineData(false), InlineData(true)]
    public Task Late_delete_in_a_region_that_stopped_answering_keeps_the_blob_condemned(bool wasReferencedMeanwhile) => RunAsync(async world =>
    {
        await UploadAsync(world);
        var hooks = HoldDeletions(world, out var held);
        await CollectAsync(world, TimeSpan.Zero, hooks);
        world.Cluster.Lose(1);
        await using (var ledger = await world.OpenAsync())
            await (wasReferencedMeanwhile ? NamePhotoAsync(world, ledger) : Task.CompletedTask);
        var collected = await CollectAsync(world, TimeSpan.Zero, keepsContent: false);
        Assert.Equal(("r1", 1), (Assert.Single(collected!.Failures).Key, CopiesOf(world, PhotoKey)));
        world.Cluster.Heal(1);
        await AssertSafeToNameAsync(world, held);
    });

    [Fact]
    public Task Late_delete_in_a_region_that_stopped_deleting_misses_the_copy_that_the_collector_overwrote() => RunAsync(async world =>
    {
        await UploadAsync(world);
        var hooks = HoldDeletions(world, out var held);
        await CollectAsync(world, TimeSpan.Zero, hooks);
        world.Cluster.Faults[1].RefusesDeletes = true;

        await CollectAsync(world, TimeSpan.Zero);

        await using (var ledger = await world.OpenAsync())
            Assert.Empty(ledger.Head.Condemned);
        world.Cluster.Faults[1].RefusesDeletes = false;
        await AssertSafeToNameAsync(world, held);
    });

    [Fact]
    public Task Region_whose_deletes_time_out_keeps_no_blob_on_the_list() => RunAsync(async world =>
    {
        await UploadAsync(world);
        for (var run = 0; run < 2; run++)
            Assert.Contains("r2", (await CollectAsync(world, TimeSpan.Zero, [null, null, new(world.Cluster.Faults[2], _ => { })]))!.Failures.Keys);
        await using var ledger = await world.OpenAsync();
        Assert.Empty(ledger.Head.Condemned);
    });

    [Fact]
    public Task Copy_that_a_repair_brings_back_is_garbage_for_the_next_time() => RunAsync(async world =>
    {
        await UploadAsync(world);
        await CollectAsync(world, TimeSpan.Zero);
        await world.Cluster.Stores[2].TryWriteAsync(PhotoKey, Photo, null, Stop);

        await CollectAsync(world, TimeSpan.Zero);

        Assert.Equal(0, CopiesOf(world, PhotoKey));
    });

    [Fact]
    public Task Head_that_condemned_is_refused_by_releases_that_would_name_it_as_it_is() => RunAsync(async world =>
    {
        await using (var before = await world.OpenAsync())
            Assert.Equal(BlobFrame.MinimumReader, before.Head.Write()[6]);
        await UploadAsync(world);
        await CollectAsync(world, TimeSpan.Zero);

        await using var after = await world.OpenAsync();

        Assert.Equal(BlobFrame.MinimumReaderOfCondemned, after.Head.Write()[6]);
    });

    [Fact]
    public Task History_that_is_read_from_a_head_of_before_is_not_called_lost() => RunAsync(async world =>
    {
        await FoldUntilTheNextFoldMergesAsync(world);
        await using var stale = await world.OpenAsync();
        await MergeAsync(world);

        await CollectAsync(world, TimeSpan.Zero);

        Assert.Contains(stale.Head.Segments, segment => CopiesOf(world, stale.Blobs.Keys.Segment(BlobHash.Of(segment.Sha256))) == 0);
        await Assert.ThrowsAsync<QuorumUnavailableException>(() => world.DriveAsync(stale.ReplayAsync(stale.Head.Sequence, Stop)));
        await Assert.ThrowsAsync<QuorumUnavailableException>(() => world.DriveAsync(stale.AggregateAsync(0, DateTimeOffset.MinValue, 0, static (count, _) => count + 1, Stop)));
    });

    [Fact]
    public Task Writer_whose_tail_is_full_and_whose_segments_were_collected_learns_that_it_is_behind() => RunAsync(async world =>
    {
        await FoldUntilTheNextFoldMergesAsync(world);
        world.Options.TailSoftLimit = 1 << 20;
        await using (var ledger = await world.CreateAsync())
            await world.FillAsync(ledger, 3, 10_000);
        await using var stale = await world.OpenAsync();
        var segment = stale.Blobs.Keys.Segment(BlobHash.Of(stale.Head.Segments[^1].Sha256));
        await MergeAsync(world);

        await CollectAsync(world, TimeSpan.Zero);
        Assert.Equal(0, CopiesOf(world, segment));

        // So long that it does not fit beside the tail: since that can never be folded, it would be refused as unavailable for ever.
        await Assert.ThrowsAsync<FencedException>(() => world.DriveAsync(world.AppendAsync(stale, new string('l', 40_000))));
        Assert.True(stale.IsDropped);
    });

    private static Task RunAsync(Func<LedgerWorld, Task> test) => GrainScheduler.RunAsync(async () =>
    {
        var world = new LedgerWorld(seed: 41);
        await using (var ledger = await world.CreateAsync())
        {
            await world.FillAsync(ledger, 40, 400);
            await ledger.FlushAsync(TimeSpan.FromMinutes(1));
        }

        await test(world);
    });

    // Segments that no snapshot covers are merged once 24 small ones have gathered.
    private static async Task FoldUntilTheNextFoldMergesAsync(LedgerWorld world)
    {
        (world.Options.TailSoftLimit, world.Options.MinimumReplayLength) = (1, 1 << 20);
        await using var ledger = await world.CreateAsync();
        while (ledger.Head.Segments.Count < SegmentMerge.SmallFanIn - 1)
        {
            await world.AppendAsync(ledger, "small");
            await ledger.FlushAsync(TimeSpan.FromMinutes(1));
        }
    }

    private static async Task MergeAsync(LedgerWorld world)
    {
        world.Options.TailSoftLimit = 1;
        await using var ledger = await world.CreateAsync();
        await world.AppendAsync(ledger, "is merged");
        await ledger.FlushAsync(TimeSpan.FromMinutes(1));
        await world.AppendAsync(ledger, "names what was merged");
    }

    private static Task<CollectedGarbage?> CollectNamingNothingAsync(LedgerWorld world) =>
        world.DriveAsync(new GarbageCollector<TallyState>(world.Settings, LedgerWorld.Id).RunAsync(
            _ => Task.FromResult<IReadOnlySet<BlobKey>>(new HashSet<BlobKey>()), TimeSpan.Zero, Stop));

    private static Task UploadAsync(LedgerWorld world) =>
        new ImmutableBlobs(world.Cluster.Regions, world.Options, world.Cluster.Time, world.Settings.Logger).WriteAsync(PhotoKey, Photo, Stop);

    private static Task<Entry> NamePhotoAsync(LedgerWorld world, Ledger<TallyState> ledger, long? condemnationsSeen = null) => ledger.AppendAsync(
        new EntryDraft(world.Cluster.Time.GetUtcNow(), "phone", world.Cluster.Ids.NextId(), System.Text.Encoding.UTF8.GetBytes(PhotoHash.ToString()))
        {
            CondemnationsSeen = condemnationsSeen ?? ledger.Head.Condemnations,
        },
        Stop);

    // The writer's quorum includes the copy that region 1 kept.
    private static async Task AssertSafeToNameAsync(LedgerWorld world, List<Func<Task>> held)
    {
        world.Cluster.Lose(2);
        await UploadAsync(world);
        await using (var ledger = await world.OpenAsync())
            await NamePhotoAsync(world, ledger);
        world.Cluster.Heal(2);
        foreach (var deletion in held)
            await deletion();
        Assert.Equal(2, CopiesOf(world, PhotoKey));
    }

    private static int CopiesOf(LedgerWorld world, BlobKey key) => world.Cluster.Stores.Count(store => store.Peek(key) is not null);

    private static List<HookedRegionStore?> HoldDeletions(LedgerWorld world, out List<Func<Task>> held)
    {
        var list = held = [];
        return [.. world.Cluster.Faults.Select(store => new HookedRegionStore(store, deletion => list.Add(deletion)))];
    }

    private static async Task<CollectedGarbage?> CollectAsync(
        LedgerWorld world, TimeSpan grace, List<HookedRegionStore?>? hooks = null, Func<Task>? whileItLooks = null, Func<Task>? beforeItLooks = null,
        bool keepsContent = true)
    {
        var settings = world.Settings;
        if (hooks is not null)
            settings = settings with { Regions = HookedRegionStore.Wrap(world.Cluster.Regions, hooks) };
        return await world.DriveAsync(new GarbageCollector<TallyState>(settings, LedgerWorld.Id).RunAsync(
            async token =>
            {
                await (beforeItLooks?.Invoke() ?? Task.CompletedTask);
                var findings = new VerificationFindings();
                var replicas = new ReplicaVerification(settings, findings);
                var ledger = new LedgerVerification<TallyState>(LedgerWorld.Id, findings, replicas);
                var state = await ledger.RunAsync(token);
                Assert.False(replicas.HasLost);
                var named = replicas.Named.ToHashSet();
                named.UnionWith(state!.Contents.Where(content => keepsContent && BlobHash.TryParse(content, out _)).Select(content =>
                    new BlobKey($"{LedgerKeys.ContentPrefix}{LedgerWorld.Id.Value}/{content}")));
                if (whileItLooks is not null)
                    await whileItLooks();
                return named;
            },
            grace,
            Stop));
    }
}
