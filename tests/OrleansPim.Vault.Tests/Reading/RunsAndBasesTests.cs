using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.Tests.Vault.Restoring;
using OrleansPim.Vault.Bases;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Rehearsing;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Reading;

/// <summary>Goal: runs and bases make a restore cheap, and never change its result. Method: real ledgers and the real vault process, over days.</summary>
public sealed class RunsAndBasesTests : IDisposable
{
    private readonly AgedVault _aged = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _aged.Dispose();

    [Fact]
    public async Task The_reads_until_phones_are_served_do_not_grow_with_the_age_of_the_vault()
    {
        using var old = new AgedVault();
        var (young, older) = (await CountAsync(_aged, days: 3), await CountAsync(old, days: 40));

        Assert.Equal(young, older);

        static async Task<int> CountAsync(AgedVault aged, int days)
        {
            var (store, reads) = (new WatchedVault(aged.Vault.Store), 0);
            await GrainScheduler.RunAsync(async () =>
            {
                await aged.LiveAsync(days);
                var regions = new RestoredRegions(store)
                {
                    Served = _ => Task.FromResult(reads = store.Reads.Count(name => name.Split('/')[0] is "packs" or "runs" or "run-files" or "bases")),
                };
                await regions.RunAsync();
                await aged.AssertRestoredAsync(regions);
            });
            return reads;
        }
    }

    [Theory]
    [InlineData(BaseCatalog.Folder, "rotten"), InlineData(BaseCatalog.Folder, "truncated"), InlineData(BaseCatalog.Folder, "unreadable")]
    [InlineData(RunManifest.Folder, "rotten"), InlineData(RunManifest.Folder, "gone"), InlineData(RunManifest.Folder, "unreadable")]
    [InlineData(RunManifest.FileFolder, "rotten"), InlineData(RunManifest.FileFolder, "gone"), InlineData(RunManifest.FileFolder, "unreadable")]
    public Task A_damaged_run_or_base_costs_no_data(string folder, string fault) => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        var store = new WatchedVault(_aged.Vault.Store) { IsUnreadable = name => fault == "unreadable" && name.StartsWith($"{folder}/", StringComparison.Ordinal) };
        Assert.NotEmpty(_aged.FilesIn(folder));
        foreach (var path in _aged.FilesIn(folder))
        {
            if (fault == "rotten")
                AgedVault.Rot(path);
            else if (fault == "truncated")
                await File.WriteAllBytesAsync(path, (await File.ReadAllBytesAsync(path, Stop))[..100], Stop);
            else if (fault == "gone")
                File.Delete(path);
        }

        var regions = new RestoredRegions(store);
        await regions.RunAsync();

