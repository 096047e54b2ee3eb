using System.Diagnostics;
using OrleansPim.ClusterTests.Clusters;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Programs;
using OrleansPim.TestKit;

namespace OrleansPim.ClusterTests.Faults;

/// <summary>Goal: three regions become five and then three, and no request fails. Method: the operator's procedure, on two silos under load.</summary>
/// <remarks>The procedure restarts each silo twice, so this is also the test that a rolling restart fails no request.</remarks>
[Trait("Category", "Slow")]
[Trait("Category", "Heavy")]
public sealed class RegionResizeTests : IAsyncDisposable
{
    private const int Writes = 40;
    private static readonly string[] Five = [.. NodeProcess.RegionNames, "delta", "epsilon"];

    private readonly ClusterProcesses _cluster = new();
    private readonly TemporaryFolder _folder = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Three_regions_become_five_and_three_again_without_a_failed_request()
    {
        await _cluster.InitializeRegionsAsync();

        // Each step first waits for about four replica timeouts.
        NodeProcess[] silos = [_cluster.NewSilo("east", ("Pim__Replication__ReplicaTimeout", "00:00:04")), _cluster.NewSilo()];
        var vault = _cluster.NewVault(("Pim__Vault__Path", Path.Combine(_folder.Path, "vault")));
        await Task.WhenAll(silos.Append(vault).Select(process => process.StartAsync()));

        // The phones have one address, so this gateway is not restarted. It lists five regions from the start.
        var gateway = _cluster.NewGateway();
        List(gateway, Five);
        var restartedGateway = _cluster.NewGateway();
        await Task.WhenAll(gateway.StartAsync(), restartedGateway.StartAsync());
        await using var load = await ClusterLoad.StartAsync(subscribers: 4, ClusterLoad.ShortPause, gateway);
        var began = Stopwatch.GetTimestamp();
        await AssertBackupAsync(vault);
        await RestartAsync(vault, Five, load);
        await RestartAsync(restartedGateway, Five, load);
        await RestartAsync(silos[0], Five, load);

        var refused = await PimAsync(silos[0], ["region", "resize", .. Five]);
        Assert.NotEqual(0, refused.ExitCode);
        Assert.Contains("list only three regions", refused.Output, StringComparison.Ordinal);

        await RestartAsync(silos[1], Five, load);
        await AwaitResizeAdviceAsync(silos[0]);
        await ResizeAsync(silos[0], Five, load);
        await silos[1].AllRegionsVoteAsync();
        await Eventually.HoldsAsync(
            "five regions vote", async () => await silos[1].Administration.GetRegionsAsync(Stop) is { Voting: 5, Quorum: 3 }, _cluster.ToString);
        await AssertBackupAsync(vault);
        await vault.StopAsync();
        await restartedGateway.StopAsync();

        await ResizeAsync(silos[0], Five[2..], load);
        foreach (var silo in silos)
            await RestartAsync(silo, Five[2..], load);
        Array.ForEach(Five[..2], region => Directory.Delete(_cluster.RegionFolder(region), recursive: true));
        await load.AcknowledgesAsync(Writes, _cluster);
        await silos[0].AllRegionsVoteAsync();
        await load.EndAsync();

        TestContext.Current.TestOutputHelper?.WriteLine($"{load.Meter.FailedSince(began)} of {load.Meter.CountSince(began)} requests failed.");
        Assert.True(load.Meter.FailedSince(began) == 0, $"{load.Meter.BySecond(began)}\n{_cluster}");
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _folder.Dispose();
    }

    private async Task RestartAsync(NodeProcess process, string[] regions, ClusterLoad load)
    {
        Assert.Equal(0, await process.StopAsync());
        List(process, regions);
        await process.StartAsync();
        await load.AcknowledgesAsync(Writes, _cluster);
    }

    private async Task ResizeAsync(NodeProcess silo, string[] regions, ClusterLoad load)
    {
        var resized = await PimAsync(silo, ["region", "resize", .. regions]);
        Assert.True(resized.ExitCode == 0, $"{resized.Output}\n{_cluster}");
        Assert.Contains($"{regions.Length} of {regions.Length} regions have a vote", resized.Output, StringComparison.Ordinal);
        await load.AcknowledgesAsync(Writes, _cluster);
    }

    private static Task AwaitResizeAdviceAsync(NodeProcess silo) => Eventually.HoldsAsync("the status names the next command", async () =>
    {
        var status = await PimAsync(silo, ["status"]);
        return status.Output.Contains("pim region resize", StringComparison.Ordinal);
    }, silo.Log.ToString);

    private static async Task AssertBackupAsync(NodeProcess vault)
    {
        var report = await vault.Administration.RunVaultAsync(Stop);
        Assert.True(report.Healthy, $"{report}\n{vault.Log}");
    }

    private static void List(NodeProcess process, string[] regions)
    {
        for (var index = 0; index < Five.Length; index++)
        {
            process.Unset($"Pim__Regions__{index}__Name");
            if (index < regions.Length)
                process.Set($"Pim__Regions__{index}__Name", regions[index]);
        }
    }

    private static Task<ProgramResult> PimAsync(NodeProcess silo, string[] arguments) => ExternalProgram.Dotnet.RunAsync(
        AppContext.BaseDirectory,
        new Dictionary<string, string> { ["PIM_ADMIN_URL"] = silo.AdministrationAddress.ToString(), ["PIM_ADMIN_TOKEN"] = NodeProcess.Token },
        [Path.Combine(AppContext.BaseDirectory, "pim.dll"), .. arguments]);
}
