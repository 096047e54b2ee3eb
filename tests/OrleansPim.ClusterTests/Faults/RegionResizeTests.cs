using System.Diagnostics;
using OrleansPim.ClusterTests.Clusters;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Programs;

namespace OrleansPim.ClusterTests.Faults;

/// <summary>Goal: three regions become five and then three, and no request fails. Method: the operator's procedure, on two silos under load.</summary>
/// <remarks>The procedure restarts each silo twice, so this is also the test that a rolling restart fails no request.</remarks>
[Trait("Category", "Slow")]
[Trait("Category", "Heavy")]
public sealed class RegionResizeTests
{
    private const int Writes = 40;
    private static readonly string[] Five = [.. NodeProcess.RegionNames, "delta", "epsilon"];

    [Fact]
    public async Task Three_regions_become_five_and_three_again_without_a_failed_request()
    {
        await using var cluster = new ClusterProcesses();
        await cluster.InitializeRegionsAsync();

        // Each step first waits for about four replica timeouts.
        NodeProcess[] silos = [cluster.NewSilo("east", ("Pim__Replication__ReplicaTimeout", "00:00:04")), cluster.NewSilo()];
        await Task.WhenAll(silos.Select(silo => silo.StartAsync()));

        // The phones have one address, so this gateway is not restarted. It lists five regions from the start.
        var gateway = cluster.NewGateway();
        List(gateway, Five);
        await gateway.StartAsync();
        await using var load = await ClusterLoad.StartAsync(subscribers: 4, gateway);
        var began = Stopwatch.GetTimestamp();
        await RestartAsync(silos[0], Five);

        var refused = await ResizeAsync(silos[0], Five);
        Assert.NotEqual(0, refused.ExitCode);
        Assert.Contains("list only three regions", refused.Output, StringComparison.Ordinal);

        await RestartAsync(silos[1], Five);
        await ResizeUnderLoadAsync(Five);
        await silos[1].AllRegionsVoteAsync();
        await ResizeUnderLoadAsync(Five[2..]);
        foreach (var silo in silos)
            await RestartAsync(silo, Five[2..]);
        Array.ForEach(Five[..2], region => Directory.Delete(cluster.RegionFolder(region), recursive: true));
        await load.AcknowledgesAsync(Writes, cluster);
        await silos[0].AllRegionsVoteAsync();
        await load.EndAsync();

        TestContext.Current.TestOutputHelper?.WriteLine($"{load.Meter.FailedSince(began)} of {load.Meter.CountSince(began)} requests failed.");
        Assert.True(load.Meter.FailedSince(began) == 0, $"{load.Meter.BySecond(began)}\n{cluster}");

        async Task RestartAsync(NodeProcess silo, string[] regions)
        {
            Assert.Equal(0, await silo.StopAsync());
            List(silo, regions);
            await silo.StartAsync();
            await load.AcknowledgesAsync(Writes, cluster);
        }

        async Task ResizeUnderLoadAsync(string[] regions)
        {
            var resized = await ResizeAsync(silos[0], regions);
            Assert.True(resized.ExitCode == 0, $"{resized.Output}\n{cluster}");
            Assert.Contains($"{regions.Length} of {regions.Length} regions have a vote", resized.Output, StringComparison.Ordinal);
            await load.AcknowledgesAsync(Writes, cluster);
        }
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

    private static Task<ProgramResult> ResizeAsync(NodeProcess silo, string[] regions) => ExternalProgram.Dotnet.RunAsync(
        AppContext.BaseDirectory,
        new Dictionary<string, string> { ["PIM_ADMIN_URL"] = silo.AdministrationAddress.ToString(), ["PIM_ADMIN_TOKEN"] = NodeProcess.Token },
        [Path.Combine(AppContext.BaseDirectory, "pim.dll"), "region", "resize", .. regions]);
}
