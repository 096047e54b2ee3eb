using OrleansPim.Cli;
using OrleansPim.ClusterTests.Programs;
using OrleansPim.Drills.Reports;

namespace OrleansPim.ClusterTests.Drills;

/// <summary>Runs <c>pim drill run</c> in this process, because a drill may outlast the time limit for external programs.</summary>
internal static class DrillCommand
{
    /// <summary>The option that has a real Prometheus judge the alerts.</summary>
    public const string WithAlerts = "--start-prometheus";

    /// <summary>Runs a drill's file, and asserts the outcome.</summary>
    /// <param name="folder">Where the report goes.</param>
    /// <param name="file">The drill.</param>
    /// <param name="options">Further options.</param>
    /// <param name="expected">The outcome.</param>
    /// <param name="variables">Environment variables above those of this process.</param>
    public static async Task<DrillReport> RunAsync(
        TemporaryFolder folder, string file, string[] options, DrillOutcome expected = DrillOutcome.Passed, Dictionary<string, string>? variables = null)
    {
        if (options.Contains(WithAlerts))
            ExternalProgram.Require("prometheus");
        using var output = new StringWriter();
        var console = TextWriter.Synchronized(output);
        string? Variable(string name) => variables?.GetValueOrDefault(name) ?? Environment.GetEnvironmentVariable(name);

        await PimProgram.RunAsync(
            ["drill", "run", "--file", file, .. options, "--folder", folder.Path], new CliEnvironment(console, console, Variable, folder.Path));

        var files = Directory.GetFiles(folder.Path, "*.json");
        Assert.True(files.Length == 1, output.ToString());
        var report = Assert.Single(ReportFile.Read(files[0]));
        Assert.True(report.Outcome == expected, output.ToString());
        Assert.True(report.Figures is { Acknowledged: > 0, Lost: 0, Violations: 0, Deleted: 0 }, output.ToString());
        Assert.Equal(options.Contains(WithAlerts), report.Figures.Monitoring is not null);
        return report;
    }
}
