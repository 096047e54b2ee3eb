using System.Diagnostics;
using OrleansPim.ClusterTests.Operators;
using OrleansPim.ClusterTests.Programs;
using OrleansPim.Drills.Reports;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Programs;

namespace OrleansPim.ClusterTests.Drills;

/// <summary>Goal: drills that need processes find them, and leave none behind. Method: <c>pim drill run --cluster</c> beside <c>pim cluster up</c>.</summary>
[Trait("Category", "Slow")]
[Trait("Category", "Heavy")]
public sealed class ClusterDrillTests(DrilledCluster cluster) : IClassFixture<DrilledCluster>
{
    private const int Unavailable = 4;
    private const int Inconclusive = 7;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Silo_is_killed_under_load_through_three_doors_and_its_cluster_loses_nothing()
    {
        using var folder = new TemporaryFolder();

        var refused = await RunAsync(folder, "silo-hang");
        Assert.True(refused.ExitCode == Unavailable && refused.Output.Contains("--start --azurite", StringComparison.Ordinal), refused.Output);
        var unknown = await RunAsync(folder, "silo-kill", "--silo", "silo-9");
        Assert.Contains("Unknown silo 'silo-9'. Available silos: silo-0, silo-1.", unknown.Output, StringComparison.Ordinal);
        await InterruptAsync(folder);

        var killed = await RunAsync(folder, "--file", ShortDrill.Write(folder, "silo-kill", 10), "--json");
        var report = Assert.Single(ReportFile.Read(Assert.Single(Directory.EnumerateFiles(folder.Path, "silo-kill-*.json"))));

        // How fast is measured where nothing else runs; here a whole machine may stand still. What must hold, holds everywhere.
        Assert.True(report.Figures is { Acknowledged: > 0, Lost: 0, Violations: 0, Deleted: 0, RepairSeconds: not null, Replayed: > 0 }, killed.Output);
        Assert.Equal(["dav", "grain", "json"], report.Figures!.AcknowledgedByDoor.Keys);
        Assert.Contains(report.Checks, check => check is { Criterion: "the silo is killed and restarts", Passed: true });
        Assert.Contains(File.ReadLines(report.History), line => line.Contains("\"door\":\"grain\"", StringComparison.Ordinal));
        Assert.True(cluster.Log.Contains("silo-1 exited with code 137"), cluster.Log.ToString());
    }

    [Fact]
    public async Task Second_cluster_changes_the_same_subscribers_and_nothing_is_lost()
    {
        using var folder = new TemporaryFolder();

        await DrillCommand.RunAsync(folder, ShortDrill.Write(folder, "two-clusters", 15), cluster.Options);
    }

    // Ctrl+C just after the other silo was killed: the drill waits until it is back, and says that it proved nothing.
    private async Task InterruptAsync(TemporaryFolder folder)
    {
        var start = new ProcessStartInfo("env", ["--default-signal=INT", "dotnet", .. Arguments(folder, ["silo-kill", "--silo", "silo-0"])])
        {
            RedirectStandardOutput = true,
        };
        using var drill = Process.Start(start)!;
        drill.BeginOutputReadLine();
        await Eventually.HoldsAsync("the silo is killed", () => Task.FromResult(cluster.Log.Contains("silo-0 exited with code 137")), cluster.Log.ToString);
        await ShortProgram.RunAsync("kill", ["-INT", $"{drill.Id}"], Stop);
        await drill.WaitForExitAsync(Stop);

        Assert.Equal(Inconclusive, drill.ExitCode);
        var path = Assert.Single(Directory.EnumerateFiles(folder.Path, "silo-kill-*.json"));
        var report = Assert.Single(ReportFile.Read(path));
        Assert.Equal((DrillOutcome.Inconclusive, "The drill was interrupted; all faults were removed."), (report.Outcome, report.Reason));
        File.Delete(path);

        // Healed: whoever asks next finds a whole cluster, and no drill under way.
        var next = await RunAsync(folder, "silo-kill", "--silo", "silo-9");
        Assert.Contains("Unknown silo 'silo-9'", next.Output, StringComparison.Ordinal);
    }

    private Task<ProgramResult> RunAsync(TemporaryFolder folder, params string[] options) =>
        ExternalProgram.Dotnet.RunAsync(folder.Path, new Dictionary<string, string>(), Arguments(folder, options));

    private string[] Arguments(TemporaryFolder folder, string[] options) =>
        [Checkout.Pim, "drill", "run", .. options, .. cluster.Options, "--folder", folder.Path];
}
