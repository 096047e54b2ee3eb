using OrleansPim.ClusterTests.Operators;
using OrleansPim.TestKit.Azurite;
using OrleansPim.TestKit.S3;

namespace OrleansPim.ClusterTests.Drills;

/// <summary>Goal: the drills that control processes pass. Method: shortened drills, each on a cluster that <c>pim</c> starts for it.</summary>
/// <remarks>Each has up to ten busy processes, so nothing runs beside them.</remarks>
[Trait("Category", "Slow")]
[CollectionDefinition(nameof(ProcessDrillTests), DisableParallelization = true), Collection(nameof(ProcessDrillTests))]
public sealed class ProcessDrillTests
{
    [Theory]
    [InlineData("two-clusters", 30), InlineData("good-upgrade", 360), InlineData("bad-upgrade", 180, DrillCommand.WithAlerts)]
    public async Task Drill_passes(string drill, int seconds, params string[] options)
    {
        using var folder = new TemporaryFolder();

        await DrillCommand.RunAsync(folder, ShortDrill.Write(folder, drill, seconds), ["--start", .. options]);
    }

    [Fact]
    public async Task Hung_silo_is_replaced_and_raises_its_alert()
    {
        Assert.SkipWhen(AzuriteProgram.Path is null, AzuriteProgram.Missing);
        using var folder = new TemporaryFolder();

        await DrillCommand.RunAsync(folder, ShortDrill.Write(folder, "silo-hang", 60), ["--start", "--azurite", DrillCommand.WithAlerts]);
    }

    [Fact]
    public async Task Silos_go_back_to_the_previous_release_and_forward_again_under_load()
    {
        using var folder = new TemporaryFolder();
        var previous = Checkout.RequireRelease(Clusters.PreviousReleaseTests.Version);

        await DrillCommand.RunAsync(folder, ShortDrill.Write(folder, "rolling-upgrade", 300), ["--start", "--previous-program", previous]);
    }

    [Theory, InlineData("alpha"), InlineData("beta")]
    public async Task Lost_provider_is_replaced_under_load(string region)
    {
        Assert.SkipWhen(AzuriteProgram.Path is null, AzuriteProgram.Missing);
        Assert.SkipWhen(S3Program.SeaweedFs.Path is null, S3Program.SeaweedFs.Missing);
        using var folder = new TemporaryFolder();

        var report = await DrillCommand.RunAsync(folder, ShortDrill.Write(folder, "provider-loss", 5), ["--region", region]);

        Assert.Contains(report.Checks, check => check.Passed == true && check.Criterion.Contains("at another provider", StringComparison.Ordinal));
    }
}
