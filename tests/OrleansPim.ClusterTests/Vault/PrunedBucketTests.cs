using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Programs;
using OrleansPim.TestKit.S3;

namespace OrleansPim.ClusterTests.Vault;

/// <summary>Goal: what is too old in a bucket goes, and everybody still comes back from the rest. Method: a node whose clock is months behind, S3, and <c>pim</c>.</summary>
[Trait("Category", "Slow")]
public sealed class PrunedBucketTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Old_packs_go_and_everybody_comes_back_from_what_is_left()
    {
        Assert.SkipWhen(S3Program.SeaweedFs.Path is null, S3Program.SeaweedFs.Missing);
        using var clock = FakeClock.Require("-100d");
        await using var server = await S3Process.StartNewAsync(Stop);
        await server.CreateWritableBucketAsync("vault", Stop);
        await using var node = new NodeProcess([
            .. clock.Settings, ("Pim__Vault__Retention", "30.00:00:00"), ("Pim__Vault__S3__Bucket", "vault"), ("Pim__Vault__S3__Endpoint", server.Endpoint),
            ("Pim__Vault__S3__AccessKey", S3Process.AccessKey), ("Pim__Vault__S3__SecretKey", S3Process.SecretKey),
            ("Pim__Vault__RecoveryKeys__0", NodeProcess.RecoveryKey),
        ]);
        await LiveAsync(node, "ann");
        clock.Set("-5d");
        await LiveAsync(node, "bob");
        clock.Set("+0");

        var told = (await PimAsync(node, "vault", "prune", "--dry-run")).Output;
        Assert.Contains("would be deleted.", told, StringComparison.Ordinal);
        Assert.DoesNotContain("0 packs of 0 bytes", told, StringComparison.Ordinal);
        Assert.DoesNotContain("0 packs of 0 bytes", (await PimAsync(node, "vault", "prune")).Output, StringComparison.Ordinal);
        Assert.Contains("0 packs of 0 bytes", (await PimAsync(node, "vault", "prune")).Output, StringComparison.Ordinal);

        Directory.Delete(node.DataFolder, recursive: true);
        await PimAsync(node, "vault", "restore", "--all", "--data", node.DataFolder);
        await node.StartAsync();
        var subscribers = (await node.Administration.ListSubscribersAsync(after: null, limit: 10, Stop)).Subscribers;
        Assert.Contains("ann", subscribers);
        Assert.Contains("bob", subscribers);
    }

    private static async Task LiveAsync(NodeProcess node, string subscriber)
    {
        await node.StartAsync();
        await node.Administration.AddSubscriberAsync(subscriber, "phone", Stop);
        var vault = await node.Administration.RunVaultAsync(Stop);
        Assert.True(vault.Error is null, $"{vault}\n{node.Log}");
        await node.StopAsync();
    }

    private static async Task<ProgramResult> PimAsync(NodeProcess node, params string[] arguments) => (await ExternalProgram.Dotnet.RunAsync(
        AppContext.BaseDirectory, node.Environment, [Path.Combine(AppContext.BaseDirectory, "pim.dll"), .. arguments])).Succeeded();
}
