using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Photos;
using OrleansPim.Grains.State;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.Subscribers;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Restoring;

namespace OrleansPim.Tests.Vault.Restoring;

/// <summary>Goal: the vault has the records of photos, and the albums. Method: a real ledger, and a vault in a folder.</summary>
public sealed class PhotoRecordRestoreTests : IDisposable
{
    private static readonly AlbumId Rome = AlbumId.Derive("rome");

    private readonly VaultSample _vault = new();

    public void Dispose() => _vault.Dispose();

    [Fact]
    public Task Full_restore_and_restore_to_a_time_bring_back_records_and_albums() => GrainScheduler.RunAsync(async () =>
    {
        var ann = new VaultedSubscriber(new SimulatedCluster(3, seed: 86), _vault.Store);
        await ann.World.ProvisionAsync();
        await ann.PutPhotoAsync();
        await ChangeAsync(ann, Album.SetTitle(Rome, "Rome"), "=Eight candles");
        await ann.KeepAsync();
        var (then, restored) = (await ann.ReadAsync(), await new RestoredRegions(_vault.Store).RunAsync());
        await ChangeAsync(ann, Album.Delete(Rome), null);
        await ann.KeepAsync();
        Assert.Empty(ValuesOf(await ann.ReadAsync()));

        await ann.World.Cluster.DriveAsync(GrainScheduler.RunAsync(async () =>
        {
            await using var beside = new SubscriberWorld(ann.World.Cluster).Ledger;
            await new VaultRestore(beside, _vault.Store).RunAsync(
                await _vault.ReadHistoryAsync(), new HistoryMoment(then.Sequence, null), false, false, TestContext.Current.CancellationToken);
        }));

        Assert.All(
            [await restored.ReadAsync(), await ann.ReadAsync()], state => Assert.Equal(["=Rome", "=Eight candles", "=Eight candles"], ValuesOf(state)));
    });

    private static IEnumerable<string> ValuesOf(SubscriberState state) => state.FindCollection(CollectionId.Photos) is { } root
        ? PhotoRecords.In(root.Stored.Properties).Concat(PhotoRecords.In(root.Items.Find("a.jpg")!.Properties)).Select(property => property.Value)
        : [];

    private static async Task ChangeAsync(VaultedSubscriber ann, Change album, string? value)
    {
        var record = new Dictionary<string, string?> { [PhotoPropertyNames.Caption] = value, [PhotoPropertyNames.InAlbum + Rome] = value };
        foreach (var change in (Change[])[album, new PutItemProperties { Collection = CollectionId.Photos, Name = new ItemName("a.jpg"), Properties = record }])
            Assert.True((await ann.World.Cluster.DriveAsync(ann.World.ChangeAsync(change))).IsCommitted);
    }
}
