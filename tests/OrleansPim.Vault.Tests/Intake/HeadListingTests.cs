using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.State;
using OrleansPim.Tests.Grains.Subscribers;
using OrleansPim.Vault.Intake;

namespace OrleansPim.Tests.Vault.Intake;

/// <summary>Goal: a run that lists only a quorum leaves no change out for long. Method: simulated regions, of which some lack or hide a head.</summary>
public sealed class HeadListingTests : IDisposable
{
    private readonly VaultSample _vault = new();
    private readonly SubscriberWorld _ann = new(new SimulatedCluster(3, seed: 84));
    private VaultWriter? _writer;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory, InlineData(3), InlineData(5)]
    public Task Any_two_successive_runs_list_every_region_whichever_is_nearest(int regions) => GrainScheduler.RunAsync(async () =>
    {
        var world = new SubscriberWorld(new SimulatedCluster(regions, seed: 84));
        await world.ProvisionAsync();
        List<CountingRegionStore> stores = [.. world.Cluster.Faults.Select(store => new CountingRegionStore(store))];
        var settings = world.Ledger.Settings with { Regions = world.Cluster.NewProcess(world.Cluster.NewSeals(), index => stores[index]) };
        var (watch, random) = (new HeadWatch(), new Random(84));
        var previous = await ListAsync();

        for (var run = 0; run < 40; run++)
        {
            var listed = await ListAsync();
            Assert.Equal(settings.Regions.Quorum.Size, listed.Count);
            Assert.Equal(regions, listed.Union(previous).Count());
            previous = listed;
        }

        async Task<List<int>> ListAsync()
        {
            var before = stores.ConvertAll(store => store.Reads);
            foreach (var change in await watch.FindAsync(settings, settings.Regions.Regions[random.Next(regions)].Name, Stop))
                watch.Take(change);
            return [.. Enumerable.Range(0, regions).Where(index => stores[index].Reads > before[index])];
        }
    });

    [Fact]
    public Task Postponed_subscriber_whom_only_one_region_lists_keeps_every_run_incomplete() => GrainScheduler.RunAsync(async () =>
    {
        await _ann.ProvisionAsync();
        await RunAsync();
        await _ann.ChangeAsync(StateWorld.NewContact("bob"));
        _ann.Cluster.Delete(0, $"{LedgerKeys.HeadPrefix}ann");
        _ann.Cluster.Delete(1, $"{LedgerKeys.HeadPrefix}ann");
        Assert.False((await RunAsync()).IsComplete && (await RunAsync()).IsComplete);

        for (var run = 0; run < 2; run++)
            Assert.Equal(["ann"], (await RunAsync()).Postponed.Keys);
    });

    [Theory, InlineData(1), InlineData(2)]
    public Task Run_that_lists_all_regions_is_not_complete_without_a_change_that_one_region_hides(int lagging) => GrainScheduler.RunAsync(async () =>
    {
        await _ann.ProvisionAsync();
        await RunAsync();
        var earlier = _ann.Cluster.Stores[0].TakeSnapshot();
        _ann.Cluster.Lose(lagging);
        await _ann.Cluster.DriveAsync(_ann.ChangeAsync(StateWorld.NewContact("bob")));
        await _ann.Ledger.DisposeAsync();
        _ann.Cluster.Heal(lagging);
        _ann.Cluster.Stores[0].Restore(earlier);

        _writer!.ListsAllRegions = true;

        Assert.Equal(["ann"], (await RunAsync()).Postponed.Keys);
    });

    public void Dispose() => _vault.Dispose();

    private async Task<VaultRun> RunAsync()
    {
        _writer ??= await VaultWriter.OpenAsync(_ann.Ledger.Settings, _vault.Store, VaultSample.Deployment, Stop);
        return await _ann.Cluster.DriveAsync(_writer.RunAsync(new Dictionary<string, byte[]>(), Stop));
    }
}
