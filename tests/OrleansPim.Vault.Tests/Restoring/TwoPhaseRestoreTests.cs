using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.Tests.Grains.State;
using OrleansPim.Tests.Grains.Subscribers;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Pruning;
using OrleansPim.Vault.Restoring;
using OrleansPim.Vault.Sorted;

namespace OrleansPim.Tests.Vault.Restoring;

/// <summary>Goal: phones sync after the first phase, and nothing pending looks absent. Method: silos between the phases and beside shards.</summary>
public sealed class TwoPhaseRestoreTests : IDisposable
{
    private readonly AgedVault _aged = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _aged.Dispose();

    [Fact]
    public Task After_the_first_phase_a_poll_is_answered_from_the_summary_and_history_and_photos_are_unavailable() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        var before = await _aged.Ann.ReadAsync();
        var photo = new ChunkId(before.Chunks().Single().ToString());
        RestoredRegions? regions = null;
        regions = new RestoredRegions(_aged.Vault.Store) { Served = MeetAsync };

        var restored = await regions.RunAsync();

        await _aged.AssertRestoredAsync(regions);
        Assert.NotNull(await new ContentChunks(restored.World.Ledger.Blobs).ReadAsync(photo, Stop));

        async Task MeetAsync(CancellationToken stop)
        {
            var silo = regions!.NewSilo();
            var settings = silo.World.Ledger.Settings;
            Assert.True((await silo.World.Ledger.ReadSummaryAsync(Caller.Service, ReadConsistency.Bounded, stop)).IsSummary);
            var state = await silo.World.Ledger.CheckMarkAsync(Caller.Service, new LedgerSighting(before.Epoch, before.Sequence), SubscriberWorld.Device, stop);
            Assert.Equal(VaultedSubscriber.ContentsOf(before), VaultedSubscriber.ContentsOf(state));

            await Assert.ThrowsAsync<QuorumUnavailableException>(() => new ContentChunks(silo.World.Ledger.Blobs).ReadAsync(photo, stop));
            await Assert.ThrowsAsync<QuorumUnavailableException>(() => AgedVault.ReadHistoryAsync(silo));
            await Assert.ThrowsAsync<UnavailableException>(() => new SubscriberGarbage(settings).CollectAsync(SubscriberId.Parse("ann"), TimeSpan.Zero, stop));
            await Assert.ThrowsAsync<UnavailableException>(() => new SubscriberVerification(settings).RunAsync(SubscriberId.Parse("ann"), stop));
            Assert.Equal(["ann"], settings.Regions.WaitingForContent.Take());
            Assert.Empty(await regions.NewSilo().KeepAsync());
        }
    });

    /// <summary>There are so many that the ledger writes snapshots, and indexes on top of the placeholder.</summary>
    [Fact]
    public Task Changes_between_the_phases_stay_and_follow_the_restored_history() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        IReadOnlyList<string> changed = [];
        RestoredRegions? regions = null;
        regions = new RestoredRegions(_aged.Vault.Store)
        {
            Served = async _ =>
            {
                var silo = regions!.NewSilo();
                await silo.ChangeManyTimesAsync(1_500);
                changed = await silo.ReadContentsAsync();
            },
        };

        var restored = await regions.RunAsync();

        var (lost, history) = (await AgedVault.ReadHistoryAsync(_aged.Ann), await AgedVault.ReadHistoryAsync(restored));
        Assert.Equal(changed, await restored.ReadContentsAsync());
        Assert.Equal(lost, history.Take(lost.Count));
        Assert.Equal(lost.Count + 1 + 1_500, history.Count);
        await restored.AssertWholeAsync();
    });

    /// <summary>Seed 2000001802. The history begins with the state of the base, and the changes make the ledger drop that snapshot.</summary>
    [Fact]
    public Task A_history_that_begins_with_the_base_stays_when_the_ledger_drops_that_snapshot_between_the_phases() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        var beginning = (await _aged.Ann.ReadAsync()).Sequence;
        _aged.Cluster.Time.Advance(TimeSpan.FromDays(400));
        await _aged.Subscribers["bob"].ChangeAsync("later");
        await _aged.Kept.RunAsync();
        await _aged.PruneAsync();
        _aged.Cluster.Time.Advance(TimeSpan.FromDays(30));
        await _aged.Subscribers["bob"].ChangeAsync("last");
        await _aged.Kept.RunAsync();
        await _aged.MergeAsync();
        await _aged.RehearseAsync();
        RestoredRegions? regions = null;
        regions = new RestoredRegions(_aged.Vault.Store) { Served = ChangeAsync };

        var restored = await regions.RunAsync();

        Assert.Equal(beginning, (await ReadHeadAsync(restored)).Beginning?.Sequence);
        Assert.Empty(regions.Lacks);
        await restored.AssertWholeAsync();

        async Task ChangeAsync(CancellationToken stop)
        {
            var silo = regions!.NewSilo();
            Assert.Null((await ReadHeadAsync(silo)).Beginning);
            for (var round = 0; (await ReadHeadAsync(silo)).Snapshots[0].Sequence == beginning; round++)
            {
                Assert.InRange(round, 0, 20);
                await silo.ChangeManyTimesAsync(150);
                regions.Cluster.Time.Advance(TimeSpan.FromDays(60));
            }
        }

        static async Task<LedgerHead> ReadHeadAsync(VaultedSubscriber silo) =>
            (await silo.World.Cluster.DriveAsync(silo.World.Ledger.OpenFreshAsync(Caller.Service, ReadConsistency.Linearizable, Stop).AsTask())).Head;
    });

    /// <summary>Seed 2000001594. The rival stands for another restoring process that is killed after its promise.</summary>
    [Fact]
    public Task A_head_is_restored_although_a_rival_fences_its_writer_and_never_writes() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        var regions = new RestoredRegions(_aged.Vault.Store);
        var cluster = regions.Cluster;
        foreach (var region in cluster.Faults)
            region.Latency = TimeSpan.FromMilliseconds(20);
        await using var rival = cluster.NewRegister("heads/ann", cluster.NewProcess(cluster.Seals, region => cluster.Stores[region]));

        var running = regions.RunAsync();
        while (Enumerable.Range(0, 3).Any(region => cluster.RecordAt(region, "heads/ann") is null) && !running.IsCompleted)
            await Task.Yield();
        Assert.Null(await rival.AcquireAsync(Stop));
        foreach (var region in cluster.Faults)
            region.Latency = TimeSpan.Zero;
        await running;

        await _aged.AssertRestoredAsync(regions);
    });

    [Fact]
    public Task A_long_contact_is_restored_in_the_first_phase() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        var body = new byte[100_000];
        var chunk = await _aged.Cluster.DriveAsync(new ContentChunks(_aged.Ann.World.Ledger.Blobs).WriteAsync(body, condemnationsSeen: 0, Stop));
        var content = new ContentReference { Sha256 = chunk.Value, Length = body.Length, Chunks = [chunk] };
        Assert.True((await _aged.Cluster.DriveAsync(_aged.Ann.World.ChangeAsync(StateWorld.NewContact("long") with { Body = null, Content = content }))).IsCommitted);
        await _aged.Kept.RunAsync();
        byte[]? read = null;
        RestoredRegions? regions = null;
        regions = new RestoredRegions(_aged.Vault.Store)
        {
            Served = async stop => read = await new ContentChunks(regions!.NewSilo().World.Ledger.Blobs).ReadAsync(chunk, stop),
        };

        await regions.RunAsync();

        Assert.Equal(body, read);
    });

    /// <summary>A pruning dates all its packs at its start, so the base hides the new copy and names the deleted one.</summary>
    [Fact]
    public Task A_long_contact_is_restored_in_the_first_phase_although_its_base_was_written_during_a_pruning() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        var body = new byte[100_000];
        var chunk = await _aged.Cluster.DriveAsync(new ContentChunks(_aged.Ann.World.Ledger.Blobs).WriteAsync(body, condemnationsSeen: 0, Stop));
        var content = new ContentReference { Sha256 = chunk.Value, Length = body.Length, Chunks = [chunk] };
        await _aged.Cluster.DriveAsync(_aged.Ann.World.ChangeAsync(StateWorld.NewContact("long") with { Body = null, Content = content }));
        await _aged.Kept.RunAsync();
        var old = _aged.FilesIn(PackName.Folder)[^2];
        _aged.Cluster.Time.Advance(TimeSpan.FromDays(420));
        await _aged.PassAsync(days: 21);
        await _aged.MergeAsync();
        Task? writing = null;
        var store = new WatchedVault(_aged.Vault.Store)
        {
            BeforeRead = name => Path.GetFileName(name) == Path.GetFileName(old) ? writing ??= WriteBaseAsync() : Task.CompletedTask,
        };
        await new VaultPruner(store, _aged.Cluster.Time, TimeSpan.FromDays(366)).RunAsync(isDryRun: false, Stop);
        Assert.NotNull(writing);
        Assert.False(File.Exists(old));
        byte[]? read = null;
        RestoredRegions? regions = null;
        regions = new RestoredRegions(_aged.Vault.Store)
        {
            Served = async stop => read = await new ContentChunks(regions!.NewSilo().World.Ledger.Blobs).ReadAsync(chunk, stop),
        };

        await regions.RunAsync();

        Assert.Equal(body, read);
        Assert.Empty(regions.Lacks);

        async Task WriteBaseAsync()
        {
            await _aged.PassAsync(days: 1);
            Assert.Empty((await _aged.RehearseAsync()).Differing);
        }
    });

    [Fact]
    public Task The_subscribers_of_a_shard_that_did_not_run_are_on_hold_and_another_count_of_shards_finishes() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        var regions = new RestoredRegions(_aged.Vault.Store);

        await regions.RunAsync(IdRange.Shard(0, 2));

        var (bob, stranger) = (regions.NewSilo("bob").World, regions.NewSilo("stranger").World);
        Assert.Equal([1], regions.Board.State.FindUnfinished(RestorePhase.Current, shards: 2));
        Assert.Equal(await _aged.Ann.ReadContentsAsync(), await regions.NewSilo().ReadContentsAsync());
        await Assert.ThrowsAsync<UnavailableException>(() => bob.Ledger.ReadAsync(Caller.Service, ReadConsistency.Bounded, Stop).AsTask());
        await Assert.ThrowsAsync<UnavailableException>(bob.ProvisionAsync);
        await Assert.ThrowsAsync<UnavailableException>(stranger.ProvisionAsync);
        Assert.Equal(["bob"], bob.Ledger.Settings.Regions.Waiting.Take());

        foreach (var shard in (int[])[2, 0, 1])
            await regions.RunAsync(IdRange.Shard(shard, 3));

        Assert.Equal((true, 3), (regions.Board.State.IsComplete(), regions.Board.State.CountAll()));
        await _aged.AssertRestoredAsync(regions);
        stranger.Ledger.Settings.Regions.Learn(latest: null);
        regions.Cluster.Time.Advance(2 * Hold.RecheckInterval);
        Assert.True((await stranger.ProvisionAsync()).Created);
        Assert.Null(stranger.Ledger.Hold);
    });

    [Fact]
    public Task A_subscriber_whose_phone_waits_is_restored_before_its_turn() => GrainScheduler.RunAsync(async () =>
    {
        List<string> ids = [.. Enumerable.Range(0, 300).Select(index => $"user-{index}").OrderBy(IdRange.PositionOf)];
        await _aged.Cluster.DriveAsync(_aged.Ann.World.ProvisionAsync());
        var (state, pack) = (await _aged.Ann.ReadAsync(), new PackWriter(_aged.Vault.Store, VaultSample.Deployment, previous: null));
        ids.ForEach(id => pack.Add(new LedgerId(id), new EntryChain(1, Entry.Origin(new LedgerId(id))), VaultSample.Noon, PackWriter.RecordsOf(state)));
        await _aged.Vault.CreateAsync();
        await pack.WriteAsync(VaultSample.Noon, Stop);
        var regions = new RestoredRegions(_aged.Vault.Store);
        regions.Board.Waiting = [ids[^50], "not an id", "unknown"];
        for (var region = 0; region < 3; region++)
            regions.Cluster.Faults[region].Latency = TimeSpan.FromMilliseconds(20);

        var running = regions.RunAsync();
        while (regions.Cluster.RecordAt(0, $"heads/{ids[^50]}") is null && !running.IsCompleted)
            await Task.Yield();
        var isNeighbourThere = regions.Cluster.RecordAt(0, $"heads/{ids[^51]}") is not null;
        await running;

        Assert.False(isNeighbourThere);
        Assert.Equal(ids.Count, regions.Board.State.CountAll());
    });

    [Fact]
    public Task An_old_pack_that_is_gone_costs_only_the_history_and_is_reported() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        File.Delete(_aged.SecondDaysPack);
        var regions = new RestoredRegions(_aged.Vault.Store);

        var restored = await regions.RunAsync();

        Assert.Equal(await _aged.Ann.ReadContentsAsync(), await restored.ReadContentsAsync());
        Assert.Contains(regions.Lacks, lack => lack.StartsWith("ann is missing the history up to change", StringComparison.Ordinal));
        Assert.Contains("is missing", Assert.Single(regions.Audit!.Gaps), StringComparison.Ordinal);
        Assert.Equal(3, regions.Board.State.CountLacking());
        Assert.True(await regions.GiveUpAsync("ann"));
        await restored.AssertWholeAsync();
    });

    [Fact]
    public Task The_restore_of_one_subscriber_adds_a_history_that_an_abandoned_restore_left_pending() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        var regions = new RestoredRegions(_aged.Vault.Store) { Served = _ => throw new OperationCanceledException() };
        await Assert.ThrowsAsync<OperationCanceledException>(regions.RunAsync);
        var ann = new VaultedSubscriber(regions.Cluster, _aged.Vault.Store);

        await new VaultRestore(ann.World.Ledger, _aged.Vault.Store)
            .RunAsync(await _aged.Vault.ReadHistoryAsync(), default, onlyMissing: true, isDryRun: false, Stop);

        await ann.AssertWholeAsync();
        Assert.Equal(await AgedVault.ReadHistoryAsync(_aged.Ann), (await AgedVault.ReadHistoryAsync(ann)).SkipLast(1));
    });

    [Fact]
    public void Progress_counts_a_range_once_and_estimates_the_rest_from_its_rate()
    {
        var (began, quarter) = (VaultSample.Noon, new RestoredRange(IdRange.Shard(1, 4), Subscribers: 10, Incomplete: 1));

        var state = RestoreState.Empty.Begin(RestorePhase.Current, began).Add(RestorePhase.Current, quarter).Add(RestorePhase.Current, quarter);

        Assert.Equal((10, 1), (state.Current.Subscribers, state.Incomplete));
        Assert.Equal(TimeSpan.FromMinutes(30), state.Current.EstimateRemaining(began.AddMinutes(10)));
        Assert.Equal([0, 2, 3], state.FindUnfinished(RestorePhase.Current, shards: 4));

        var resumed = state.Begin(RestorePhase.Current, began.AddDays(1));
        Assert.Null(resumed.Current.EstimateRemaining(began.AddDays(1)));
        resumed = resumed.Add(RestorePhase.Current, quarter with { Range = IdRange.Shard(2, 4) });
        Assert.Equal(TimeSpan.FromMinutes(20), resumed.Current.EstimateRemaining(began.AddDays(1).AddMinutes(10)));
    }
}
