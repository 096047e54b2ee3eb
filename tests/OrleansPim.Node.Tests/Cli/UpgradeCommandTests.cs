using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Client.Administration;
using OrleansPim.Clustering.Documents;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Clustering.Membership;
using OrleansPim.Replication;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Seals;
using OrleansPim.Silo.AdminApi.Keys;
using OrleansPim.Silo.Cluster;
using OrleansPim.Silo.Processes;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Vault;
using OrleansPim.TestKit;
using OrleansPim.Tests.Silo;
using OrleansPim.Tests.Stores.Azure;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: an upgrade is finalized only when an operator asks and no older process runs. Method: a real node, and what older ones report.</summary>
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

    /// <summary>A single node has no other processes, so the test runs the check of a cluster's silo on the node's services.</summary>
    [Fact]
    public async Task Finalizing_is_refused_while_an_older_gateway_runs_and_while_the_vault_process_is_older_or_silent()
    {
        await using var node = new RunningNode { MoreArguments = ["--Pim:Replication:FormsFinalized=false"] };
        await node.InitializeAsync();
        var services = node.Node.Services;
        var settings = services.GetRequiredService<NodeSettings>() with { Node = new NodeOptions { Role = NodeRole.Silo } };
        var processes = services.GetRequiredService<IGrainFactory>().GetGrain<IProcessListGrain>(0);
        var gateway = new ProcessNote("gateway", "old-host", null, "http://old-host", "0.5.0", DateTimeOffset.UnixEpoch)
        {
            BlobFormat = RegionSet.EncryptedBlobFormat,
        };
        await using var olderVault = new ScriptedServer(ScriptedServer.Answer("200 OK", "", $"pim_blob_format {RegionSet.EncryptedBlobFormat}\n"));
        await Eventually.HoldsAsync("the list of processes is complete", async () => await processes.GetCompleteAsync(Stop) is not null);

        await processes.NoteAsync(gateway, Stop);
        await AssertObstacleAsync(node.Administration, "These gateways run an older version: old-host");
        await processes.LeaveAsync(gateway, Stop);
        await AssertObstacleAsync(olderVault.Address, "runs an older version");
        await AssertObstacleAsync(new Uri($"http://127.0.0.1:{FreePort.Take()}"), "does not respond");

        Assert.True((await FinalizeAsync(node.Administration)).Finalized);

        async Task<UpgradeReport> FinalizeAsync(Uri vault)
        {
            using var contact = new VaultContact(vault, TimeProvider.System, NullLogger<VaultContact>.Instance);
            return await ActivatorUtilities.CreateInstance<UpgradeWatch>(services, settings, contact).FinalizeAsync(Stop);
        }

        async Task AssertObstacleAsync(Uri vault, string reason)
        {
            var (isFinalized, obstacles) = await FinalizeAsync(vault);
            Assert.Contains(reason, Assert.Single(obstacles), StringComparison.Ordinal);
            Assert.False(isFinalized || services.GetRequiredService<RegionSet>().IsUpgradeFinalized);
        }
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
