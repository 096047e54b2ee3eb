using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.State;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Vault.Restoring;
using OrleansPim.Vault.Intake;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Restoring;

namespace OrleansPim.Tests.Vault.Rehearsing;

/// <summary>
/// Goal: a pack that is put back after a restore without it fails no restore test, and its items can be restored (lifetime 104016). Method: real ledgers,
/// a vault in a folder, new regions.
/// </summary>
public sealed class ReturnedPackTests : IDisposable
{
    private readonly VaultSample _vault = new();
    private readonly VaultedSubscriber _ann;

    public ReturnedPackTests() => _ann = new VaultedSubscriber(new SimulatedCluster(3, seed: 71), _vault.Store);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _vault.Dispose();

    [Theory, InlineData(false), InlineData(true)]
    public Task Backup_matches_the_regions_and_keeps_the_items_of_the_pack(bool isBackedUpBeforeReturn) => GrainScheduler.RunAsync(async () =>
    {
        var pack = await BackUpTwoContactsAsync();
        var intact = await File.ReadAllBytesAsync(pack, Stop);
        await DamageAsync(pack);
        var restored = await new RestoredRegions(_vault.Store).RunAsync();
        if (isBackedUpBeforeReturn)
            await restored.KeepAsync();
        await File.WriteAllBytesAsync(pack, intact, Stop);

        Assert.Empty(await restored.KeepAsync());

        Assert.Empty(await FindDifferencesAsync(restored));
        Assert.Equal(["eve"], NamesOf(await restored.ReadAsync()));
        await RestoreMissingAsync(restored);
        Assert.Equal(["bob", "eve"], NamesOf(await restored.ReadAsync()));
        await restored.KeepAsync();
        Assert.Empty(await FindDifferencesAsync(restored));
    });

    private static IEnumerable<string> NamesOf(SubscriberState state) => state.FindCollection(CollectionId.Contacts)!.Items.Items.Select(item => item.Name);

    private static async Task DamageAsync(string pack)
    {
        var bytes = await File.ReadAllBytesAsync(pack, Stop);
        bytes[PackReader.Magic.Length + 5] ^= 1;
        File.Delete(pack);
        await File.WriteAllBytesAsync(pack, bytes, Stop);
    }

    // Returns the path of the pack with the first contact.
    private async Task<string> BackUpTwoContactsAsync()
    {
        await _ann.World.ProvisionAsync();
        await _ann.KeepAsync();
        await _ann.ChangeAsync("bob");
        await _ann.KeepAsync();
        await _ann.ChangeAsync("eve");
        await _ann.KeepAsync();
        var packs = await _vault.Store.ListAsync(PackName.Folder, Stop);
        return Path.Combine(_vault.Root, packs[1].Name);
    }

    private async Task<IEnumerable<string>> FindDifferencesAsync(VaultedSubscriber subscriber)
    {
        await using var writer = await VaultWriter.OpenAsync(subscriber.World.Ledger.Settings, _vault.Store, VaultSample.Deployment, Stop);
        var note = await subscriber.World.Cluster.DriveAsync(writer.RehearseAsync(TimeSpan.FromMinutes(5), Stop));
        Assert.True(note.Last == "ann" || note.Differing.Count > 0, "No restore test has run.");
        return note.Differing.Values;
    }

    private async Task RestoreMissingAsync(VaultedSubscriber subscriber)
    {
        var restore = new VaultRestore(subscriber.World.Ledger, _vault.Store);
        var history = await _vault.ReadHistoryAsync();
        await subscriber.World.Cluster.DriveAsync(restore.RunAsync(history, default, onlyMissing: true, isDryRun: false, Stop));
    }
}
