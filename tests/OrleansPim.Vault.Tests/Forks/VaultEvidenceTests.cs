using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Holds.Format;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Loss;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.Subscribers;
using OrleansPim.Tests.Vault.Intake;
using OrleansPim.Tests.Vault.Restoring;
using OrleansPim.Vault.Forks;
using OrleansPim.Vault.Intake;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Restoring;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Forks;

/// <summary>Goal: the vault is evidence (rules F5 and F6). Method: the regions are rolled back, or a copy of them writes to the same vault.</summary>
public sealed class VaultEvidenceTests : IDisposable
{
    private static readonly LedgerId Id = new("ann");
    private static readonly Dictionary<string, byte[]> NoSecrets = [];

    private readonly VaultSample _vault = new();
    private readonly SimulatedCluster _cluster = new(3, seed: 70);
    private readonly ForkedSubscriber _forked;

    public VaultEvidenceTests() => _forked = new ForkedSubscriber(_cluster, _vault.Store);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private VaultedSubscriber Ann => _forked.Ann;

    public void Dispose() => _vault.Dispose();

    [Theory, InlineData(0), InlineData(1), InlineData(3)]
    public Task Ledger_without_the_newest_entry_fails_the_mark_until_the_loss_is_accepted(int laterChanges) => GrainScheduler.RunAsync(async () =>
    {
        await _forked.DivergeAsync();
        await Ann.ChangeManyTimesAsync(laterChanges);
        var kept = new KeptVault(Ann, _vault);
        await kept.RunAsync();

        var mark = Assert.Single(await FindMarksAsync(kept));
        var hold = (await _cluster.DriveAsync(mark.CheckAsync(Ann.World.Ledger.Settings, Stop)))!.Value;
        Assert.True(hold.Sequence > (await Ann.ReadAsync()).Sequence);
        Assert.True(Ann.World.Ledger.Holds.TryResume(HeldReason.RolledBack, _cluster.Time.GetUtcNow(), hold, device: null));
        await _cluster.DriveAsync(new LossAcceptance(Ann.World.Ledger, Ann.World.Changes).RunAsync(salvages: true, Stop));

        Assert.Empty(await FindMarksAsync(kept));
    });

    [Fact]
    public Task Accepted_fork_leaves_no_mark() => GrainScheduler.RunAsync(async () =>
    {
        await _forked.DivergeAsync();
        var kept = new KeptVault(Ann, _vault);
        await kept.RunAsync();
        Assert.Single(await FindMarksAsync(kept));

        await kept.AskAsync(writer => writer.AcceptAsync(Id, "checked", Stop));

        Assert.Empty(await FindMarksAsync(kept));
        Assert.Empty(await FindAtStartAsync(Ann));
    });

    [Theory, InlineData(false), InlineData(true)]
    public Task Rollback_that_was_undone_excuses_no_later_one(bool isSameCopy) => GrainScheduler.RunAsync(async () =>
    {
        await Ann.World.ProvisionAsync();
        var toFirstCopy = await _forked.CopyRegionsAsync();
        await Ann.ChangeAsync("eve");
        await Ann.KeepAsync();
        var toSecondCopy = await _forked.CopyRegionsAsync();
        toFirstCopy();
        Assert.Equal(["ann"], await Ann.KeepAsync());
        toSecondCopy();
        await Ann.ChangeAsync("tom");
        Assert.Empty(await Ann.KeepAsync());

        (isSameCopy ? toFirstCopy : toSecondCopy)();

        Assert.Single(await FindAtStartAsync(Ann));
        var kept = new KeptVault(Ann, _vault);
        await kept.RunAsync();
        Assert.Single(await FindMarksAsync(kept));

        // That run has stored the dispute, so it is no news to the next start.
        Assert.Empty(await FindAtStartAsync(Ann));
    });

    [Theory, InlineData(false), InlineData(true)]
    public Task Hold_precedes_the_fork_and_needs_no_room_in_the_vault(bool isFull) => GrainScheduler.RunAsync(async () =>
    {
        await _forked.DivergeAsync();
        await new VaultedSubscriber(_cluster, _vault.Store, "bob").World.ProvisionAsync();
        var store = new FullVaultStore(_vault.Store);
        await using var writer = await VaultWriter.OpenAsync(Ann.World.Ledger.Settings, store, VaultSample.Deployment, Stop);
        var calls = new List<(int Marks, int Forks)>();
        writer.HoldWith(async (marks, _) => calls.Add((marks.Count, (await _vault.ReadHistoryAsync()).Forks.Count)));
        store.IsFull = isFull;

        var failure = await Record.ExceptionAsync(() => _cluster.DriveAsync(writer.RunAsync(NoSecrets, Stop)));

        Assert.Equal((1, 0), Assert.Single(calls));
        Assert.Equal(isFull ? typeof(VaultUnavailableException) : null, failure?.GetType());
        Assert.Equal(!isFull, (await _vault.ReadHistoryAsync()).IsDisputed);
    });

