using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.State;
using OrleansPim.Tests.Grains.Subscribers;
using OrleansPim.Tests.Vault.Restoring;
using OrleansPim.Vault.Intake;
using OrleansPim.Vault.Notes;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Restoring;

namespace OrleansPim.Tests.Vault.Rehearsing;

/// <summary>Goal: a restore test trusts nothing that the writer remembers, and ends with a repair. Method: a storage that discards some writes.</summary>
public sealed class IndependentRehearsalTests : IDisposable
{
    private readonly VaultSample _vault = new();
    private readonly SimulatedCluster _cluster = new(3, seed: 67);
    private readonly VaultedSubscriber _ann;

    public IndependentRehearsalTests() => _ann = new VaultedSubscriber(_cluster, _vault.Store);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _vault.Dispose();

    /// <summary>The round tests one of the 21 subscribers in a step, and the new one is not next.</summary>
    [Theory, InlineData("keys/", false), InlineData("keys/", true), InlineData("packs/", true), InlineData("nothing", true)]
    public Task A_new_subscriber_whose_files_were_not_saved_fails_the_next_test(string discarded, bool isLocked) => GrainScheduler.RunAsync(async () =>
    {
        foreach (var index in Enumerable.Range(0, 20))
            await new SubscriberWorld(_cluster, _cluster.NewProcess(), id: $"user-{index}").ProvisionAsync();
        var storage = new WatchedVault(_vault.Store);
        await using var writer = await OpenAsync(new LockedVault(storage, isLocked ? [RecoveryKey.New()] : []));
        Assert.Empty((await BackUpAndTestAsync(writer)).Differing);
        await _cluster.DriveAsync(_ann.World.ProvisionAsync());
        storage.Discards = name => name.StartsWith(discarded, StringComparison.Ordinal);

        var note = await BackUpAndTestAsync(writer);

        Assert.Equal(discarded == "nothing" ? [] : ["ann"], note.Differing.Keys);
    });

    [Theory, InlineData("keys/"), InlineData("nothing")]
    public Task The_newest_recovery_key_alone_must_open_the_vault(string discarded) => GrainScheduler.RunAsync(async () =>
    {
        await _ann.World.ProvisionAsync();
        var (storage, first) = (new WatchedVault(_vault.Store), RecoveryKey.New());
        var locked = new LockedVault(storage, [first]);
        await using var writer = await OpenAsync(locked);
        await BackUpAndTestAsync(writer);
        locked.Use([RecoveryKey.New(), first]);
        writer.Rehearsals.Forget();
        Assert.Empty((await TestAsync(writer)).Differing);
        storage.Discards = name => name.StartsWith(discarded, StringComparison.Ordinal);

        Assert.Equal(discarded == "nothing" ? [] : ["ann"], (await BackUpAndTestAsync(writer)).Differing.Keys);
    });

    [Fact]
    public Task An_account_that_ended_without_a_deletion_is_reported() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.World.ProvisionAsync();
        await new SubscriberWorld(_cluster, _cluster.NewProcess(), id: "bob").ProvisionAsync();
        await _ann.KeepAsync();
        var (index, keys) = (await _vault.ReadIndexAsync(), await _vault.OpenKeysAsync());
        var end = new PackWriter(_vault.Store, VaultSample.Deployment, index.Newest, keys);
        end.End(new LedgerId("ann"), index.Subscribers["ann"].Tip, keys.IdsOf("ann")[0]);
        await end.WriteAsync(_cluster.Time.GetUtcNow(), Stop);
        await using var writer = await OpenAsync(new LockedVault(_vault.Store, []));

        Assert.Contains("is not deleted", (await TestAsync(writer)).Differing["ann"], StringComparison.Ordinal);
        Assert.Empty((await BackUpAndTestAsync(writer)).Differing);
    });

    [Fact]
    public Task Restoring_the_items_that_a_snapshot_lost_ends_the_difference() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.World.ProvisionAsync();
        await _ann.PutPhotoAsync();
        await _ann.ChangeAsync("bob");
        await _cluster.DriveAsync(WrongSnapshot.WriteAsync(_ann.World.Ledger.Settings, "ann", _ => null));
        await using var writer = await OpenAsync(new LockedVault(_vault.Store, []));
        Assert.Contains("2 are only in the vault", (await BackUpAndTestAsync(writer)).Differing["ann"], StringComparison.Ordinal);
        _cluster.Time.Advance(TimeSpan.FromMinutes(10));

        var restore = new VaultRestore(new SubscriberWorld(_cluster, _cluster.NewProcess()).Ledger, _vault.Store);
        var (_, result) = await _cluster.DriveAsync(restore.RunAsync(await _vault.ReadHistoryAsync(), default, onlyMissing: false, isDryRun: false, Stop));

        Assert.Equal(2, result.Restored);
        Assert.Empty((await BackUpAndTestAsync(writer)).Differing);
    });

    private Task<VaultWriter> OpenAsync(LockedVault store) => VaultWriter.OpenAsync(_ann.World.Ledger.Settings, store, VaultSample.Deployment, Stop);

    private Task<RehearsalNote> TestAsync(VaultWriter writer) => _cluster.DriveAsync(writer.RehearseAsync(TimeSpan.FromMinutes(5), Stop));

    private async Task<RehearsalNote> BackUpAndTestAsync(VaultWriter writer)
    {
        Assert.True((await _cluster.DriveAsync(writer.RunAsync(new Dictionary<string, byte[]>(), Stop))).IsComplete);
        return await TestAsync(writer);
    }
}
