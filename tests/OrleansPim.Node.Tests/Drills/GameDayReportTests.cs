using System.Text.Json.Nodes;
using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Running;
using OrleansPim.Drills.Running.Alerts;
using OrleansPim.Drills.Running.Injections;
using OrleansPim.Drills.Workload;
using OrleansPim.TestKit;
using OrleansPim.Tests.Cli;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Drills;

/// <summary>Goal: a game day accounts for every drill. Method: drills that take long, throw or hang on a test clock; the real judges and reports.</summary>
public sealed class GameDayReportTests
{
    private static readonly DrillDefinition[] Three = [.. "silo-kill disk-full overload".Split(' ').Select(name => DrillCatalog.Find(name)!)];

    private readonly TestClock _clock = new();
    private readonly List<DrillReport[]> _saved = [];

    [Fact]
    public async Task Game_day_of_over_45_minutes_runs_every_drill_although_each_waits_for_alerts_as_long_as_it_may()
    {
        var begin = _clock.GetUtcNow();

        var reports = await RunAsync(DrillCatalog.All, (drill, _, token) =>
        {
            _clock.Advance(DrillDuration.Planned(drill.HeldForAlerts()) + AlertWatch.ScrapeLimit + DrillRun.PageLimit);
            token.ThrowIfCancellationRequested();
            return Task.FromResult(Judge(drill));
        }, TestContext.Current.CancellationToken);

        Assert.True(_clock.GetUtcNow() - begin > TimeSpan.FromMinutes(45));
        Assert.Equal(DrillCatalog.All.Count, reports.Count(report => report.Figures is not null));
    }

