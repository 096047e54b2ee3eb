using System.Text.Json.Nodes;
using OrleansPim.ClusterTests.Operators;

namespace OrleansPim.ClusterTests.Drills;

/// <summary>Goal: the limits protect ordinary phones when all are exceeded at once. Method: the drill, without its latency criterion.</summary>
/// <remarks>The neighbour keeps both cores busy, so this test runs alone.</remarks>
[Trait("Category", "Slow"), Collection(nameof(ProcessDrillTests))]
[Trait("Category", "Heavy")]
public sealed class NoisyNeighbourTests
{
    [Fact]
    public async Task Noisy_neighbour_is_refused_while_ordinary_phones_are_served()
    {
        using var folder = new TemporaryFolder();
        var original = Path.Combine(Checkout.Root, "client", "OrleansPim.Drills", "noisy-neighbour.json");
        var drill = JsonNode.Parse(await File.ReadAllTextAsync(original, TestContext.Current.CancellationToken))!;
        drill["criteria"]!.AsObject().Remove("phoneP99Factor");

        // Only the p99 needs fifty phones, and each takes seconds to fill.
        drill["injection"]!["subscribers"] = 12;
        var file = Path.Combine(folder.Path, "untimed.drill");
        await File.WriteAllTextAsync(file, drill.ToJsonString(), TestContext.Current.CancellationToken);
        ShortDrill.Pace(file);

        var report = await DrillCommand.RunAsProcessAsync(folder, file, [], new Dictionary<string, string>());

        Assert.Contains(report.Checks, check => check is { Passed: true, Criterion: "ordinary phones get no refusal or error" });
        Assert.Contains(report.Checks, check => check is { Passed: true, Criterion: "the limits refuse the neighbour" });
    }
}
