using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Vault.Restoring;
using OrleansPim.Vault.Intake;

namespace OrleansPim.Tests.Vault.Forks;

/// <summary>Goal: a fork that the next run will find is not denied before that run. Method: regions that are rolled back, and a lost pack.</summary>
public sealed class UnexaminedForkTests : IDisposable
{
    private static readonly Dictionary<string, byte[]> NoSecrets = [];
    private static readonly LedgerId Ann = new("ann");

    private readonly VaultSample _vault = new();
    private readonly SimulatedCluster _cluster = new(3, seed: 69);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _vault.Dispose();

    [Fact]
    public Task A_subscriber_who_was_created_again_since_the_last_run_is_in_doubt() => GrainScheduler.RunAsync(async () =>
    {
        var rollBack = PrepareRollback();
        var first = NewAnn();
        await first.World.ProvisionAsync();
        await first.KeepAsync();
        rollBack();
        _cluster.Time.Advance(TimeSpan.FromMinutes(1));
        var second = NewAnn();
        await using var writer = await OpenAsync(second);
        await writer.RunAsync(NoSecrets, Stop);

        await _cluster.DriveAsync(second.World.ProvisionAsync());
        await second.ChangeManyTimesAsync(3);

        await AssertInDoubtUntilFoundAsync(writer);
    });

    /// <summary>The vault's tip is where the gap begins, so it equals the head of regions that were rolled back to that point.</summary>
    [Fact]
    public Task A_ledger_that_ends_where_a_gap_in_the_vault_begins_is_in_doubt() => GrainScheduler.RunAsync(async () =>
    {
        var ann = NewAnn();
        await ann.World.ProvisionAsync();
        await ann.KeepAsync();
        var rollBack = PrepareRollback();
        await ann.ChangeAsync("in the lost pack");
        await ann.KeepAsync();
        var lost = (await _vault.ReadIndexAsync()).Newest!;
        await ann.ChangeAsync("after the gap");
        await ann.KeepAsync();
        rollBack();
        File.Delete(_vault.PathOf(lost));

        await using var writer = await OpenAsync(NewAnn());

        Assert.NotNull(writer.Index.Tips.Subscribers[Ann.Value].Farthest);
        await AssertInDoubtUntilFoundAsync(writer);
    });

    private static async Task AssertInDoubtUntilFoundAsync(VaultWriter writer)
    {
        Assert.Contains("has not been compared with the vault yet", await writer.FindDoubtAsync(Ann, Stop), StringComparison.Ordinal);
        await writer.RunAsync(NoSecrets, Stop);
        Assert.Equal([Ann.Value], writer.Forked);
        Assert.Null(await writer.FindDoubtAsync(Ann, Stop));
    }

    private VaultedSubscriber NewAnn() => new(_cluster, _vault.Store);

    private Task<VaultWriter> OpenAsync(VaultedSubscriber subscriber) =>
        VaultWriter.OpenAsync(subscriber.World.Ledger.Settings, _vault.Store, VaultSample.Deployment, Stop);

    // Returns an action that puts the regions back to their present contents.
    private Action PrepareRollback()
    {
        var old = _cluster.Stores.Select(store => store.TakeSnapshot()).ToList();
        return () =>
        {
            for (var region = 0; region < old.Count; region++)
                _cluster.Stores[region].Restore(old[region]!);
        };
    }
}
