using OrleansPim.Grains.Accounts;
using OrleansPim.Grains.Ledger;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.Vault.Bases;
using OrleansPim.Vault.Checkpoints;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Restoring;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Restoring;

/// <summary>Goal: a resumed restore hides no gap, and gives no history up by itself. Method: vaults that differ between the phases or the processes.</summary>
public sealed class ResumedRestoreTests : IDisposable
{
    private readonly AgedVault _aged = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _aged.Dispose();

    [Fact]
    public Task A_lost_history_is_reported_again_when_the_second_phase_is_repeated() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        File.Delete(_aged.SecondDaysPack);
        var regions = new RestoredRegions(_aged.Vault.Store);
        await regions.RunAsync();
        List<string> lacks = [.. regions.Lacks.Order(StringComparer.Ordinal)];
        regions.Lacks.Clear();

        await regions.RunAsync();

        Assert.Equal((false, 3), (regions.Board.State.IsComplete(), regions.Board.State.CountLacking()));
        Assert.Equal(lacks, regions.Lacks.Order(StringComparer.Ordinal));
    });

    /// <summary>The process that resumes finds nothing wrong with the vault.</summary>
    [Theory, InlineData(false), InlineData(true)]
    public Task Changes_that_the_first_phase_could_not_read_are_reported_by_the_second(bool hasBases) => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        if (!hasBases)
            Directory.Delete(Path.Combine(_aged.Vault.Root, BaseCatalog.Folder), recursive: true);
        var newest = Path.GetFileName(_aged.FilesIn(PackName.Folder)[^1]);
        var regions = await RunFirstPhaseAsync(name => name.EndsWith(newest, StringComparison.Ordinal));

        await regions.RunAsync();

        Assert.Contains(newest, Assert.Single(regions.Audit!.Gaps), StringComparison.Ordinal);
        Assert.Equal(3, regions.Lacks.Count(lack => lack.Contains("which only the packs have", StringComparison.Ordinal)));
    });

    [Fact]
    public Task A_subscriber_whom_only_a_base_has_is_reported_and_whole_after_the_history_is_given_up() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.Cluster.DriveAsync(new VaultedSubscriber(_aged.Cluster, _aged.Vault.Store, "joe").World.ProvisionAsync());
        await _aged.Kept.RunAsync();
        await _aged.LiveAsync();
        File.Delete(_aged.FilesIn(PackName.Folder)[0]);
        var regions = new RestoredRegions(_aged.Vault.Store);

        await regions.RunAsync();

        Assert.True(await regions.GiveUpAsync("joe"));
        await new VaultedSubscriber(regions.Cluster, _aged.Vault.Store, "joe").AssertWholeAsync();
        Assert.StartsWith("joe is missing the history", Assert.Single(regions.Lacks), StringComparison.Ordinal);
    });

    /// <summary>With a pending history, no collection could ever erase the account from the regions.</summary>
    [Fact]
    public Task An_account_that_ends_between_the_phases_keeps_no_pending_history() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        var regions = await RunFirstPhaseAsync(_ => false);
        var bob = regions.NewSilo("bob").World;
        await regions.Cluster.DriveAsync(new AccountRemoval(bob.Ledger, bob.Changes, bob.HistoryRestore).DeleteAsync(Caller.Service, Stop));
        regions.Cluster.Time.Advance(TimeSpan.FromDays(32));
        var (index, keys) = (await _aged.Vault.ReadIndexAsync(), await _aged.Vault.OpenKeysAsync());
        var end = new PackWriter(_aged.Vault.Store, VaultSample.Deployment, index.Newest, keys);
        end.End(new LedgerId("bob"), index.Subscribers["bob"].Tip, keys.IdsOf("bob")[0]);
        await end.WriteAsync(_aged.Cluster.Time.GetUtcNow(), Stop);

        await regions.RunAsync();

        await new VaultedSubscriber(regions.Cluster, _aged.Vault.Store, "bob").AssertWholeAsync();
        Assert.Empty(regions.Lacks);
    });

    /// <summary>There are so many changes that the head no longer names the snapshot of the base.</summary>
    [Fact]
    public Task A_lost_history_leaves_a_whole_ledger_after_many_changes_between_the_phases() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        File.Delete(_aged.SecondDaysPack);
        var regions = await RunFirstPhaseAsync(_ => false);
        var silo = regions.NewSilo();
        await silo.ChangeManyTimesAsync(1_500);
        var changed = await silo.ReadContentsAsync();

        var restored = await regions.RunAsync();

        Assert.True(await regions.GiveUpAsync("ann"));
        Assert.Equal(changed, await restored.ReadContentsAsync());
        await restored.AssertWholeAsync();
    });

    /// <summary>The vault process has backed up the restored regions before the restore is resumed.</summary>
    [Theory, InlineData(RunManifest.Folder), InlineData(BaseCatalog.Folder), InlineData(Checkpoint.Folder)]
    public Task Lost_newest_packs_are_still_reported_after_a_backup_of_the_restored_regions(string witness) => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        var index = await _aged.Kept.AskAsync(writer => Task.FromResult(writer.Index));
        await Checkpoint.WriteAsync(_aged.Vault.Store, index.Seals, index, _aged.Cluster.Time.GetUtcNow(), Stop);
        foreach (var folder in ((string[])[RunManifest.Folder, BaseCatalog.Folder, Checkpoint.Folder]).Except([witness]))
            Directory.Delete(Path.Combine(_aged.Vault.Root, folder), recursive: true);
        var startedAt = _aged.Cluster.Time.GetUtcNow().AddHours(1);
        var keys = await _aged.Vault.OpenKeysAsync();
        var later = await new PackWriter(_aged.Vault.Store, VaultSample.Deployment, index.Packs[1], keys).WriteAsync(startedAt.AddDays(1), Stop);
        Assert.Empty((await AuditAsync()).Gaps);
        Array.ForEach(_aged.FilesIn(PackName.Folder)[2..^1], File.Delete);

        var audit = await AuditAsync();

        Assert.True(File.Exists(_aged.Vault.PathOf(later)));
        Assert.Contains($"{witness}/", Assert.Single(audit.Gaps), StringComparison.Ordinal);
        Assert.Equal(index.Packs[1].Name.Time, audit.AsOf);

        async Task<VaultAudit> AuditAsync()
        {
            await using var reader = await VaultReader.OpenAsync(_aged.Vault.Store, ScratchSpace.In(), IdRange.All, Stop);
            return await VaultAudit.RunAsync(_aged.Vault.Store, reader, IdRange.All, startedAt, Stop);
        }
    });

    [Fact]
    public Task A_ledger_that_is_damaged_between_the_phases_is_named_and_stops_no_other() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        var regions = await RunFirstPhaseAsync(_ => false);
        var keys = new LedgerKeys(new LedgerId("bob"));
        foreach (var store in regions.Cluster.Stores)
            store.Damage(keys.Head.Key, static bytes => bytes[..^9]);

        var ann = await regions.RunAsync();

        Assert.StartsWith("bob is missing a part of its ledger", Assert.Single(regions.Lacks), StringComparison.Ordinal);
        Assert.Equal(1, regions.Board.State.CountLacking());
        await ann.AssertWholeAsync();
    });

    // All files are readable again afterwards.
    private async Task<RestoredRegions> RunFirstPhaseAsync(Predicate<string> isUnreadable)
    {
        var (store, isKilled) = (new WatchedVault(_aged.Vault.Store) { IsUnreadable = isUnreadable }, true);
        var regions = new RestoredRegions(store) { Served = _ => isKilled ? throw new OperationCanceledException() : Task.CompletedTask };
        await Assert.ThrowsAsync<OperationCanceledException>(regions.RunAsync);
        (store.IsUnreadable, isKilled) = (_ => false, false);
        return regions;
    }
}
