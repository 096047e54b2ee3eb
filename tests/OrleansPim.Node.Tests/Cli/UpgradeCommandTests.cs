using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Clustering.Documents;
using OrleansPim.Clustering.Membership;
using OrleansPim.Replication;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Seals;
using OrleansPim.Silo.AdminApi.Keys;
using OrleansPim.Silo.Cluster;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: an upgrade is finalized only when an operator asks and no older silo runs. Method: a real node, and the row of an older silo.</summary>
[Trait("Category", "Slow")]
public sealed class UpgradeCommandTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Finalizing_is_refused_while_an_older_silo_of_any_cluster_runs_and_is_permanent_afterwards()
    {
        await using var node = new RunningNode { MoreArguments = ["--Pim:Replication:FormsFinalized=false"] };
        await node.InitializeAsync();
        var regions = node.Node.Services.GetRequiredService<RegionSet>();
        await using var documents = new DocumentPool(
            regions, new RandomIdSource(), TimeProvider.System, new RegisterOptions(), NullLogger<DocumentPool>.Instance);
        var west = new MembershipRegister("west", documents);
        var silo = await JoinAsync(west);

        await AssertRefusedAsync(node);
        await west.BeatAsync(new Heartbeat(silo, TimeProvider.System.GetUtcNow().UtcDateTime) { BlobFormat = 0 }, Stop);
        await AssertRefusedAsync(node);
        await west.BeatAsync(new Heartbeat(silo, TimeProvider.System.GetUtcNow().UtcDateTime) { BlobFormat = RegionSet.EncryptedBlobFormat }, Stop);
        await AssertRefusedAsync(node);
        Assert.Contains("old-host", (await CommandLine.RunAsync(node, "status")).Output, StringComparison.Ordinal);

        await west.BeatAsync(new Heartbeat(silo, TimeProvider.System.GetUtcNow().UtcDateTime), Stop);
        var key = new RecordKey(new string('k', RecordKey.MinimumLength)).Id;
        var holders = node.Node.Services.GetRequiredService<KeyHolders>();
        Assert.Matches("old-host .* before 0.6.0", await holders.FindObstacleAsync(key, Stop));
        await west.BeatAsync(new Heartbeat(silo, TimeProvider.System.GetUtcNow().UtcDateTime) { FirstKey = $"{key}" }, Stop);
        Assert.Null(await holders.FindObstacleAsync(key, Stop));
        await node.Node.Services.GetRequiredService<UpgradeWatch>().RunAsync(Stop);
        Assert.Contains("The upgrade can be finalized", (await CommandLine.RunAsync(node, "status")).Output, StringComparison.Ordinal);
        await node.AwaitAsync("/", static (_, page) => page.Contains("The upgrade can be finalized", StringComparison.Ordinal));
        await node.AwaitAsync("/admin/keys", static (_, report) => report.Contains("oldVersionDollars", StringComparison.Ordinal));
        var declined = await CommandLine.PipeAsync(node, "no\n", "upgrade", "finalize");
        Assert.Equal(2, declined.ExitCode);
        Assert.Matches("(?s)Rewriting all .* takes about a minute.*Type yes", declined.Error);
        Assert.False(regions.IsUpgradeFinalized);

        Assert.Equal(0, (await CommandLine.PipeAsync(node, "yes\n", "upgrade", "finalize")).ExitCode);
        Assert.Contains("finalize the upgrade", (await CommandLine.RunAsync(node, "audit", "list", "--json")).Output, StringComparison.Ordinal);
        await node.StopAsync();
        await node.StartAsync();
        Assert.True(node.Node.Services.GetRequiredService<RegionSet>().IsUpgradeFinalized);
        Assert.DoesNotContain("finalized", (await CommandLine.RunAsync(node, "status")).Output, StringComparison.Ordinal);
    }

    private static async Task AssertRefusedAsync(RunningNode node)
    {
        var refused = await CommandLine.RunAsync(node, "upgrade", "finalize", "--yes");

        Assert.NotEqual(0, refused.ExitCode);
        Assert.Contains("old-host", refused.Error, StringComparison.Ordinal);
        Assert.False(node.Node.Services.GetRequiredService<RegionSet>().IsUpgradeFinalized);
    }

    private static async Task<SiloAddress> JoinAsync(MembershipRegister cluster)
    {
        var now = TimeProvider.System.GetUtcNow().UtcDateTime;
        var entry = new MembershipEntry
        {
            SiloAddress = SiloAddress.New(IPAddress.Loopback, 11_111, 1),
            HostName = "old-host",
            SiloName = "old",
            Status = SiloStatus.Active,
            StartTime = now,
            IAmAliveTime = now,
        };
        Assert.True(await cluster.TryChangeAsync(table => table.Insert(entry, table.Version.Next()), Stop));
        return entry.SiloAddress;
    }
}
