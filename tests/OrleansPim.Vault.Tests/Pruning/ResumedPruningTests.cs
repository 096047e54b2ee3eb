using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Vault.Restoring;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Pruning;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Pruning;

/// <summary>Goal: packs that were replaced some time ago can still be deleted safely. Method: backups between two halves of a pruning.</summary>
public sealed class ResumedPruningTests : IDisposable
{
    private readonly VaultSample _vault = new();
    private readonly VaultedSubscriber _ann;

    public ResumedPruningTests() => _ann = new VaultedSubscriber(new SimulatedCluster(3, seed: 73), _vault.Store);

    public void Dispose() => _vault.Dispose();

    /// <summary>The backup does not copy the photo, because the replaced pack still has it.</summary>
    [Theory, InlineData(true), InlineData(false)]
    public Task A_photo_in_a_replaced_pack_stays_if_it_was_uploaded_again_before_the_pack_is_deleted(bool isUploaded) => GrainScheduler.RunAsync(async () =>
    {
        await _ann.World.ProvisionAsync();
        await UploadAndDeleteAsync();
        _ann.World.Cluster.Time.Advance(TimeSpan.FromDays(400));
        await _ann.ChangeAsync("bob");
        await _ann.KeepAsync();
        Assert.NotEqual(0, (await PruneAsync(new ProtectedVault(_vault.Store, deletions: 0))).Protected);
        if (isUploaded)
            await UploadAndDeleteAsync();

        Assert.NotEqual(0, (await PruneAsync(_vault.Store)).Packs);

        Assert.Equal(isUploaded ? 1 : 0, (await _vault.ReadIndexAsync()).Subscribers["ann"].Content.Count);
    });

    /// <summary>The backup counts on the old pack, the pruning has not seen that backup, and the vault process restarts.</summary>
    [Fact]
    public Task A_photo_that_is_uploaded_again_during_a_pruning_is_backed_up_after_a_restart() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.World.ProvisionAsync();
        await UploadAndDeleteAsync();
        _ann.World.Cluster.Time.Advance(TimeSpan.FromDays(400));
        await _ann.ChangeAsync("bob");
        await _ann.KeepAsync();
        var (upload, oldest) = ((Task?)null, (await _vault.ReadIndexAsync()).Packs.Take(2).Select(pack => pack.Name.Path).ToList());

        var store = new WatchedVault(_vault.Store)
        {
            BeforeDelete = name => oldest.Contains(name) ? upload ??= UploadAndDeleteAsync() : Task.CompletedTask,
        };
        Assert.Equal(2, (await PruneAsync(store)).Packs);
        Assert.Empty((await _vault.ReadIndexAsync()).Subscribers["ann"].Content);
        await _ann.KeepAsync();

        Assert.Single((await _vault.ReadIndexAsync()).Subscribers["ann"].Content);
    });

    [Fact]
    public Task A_state_that_has_rotted_is_written_again_before_the_packs_that_it_replaces_are_deleted() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.World.ProvisionAsync();
        await _ann.ChangeAsync("eve");
        await _ann.KeepAsync();
        _ann.World.Cluster.Time.Advance(TimeSpan.FromDays(400));
        await _ann.ChangeAsync("bob");
        await _ann.KeepAsync();
        await PruneAsync(new ProtectedVault(_vault.Store, deletions: 0));
        AgedVault.Rot(Path.Combine(_vault.Root, (await _vault.ReadIndexAsync()).Newest!.Name.Path));
        Assert.Equal(await _ann.ReadContentsAsync(), await (await new RestoredRegions(_vault.Store).RunAsync()).ReadContentsAsync());

        var result = await PruneAsync(_vault.Store);

        Assert.Equal((1, 0), (result.Packs, result.Kept));
        Assert.NotEqual(0, result.Written);
        var regions = new RestoredRegions(_vault.Store);
        await regions.RunAsync();
        Assert.True(regions.Lacks.Count == 0, string.Join(' ', regions.Lacks));
    });

    /// <summary>A backup stores a state if the regions have dropped entries. That state cannot restore the moments before it.</summary>
    [Fact]
    public Task A_recent_state_does_not_make_up_for_a_replacement_that_has_rotted() => GrainScheduler.RunAsync(async () =>
    {
        var (time, id, stop) = (_ann.World.Cluster.Time, new LedgerId("ann"), TestContext.Current.CancellationToken);
        await _ann.World.ProvisionAsync();
        await _ann.ChangeAsync("eve");
        await _ann.KeepAsync();
        time.Advance(TimeSpan.FromDays(400));
        await _ann.ChangeAsync("bob");
        await _ann.KeepAsync();
        var moment = new HistoryMoment((await _ann.ReadAsync()).Sequence, null);
        await PruneAsync(new ProtectedVault(_vault.Store, deletions: 0));
        var replacement = (await _vault.ReadIndexAsync()).Newest!.Name.Path;
        await _ann.ChangeAsync("tom");
        await _ann.KeepAsync();
        var index = await _vault.ReadIndexAsync();
        var pack = new PackWriter(_vault.Store, VaultSample.Deployment, index.Newest, await _vault.OpenKeysAsync());
        pack.Add(id, index.Of(id).Tip, time.GetUtcNow(), PackWriter.RecordsOf(await _ann.ReadAsync()));
        await pack.WriteAsync(time.GetUtcNow(), stop);
        AgedVault.Rot(Path.Combine(_vault.Root, replacement));

        await PruneAsync(_vault.Store);

        var replay = new HistoryReplay(new PackReader(_vault.Store), (await _vault.ReadIndexAsync()).Of(id), SubscriberState.Empty, moment);
        await replay.RunAsync(stop);
        Assert.Empty(replay.Lost);
    });

    private async Task UploadAndDeleteAsync()
    {
        await _ann.PutPhotoAsync();
        await _ann.World.Cluster.DriveAsync(_ann.World.ChangeAsync(new DeleteItem { Collection = CollectionId.Photos, Name = new ItemName("a.jpg") }));
        await _ann.KeepAsync();
    }

    private Task<PruningResult> PruneAsync(IPrunableVault vault) =>
        new VaultPruner(vault, _ann.World.Cluster.Time, TimeSpan.FromDays(366)).RunAsync(isDryRun: false, TestContext.Current.CancellationToken);
}