    [Fact]
    public Task Hold_precedes_a_fork_that_begins_while_the_photos_are_backed_up() => GrainScheduler.RunAsync(async () =>
    {
        await Ann.World.ProvisionAsync();
        var rollBack = await _forked.CopyRegionsAsync();
        await Ann.ChangeAsync("eve");
        await Ann.KeepAsync();
        await Ann.PutPhotoAsync();
        await using var writer = await VaultWriter.OpenAsync(Ann.World.Ledger.Settings, _vault.Store, VaultSample.Deployment, Stop);
        writer.HoldWith(async (_, _) => rollBack());

        var first = await _cluster.DriveAsync(writer.RunAsync(NoSecrets, Stop));

        Assert.False((await _vault.ReadHistoryAsync()).IsDisputed);
        Assert.Equal(["ann"], first.Postponed.Keys);
        Assert.Single(await _cluster.DriveAsync(writer.FindMarksAsync(Stop)));
        writer.HoldWith(async (marks, _) => Assert.Single(marks));
        Assert.Empty((await _cluster.DriveAsync(writer.RunAsync(NoSecrets, Stop))).Postponed);
        Assert.True((await _vault.ReadHistoryAsync()).IsDisputed);
    });

    [Fact]
    public Task Regions_that_were_restored_from_an_older_vault_fail_no_mark_of_the_newer_one() => GrainScheduler.RunAsync(async () =>
    {
        await _forked.DivergeAsync();
        using var older = new VaultSample();
        await new VaultedSubscriber(_cluster, older.Store).KeepAsync();
        var restored = await new RestoredRegions(older.Store).RunAsync();

        Assert.Empty(await FindAtStartAsync(restored));
        var kept = new KeptVault(restored, _vault);
        await kept.RunAsync();
        Assert.Equal(["ann"], await kept.AskAsync(writer => Task.FromResult(writer.Forked)));
        Assert.Empty(await FindMarksAsync(kept));
    });

    [Fact]
    public Task Account_that_is_newer_than_the_regions_fails_its_mark() => GrainScheduler.RunAsync(async () =>
    {
        await Ann.World.ProvisionAsync();
        var rollBack = await _forked.CopyRegionsAsync();
        var bob = new VaultedSubscriber(_cluster, _vault.Store, "bob");
        await bob.World.ProvisionAsync();
        await bob.KeepAsync();
        rollBack();

        Assert.Equal("bob", Assert.Single(await FindAtStartAsync(Ann)).Subscriber);
        var kept = new KeptVault(Ann, _vault);
        await kept.RunAsync();
        Assert.Equal("bob", Assert.Single(await FindMarksAsync(kept)).Subscriber);
    });

    [Fact]
    public Task Start_finds_the_newest_entry_of_an_idle_vault_and_reads_no_pack_that_it_has_seen() => GrainScheduler.RunAsync(async () =>
    {
        await _forked.DivergeAsync();
        var newest = (await _vault.ReadIndexAsync()).Newest!.Name.Time;
        _cluster.Time.Advance(TimeSpan.FromDays(100));
        var watched = new WatchedVault(_vault.Store);

        Assert.Single(await FindAtStartAsync(Ann));
        Assert.Empty(await new NewestEntries(Ann.World.Ledger.Settings, watched).FindLackingAsync(newest, Stop).ToListAsync(Stop));
        Assert.Empty(watched.Reads);
    });

    /// <summary>The late pack is older than the writer's newest, and so the valid history.</summary>
    [Theory, InlineData(false), InlineData(true)]
    public Task Running_writer_reports_the_pack_of_a_copied_machine_and_holds_nobody(bool isLate) => GrainScheduler.RunAsync(async () =>
    {
        var (kept, copy) = await CopyMachineAsync();
        if (isLate)
        {
            _cluster.Time.Advance(TimeSpan.FromHours(1));
            await new VaultedSubscriber(_cluster, _vault.Store, "bob").World.ProvisionAsync();
        }

        await copy.ChangeAsync("test");
        await copy.KeepAsync();
        if (isLate)
            await WhileHiddenAsync((await _vault.ReadIndexAsync()).Newest!, kept.RunAsync);
        await kept.RunAsync();

        Assert.Equal(["ann"], await kept.AskAsync(writer => Task.FromResult(writer.Forked)));
        Assert.Empty(await FindMarksAsync(kept));
        Assert.Empty(await FindAtStartAsync(Ann));
        await AssertRestoreHoldsAsync("'pim subscriber restore ann --to 2'");
    });

