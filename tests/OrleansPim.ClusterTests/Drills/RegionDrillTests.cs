using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Operators;
using OrleansPim.Drills.Reports;

namespace OrleansPim.ClusterTests.Drills;

/// <summary>Goal: the drills of one region pass, and page as documented. Method: shortened drills against a real node, some with a real Prometheus.</summary>
[Trait("Category", "Slow")]
public sealed class RegionDrillTests(DrilledNode drilled) : IClassFixture<DrilledNode>
{
    [Theory, InlineData("region-flap", 2), InlineData("region-latency", 4)]
    public async Task Drill_passes(string drill, int seconds)
    {
        using var folder = new TemporaryFolder();

        await RunAsync(folder, ShortDrill.Write(folder, drill, seconds), []);
    }

    [Theory, InlineData("disk-full", 30), InlineData("fsync-failure", 30), InlineData("credential-revoked", 30, DrillCommand.WithAlerts)]
    public async Task Drill_passes_and_ends_its_fault_on_evidence(string drill, int seconds, params string[] options)
    {
        using var folder = new TemporaryFolder();
        var file = ShortDrill.Write(folder, drill, seconds);
        ShortDrill.EndOnEvidence(file);

        await RunAsync(folder, file, options);
    }

    /// <remarks>The fault outlasts the <c>for</c> clauses of <c>PimNoQuorum</c> and <c>PimNoPhoneServed</c>, which must not page.</remarks>
    [Fact]
    public async Task Unreachable_region_raises_its_alert_and_pages_nobody()
    {
        using var folder = new TemporaryFolder();
        var file = ShortDrill.Write(folder, "region-blackhole", 25);
        ShortDrill.AcceptPendingAlerts(file);

        await FirstRow.AssertNamesFaultAsync(
            drilled.Node, () => RunAsync(folder, file, [DrillCommand.WithAlerts]),
            "do: region-unavailable PimRegionUnavailable", @"region: \w+ unreachable PimRegionUnavailable", "risk: (Less redundancy|Yes)");
    }

    [Fact]
    public async Task Wiped_region_is_rebuilt_and_pages_as_documented()
    {
        using var folder = new TemporaryFolder();
        var file = ShortDrill.Write(folder, "region-wipe", 60);

        await FirstRow.AssertNamesFaultAsync(
            drilled.Node, () => RunAsync(folder, file, [DrillCommand.WithAlerts]),
            @"do: region-\S+ PimRegionQuarantined", @"region: \w+ (quarantined|rebuilding) PimRegionQuarantined");
    }

    [Fact]
    public async Task Bit_rot_is_repaired_and_fails_only_if_its_page_is_documented_as_a_ticket()
    {
        using var folder = new TemporaryFolder();
        var file = ShortDrill.Write(folder, "bit-rot", 100);
        ShortDrill.Edit(file, drill => drill["monitoring"]!.AsObject().Remove("pages"));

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
