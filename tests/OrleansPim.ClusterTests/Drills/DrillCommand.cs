using OrleansPim.Cli;
using OrleansPim.ClusterTests.Operators;
using OrleansPim.ClusterTests.Programs;
using OrleansPim.Drills.Reports;

namespace OrleansPim.ClusterTests.Drills;

/// <summary>Runs <c>pim drill run</c>, and asserts that the drill acknowledged writes and lost none.</summary>
internal static class DrillCommand
{
    /// <summary>The option that has a real Prometheus judge the alerts.</summary>
    public const string WithAlerts = "--start-prometheus";

    /// <summary>Runs a drill's file in this process, which has already compiled most of the code, and asserts the outcome.</summary>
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

        var report = ReadReport(folder, expected, output.ToString());
        Assert.Equal(options.Contains(WithAlerts), report.Figures!.Monitoring is not null);
        return report;
    }

    /// <summary>Runs a drill's file as an operator does, and asserts that it passes. A node that the drill starts inherits the variables.</summary>
    public static async Task<DrillReport> RunAsProcessAsync(
        TemporaryFolder folder, string file, string[] options, IReadOnlyDictionary<string, string> variables)
    {
        var dotnet = new ExternalProgram("dotnet") { TimeLimit = TimeSpan.FromMinutes(20) };

        var result = await dotnet.RunAsync(
            folder.Path, variables, [Checkout.Pim, "drill", "run", "--file", file, .. options, "--json", "--folder", folder.Path]);

        var report = ReadReport(folder, DrillOutcome.Passed, result.Output);
        result.Succeeded();
        return report;
    }

    private static DrillReport ReadReport(TemporaryFolder folder, DrillOutcome expected, string output)
    {
        var files = Directory.GetFiles(folder.Path, "*.json");
        var report = files is [var file] ? Assert.Single(ReportFile.Read(file)) : null;
        var hasLostNothing = report?.Figures is { Acknowledged: > 0, Lost: 0, Violations: 0, Deleted: 0 };
        if (report is null || report.Outcome != expected || !hasLostNothing)
            Assert.Fail($"{report?.Outcome}. {report?.Reason}\nThe report and the logs are in {folder.Keep()}.\n{output}");
        return report;
    }
}
