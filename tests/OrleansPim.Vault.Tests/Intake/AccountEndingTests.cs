using System.Collections.Concurrent;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Accounts;
using OrleansPim.Grains.Ledger;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.Subscribers;
using OrleansPim.Tests.Replication.Repair;
using OrleansPim.Tests.Vault.Restoring;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Intake;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Pruning;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Intake;

/// <summary>Goal: an account that was deleted for good ends in the vault as well, and no other one does. Method: a real ledger, months on the fake clock, and a pruner.</summary>
public sealed class AccountEndingTests : IDisposable
{
    private readonly VaultSample _vault = new();
    private readonly VaultedSubscriber _ann;
    private readonly AccountRemoval _removal;

    public AccountEndingTests()
    {
        _ann = new VaultedSubscriber(new SimulatedCluster(3, seed: 91), _vault.Store);
        _removal = new AccountRemoval(_ann.World.Ledger, _ann.World.Changes, _ann.World.HistoryRestore);
        _ann.World.WritesIfDeleted = true;
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private TestClock Time => _ann.World.Cluster.Time;

    public void Dispose() => _vault.Dispose();

    [Fact]
    public Task Deletion_that_is_old_when_it_reaches_the_vault_waits_for_the_whole_grace_there() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.World.ProvisionAsync();
        await _ann.ChangeAsync("bob");
        await _ann.KeepAsync();
        await _removal.DeleteAsync(Caller.Service, Stop);
        Time.Advance(TimeSpan.FromDays(100));

        await PassAsync(days: 35);
        Assert.False((await _vault.ReadIndexAsync()).Subscribers["ann"].IsEnded);

        await PassAsync(days: 7);
        Assert.True((await _vault.ReadIndexAsync()).Subscribers["ann"].IsEnded);
    });

    [Fact]
    public Task What_a_deleted_account_had_can_be_read_for_thirty_days_and_never_again_after_seventy() => GrainScheduler.RunAsync(async () =>
    {
        var (pack, piece) = await LiveAndDeleteAsync();
        await PassAsync(days: 28);
        Assert.NotEmpty((await _vault.ReadIndexAsync()).Subscribers["ann"].Pieces);

        await PassAsync(days: 7);
        var ended = (await _vault.ReadIndexAsync()).Subscribers["ann"];
        Assert.True(ended.IsEnded);
        Assert.Empty(ended.Pieces);
        Assert.Empty(ended.Content);

        await PassAsync(days: 35);
        var result = await new VaultPruner(_vault.Store, Time, TimeSpan.FromDays(366)).RunAsync(isDryRun: false, Stop);

        Assert.Contains("key files were deleted, with 1 keys of permanently deleted accounts.", PruningText.Describe(result, false), StringComparison.Ordinal);
        Assert.Null(await new KeyRing(_vault.Store).FindAsync("ann", piece.Key!, Stop));
        await Assert.ThrowsAsync<DamagedPackException>(() => new PackReader(_vault.Store).ReadAsync(pack, piece, Stop));

        // Nothing of it comes back with everybody else, and nobody misses it.
        Assert.Empty(await _ann.KeepAsync());
        var index = await _vault.ReadIndexAsync();
        Assert.Empty(index.Damaged);
        Assert.Empty(index.Subscribers["ann"].Pieces);
    });

    [Fact]
    public Task An_account_that_came_back_in_time_keeps_everything() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAndDeleteAsync();
        await PassAsync(days: 21);
        await _removal.ReturnAsync(Stop);
        await PassAsync(days: 70);
        await new VaultPruner(_vault.Store, Time, TimeSpan.FromDays(366)).RunAsync(isDryRun: false, Stop);

        var kept = await VaultReplay.RunAsync(_vault.Store, "ann");

        Assert.Equal(VaultedSubscriber.ContentsOf(await _ann.ReadAsync()), VaultedSubscriber.ContentsOf(kept));
        Assert.Equal(2, kept.ItemCount);
    });

    /// <summary>As if its deletion had been undone by hand, long after.</summary>
    [Fact]
    public Task What_is_written_into_an_account_that_had_ended_is_kept_from_then_on() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAndDeleteAsync();
        await PassAsync(days: 42);
        Assert.True((await _vault.ReadIndexAsync()).Subscribers["ann"].IsEnded);

        await _ann.ChangeAsync("eve");
        await _ann.KeepAsync();

        Assert.Equal(VaultedSubscriber.ContentsOf(await _ann.ReadAsync()), VaultedSubscriber.ContentsOf(await VaultReplay.RunAsync(_vault.Store, "ann")));
    });

    /// <summary>Lifetime 109145: garbage collection has not erased the account yet, so its ledger can still change.</summary>
    [Fact]
    public Task A_change_of_an_ended_account_without_items_gets_no_new_key() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAndDeleteAsync();
        await PassAsync(days: 42);
        await ChangeNumberAsync();

        Assert.Empty(await _ann.KeepAsync());

        var history = (await _vault.ReadIndexAsync()).Subscribers["ann"];
        var keys = await _vault.OpenKeysAsync();
        Assert.True(history.IsEnded);
        Assert.Empty(keys.IdsOf("ann").Except(history.EndedKeys));
    });

    [Fact]
    public Task A_new_life_that_is_deleted_before_its_first_backup_is_backed_up() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAndDeleteAsync();
        await PassAsync(days: 42);
        var ann = RestoreAsOlderVersion();
        await ann.World.ProvisionAsync();
        await ann.ChangeAsync("eve");
        ann.World.Cluster.Time.Advance(TimeSpan.FromDays(43));
        await new AccountRemoval(ann.World.Ledger, ann.World.Changes, ann.World.HistoryRestore).DeleteAsync(Caller.Service, Stop);

        Assert.Empty(await ann.KeepAsync());

        Assert.False((await _vault.ReadIndexAsync()).Subscribers["ann"].IsEnded);
    });

    [Fact]
    public Task Erased_id_stays_reserved_after_a_restore_of_everybody_and_is_no_fork() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAndDeleteAsync();
        await PassAsync(days: 42);
        var restored = await new RestoredRegions(_vault.Store).RunAsync();

        Assert.False((await restored.World.ProvisionAsync()).Created);
        Assert.Empty(await restored.KeepAsync());
    });

    [Fact]
    public Task Who_is_made_anew_after_a_restore_of_everybody_is_no_fork() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAndDeleteAsync();
        await PassAsync(days: 42);
        var restored = RestoreAsOlderVersion();
        await restored.World.ProvisionAsync();
        await restored.ChangeAsync("eve");

        Assert.Empty(await restored.KeepAsync());
        await restored.ChangeAsync("joe");
        Assert.Empty(await restored.KeepAsync());

        var kept = await VaultReplay.RunAsync(_vault.Store, "ann");
        Assert.Equal(VaultedSubscriber.ContentsOf(await restored.ReadAsync()), VaultedSubscriber.ContentsOf(kept));
        Assert.Equal(2, kept.ItemCount);
    });

    [Fact]
    public Task A_rehearsal_misses_nothing_of_an_account_that_has_ended() => GrainScheduler.RunAsync(async () =>
    {
        var kept = new KeptVault(_ann, _vault);
        await LiveAndDeleteAsync();
        for (var week = 0; week < 7; week++)
        {
            Time.Advance(TimeSpan.FromDays(7));
            await kept.RunAsync();
            Assert.Empty((await kept.AskAsync(writer => writer.RehearseAsync(TimeSpan.FromMinutes(5), Stop))).Differing);
        }

        Assert.True((await _vault.ReadIndexAsync()).Subscribers["ann"].IsEnded);
    });

    /// <summary>As after a backup that could read neither the history nor its end.</summary>
    [Theory, InlineData("unchanged"), InlineData("renumbered"), InlineData("erased")]
    public Task History_that_is_backed_up_again_after_the_end_is_ended_again(string account) => GrainScheduler.RunAsync(async () =>
    {
        await LiveAndDeleteAsync();
        await PassAsync(days: 42);
        var (index, keys) = (await _vault.ReadIndexAsync(), await _vault.OpenKeysAsync());
        keys.Forget(index.EndedKeys);
        var again = new PackWriter(_vault.Store, VaultSample.Deployment, index.Newest, keys);
        again.Add(new LedgerId("ann"), PieceKind.Entries, VaultSample.NewEntries("ann", 2));
        var key = (await again.WriteAsync(Time.GetUtcNow(), Stop)).Footer.Pieces[0].Key;
        if (account != "unchanged")
        {
            await (account == "erased" ? EraseAsync() : ChangeNumberAsync());
            await PassAsync(days: 7);
        }

        await _ann.KeepAsync();

        var history = (await _vault.ReadIndexAsync()).Subscribers["ann"];
        Assert.Contains(key, history.EndedKeys);
        Assert.Empty(history.Others);
    });

    /// <summary>Eve has data after her end, and no ledger, as after a full restore. Ann was once deleted, so the weekly check replays her ledger.</summary>
    [Fact]
    public Task An_account_that_cannot_be_ended_again_does_not_make_each_backup_check_the_others() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAndDeleteAsync();
        await _removal.ReturnAsync(Stop);
        await PassAsync(days: 42);
        var pack = new PackWriter(_vault.Store, VaultSample.Deployment, (await _vault.ReadIndexAsync()).Newest, await _vault.OpenKeysAsync());
        var (entries, cluster, reads) = (VaultSample.NewEntries("eve", 2), _ann.World.Cluster, new ConcurrentQueue<BlobKey>());
        pack.End(new LedgerId("eve"), entries[^1].Chain, key: null);
        pack.Add(new LedgerId("eve"), PieceKind.Entries, entries);
        await pack.WriteAsync(Time.GetUtcNow(), Stop);
        var regions = cluster.NewProcess(cluster.NewSeals(), index => new HookedRegionStore(cluster.Stores[index]) { AfterRead = reads.Enqueue });
        await using var writer = await VaultWriter.OpenAsync(new SubscriberWorld(cluster, regions).Ledger.Settings, _vault.Store, VaultSample.Deployment, Stop);
        await writer.RunAsync(new Dictionary<string, byte[]>(), Stop);
        reads.Clear();

        await writer.RunAsync(new Dictionary<string, byte[]>(), Stop);

        Assert.DoesNotContain(new BlobKey($"{LedgerKeys.HeadPrefix}ann"), reads);
    });

    [Fact]
    public void Content_that_is_encrypted_with_an_ended_key_does_not_count_as_backed_up()
    {
        var (tip, chunk) = (new VaultTips().Of(new LedgerId("ann")), BlobHash.Of("photo"u8));
        tip.Add(new PackPiece("ann", PieceKind.Ended, BlobHash.Of([]), 0, 0) { Key = "old" }, VaultSample.Noon, []);

        tip.Add(new PackPiece("ann", PieceKind.Content, chunk, 0, 5) { Key = "old" }, VaultSample.Noon, []);

        Assert.Empty(tip.ReadChunks());
    }

    /// <summary>The second key stands for one that another process has ended, in a pack that this process has not seen.</summary>
    [Fact]
    public Task A_new_life_uses_none_of_the_earlier_keys() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAndDeleteAsync();
        await PassAsync(days: 42);
        var keys = await _vault.OpenKeysAsync();
        keys.AddNew("ann");
        await keys.SaveAsync(Time.GetUtcNow(), Stop);
        var earlier = keys.IdsOf("ann");
        await _ann.ChangeAsync("eve");

        await _ann.KeepAsync();

        Assert.DoesNotContain(Assert.Single((await _vault.ReadIndexAsync()).Subscribers["ann"].Pieces).Piece.Key, earlier);
    });

    /// <summary>While the pack with the end is unreadable, the new life looks like a fork of the old one.</summary>
    [Fact]
    public Task A_new_life_that_is_accepted_as_a_fork_outlives_the_erasure_of_the_old_key() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAndDeleteAsync();
        await PassAsync(days: 35);
        var (end, before) = ((await _vault.ReadIndexAsync()).Newest!.Name.Path, Time.GetUtcNow());
        var ann = RestoreAsOlderVersion();
        var clock = ann.World.Cluster.Time;
        clock.Advance(before.AddDays(1) - clock.GetUtcNow());
        await ann.World.ProvisionAsync();
        await ann.ChangeAsync("eve");
        await ann.PutPhotoAsync();
        var store = new WatchedVault(_vault.Store) { IsUnreadable = name => name == end };
        await using (var writer = await VaultWriter.OpenAsync(ann.World.Ledger.Settings, store, VaultSample.Deployment, Stop))
        {
            await writer.RunAsync(new Dictionary<string, byte[]>(), Stop);
            Assert.True(await writer.AcceptAsync(new LedgerId("ann"), "added again", Stop));
        }

        for (var week = 0; week < 8; week++)
        {
            clock.Advance(TimeSpan.FromDays(7));
            Assert.Empty(await ann.KeepAsync());
        }

        await new VaultPruner(_vault.Store, clock, TimeSpan.FromDays(366)).RunAsync(isDryRun: false, Stop);

        var regions = new RestoredRegions(_vault.Store);
        var restored = await regions.RunAsync();
        Assert.True(regions.Lacks.Count == 0, string.Join(' ', regions.Lacks));
        Assert.Equal(await ann.ReadContentsAsync(), await restored.ReadContentsAsync());
    });

    /// <summary>Seed 2003220007: the backup cannot see the end, and the restore can.</summary>
    [Fact]
    public Task A_new_life_that_is_accepted_as_a_fork_relies_on_no_photo_of_the_ended_account() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAndDeleteAsync();
        await PassAsync(days: 35);
        var end = (await _vault.ReadIndexAsync()).Newest!.Name.Path;
        var ann = RestoreAsOlderVersion();
        var clock = ann.World.Cluster.Time;
        clock.Advance(Time.GetUtcNow().AddDays(1) - clock.GetUtcNow());
        await ann.World.ProvisionAsync();
        var store = new WatchedVault(_vault.Store) { IsUnreadable = name => name == end };
        await using var writer = await VaultWriter.OpenAsync(ann.World.Ledger.Settings, store, VaultSample.Deployment, Stop);
        await writer.RunAsync(new Dictionary<string, byte[]>(), Stop);
        Assert.True(await writer.AcceptAsync(new LedgerId("ann"), "added again", Stop));

        await ann.PutPhotoAsync();
        await writer.RunAsync(new Dictionary<string, byte[]>(), Stop);

        var regions = new RestoredRegions(_vault.Store);
        var restored = await regions.RunAsync();
        Assert.True(regions.Lacks.Count == 0, string.Join(' ', regions.Lacks));
        Assert.Equal(await ann.ReadContentsAsync(), await restored.ReadContentsAsync());
    });

    [Fact]
    public Task A_new_life_that_cannot_be_read_does_not_get_another_key_in_each_run() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAndDeleteAsync();
        await PassAsync(days: 42);
        var cluster = _ann.World.Cluster;
        await _ann.ChangeManyTimesAsync(100);
        await cluster.DriveAsync(_ann.World.Ledger.FinishAsync(TimeSpan.FromMinutes(1)));
        foreach (var blob in (await _ann.World.Ledger.TryOpenEvenIfDeletedAsync(Caller.Service, Stop))!.Head.DirectNames())
        {
            for (var region = 0; region < cluster.Stores.Count; region++)
                cluster.Delete(region, blob.Value);
        }

        await using var writer = await VaultWriter.OpenAsync(_ann.World.Ledger.Settings, _vault.Store, VaultSample.Deployment, Stop);
        for (var run = 0; run < 5; run++)
        {
            Time.Advance(TimeSpan.FromDays(7));
            Assert.False((await cluster.DriveAsync(writer.RunAsync(new Dictionary<string, byte[]>(), Stop))).IsComplete);
        }

        var keys = await _vault.OpenKeysAsync();
        Assert.InRange(keys.IdsOf("ann").Except(writer.Index.Tips.EndedKeys).Count(), 0, 1);
    });

    [Fact]
    public Task A_new_life_whose_photo_is_damaged_does_not_get_another_key_in_each_run() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAndDeleteAsync();
        await PassAsync(days: 42);
        var cluster = _ann.World.Cluster;
        await _ann.PutPhotoAsync();
        await cluster.DriveAsync(_ann.World.Ledger.FinishAsync(TimeSpan.FromMinutes(1)));
        var photo = _ann.World.Ledger.Blobs.Keys.Content((await _ann.ReadAsync()).Chunks().Single());
        foreach (var region in cluster.Stores)
            region.Damage(photo, bytes => bytes[..^1]);

        await using var writer = await VaultWriter.OpenAsync(_ann.World.Ledger.Settings, _vault.Store, VaultSample.Deployment, Stop);
        for (var run = 0; run < 5; run++)
        {
            Time.Advance(TimeSpan.FromDays(7));
            Assert.False((await cluster.DriveAsync(writer.RunAsync(new Dictionary<string, byte[]>(), Stop))).IsComplete);
        }

        var keys = await _vault.OpenKeysAsync();
        Assert.InRange(keys.IdsOf("ann").Except(writer.Index.Tips.EndedKeys).Count(), 0, 1);
    });

    /// <summary>A process that had not seen the end backed up a photo with the old key. The new life does not have that photo.</summary>
    [Fact]
    public Task A_restore_does_not_miss_content_whose_key_was_erased() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAndDeleteAsync();
        var stale = await _vault.OpenKeysAsync();
        await PassAsync(days: 42);
        var pack = new PackWriter(_vault.Store, VaultSample.Deployment, (await _vault.ReadIndexAsync()).Newest, stale);
        pack.Add(new LedgerId("ann"), "photo"u8.ToArray());
        await pack.WriteAsync(Time.GetUtcNow(), Stop);
        await PassAsync(days: 7);
        await _ann.ChangeAsync("eve");
        await PassAsync(days: 42);
        await new VaultPruner(_vault.Store, Time, TimeSpan.FromDays(366)).RunAsync(isDryRun: false, Stop);

        var regions = new RestoredRegions(_vault.Store);
        await regions.RunAsync();

        Assert.True(regions.Lacks.Count == 0, string.Join(' ', regions.Lacks));
    });

    /// <summary>The packs alone would bring back the deleted account, with the history that was to be erased.</summary>
    [Fact]
    public Task An_account_stays_erased_if_only_a_run_still_has_its_end() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAndDeleteAsync();
        await PassAsync(days: 42);
        await new RunMerger(_vault.Store, ScratchSpace.In(), Time).RunAsync(Stop);
        var end = (await _vault.ReadIndexAsync()).Packs.Single(pack => pack.Footer.Pieces is [{ Kind: PieceKind.Ended }]);
        var path = Path.Combine(_vault.Root, end.Name.Path);
        await File.WriteAllBytesAsync(path, new byte[end.Length], Stop);
        Assert.True((await _vault.ReadIndexAsync()).Subscribers["ann"].HasData);

        var regions = new RestoredRegions(_vault.Store);
        var ann = await regions.RunAsync();

        Assert.Null(await regions.Cluster.DriveAsync(ann.World.Ledger.TryOpenAsync(Caller.Service, Stop).AsTask()));
        Assert.Empty(regions.Lacks);
    });

    /// <summary>An account with one ended key counts as ended, so after a crash between two packs its other key would never be erased.</summary>
    [Fact]
    public Task All_keys_of_an_account_end_in_one_pack() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAndDeleteAsync();
        Time.Advance(TimeSpan.FromDays(42));
        var index = await VaultIndex.ReadAsync(_vault.Store, [], new IndexScope { Tips = new VaultTips() }, Stop);
        var keys = await _vault.OpenKeysAsync();
        keys.AddNew("ann");
        var written = new List<Pack>();
        var sink = new PackSink(_vault.Store, index, keys, Time, written.Add);
        var other = new LedgerId("bob");
        for (var piece = 1; piece < PackWriter.MaximumPieces; piece++)
            await sink.AddAsync(pack => pack.End(other, index.Tips.Of(other).Tip, key: null), Stop);

        await _ann.World.Cluster.DriveAsync(new AccountEnding(_ann.World.Ledger.Settings, index.Tips, keys, sink).RunAsync(onlyRepeated: false, Stop));

        Assert.Equal(2, Assert.Single(written).Footer.Pieces.Count(piece => piece.Subscriber == "ann"));
    });

    private async Task<(Pack Pack, PackPiece Piece)> LiveAndDeleteAsync()
    {
        await _ann.World.ProvisionAsync();
        await _ann.ChangeAsync("bob");
        await _ann.PutPhotoAsync();
        await _ann.KeepAsync();
        var pack = (await _vault.ReadIndexAsync()).Packs[0];
        await _removal.DeleteAsync(Caller.Service, Stop);
        await _ann.KeepAsync();
        return (pack, pack.Footer.Pieces[0]);
    }

    private async Task EraseAsync()
    {
        _ann.World.Ledger.Settings.Regions.Learn(Features.ErasedAccounts);
        var erasure = new AccountErasure(_ann.World.Ledger, _ann.World.Changes);
        Assert.Equal(1, await erasure.RunAsync(new RequestId(_ann.World.Cluster.Ids.NextId()), Stop));
    }

    private Task<int> ChangeNumberAsync() => _ann.World.Changes.RunAsync(
        Caller.Service,
        new RequestId(_ann.World.Cluster.Ids.NextId()),
        DeviceId.Administration,
        (state, time) => NumberDecider.Decide(state, new SetNumber("4917120", FormerHolder: null), time),
        Stop);

    // Versions up to 0.6.0 restored nothing of an ended account, so its id could be used again.
    private VaultedSubscriber RestoreAsOlderVersion() => new(new RestoredRegions(_vault.Store).Cluster, _vault.Store);

    private async Task PassAsync(int days)
    {
        for (var week = 0; week < days / 7; week++)
        {
            Time.Advance(TimeSpan.FromDays(7));
            await _ann.KeepAsync();
        }
    }
}
