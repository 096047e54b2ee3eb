using System.Text.Json.Nodes;
using OrleansPim.Cli;
using OrleansPim.ClusterTests.Programs;
using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Reports;
using OrleansPim.TestKit.Azurite;
using OrleansPim.TestKit.S3;

namespace OrleansPim.ClusterTests.Drills;

/// <summary>Goal: the shipped rules page for the faults that need it, and for no others. Method: real drills, judged with a real Prometheus.</summary>
[Trait("Category", "Long")]
public sealed class GameDayTests
{
    /// <remarks>Leaves out <c>rolling-upgrade</c>, which needs the previous version. The drills' time limits need an otherwise idle machine.</remarks>
    [Fact]
    public async Task Every_drill_of_a_game_day_pages_as_documented()
    {
        ExternalProgram.Require("prometheus");
        Assert.SkipWhen(AzuriteProgram.Path is null, AzuriteProgram.Missing);
        Assert.SkipWhen(S3Program.SeaweedFs.Path is null, S3Program.SeaweedFs.Missing);
        using var folder = new TemporaryFolder();

        var (reports, output) = await RunAsync(folder, "--all", "--start", "--azurite");

        Assert.Equal(DrillCatalog.All.Count, reports.Count);
        var judged = reports.Where(report => report.Drill.Injection.Fault != "upgrade");
        Assert.True(judged.All(report => report is { Outcome: DrillOutcome.Passed, Figures.Monitoring: not null }), output);
    }

    [Fact]
    public async Task Drill_that_documents_a_paging_fault_as_a_ticket_fails()
    {
        ExternalProgram.Require("prometheus");
        using var folder = new TemporaryFolder();
        var file = ShortDrill.Write(folder, "bit-rot", 60);
        var drill = JsonNode.Parse(await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken))!;
        drill["monitoring"]!.AsObject().Remove("pages");
        drill["injection"]!["blobs"] = 20;
        await File.WriteAllTextAsync(file, drill.ToJsonString(), TestContext.Current.CancellationToken);

        var (reports, output) = await RunAsync(folder, "--file", file, "--start", "--start-prometheus");

        var report = Assert.Single(reports);
        Assert.True(report.Outcome == DrillOutcome.Failed, output);
        Assert.Contains("not documented: PimIntegrityViolation (page", report.Reason, StringComparison.Ordinal);
    }

    [Theory, InlineData("alpha"), InlineData("beta")]
    public async Task Lost_provider_is_replaced_under_load(string region)
    {
        Assert.SkipWhen(AzuriteProgram.Path is null, AzuriteProgram.Missing);
        Assert.SkipWhen(S3Program.SeaweedFs.Path is null, S3Program.SeaweedFs.Missing);
        using var folder = new TemporaryFolder();

        var (reports, output) = await RunAsync(folder, "--file", ShortDrill.Write(folder, "provider-loss", 5), "--region", region);

        var report = Assert.Single(reports);
        Assert.True(report.Outcome == DrillOutcome.Passed, output);
        Assert.Contains(report.Checks, check => check.Passed == true && check.Criterion.Contains("at another provider", StringComparison.Ordinal));
    }

    // In this process, because a game day outlasts the time limit for external programs.
    private static async Task<(IReadOnlyList<DrillReport> Reports, string Output)> RunAsync(TemporaryFolder folder, params string[] arguments)
    {
        using var output = new StringWriter();
        var console = TextWriter.Synchronized(output);
        await PimProgram.RunAsync(
            ["drill", "run", .. arguments, "--folder", folder.Path], new CliEnvironment(console, console, Environment.GetEnvironmentVariable, folder.Path));
        var files = Directory.GetFiles(folder.Path, "*.json");
        Assert.True(files.Length == 1, output.ToString());
        return (ReportFile.Read(files[0]), output.ToString());
    }
}
