using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Vault.Restoring;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Pruning;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Pruning;

/// <summary>Goal: a pruning never deletes the only intact copy of a photo. Method: a second copy that rots, and a restore after the pruning.</summary>
public sealed class DamagedCopyPruningTests : IDisposable
{
    private static readonly LedgerId Ann = new("ann");

    private readonly VaultSample _vault = new();
    private readonly VaultedSubscriber _ann;

    public DamagedCopyPruningTests() => _ann = new VaultedSubscriber(new SimulatedCluster(3, seed: 74), _vault.Store);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private TestClock Time => _ann.World.Cluster.Time;

    public void Dispose() => _vault.Dispose();

    /// <summary>A chunk that nothing names makes the pruning read the later packs too, where it finds the newest copy.</summary>
    [Fact]
    public Task A_photo_survives_if_its_copy_in_a_young_pack_is_damaged() => GrainScheduler.RunAsync(async () =>
    {
        var photo = await BackUpPhotoAsync();
        await WriteChunkAsync("deleted photo"u8.ToArray());
        await PassYearAsync();
        AgedVault.Rot(await WriteChunkAsync(photo));

        Assert.Equal(3, (await PruneAsync(_vault.Store)).Packs);

        await AssertRestorableAsync();
    });

    [Fact]
    public Task Old_packs_are_pruned_although_the_newest_copy_of_a_photo_in_them_is_damaged() => GrainScheduler.RunAsync(async () =>
    {
        var copy = await WriteChunkAsync(await BackUpPhotoAsync());
        await PassYearAsync();
        AgedVault.Rot(copy);

        Assert.Equal(3, (await PruneAsync(_vault.Store)).Packs);

        await AssertRestorableAsync();
    });

    /// <summary>The first pruning gave the photo up, and the backup counted on the replaced packs when it was uploaded again.</summary>
    [Fact]
    public Task A_photo_survives_if_its_newest_copy_in_the_replaced_packs_is_damaged() => GrainScheduler.RunAsync(async () =>
    {
        var copy = await WriteChunkAsync(await BackUpPhotoAsync());
        await _ann.World.Cluster.DriveAsync(_ann.World.ChangeAsync(new DeleteItem { Collection = CollectionId.Photos, Name = new ItemName("a.jpg") }));
        await _ann.KeepAsync();
        await PassYearAsync();
        Assert.Equal(4, (await PruneAsync(new ProtectedVault(_vault.Store, deletions: 0))).Protected);
        await _ann.PutPhotoAsync();
        await _ann.KeepAsync();
        AgedVault.Rot(copy);

        await PruneAsync(_vault.Store);

        await AssertRestorableAsync();
    });

    private async Task<byte[]> BackUpPhotoAsync()
    {
        await _ann.World.ProvisionAsync();
        await _ann.PutPhotoAsync();
        await _ann.KeepAsync();
        return await new PackReader(_vault.Store).ReadAsync((await _vault.ReadIndexAsync()).Of(Ann).Content.Values.Single(), Stop);
    }

    // Returns the path of the new pack.
    private async Task<string> WriteChunkAsync(byte[] chunk)
    {
        var pack = new PackWriter(_vault.Store, VaultSample.Deployment, (await _vault.ReadIndexAsync()).Newest, await _vault.OpenKeysAsync());
        pack.Add(Ann, chunk);
        return Path.Combine(_vault.Root, (await pack.WriteAsync(Time.GetUtcNow(), Stop)).Name.Path);
    }

    private async Task PassYearAsync()
    {
        Time.Advance(TimeSpan.FromDays(400));
        await _ann.ChangeAsync("bob");
        await _ann.KeepAsync();
    }

    private Task<PruningResult> PruneAsync(IPrunableVault vault) => new VaultPruner(vault, Time, TimeSpan.FromDays(366)).RunAsync(isDryRun: false, Stop);

    private async Task AssertRestorableAsync()
    {
        var regions = new RestoredRegions(_vault.Store);
        var restored = await regions.RunAsync();
        Assert.True(regions.Lacks.Count == 0, string.Join(' ', regions.Lacks));
        await restored.AssertWholeAsync();
    }
}
