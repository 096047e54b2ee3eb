using System.Text.Json.Nodes;
using OrleansPim.ClusterTests.Operators;
using OrleansPim.ClusterTests.Programs;
using OrleansPim.Drills.Reports;

namespace OrleansPim.ClusterTests.Drills;

/// <summary>Goal: the limits protect ordinary phones when all are exceeded at once. Method: the drill, without its latency criterion.</summary>
/// <remarks>The neighbour keeps both cores busy, so this test runs alone. Filling its 50 subscribers can take five minutes.</remarks>
[Trait("Category", "Slow"), Collection(nameof(ProcessDrillTests))]
public sealed class NoisyNeighbourTests
{
    [Fact]
    public async Task Noisy_neighbour_is_refused_while_ordinary_phones_are_served()
    {
        using var folder = new TemporaryFolder();
        var original = Path.Combine(Checkout.Root, "client", "OrleansPim.Drills", "noisy-neighbour.json");
        var drill = JsonNode.Parse(await File.ReadAllTextAsync(original, TestContext.Current.CancellationToken))!;
        drill["criteria"]!.AsObject().Remove("phoneP99Factor");
        var file = Path.Combine(folder.Path, "untimed.drill");
        await File.WriteAllTextAsync(file, drill.ToJsonString(), TestContext.Current.CancellationToken);
        var dotnet = new ExternalProgram("dotnet") { TimeLimit = TimeSpan.FromMinutes(20) };

        var result = await dotnet.RunAsync(
            folder.Path, new Dictionary<string, string>(), Checkout.Pim, "drill", "run", "--file", file, "--json", "--folder", folder.Path);

        Assert.True(result.ExitCode == 0, result.Output);
        var report = Assert.Single(ReportFile.Read(Assert.Single(Directory.EnumerateFiles(folder.Path, "noisy-neighbour-*.json"))));
        Assert.Contains(report.Checks, check => check is { Passed: true, Criterion: "ordinary phones get no refusal or error" });
        Assert.Contains(report.Checks, check => check is { Passed: true, Criterion: "the limits refuse the neighbour" });
    }
}
