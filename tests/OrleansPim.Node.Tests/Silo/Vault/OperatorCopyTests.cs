using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Clustering.Documents;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Vault;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.Subscribers;
using OrleansPim.Tests.Vault;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Secrets;

namespace OrleansPim.Tests.Silo.Vault;

/// <summary>Goal: a cluster's operators outlive its regions. Method: a list on simulated regions, a vault in a folder, and the process of a vault, which has no other secret.</summary>
public sealed class OperatorCopyTests : IDisposable
{
    private readonly VaultSample _vault = new();
    private readonly SimulatedCluster _cluster = new(regions: 3, seed: 21);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _vault.Dispose();

    [Fact]
    public async Task Tokens_open_the_same_in_new_regions_and_two_owners_are_needed_again()
    {
        var ann = await AddAsync("ann");
        await AddAsync("bob");
        await KeepAsync(_cluster);

        var anew = new SimulatedCluster(regions: 3, seed: 22);
        var secrets = await ServiceSecrets.ReadAsync(_vault.Store, Stop);
        var told = await anew.DriveAsync(new TrustWriteBack(_vault.Store, NewDocuments(anew), anew.Time).RunAsync(secrets, Stop));

        Assert.Equal(
            ["2 operators restored with valid tokens: ann (owner), bob (owner). High-impact admin actions still require approval by two owners."], told);
        Assert.Equal(new Caller("ann", OperatorRole.Owner), await anew.DriveAsync(NewBook(anew).FindAsync(ann, Stop)));
        Assert.True((await anew.DriveAsync(NewBook(anew).GetAsync(Stop))).AsksForTwo(anew.Time.GetUtcNow()));
    }

    /// <summary>The newest secrets count, so they must not lack what an earlier run had.</summary>
    [Fact]
    public async Task Regions_that_show_no_list_take_none_away_from_the_vault()
    {
        await AddAsync("ann");
        await KeepAsync(_cluster);
        var before = await ServiceSecrets.ReadAsync(_vault.Store, Stop);

        await KeepAsync(new SimulatedCluster(regions: 3, seed: 23));
        await KeepAsync(new SimulatedCluster(regions: 3, seed: 24), ("record.key", [1]));

        var after = await ServiceSecrets.ReadAsync(_vault.Store, Stop);
        Assert.Equal(["operators.json", "record.key"], after!.Files.Keys.Order());
        Assert.Equal(before!.Files["operators.json"], after.Files["operators.json"]);
    }

    private static DocumentPool NewDocuments(SimulatedCluster cluster) =>
        new(cluster.NewProcess(), cluster.Ids, cluster.Time, cluster.Options, NullLogger<DocumentPool>.Instance);

    private static OperatorStore NewBook(SimulatedCluster cluster) => new(NewDocuments(cluster), cluster.Time);

    private async Task<string> AddAsync(string name) =>
        (await _cluster.DriveAsync(NewBook(_cluster).AddAsync(name, OperatorRole.Owner, "test", TimeSpan.FromDays(9), Stop)))!;

    private async Task KeepAsync(SimulatedCluster cluster, params (string Name, byte[] Content)[] secrets)
    {
        var settings = new SubscriberWorld(cluster, cluster.NewProcess()).Ledger.Settings;
        var kept = await cluster.DriveAsync(new OperatorCopy(_vault.Store).AddToAsync(secrets.ToDictionary(one => one.Name, one => one.Content), settings, Stop));
        await ServiceSecrets.KeepAsync(_vault.Store, VaultSeals.None, kept, VaultSample.Noon, Stop);
    }
}
