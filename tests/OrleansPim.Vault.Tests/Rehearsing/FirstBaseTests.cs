using OrleansPim.TestKit;
using OrleansPim.Tests.Vault.Restoring;
using OrleansPim.Vault.Bases;

namespace OrleansPim.Tests.Vault.Rehearsing;

/// <summary>Goal: a vault without bases gets them as fast as the budget allows. Method: steps of five minutes, in which the round tests one batch.</summary>
public sealed class FirstBaseTests : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(5);

    private readonly AgedVault _aged = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _aged.Dispose();

    [Theory, InlineData(double.PositiveInfinity, 3), InlineData(1, 1)]
    public Task One_step_writes_all_first_bases_that_the_budget_allows(double readsPerDay, int files) => GrainScheduler.RunAsync(async () =>
    {
        foreach (var index in Enumerable.Range(0, 70))
            await _aged.Cluster.DriveAsync(new VaultedSubscriber(_aged.Cluster, _aged.Vault.Store, $"user-{index}").World.ProvisionAsync());
        foreach (var subscriber in _aged.Subscribers.Values)
            await _aged.Cluster.DriveAsync(subscriber.World.ProvisionAsync());
        await _aged.PassAsync(days: 3);
        await _aged.MergeAsync();

        var (note, share) = await _aged.Kept.AskAsync(async writer =>
        {
            writer.RestoreTestReadsPerDay = readsPerDay;
            return (await writer.RehearseAsync(Interval, Stop), writer.EstimateRestore()!.BaseShare);
        });

        Assert.Empty(note.Differing);
        Assert.Equal(files, _aged.FilesIn(BaseCatalog.Folder).Length);
        Assert.Equal(files == 3, share == 1);
        Assert.Null(note.CompleteSince);
    });
}