        await _aged.AssertRestoredAsync(regions);
        Assert.Empty(regions.Audit!.Gaps);
    });

    /// <summary>The base says that the vault had no subscriber so far, which would hide all packs.</summary>
    [Fact]
    public Task A_forged_base_hides_no_subscriber() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        var newest = await PackFiles.ListAsync(_aged.Vault.Store, DateOnly.MinValue, Stop).LastAsync(Stop);
        var forger = await BaseCatalog.ReadAsync(_aged.Vault.Store, VaultSeals.None, Stop);
        await forger.NewWriter(newest.Name.Time, 0, _aged.Cluster.Time.GetUtcNow()).CompleteAsync(IdRange.Positions, Stop);

        var regions = new RestoredRegions(_aged.Vault.Store);
        await regions.RunAsync();

        await _aged.AssertRestoredAsync(regions);
    });

    [Fact]
    public Task A_day_is_merged_again_when_its_packs_change_or_its_run_is_damaged() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        var merger = new RunMerger(_aged.Vault.Store, ScratchSpace.In(), _aged.Cluster.Time);
        Assert.Equal(0, await merger.RunAsync(Stop));

        var first = (await _aged.Vault.ReadIndexAsync()).Packs[0];
        await new PackWriter(_aged.Vault.Store, VaultSample.Deployment, first, await _aged.Vault.OpenKeysAsync()).WriteAsync(first.Name.Time, Stop);

        // Old days are listed once a day. By then two more days have ended.
        _aged.Cluster.Time.Advance(TimeSpan.FromHours(25));
        Assert.Equal(1 + 2, await merger.RunAsync(Stop));

        AgedVault.Rot(_aged.FilesIn(RunManifest.FileFolder).Last(path => path.EndsWith(".pieces", StringComparison.Ordinal)));
        await _aged.Kept.AskAsync(writer => Task.FromResult(writer.Rehearsals.OnUnusableRun = merger.Reject));
        Assert.Empty((await _aged.RehearseAsync()).Differing);
        _aged.Cluster.Time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(1, await merger.RunAsync(Stop));
        Assert.Equal(0, await merger.RunAsync(Stop));
    });

    [Fact]
    public Task A_base_is_renewed_after_twenty_days_and_a_pruning_deletes_the_one_before() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        await _aged.RehearseAsync();
        var first = Assert.Single(_aged.FilesIn(BaseCatalog.Folder));

        await _aged.PassAsync(RehearsalRound.BaseDays);
        await _aged.RehearseAsync();
        Assert.Equal(2, _aged.FilesIn(BaseCatalog.Folder).Length);
        await _aged.PruneAsync();

        Assert.NotEqual(first, Assert.Single(_aged.FilesIn(BaseCatalog.Folder)));
    });

    [Fact]
    public Task A_base_holds_no_text_of_a_subscriber_and_opens_only_with_that_subscriber_s_key() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        await using var reader = await VaultReader.OpenAsync(_aged.Vault.Store, ScratchSpace.In(), IdRange.All, Stop);
        var history = (await reader.FindAsync(new LedgerId("ann"), ReadDepth.Recent, Stop))!.TryLoad()!;
        Assert.NotNull(await BaseImage.TryOpenAsync(history, reader.Keys, mayBePartial: false, Stop));

        reader.Keys.Forget(reader.Keys.IdsOf("ann"));

        Assert.Null(await BaseImage.TryOpenAsync(history, reader.Keys, mayBePartial: false, Stop));
        Assert.All(
            _aged.FilesIn(BaseCatalog.Folder).Concat(_aged.FilesIn(RunManifest.FileFolder)),
            path => Assert.True(File.ReadAllBytes(path).AsSpan().IndexOf("friend"u8) < 0 && File.ReadAllBytes(path).AsSpan().IndexOf("OPIM"u8) < 0));
    });

    [Fact]
    public Task A_vault_without_runs_is_sorted_on_disk_with_one_read_for_each_small_pack() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync(days: 20);
        foreach (var folder in (string[])[RunManifest.Folder, RunManifest.FileFolder, BaseCatalog.Folder])
            Directory.Delete(Path.Combine(_aged.Vault.Root, folder), recursive: true);
        using var disk = new VaultSample();
        var (store, spilled) = (new WatchedVault(_aged.Vault.Store), 0);
        var regions = new RestoredRegions(store)
        {
            Scratch = new ScratchSpace(disk.Store) { SortLength = 1_000, RangeLength = 1_000 },
            Served = _ => Task.FromResult(spilled = Directory.GetFiles(disk.Root, "*", SearchOption.AllDirectories).Length),
        };

        await regions.RunAsync();

        await _aged.AssertRestoredAsync(regions);
        Assert.InRange(spilled, 2, 31);
        Assert.Empty(Directory.GetFiles(disk.Root, "*", SearchOption.AllDirectories));
        // One more is for the photo, and one shows that the newest pack is a backup.
        Assert.Equal(_aged.FilesIn(PackName.Folder).Length + 2, store.Reads.Count(name => name.StartsWith(PackName.Folder, StringComparison.Ordinal)));
    });

    [Fact]
    public Task A_scratch_folder_that_cannot_be_written_is_named_with_the_setting() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        using var scratch = new ScratchSpace(new ScratchFolder(Path.Combine(_aged.Vault.Root, "vault.json"))) { SortLength = 100 };

        var failure = await Assert.ThrowsAsync<VaultUnavailableException>(new RestoredRegions(_aged.Vault.Store) { Scratch = scratch }.RunAsync);

        Assert.Contains("Pim:Vault:ScratchPath", failure.Message, StringComparison.Ordinal);
    });

    [Fact]
    public async Task The_scratch_folder_of_a_killed_process_is_removed_and_that_of_a_running_one_stays()
    {
        var dead = Directory.CreateDirectory(Path.Combine(_aged.Vault.Root, "orleanspim-scratch-0", "sort")).Parent!.FullName;
        using var running = new ScratchFolder(_aged.Vault.Root);
        await running.TryCreateAsync("sort/1", [new byte[1]], Stop);

        using (var other = new ScratchFolder(_aged.Vault.Root))
            await other.TryCreateAsync("sort/1", [new byte[1]], Stop);

        Assert.False(Directory.Exists(dead));
        Assert.Equal([running.Place], Directory.GetDirectories(_aged.Vault.Root));
    }

    [Fact]
    public Task The_estimate_of_a_restore_rises_without_runs_and_bases() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync(days: 10);
        var (estimate, view) = (new RestoreEstimate(), await VaultView.ReadAsync(_aged.Vault.Store, _aged.Vault.Store, ScratchSpace.In(), based: null, Stop));
        var size = new VaultSize(Packs: 105_000, Subscribers: 1_000_000, Pieces: 2_190_000_000, EntryBytes: 1_000);
        estimate.Observe(view, added: 0, size);
        var cached = estimate.Of(size)!;
        foreach (var folder in (string[])[RunManifest.Folder, BaseCatalog.Folder])
            Directory.Delete(Path.Combine(_aged.Vault.Root, folder), recursive: true);
        view = await VaultView.ReadAsync(_aged.Vault.Store, _aged.Vault.Store, ScratchSpace.In(), based: null, Stop);

        estimate.Observe(view, added: 0, size);
        var bare = estimate.Of(size)!;

        var (capacity, hour) = (new RestoreCapacity(Shards: 32, Cores: 32, IsCloud: true), TimeSpan.FromHours(1));
        Assert.True(cached.On(capacity) < hour && bare.On(capacity) > hour && bare.EachProcess > cached.EachProcess, $"{cached}; {bare}");
        Assert.Equal((1, 0), (cached.BaseShare, bare.BaseShare));
    });

    [Fact]
    public Task The_estimate_of_a_restore_replays_no_old_history_behind_the_bases() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync(days: 10);
        var afterOneYear = await EstimateAsync(years: 1);
        _aged.Cluster.Time.Advance(TimeSpan.FromDays(5 * 365));
        await _aged.PassAsync(days: 1);

        var afterFiveYears = await EstimateAsync(years: 5);

        Assert.InRange(afterFiveYears / afterOneYear, 0.5, 2);

        // A typical year of history has eight times the bytes of its base.
        async Task<TimeSpan> EstimateAsync(int years)
        {
            await using var view = await VaultView.ReadAsync(_aged.Vault.Store, _aged.Vault.Store, ScratchSpace.In(), based: null, Stop);
            var baseBytes = view.Bases.Newest.Files.DistinctBy(file => file.Name).Sum(file => file.Length);
            var size = new VaultSize(Packs: 5, Subscribers: 3, Pieces: 15, EntryBytes: 8 * years * baseBytes);
            var estimate = new RestoreEstimate();
            estimate.Observe(view, added: 0, size);
            return estimate.Of(size)!.Replay;
        }
    });

    [Fact]
    public Task An_import_into_an_old_pruned_vault_raises_the_estimate() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync(days: 10);
        _aged.Cluster.Time.Advance(TimeSpan.FromDays(5 * 365));
        await _aged.PassAsync(days: 1);
        await _aged.PruneAsync();
        await _aged.PassAsync(days: 3);
        await _aged.MergeAsync();
        await _aged.RehearseAsync();
        await using var view = await VaultView.ReadAsync(_aged.Vault.Store, _aged.Vault.Store, ScratchSpace.In(), based: null, Stop);
        var baseBytes = view.Bases.Newest.Files.DistinctBy(file => file.Name).Sum(file => file.Length);
        Assert.True(baseBytes > 0);

        // One retained year has 8 times the bytes of the bases. The rest was imported after them.
        var size = new VaultSize(Packs: 5, Subscribers: 3, Pieces: 15, EntryBytes: 70 * baseBytes);
        var estimate = new RestoreEstimate();
        estimate.Observe(view, added: 0, size);

        Assert.True(estimate.Of(size)!.HistoryWrites > 0);
    });

    /// <summary>A million accounts without items were restored in 1,145 s, by one process on two cores.</summary>
    [Fact]
    public Task The_estimate_of_a_restore_follows_an_import_before_the_next_restore_test() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        var estimate = new RestoreEstimate();
        await using var view = await VaultView.ReadAsync(_aged.Vault.Store, _aged.Vault.Store, ScratchSpace.In(), based: null, Stop);
        estimate.Observe(view, added: 0, new VaultSize(Packs: 5, Subscribers: 3, Pieces: 15, EntryBytes: 15_000));

        var work = estimate.Of(new VaultSize(Packs: 100, Subscribers: 1_000_000, Pieces: 1_000_000, EntryBytes: 400_000_000))!;

        Assert.InRange(work.On(new RestoreCapacity(Shards: 1, Cores: 2, IsCloud: false)).TotalSeconds, 1_145 / 2, 1_145 * 2);
        Assert.InRange(work.BaseShare, 0, 0.001);
    });

    [Fact]
    public Task The_estimate_of_a_restore_counts_an_import_into_ranges_that_have_a_base() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync(days: 10);
        await using var view = await VaultView.ReadAsync(_aged.Vault.Store, _aged.Vault.Store, ScratchSpace.In(), based: null, Stop);
        var (estimate, imported) = (new RestoreEstimate(), new VaultSize(Packs: 100, Subscribers: 1_000_000, Pieces: 2_000_000, EntryBytes: 1_000_000_000_000));
        estimate.Observe(view, added: 0, new VaultSize(Packs: 5, Subscribers: 3, Pieces: 15, EntryBytes: 15_000));
        var beforeTest = estimate.Of(imported)!;

        estimate.Observe(view, added: 0, imported);

        Assert.InRange(estimate.Of(imported)!.Replay / beforeTest.Replay, 0.99, 1.01);
    });

    [Fact]
    public Task The_estimate_of_a_restore_counts_entries_and_no_photos() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        var tip = await _aged.Kept.AskAsync(writer => Task.FromResult(writer.Index.Tips.Subscribers["ann"]));
        await using var reader = await VaultReader.OpenAsync(_aged.Vault.Store, ScratchSpace.In(), IdRange.All, Stop);

        var history = await reader.ReadWholeAsync(tip.Subscriber, Stop);

        Assert.NotEmpty(history.Content);
        Assert.Equal(history.Pieces.Sum(stored => (long)stored.Piece.Length), tip.EntryBytes);
    });
}
