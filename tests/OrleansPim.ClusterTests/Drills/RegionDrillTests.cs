using System.Text.Json.Nodes;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.Drills.Reports;

namespace OrleansPim.ClusterTests.Drills;

/// <summary>Goal: the drills of one region pass, and page as documented. Method: shortened drills against a real node, some with a real Prometheus.</summary>
[Trait("Category", "Slow")]
public sealed class RegionDrillTests(DrilledNode drilled) : IClassFixture<DrilledNode>
{
    [Theory, InlineData("disk-full", 8), InlineData("region-flap", 2), InlineData("region-latency", 4)]
    public async Task Drill_passes(string drill, int seconds)
    {
        using var folder = new TemporaryFolder();

        await RunAsync(folder, ShortDrill.Write(folder, drill, seconds), []);
    }

    /// <remarks>The times outlast the <c>for</c> clauses of the alerts that the drills name.</remarks>
    [Theory, InlineData("region-blackhole", 75), InlineData("credential-revoked", 20), InlineData("region-wipe", 60)]
    public async Task Drill_passes_and_pages_as_documented(string drill, int seconds)
    {
        using var folder = new TemporaryFolder();

        await RunAsync(folder, ShortDrill.Write(folder, drill, seconds), [DrillCommand.WithAlerts]);
    }

    [Fact]
    public async Task Bit_rot_is_repaired_and_fails_only_if_its_page_is_documented_as_a_ticket()
    {
        using var folder = new TemporaryFolder();
        var file = ShortDrill.Write(folder, "bit-rot", 100);
        var drill = JsonNode.Parse(await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken))!;
        drill["monitoring"]!.AsObject().Remove("pages");
        await File.WriteAllTextAsync(file, drill.ToJsonString(), TestContext.Current.CancellationToken);

        var report = await RunAsync(folder, file, [DrillCommand.WithAlerts], DrillOutcome.Failed);

        Assert.Contains("not documented: PimIntegrityViolation (page", report.Reason, StringComparison.Ordinal);
        Assert.Single(report.Checks, check => check.Passed == false);
    }

    private async Task<DrillReport> RunAsync(TemporaryFolder folder, string file, string[] options, DrillOutcome expected = DrillOutcome.Passed)
    {
        await drilled.Node.AllRegionsVoteAsync();
        return await DrillCommand.RunAsync(folder, file, options, expected, DrilledNode.Variables(drilled.Node));
    }
}
