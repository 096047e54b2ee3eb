using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using OrleansPim.Client.Administration;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Operators;
using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Running;
using OrleansPim.Drills.Workload;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Programs;

namespace OrleansPim.ClusterTests.Drills;

/// <summary>Goal: a newcomer breaks a region with one command and gets an honest verdict. Method: <c>pim</c> against a real node.</summary>
[Trait("Category", "Slow")]
public sealed class DrillTests(DrilledNode drilled) : IClassFixture<DrilledNode>
{
    private const int Ok = 0;
    private const int Usage = 2;
    private const int NotFound = 3;
    private const int Unavailable = 4;
    private const int Inconclusive = 7;

    private readonly NodeProcess _node = drilled.Node;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Alerts_that_a_drill_names_are_seen_to_fire()
    {
        using var folder = new TemporaryFolder();
        await _node.AllRegionsVoteAsync();
        var file = ShortDrill.Write(folder, "quorum-loss", 20);

        var report = await FirstRow.AssertNamesFaultAsync(
            _node, () => RunAsync(folder, file, DrillCommand.WithAlerts), "served: No", "risk: Yes", "do: no-quorum PimNoQuorum");

        Assert.Contains(report.Checks, check => check is { Criterion: "alert PimNoQuorum fires", Passed: true, Measured: "firing" });
        Assert.Contains(report.Checks, check => check is { Criterion: "alert PimRegionUnavailable is pending or fires", Passed: true });
        Assert.Contains("PimNoQuorum", report.Figures!.AlertsFired);
        Assert.True(report.Figures.Monitoring is { OutageSeconds: > 5, FirstPage: not null }, $"{report.Figures.Monitoring}");
        Assert.Contains(report.Figures.Monitoring.Fired, alert => alert is { Name: "PimNoQuorum", Severity: "page", Seconds: >= 0 });
    }

    [Fact]
    public async Task Recovery_drill_counts_its_hold_as_part_of_the_fault_and_lifts_it_although_an_outage_interrupts_that()
    {
        using var folder = new TemporaryFolder();
        await _node.AllRegionsVoteAsync();
        string[] regions = ["beta", "gamma"];
        using var output = new TriggeringWriter(
            ("lifting the hold", () => Task.WhenAll(regions.Select(region => _node.Administration.InjectFaultAsync(region, new("errors", 60), Stop)))),
            ("repeating the step", () => Task.WhenAll(regions.Select(region => _node.Administration.HealAsync(region, Stop)))));

        try
        {
            await drilled.TellAsync(output, folder, Ok, "run", "--file", ShortDrill.Write(folder, "recover-from-one", 5));
        }
        finally
        {
            await Task.WhenAll(regions.Select(region => _node.Administration.HealAsync(region, Stop)));
        }

        Assert.Matches("(?s): starting forced recovery.*: healing.*: lifting the hold.*: repeating the step", output.ToString());
        var report = Assert.Single(ReportFile.Read(Assert.Single(Directory.EnumerateFiles(folder.Path, "recover-from-one-*.json"))));
        Assert.Contains(report.Checks, check => check is { Criterion: "the recovery ends", Passed: true });
        Assert.Equal(RecoveryReport.None, (await _node.Administration.GetRecoveryAsync(Stop)).State);
    }

    [Fact]
    public async Task Clock_drill_loads_a_cold_subscriber_and_adds_a_new_one_after_each_jump_back()
    {
        using var folder = new TemporaryFolder();
        await _node.AllRegionsVoteAsync();

        await TellAsync(folder, Ok, "run", "--file", ShortDrill.Write(folder, "clock-jump", 3));

        var report = Assert.Single(ReportFile.Read(Assert.Single(Directory.EnumerateFiles(folder.Path, "clock-jump-*.json"))));
        var probes = report.Checks.Where(check => check.Criterion.EndsWith("jumps back", StringComparison.Ordinal));
        Assert.Equal(["2 of 2", "2 of 2"], probes.Select(check => check.Measured));
    }