    [Fact]
    public async Task Drill_that_throws_or_times_out_does_not_end_the_game_day()
    {
        var reports = await RunAsync(Three, async (drill, say, token) =>
        {
            if (drill == Three[0])
                throw new InvalidOperationException("The disk is on fire.");
            if (drill == Three[2])
                return Judge(drill);
            say("waiting for a page");
            _clock.Advance(DrillDuration.Limit(drill));
            await Task.Delay(Timeout.InfiniteTimeSpan, _clock, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            say("healing");
            return DrillReport.Unfinished(drill, _clock.GetUtcNow(), DrillEnding.Interrupted, "All faults were removed.");
        }, TestContext.Current.CancellationToken);

        Assert.Equal([DrillEnding.NotRun, DrillEnding.TimedOut, DrillEnding.Finished], reports.Select(report => report.Ending));
        Assert.Equal("Not started: The disk is on fire.", reports[0].Reason);
        Assert.Equal("The time limit of 22 minutes was exceeded (last step: waiting for a page). All faults were removed.", reports[1].Reason);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Drill_that_ignores_its_cancellation_is_abandoned_and_the_others_are_listed(bool isInterrupted)
    {
        using var stop = new CancellationTokenSource();

        var reports = await RunAsync(Three, async (drill, _, _) =>
        {
            if (isInterrupted)
                await stop.CancelAsync();
            _clock.Advance(GameDay.HealingLimit + (isInterrupted ? TimeSpan.Zero : DrillDuration.Limit(drill)));
            return await new TaskCompletionSource<DrillReport>().Task;
        }, stop.Token);

        Assert.Equal(isInterrupted ? DrillEnding.Interrupted : DrillEnding.TimedOut, reports[0].Ending);
        Assert.Contains("its faults may still be active", reports[0].Reason, StringComparison.Ordinal);
        Assert.All(reports.Skip(1), report => Assert.StartsWith("Not started: silo-kill did not stop", report.Reason, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Interrupted_or_killed_game_day_lists_the_drills_that_it_did_not_run()
    {
        using var stop = new CancellationTokenSource();

        var reports = await RunAsync(Three, async (drill, _, token) =>
        {
            if (drill == Three[1])
                await stop.CancelAsync();
            token.ThrowIfCancellationRequested();
            return Judge(drill);
        }, stop.Token);

        Assert.Equal([DrillEnding.Finished, DrillEnding.NotRun, DrillEnding.NotRun], reports.Select(report => report.Ending));
        Assert.Equal("Not started: The run was interrupted.", reports[2].Reason);
        Assert.Equal([DrillEnding.Finished, DrillEnding.Interrupted, DrillEnding.NotRun], _saved[^1].Select(report => report.Ending));
    }

    [Fact]
    public async Task Game_day_whose_cluster_cannot_be_opened_lists_every_drill_and_keeps_its_exit_code()
    {
        using var folder = new TemporaryFolder();

        var result = await CommandLine.RunInAsync(
            folder.Path, [], "drill", "run", "--all", "--cluster", "none", "--program", typeof(GameDay).Assembly.Location);

        Assert.True(result.ExitCode == 4, result.Error);
        var file = Assert.Single(Directory.GetFiles(Path.Combine(folder.Path, "drills"), "*.json"));
        var html = await File.ReadAllTextAsync(Path.ChangeExtension(file, "html"), TestContext.Current.CancellationToken);
        Assert.Equal(DrillCatalog.All.Count, ReportFile.Read(file).Count(report => report.Ending == DrillEnding.NotRun));
        Assert.All(DrillCatalog.All, drill =>
        {
            Assert.Matches($@"{drill.Name}\W+Not run\W+Not started: The target could not be opened. No cluster is running", result.Output);
            Assert.Matches($"<li>{drill.Name}: .*Not run.*No cluster is running", html);
        });
        Assert.Contains("No drill read all its data back.", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Summary_distinguishes_lost_data_from_a_missed_deadline_and_a_missing_alert()
    {
        using var folder = new TemporaryFolder();
        DrillReport[] reports =
        [
            Judge(Three[0], lost: 1), Judge(Three[1], recoverySeconds: 999), Judge(DrillCatalog.Find("bit-rot")!, alerts: new ObservedAlerts([], [], [], 1)),
        ];
        var page = ReportFile.Write(folder.Path, "report", reports);

        var console = await CommandLine.RunInAsync(folder.Path, [], "drill", "report", "report.json");
        var json = await CommandLine.RunInAsync(folder.Path, [], "drill", "report", "report.json", "--json");

        Assert.Equal(1, console.ExitCode);
        Assert.Matches(@"silo-kill\W+Failed\W+LOST DATA\W+Not met: no acknowledged write is lost", console.Output);
        Assert.Matches(@"disk-full\W+Failed\W+missed deadline\W+Not met: the last failed request", console.Output);
        Assert.Matches(@"bit-rot\W+Failed\W+missing alert\W+Not met: alert PimIntegrityViolation", console.Output);
        Assert.Contains("3 drills: 0 passed, 3 failed, 0 inconclusive, 0 not run. DATA WAS LOST in silo-kill.", console.Output, StringComparison.Ordinal);
        Assert.Equal(["LostData", "MissedDeadline", "MissingAlert"], JsonNode.Parse(json.Output)!.AsArray().Select(report => (string?)report!["failures"]![0]));
        Assert.Matches("disk-full: .*Failed: missed deadline.*Not met", await File.ReadAllTextAsync(page, TestContext.Current.CancellationToken));
        Assert.StartsWith("No data was lost in the 2 of 2", RunSummary.DataLoss(reports[1..]), StringComparison.Ordinal);
    }

    private async Task<IReadOnlyList<DrillReport>> RunAsync(
        IReadOnlyList<DrillDefinition> drills, Func<DrillDefinition, Action<string>, CancellationToken, Task<DrillReport>> run, CancellationToken stop)
    {
        var day = new GameDay(drills, run, reports => _saved.Add([.. reports]), _clock);
        await day.RunAsync(_ => { }, stop);
        Assert.Equal(drills, day.Reports.Select(report => report.Drill));
        return day.Reports;
    }

    // With only the criteria that every drill has.
    private DrillReport Judge(DrillDefinition drill, int lost = 0, double recoverySeconds = 1, ObservedAlerts? alerts = null)
    {
        var figures = new DrillFigures(100, 50, 0, lost, 0, 0, 10, 20, recoverySeconds, null, 1, 1, 0, 0, 0, new Dictionary<string, int>(), []);
        var checks = new DrillJudge(drill with { Criteria = new DrillCriteria(10, 10, AcknowledgesDuring: false) })
            .Judge(figures, new WorkloadVerdict(100, 50, 0, 0, 50, [], [], [], [], 0), [], [], InjectionFindings.None, null);
        var monitoring = MonitoringJudge.Judge(drill, alerts, 0);
        var (outcome, reason) = monitoring.Conclude(checks);
        return new DrillReport(drill, ["beta"], _clock.GetUtcNow(), outcome, reason, figures, [.. checks, .. monitoring.Checks], [], [], [], [], [], "");
    }
}
