using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.Subscribers;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Restoring;

namespace OrleansPim.Tests.Vault.Restoring;

/// <summary>Goal: the vault has the texts of inbox and outbox, and no restore revives a job. Method: a real ledger, and a vault in a folder.</summary>
public sealed class SchedulingRestoreTests : IDisposable
{
    private static readonly LedgerId Ann = new("ann");

    private readonly VaultSample _vault = new();
    private readonly VaultedSubscriber _ann;

    public SchedulingRestoreTests() => _ann = new VaultedSubscriber(new SimulatedCluster(3, seed: 58), _vault.Store);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _vault.Dispose();

    [Fact]
    public Task Full_restore_serves_the_inbox_in_its_first_phase_and_begins_an_epoch_that_voids_the_jobs() => RunAsync(async () =>
    {
        var (before, inboxWasMissing, regions) = (await _ann.ReadAsync(), (bool?)null, (RestoredRegions?)null);
        regions = new RestoredRegions(_vault.Store)
        {
            Served = async _ => inboxWasMissing = (await FindMissingAsync(regions!.NewSilo())).Any(name => name.StartsWith("inbox/", StringComparison.Ordinal)),
        };

        var restored = await regions.RunAsync();

        var after = await restored.ReadAsync();
        Assert.False(inboxWasMissing);
        Assert.Equal(before.Scheduling, after.Scheduling);
        Assert.NotEqual(before.Epoch, after.Epoch);
        Assert.Empty(await restored.World.Cluster.DriveAsync(FindMissingAsync(restored)));
    });

    [Fact]
    public Task Restore_to_a_time_leaves_inbox_and_outbox_alone_and_repairs_their_chunks() => RunAsync(async () =>
    {
        var then = (await _ann.ReadAsync()).Sequence;
        await _ann.ChangeAsync(new SchedulingChanged { Clears = true });
        await _ann.ScheduleAsync();
        await _ann.ChangeAsync("eve");
        await _ann.KeepAsync();
        var before = await _ann.ReadAsync();
        _ann.World.DeleteEverywhere(LedgerKeys.ContentPrefix);
        Assert.Equal(["inbox", "outbox"], (await _ann.World.Cluster.DriveAsync(FindMissingAsync(_ann))).Select(name => name.Split('/')[0]));

        await _ann.World.Cluster.DriveAsync(GrainScheduler.RunAsync(async () =>
        {
            await using var beside = new SubscriberWorld(_ann.World.Cluster).Ledger;
            await new VaultRestore(beside, _vault.Store).RunAsync(await _vault.ReadHistoryAsync(), new HistoryMoment(then, null), false, false, Stop);
        }));

        var after = await _ann.ReadAsync();
        Assert.Equal((1, 0), (before.ItemCount, after.ItemCount));
        Assert.Equal(before.Scheduling, after.Scheduling);
        Assert.Empty(await _ann.World.Cluster.DriveAsync(FindMissingAsync(_ann)));
    });

    private static async Task<List<string>> FindMissingAsync(VaultedSubscriber silo) =>
        [.. (await new MissingDataSearch(silo.World.Ledger.Settings).FindAsync(Ann, includesPast: false, Stop))!.FindItems()];

    private Task RunAsync(Func<Task> test) => GrainScheduler.RunAsync(async () =>
    {
        await _ann.World.ProvisionAsync();
        await _ann.ScheduleAsync();
        await _ann.KeepAsync();
        await test();
    });
}