    [Fact]
    public async Task Drill_is_refused_if_its_Prometheus_does_not_respond()
    {
        using var folder = new TemporaryFolder();
        await _node.AllRegionsVoteAsync();

        // A port that is bound without listening refuses every connection.
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var refusal = await TellAsync(folder, Unavailable, "run", "disk-full", "--prometheus", $"http://{closed.LocalEndPoint}/");

        Assert.Contains($"Prometheus at http://{closed.LocalEndPoint}/ does not respond", refusal, StringComparison.Ordinal);
        Assert.Null((await _node.Administration.GetFaultsAsync(Stop)).Drill);
    }

    [Fact]
    public async Task Drill_passes_reports_and_leaves_nothing_broken()
    {
        using var folder = new TemporaryFolder();
        await _node.AllRegionsVoteAsync();

        var report = await DrillCommand.RunAsProcessAsync(
            folder, ShortDrill.Write(folder, "region-rollback", 60), ["--region", "gamma"], DrilledNode.Variables(_node));

        Assert.Equal(["gamma"], report.Regions);
        Assert.NotNull(report.Figures!.RepairSeconds);
        Assert.Contains(report.Checks, check => check is { Passed: null } && check.Measured.StartsWith("not checked", StringComparison.Ordinal));
        Assert.True(File.ReadLines(report.History).Count() >= report.Figures.Requests);
        Assert.Single(Directory.EnumerateFiles(folder.Path, "region-rollback-*.html"));
        Assert.Empty((await _node.Administration.GetFaultsAsync(Stop)).Faults);
        Assert.Equal(0, (await _node.Administration.GetReplicasAsync(Stop)).Different);
        Assert.True(_node.Log.Contains("Fault injected:"), _node.Log.ToString());
    }

    [Fact]
    public async Task Records_that_the_owner_of_one_region_made_up_are_believed_by_nobody()
    {
        using var folder = new TemporaryFolder();
        await _node.AllRegionsVoteAsync();

        await RunAsync(folder, ShortDrill.Write(folder, "hostile-region", 30), "--region", "beta");
    }

    [Fact]
    public async Task What_a_bad_release_wrote_is_listed_and_reverted_under_load()
    {
        using var folder = new TemporaryFolder();
        await _node.AllRegionsVoteAsync();

        var report = await RunAsync(folder, ShortDrill.Write(folder, "release-revert", 3));

        Assert.Contains(report.Checks, check => check is { Passed: true, Criterion: "exactly the subscribers that the version damaged are listed" });
        Assert.Contains(
            report.Checks, check => check is { Passed: true, Criterion: "every damaged contact is restored to its state before the bad version" });

        // Whose contacts are no drill's is safe.
        var refused = await Assert.ThrowsAsync<AdministrationException>(() => _node.Administration.DamageAsync("demo", "any", Stop));
        Assert.Equal(AdministrationError.Invalid, refused.Error);
    }