    [Fact]
    public Task Two_writers_of_one_cluster_read_each_foreign_pack_once_and_keep_their_indexes() => GrainScheduler.RunAsync(async () =>
    {
        await Ann.World.ProvisionAsync();
        await Ann.KeepAsync();
        var (watched, other) = (new WatchedVault(_vault.Store), new KeptVault(Ann, _vault));
        await using var writer = await VaultWriter.OpenAsync(Ann.World.Ledger.Settings, watched, VaultSample.Deployment, Stop);
        await writer.RunAsync(NoSecrets, Stop);
        var index = writer.Index;
        for (var round = 0; round < 3; round++)
        {
            _cluster.Time.Advance(TimeSpan.FromMinutes(1));
            await Ann.ChangeAsync($"friend{round}");
            await other.RunAsync();
            var foreign = (await _vault.ReadIndexAsync()).Newest!.Name.Path;
            _cluster.Time.Advance(TimeSpan.FromMinutes(1));
            await writer.RunAsync(NoSecrets, Stop);
            await writer.RunAsync(NoSecrets, Stop);
            Assert.Single(watched.Reads, foreign);
        }

        Assert.Same(index, writer.Index);
        var regions = new RestoredRegions(_vault.Store);
        await regions.RunAsync();
        Assert.Empty(regions.Lacks);
    });

    /// <summary>Neither writer saw the other's pack, so both stored entries and no fork.</summary>
    [Theory, InlineData(1, 1), InlineData(3, 1), InlineData(1, 3)]
    public Task Restore_names_and_holds_a_subscriber_with_two_entries_of_one_sequence(int ofCopy, int ofOriginal) => GrainScheduler.RunAsync(async () =>
    {
        var (kept, copy) = await CopyMachineAsync();
        await copy.ChangeManyTimesAsync(ofCopy);
        await copy.KeepAsync();
        _cluster.Time.Advance(TimeSpan.FromHours(1));
        await Ann.ChangeManyTimesAsync(ofOriginal);
        await WhileHiddenAsync((await _vault.ReadIndexAsync()).Newest!, kept.RunAsync);

        await AssertRestoreHoldsAsync($"ann is missing {ofOriginal} change");
    });

    [Fact]
    public Task Restore_holds_a_subscriber_whose_fork_is_older_than_the_bases() => GrainScheduler.RunAsync(async () =>
    {
        await Ann.World.ProvisionAsync();
        var rollBack = await _forked.CopyRegionsAsync();
        await Ann.ChangeAsync("eve");
        await Ann.KeepAsync();
        var undo = await _forked.CopyRegionsAsync();
        rollBack();
        await Ann.ChangeAsync("tom");
        await Ann.KeepAsync();
        undo();
        _cluster.Time.Advance(TimeSpan.FromDays(1));
        await Ann.ChangeAsync("zoe");
        var kept = new KeptVault(Ann, _vault);
        await kept.RunAsync();

        var note = await kept.AskAsync(writer => writer.RehearseAsync(TimeSpan.FromDays(14), Stop));

        Assert.Empty(note.Differing);
        Assert.NotEmpty(Directory.GetFiles(Path.Combine(_vault.Root, "bases")));
        await AssertRestoreHoldsAsync("ann is missing 1 change");
    });

    [Fact]
    public Task Restore_writes_no_ledger_for_two_histories_if_no_further_hold_can_be_stored() => GrainScheduler.RunAsync(async () =>
    {
        await _forked.DivergeAsync();
        await Ann.ChangeAsync("tom");
        await Ann.KeepAsync();
        var regions = new RestoredRegions(_vault.Store);
        var silo = new SubscriberWorld(regions.Cluster, regions.Cluster.NewProcess());
        using var register = new HoldRegister(silo.Ledger.Settings);
        var others = Enumerable.Range(0, HoldEvidenceChanges.MaximumHolds).Select(number => new HoldEvidence { Subscriber = $"other{number}" });
        Assert.True(await regions.Cluster.DriveAsync(register.StoreHoldsAsync([.. others], Stop)));

        await regions.RunAsync();

        Assert.Contains(regions.Lacks, lack => lack.Contains("no further hold can be stored", StringComparison.Ordinal));
        Assert.Equal(HeldReason.Lost, (await regions.Cluster.DriveAsync(silo.Ledger.ExamineAsync(Caller.Service, Stop))).Hold?.Reason);
    });

