using OrleansPim.ClusterTests.Operators;
using OrleansPim.Drills.Catalog;
using OrleansPim.TestKit.Azurite;
using OrleansPim.TestKit.S3;

namespace OrleansPim.ClusterTests.Drills;

/// <summary>Goal: the drills that control processes pass. Method: shortened drills, each on a cluster that <c>pim</c> starts for it.</summary>
/// <remarks>Each has up to ten busy processes, so nothing runs beside them.</remarks>
[Trait("Category", "Slow")]
[Trait("Category", "Heavy")]
[CollectionDefinition(nameof(ProcessDrillTests), DisableParallelization = true), Collection(nameof(ProcessDrillTests))]
public sealed class ProcessDrillTests
{
    /// <remarks>
    /// The two drills differ only in their defects, so they run as one and share its cluster and its subscribers. Each defect takes over a minute, so
    /// <c>overwrite</c> is left out: <c>rare</c> does the same to one change in a hundred, and <c>delete</c> has as many victims.
    /// With 80 subscribers, the drill notices only a cohort that is far too large. <c>RolloutPlanTests</c> bounds its share.
    /// </remarks>
    [Fact]
    public async Task Failing_and_damaging_versions_stop_themselves_and_page_and_a_good_one_is_rolled_out()
    {
        using var folder = new TemporaryFolder();
        var good = DrillCatalog.Parse(await File.ReadAllTextAsync(ShortDrill.Write(folder, "good-upgrade", 360), TestContext.Current.CancellationToken));
        var file = ShortDrill.Write(folder, "bad-upgrade", 360, subscribers: 80);
        ShortDrill.Pace(file);
        ShortDrill.Edit(file, drill =>
        {
            var defects = drill["injection"]!["defects"]!.AsArray();
            defects.RemoveAll(defect => (string?)defect is "overwrite");
            defects.Add(Assert.Single(good.Injection.Defects!));
            drill["injection"]!["pulses"] = defects.Count;
        });

        var report = await DrillCommand.RunAsync(folder, file, ["--start", DrillCommand.WithAlerts]);

        Assert.Equal((good.Criteria, good.Abort), (report.Drill.Criteria, report.Drill.Abort));
        Assert.Contains(report.Checks, check => check is { Passed: true, Criterion: "good: the rollout passes every step without a stop" });
    }

    [Fact]
    public async Task Hung_silo_is_replaced_and_raises_its_alert()
    {
        Assert.SkipWhen(AzuriteProgram.Path is null, AzuriteProgram.Missing);
        using var folder = new TemporaryFolder();
        var file = ShortDrill.Write(folder, "silo-hang", 60);
        ShortDrill.EndOnEvidence(file);
        ShortDrill.AcceptPendingAlerts(file);

        await DrillCommand.RunAsync(folder, file, ["--start", "--azurite", DrillCommand.WithAlerts]);
    }

    [Fact]
    public async Task Partitioned_silo_costs_no_request_and_no_stale_read()
    {
        using var folder = new TemporaryFolder();
        var file = ShortDrill.Write(folder, "silo-partition", 10);
        ShortDrill.Pace(file);

        var report = await DrillCommand.RunAsync(folder, file, ["--start"]);

        Assert.Equal((0, 0), (report.Figures!.Failed, report.Figures.Violations));
        Assert.NotNull(report.Figures.LongestWaitSeconds);
    }

    [Fact]
    public async Task Silos_go_back_to_the_previous_release_and_forward_again_under_load()
    {
        using var folder = new TemporaryFolder();
        var previous = Checkout.RequireRelease(Clusters.PreviousReleaseTests.Version);
        var file = ShortDrill.Write(folder, "rolling-upgrade", 300);
        ShortDrill.Pace(file);

        var report = await DrillCommand.RunAsync(folder, file, ["--start", "--previous-program", previous]);

        // Eight subscribers have three devices each, and no device can write more often than its pause allows.
        var mostPerSecond = 8 * 3 * 1_000 / report.Drill.SteadyState.PauseMilliseconds!.Value;
        Assert.InRange(report.Figures!.Acknowledged, 1, mostPerSecond * report.Seconds.Count);
    }

    [Fact]
    public async Task Lost_provider_is_replaced_under_load()
    {
        Assert.SkipWhen(AzuriteProgram.Path is null, AzuriteProgram.Missing);
        Assert.SkipWhen(S3Program.SeaweedFs.Path is null, S3Program.SeaweedFs.Missing);
        using var folder = new TemporaryFolder();
        var file = ShortDrill.Write(folder, "provider-loss", 5);
        ShortDrill.Pace(file);

        var report = await DrillCommand.RunAsync(folder, file, []);

        Assert.Contains(report.Checks, check => check.Passed == true && check.Criterion.Contains("at another provider", StringComparison.Ordinal));
    }
}