    [Fact]
    public async Task What_cannot_be_drilled_is_refused_and_nothing_is_broken()
    {
        using var folder = new TemporaryFolder();
        await _node.AllRegionsVoteAsync();

        Assert.Contains("region-wipe", await TellAsync(folder, NotFound, "run", "no-such-drill"), StringComparison.Ordinal);
        Assert.Contains("gamma", await TellAsync(folder, Unavailable, "run", "disk-full", "--region", "delta"), StringComparison.Ordinal);
        await TellAsync(folder, Usage, "run");
        Assert.Contains("hypothesis", await TellAsync(folder, Ok, "show", "bit-rot"), StringComparison.Ordinal);

        // A drill that runs already, as the next one sees it: its fault.
        await _node.Administration.InjectFaultAsync("alpha", new FaultRequest("latency", 300, LatencyMilliseconds: 1), Stop);
        Assert.Contains("Another drill", await TellAsync(folder, Unavailable, "run", "disk-full"), StringComparison.Ordinal);
        await Eventually.HoldsAsync("the metric tells of the fault", async () =>
            (await _node.ReadAsync("metrics")).Contains("pim_fault_injected{", StringComparison.Ordinal));
        var second = await Assert.ThrowsAsync<AdministrationException>(() => _node.Administration.InjectFaultAsync("beta", new FaultRequest("wipe", 5), Stop));
        Assert.Contains("no other fault", second.Message, StringComparison.Ordinal);
        await _node.Administration.HealAsync("alpha", Stop);

        // The exporter answers a scrape that follows at once from its cache.
        await Eventually.HoldsAsync("the metric ends with the fault", async () =>
            !(await _node.ReadAsync("metrics")).Contains("pim_fault_injected{", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Fault_heals_by_itself_when_its_time_is_over()
    {
        await _node.Administration.InjectFaultAsync("alpha", new FaultRequest("denied", 1), Stop);

        await Eventually.HoldsAsync(
            "the fault heals", async () => (await _node.Administration.GetFaultsAsync(Stop)).Faults.Count == 0, _node.Log.ToString);
    }

    [Fact]
    public async Task Clock_is_wrong_for_as_long_as_it_was_told_and_says_so()
    {
        await _node.Administration.ShiftClockAsync(new ClockRequest(-172_800, 1), Stop);
        Assert.Equal(-172_800, (await _node.Administration.GetFaultsAsync(Stop)).ClockOffsetSeconds);
        Assert.True(_node.Log.Contains("the clock is offset by"), _node.Log.ToString());

        await Eventually.HoldsAsync(
            "the clock is right again", async () => (await _node.Administration.GetFaultsAsync(Stop)).ClockOffsetSeconds == 0, _node.Log.ToString);
        var refused = await Assert.ThrowsAsync<AdministrationException>(() => _node.Administration.ShiftClockAsync(new ClockRequest(1e9, 5), Stop));
        Assert.Equal(AdministrationError.Invalid, refused.Error);
    }

    [Fact]
    public async Task Only_one_drill_is_under_way_whatever_it_breaks()
    {
        using var folder = new TemporaryFolder();
        await _node.Administration.BeginDrillAsync(new DrillAnnouncement("silo-kill", 60), Stop);
        await Eventually.HoldsAsync("the metric tells of the drill", async () =>
            (await _node.ReadAsync("metrics")).Contains("pim_drill_running{drill=\"silo-kill\"} 1", StringComparison.Ordinal));

        Assert.Contains("Another drill is running: silo-kill", await TellAsync(folder, Unavailable, "run", "disk-full"), StringComparison.Ordinal);
        await Assert.ThrowsAsync<AdministrationException>(() => _node.Administration.BeginDrillAsync(new DrillAnnouncement("disk-full", 60), Stop));

        await _node.Administration.EndDrillAsync("disk-full", Stop);
        Assert.Equal("silo-kill", (await _node.Administration.GetFaultsAsync(Stop)).Drill);
        await _node.Administration.EndDrillAsync("silo-kill", Stop);
        Assert.Null((await _node.Administration.GetFaultsAsync(Stop)).Drill);
    }

    [Theory]
    [InlineData("clock-jump", "Unknown silo 'silo-7'. Available silos: node.", "--silo", "silo-7")]
    [InlineData("silo-kill", "needs a cluster that runs on this machine")]
    [InlineData("silo-hang", "needs a cluster that runs on this machine")]
    [InlineData("rolling-upgrade", "needs a cluster that runs on this machine")]
    [InlineData("silo-kill", "No cluster is running in that folder", "--cluster", "nowhere")]
    [InlineData("disk-full", "No node responds at", "--silo-url", "http://127.0.0.1:1/")]
    public async Task What_is_not_there_cannot_be_broken(string drill, string message, params string[] options)
    {
        using var folder = new TemporaryFolder();
        await _node.AllRegionsVoteAsync();

        Assert.Contains(message, await TellAsync(folder, Unavailable, ["run", drill, .. options]), StringComparison.Ordinal);
        Assert.Null((await _node.Administration.GetFaultsAsync(Stop)).Drill);
    }

    [Fact]
    public async Task Drill_on_an_unhealthy_cluster_is_refused()
    {
        using var folder = new TemporaryFolder();
        await _node.AllRegionsVoteAsync();
        await _node.Administration.QuarantineAsync("alpha", Stop);

        // The command would wait half a minute for the cluster to recover.
        var settings = new DrillSettings(folder.Path, null, null, new WorkloadOptions()) { HealthPatience = TimeSpan.FromSeconds(1) };
        var runner = new DrillRunner(DrilledNode.TargetOf(_node), settings, _ => { }, TimeProvider.System);

        var refusal = await Assert.ThrowsAsync<DrillRefusedException>(() => runner.RunAsync(DrillCatalog.Find("region-latency")!, new DrillVictim(), Stop));

        Assert.Contains("The cluster is unhealthy", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("alpha", refusal.Message, StringComparison.Ordinal);
        await _node.Administration.RebuildAsync("alpha", admits: true, Stop);
        await _node.AllRegionsVoteAsync();
    }

    [Fact]
    public async Task Cluster_that_dies_during_a_drill_leaves_it_inconclusive()
    {
        using var folder = new TemporaryFolder();
        await using var node = new NodeProcess(("Pim__Faults__Allowed", "true")) { IsPatient = false };
        await node.StartAsync();
        await node.AllRegionsVoteAsync();
        using var drill = Begin(node, folder, "--file", ShortDrill.Write(folder, "region-latency", 6));
        await Eventually.HoldsAsync(
            "the fault is injected", async () => (await node.Administration.GetFaultsAsync(Stop)).Faults.Count > 0, node.Log.ToString);

        await node.KillAsync();
        await Eventually.HoldsAsync("the drill ends", () => Task.FromResult(drill.HasExited));

        Assert.Equal(Inconclusive, drill.ExitCode);
        var report = Assert.Single(ReportFile.Read(Assert.Single(Directory.EnumerateFiles(folder.Path, "region-latency-*.json"))));
        Assert.Equal(DrillOutcome.Inconclusive, report.Outcome);
        await node.StartAsync();
        await node.AllRegionsVoteAsync();
        Assert.Empty((await node.Administration.GetFaultsAsync(Stop)).Faults);
    }

    // Ctrl+C is tried on a cluster of processes (ClusterDrillTests).
    [Fact]
    public async Task Drill_that_is_asked_to_end_heals_and_proves_nothing()
    {
        using var folder = new TemporaryFolder();
        await _node.AllRegionsVoteAsync();

        using var drill = Begin(_node, folder, "--file", ShortDrill.Write(folder, "region-blackhole", 30));
        await Eventually.HoldsAsync(
            "the fault is injected", async () => (await _node.Administration.GetFaultsAsync(Stop)).Faults.Count > 0, _node.Log.ToString);
        await ShortProgram.RunAsync("kill", ["-TERM", $"{drill.Id}"], Stop);
        await Eventually.HoldsAsync("the drill ends", () => Task.FromResult(drill.HasExited));

        Assert.Equal(Inconclusive, drill.ExitCode);
        var left = await _node.Administration.GetFaultsAsync(Stop);
        Assert.Empty(left.Faults);
        Assert.Null(left.Drill);
        await _node.AllRegionsVoteAsync();
    }

    private static Process Begin(NodeProcess node, TemporaryFolder folder, params string[] arguments)
    {
        var start = new ProcessStartInfo(
            "dotnet", [Path.Combine(AppContext.BaseDirectory, "pim.dll"), "drill", "run", .. arguments, "--folder", folder.Path])
        {
            RedirectStandardOutput = true,
        };
        foreach (var (variable, value) in DrilledNode.Variables(node))
            start.Environment[variable] = value;
        var drill = Process.Start(start)!;
        drill.BeginOutputReadLine();
        return drill;
    }

    private async Task<string> TellAsync(TemporaryFolder folder, int expected, params string[] arguments)
    {
        using var output = new StringWriter();
        return await drilled.TellAsync(output, folder, expected, arguments);
    }

    private Task<DrillReport> RunAsync(TemporaryFolder folder, string file, params string[] options) =>
        DrillCommand.RunAsync(folder, file, options, variables: DrilledNode.Variables(_node));
}
