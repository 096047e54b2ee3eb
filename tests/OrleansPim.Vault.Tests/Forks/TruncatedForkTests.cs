using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.Verification;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Vault.Restoring;

namespace OrleansPim.Tests.Vault.Forks;

/// <summary>Goal: a fork is backed up for as long as it lasts. Method: its history is truncated between two backups.</summary>
public sealed class TruncatedForkTests : IDisposable
{
    private readonly VaultSample _vault = new();
    private readonly SimulatedCluster _cluster = new(3, seed: 67);

    public void Dispose() => _vault.Dispose();

    [Fact]
    public Task A_fork_is_still_backed_up_after_a_truncation_dropped_its_last_backed_up_entry() => GrainScheduler.RunAsync(async () =>
    {
        var (ann, later) = (new VaultedSubscriber(_cluster, _vault.Store), new VaultedSubscriber(_cluster, _vault.Store));
        await ann.World.ProvisionAsync();
        await ann.KeepAsync();
        var old = _cluster.Stores.Select(store => store.TakeSnapshot()).ToList();
        await ann.ChangeManyTimesAsync(15);
        await ann.KeepAsync();
        for (var region = 0; region < old.Count; region++)
            _cluster.Stores[region].Restore(old[region]!);
        await later.ChangeAsync("tom");
        await later.KeepAsync();

        await later.ChangeManyTimesAsync(10);
        var garbage = new SubscriberGarbage(later.World.Ledger.Settings) { HistoryLimit = 6_000 };
        await _cluster.DriveAsync(garbage.CollectAsync(SubscriberId.Parse("ann"), TimeSpan.Zero, TestContext.Current.CancellationToken));

        Assert.Equal(["ann"], await later.KeepAsync());
        Assert.Equal((await later.ReadAsync()).Sequence, (await _vault.ReadIndexAsync()).Subscribers["ann"].ForkTip?.Sequence);
    });
}
