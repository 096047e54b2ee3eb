using OrleansPim.Grains.State;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.Subscribers;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Restoring;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Restoring;

/// <summary>Goal: the first phase needs few writes to a region, and loses nothing for it. Method: few, many and very many entries after the base.</summary>
public sealed class RestoreWritesTests : IDisposable
{
    /// <summary>Changes of 2,000 bytes: they fit into the tail; they need a segment; they need two.</summary>
    private const int Few = 10, Many = 100, VeryMany = 600;

    private static readonly LedgerId Ann = new("ann");

    private readonly AgedVault _aged = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _aged.Dispose();

    [Theory, InlineData(Few, 4), InlineData(Many, 5), InlineData(VeryMany, 6)]
    public Task A_base_takes_four_writes_to_each_region_and_each_segment_one(int changes, int writes) => GrainScheduler.RunAsync(async () =>
    {
        await LiveAsync(changes);
        var cluster = new SimulatedCluster(3, seed: 63);
        var stores = cluster.Stores.Select(store => new CountingRegionStore(store)).ToList();
        var settings = new SubscriberWorld(cluster, cluster.NewProcess(cluster.Seals, region => stores[region])).Ledger.Settings;
        await using var reader = await VaultReader.OpenAsync(_aged.Vault.Store, ScratchSpace.In(), IdRange.All, Stop);
        var range = new BackupRange(IdRange.Of("ann"), [(await reader.FindAsync(Ann, ReadDepth.Recent, Stop))!]);
        var writeBack = new DeploymentWriteBack(settings, reader, new RestoreAttempt(cluster.Ids.NextId(), VaultSample.Noon), new RestoreListener(Assert.Fail));

        await cluster.DriveAsync(writeBack.RunAsync(RestorePhase.Current, range, [], Stop));

        Assert.All(stores, store => Assert.Equal(writes, store.Writes));
        Assert.Equal(ExistenceStage.Active, await cluster.DriveAsync(new LedgerExistence(settings, Ann).ReadAsync(Stop)));
        var (lost, restored) = (await _aged.Ann.ReadAsync(), await new VaultedSubscriber(cluster, _aged.Vault.Store).ReadAsync());
        Assert.Equal(VaultedSubscriber.ContentsOf(lost), VaultedSubscriber.ContentsOf(restored));
        Assert.Subset(RequestsOf(restored), RequestsOf(lost));

        static HashSet<string> RequestsOf(SubscriberState state) => [.. state.Requests.ToRecords().Select(record => Convert.ToHexString(record.Span))];
    });

    [Theory, InlineData(Few), InlineData(Many), InlineData(VeryMany)]
    public Task The_backup_continues_after_the_first_phase_and_the_second_adds_the_whole_history(int changes) => GrainScheduler.RunAsync(async () =>
    {
        await LiveAsync(changes);
        RestoredRegions? regions = null;
        regions = new RestoredRegions(_aged.Vault.Store) { Served = async _ => Assert.Empty(await regions!.NewSilo().KeepAsync()) };

        await regions.RunAsync();

        await _aged.AssertRestoredAsync(regions);
    });

    [Theory, InlineData(Few), InlineData(Many), InlineData(VeryMany)]
    public Task A_history_that_is_given_up_leaves_no_placeholder(int changes) => GrainScheduler.RunAsync(async () =>
    {
        await LiveAsync(changes);
        var regions = new RestoredRegions(_aged.Vault.Store) { Served = _ => throw new OperationCanceledException() };
        await Assert.ThrowsAsync<OperationCanceledException>(regions.RunAsync);
        var ann = new VaultedSubscriber(regions.Cluster, _aged.Vault.Store);
        var settings = ann.World.Ledger.Settings;

        Assert.True(await regions.Cluster.DriveAsync(LostHistory.DropPendingAsync(settings, Ann, Stop)));

        Assert.False(await regions.Cluster.DriveAsync(LostHistory.DropPendingAsync(settings, Ann, Stop)));
        Assert.DoesNotContain((await regions.Cluster.DriveAsync(settings.ReadHeadAsync(Ann, Stop)))!.Segments, PendingHistory.IsPlaceholder);
        Assert.Equal(await _aged.Ann.ReadContentsAsync(), await ann.ReadContentsAsync());
        Assert.NotEmpty(await AgedVault.ReadHistoryAsync(ann));
    });

    /// <summary>Version 0.4.0 wrote the later entries into a segment, after an index that does not exist.</summary>
    [Fact]
    public Task The_second_phase_replaces_the_placeholder_of_version_0_4() => GrainScheduler.RunAsync(async () =>
    {
        await LiveAsync(Few);
        RestoredRegions? regions = null;
        regions = new RestoredRegions(_aged.Vault.Store) { Served = RewriteAsync };

        await regions.RunAsync();

        await _aged.AssertRestoredAsync(regions);

        async Task RewriteAsync(CancellationToken stop)
        {
            var settings = regions!.NewSilo().World.Ledger.Settings;
            var blobs = settings.NewBlobs(Ann);
            await using var register = settings.NewRegister(blobs.Keys.Head);
            var heads = new HeadRegister(register, blobs, settings);
            var head = await PendingHistory.EnsureSegmentAsync(blobs, (await heads.OpenAsync(forWriting: true, stop))!, stop);
            var index = new SegmentIndexReference { Sha256 = head.Segments[0].LastHash, LastSequence = head.Segments[0].LastSequence, IsPending = true };
            Assert.True(await heads.WriteAsync(head.WithHistory(index, head.Segments.Skip(1))));
        }
    });

    private async Task LiveAsync(int changes)
    {
        await _aged.LiveAsync();
        await _aged.Ann.ChangeManyTimesAsync(changes);
        await _aged.Kept.RunAsync();
    }
}