    [Theory, InlineData(false), InlineData(true)]
    public Task Fork_is_accepted_although_the_regions_have_a_gap(bool isBackedUpBefore) => GrainScheduler.RunAsync(async () =>
    {
        await _forked.DivergeAsync();
        await Ann.ChangeManyTimesAsync(400);
        var kept = new KeptVault(Ann, _vault);
        if (isBackedUpBefore)
            await kept.RunAsync();
        var blobs = Ann.World.Ledger.Blobs;
        var head = (await Ann.World.Ledger.OpenAsync(Caller.Service, Stop)).Head;
        var lost = (await blobs.FindSegmentsAsync(head, 0, Stop))[1];
        Assert.True(lost.LastSequence < head.Snapshots[^1].Sequence);
        for (var region = 0; region < _cluster.Stores.Count; region++)
            _cluster.Delete(region, blobs.Keys.Segment(BlobHash.Of(lost.Sha256)).Value);
        await kept.RunAsync();

        var findings = await kept.AskAsync(writer => writer.InspectAsync(Id, Stop));
        Assert.True(await kept.AskAsync(writer => writer.AcceptAsync(Id, "checked", Stop)));

        Assert.Equal((2, 1, 1), (findings!.Common, findings.OnlyInVault, findings.OnlyInRegions));
        var regions = new RestoredRegions(_vault.Store);
        Assert.Equal(await Ann.ReadContentsAsync(), await (await regions.RunAsync()).ReadContentsAsync());
        Assert.Empty(regions.Lacks);
    });

    private static Task<IReadOnlyList<VaultMark>> FindMarksAsync(KeptVault kept) => kept.AskAsync(writer => writer.FindMarksAsync(Stop));

    private async Task<IReadOnlyList<VaultMark>> FindAtStartAsync(VaultedSubscriber node)
    {
        var newest = new NewestEntries(node.World.Ledger.Settings, _vault.Store);
        var lacking = await node.World.Cluster.DriveAsync(newest.FindLackingAsync(DateTimeOffset.UnixEpoch, Stop).ToListAsync(Stop).AsTask());
        return await node.World.Cluster.DriveAsync(newest.FindMarksAsync(lacking, Stop));
    }

    private async Task<(KeptVault Original, VaultedSubscriber Copy)> CopyMachineAsync()
    {
        await Ann.World.ProvisionAsync();
        await Ann.ChangeAsync("bob");
        var kept = new KeptVault(Ann, _vault);
        await kept.RunAsync();
        var copy = new SimulatedCluster(3, seed: 70);
        for (var region = 0; region < copy.Stores.Count; region++)
            copy.Stores[region].Restore(_cluster.Stores[region].TakeSnapshot()!);
        for (var used = 0; used < 1_000; used++)
            copy.Ids.NextId();
        copy.Time.SetUtcNow(_cluster.Time.GetUtcNow().AddMinutes(1));
        return (kept, new VaultedSubscriber(copy, _vault.Store));
    }

    private async Task WhileHiddenAsync(Pack pack, Func<Task> act)
    {
        var path = _vault.PathOf(pack);
        var bytes = await File.ReadAllBytesAsync(path, Stop);
        File.Delete(path);
        await act();
        await File.WriteAllBytesAsync(path, bytes, Stop);
    }

    private async Task AssertRestoreHoldsAsync(string expected)
    {
        var regions = new RestoredRegions(_vault.Store);
        await regions.RunAsync();
        Assert.Contains(regions.Lacks, lack => lack.Contains(expected, StringComparison.Ordinal));

        var silo = new SubscriberWorld(regions.Cluster, regions.Cluster.NewProcess());
        using var register = new HoldRegister(silo.Ledger.Settings);
        silo.Ledger.StoredHolds = new StoredHolds(silo.Ledger, register, silo.Silos);
        Assert.Equal(HeldReason.RolledBack, (await regions.Cluster.DriveAsync(silo.Ledger.ExamineAsync(Caller.Service, Stop))).Hold?.Reason);
        await regions.Cluster.DriveAsync(new LossAcceptance(silo.Ledger, silo.Changes).RunAsync(salvages: true, Stop));
        Assert.Null((await regions.Cluster.DriveAsync(silo.Ledger.ExamineAsync(Caller.Service, Stop))).Hold);
    }
}
