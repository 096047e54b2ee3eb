using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Running.Alerts;

namespace OrleansPim.Tests.Drills;

/// <summary>Goal: a drill fails for a missing page and for a needless one. Method: judge lists of alerts, polled once a second.</summary>
public sealed class MonitoringJudgeTests
{
    private const double Injected = 10;
    private const int End = 100;

    private static readonly DrillDefinition Ticket = DrillCatalog.Find("silo-kill")!;

    [Theory]
    [InlineData("PimSubscribersHeld", "recovering", "PimSubscribersHeld/recovering")]
    [InlineData("PimSubscribersHeld", "subscribers-held", "PimSubscribersHeld"), InlineData("PimSubscribersHeld", null, "PimSubscribersHeld")]
    public void Drill_tells_the_causes_of_an_alert_apart(string alert, string? cause, string name) => Assert.Equal(name, AlertNames.Of(alert, cause));

    [Fact]
    public void Fault_that_reaches_phones_with_only_a_ticket_fails()
    {
        var (outcome, reason) = Judge(Ticket, outage: 26, (40, Firing("PimProcessDown/silo-down", "ticket"))).Conclude([]);

        Assert.Equal((DrillOutcome.Failed, "Not met: a fault that reaches phones pages (outage of 26 s; no page)."), (outcome, reason));
    }

    [Fact]
    public void Fault_that_reaches_phones_and_pages_passes_and_reports_both_delays()
    {
        var verdict = Judge(Ticket, outage: 60, (55, Firing("PimNoPhoneServed")), (40, Firing("PimProcessDown/silo-down", "ticket")));

        Assert.Equal(DrillOutcome.Passed, verdict.Conclude([]).Outcome);
        Assert.Equal(new FiredAlert("PimProcessDown/silo-down", "ticket", 30), verdict.Figures!.FirstAlert);
        Assert.Equal(new FiredAlert("PimNoPhoneServed", "page", 45), verdict.Figures.FirstPage);
    }

    [Fact]
    public void Page_for_an_absorbed_fault_that_is_documented_as_a_ticket_fails()
    {
        var (outcome, reason) = Judge(Ticket, outage: 25.9, (22, Firing("PimNoQuorum"))).Conclude([]);

        Assert.Equal(DrillOutcome.Failed, outcome);
        Assert.Contains("not documented: PimNoQuorum (page, 12 s)", reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Absorbed_fault_passes_with_a_ticket_or_no_alert()
    {
        Assert.Equal(DrillOutcome.Passed, Judge(Ticket, outage: 2, (40, Firing("PimProcessDown/silo-down", "ticket"))).Conclude([]).Outcome);
        Assert.Equal(DrillOutcome.Passed, Judge(Ticket, outage: 2).Conclude([]).Outcome);
    }

    [Fact]
    public void Documented_page_excuses_no_other_page_and_must_fire_if_the_drill_expects_it()
    {
        var (drill, documented) = (DrillCatalog.Find("bit-rot")!, (12, Firing("PimIntegrityViolation")));

        Assert.Equal(DrillOutcome.Passed, Judge(drill, outage: 0, documented).Conclude([]).Outcome);
        Assert.Equal(DrillOutcome.Failed, Judge(drill, outage: 0, documented, (30, Firing("PimNoQuorum"))).Conclude([]).Outcome);
        Assert.Equal(DrillOutcome.Failed, Judge(drill, outage: 0).Conclude([]).Outcome);
    }

    [Fact]
    public void Drill_without_a_monitoring_section_may_page_but_must_page_for_an_outage()
    {
        var drill = Ticket with { Monitoring = null };

        Assert.Equal(DrillOutcome.Passed, Judge(drill, outage: 0, (22, Firing("PimNoQuorum"))).Conclude([]).Outcome);
        Assert.Equal(DrillOutcome.Failed, Judge(drill, outage: 60).Conclude([]).Outcome);
    }

    [Fact]
    public void Pending_page_and_page_from_the_steady_state_do_not_cover_an_outage()
    {
        Assert.Equal(DrillOutcome.Failed, Judge(Ticket, outage: 60, (20, Firing("PimNoQuorum") with { IsFiring = false })).Conclude([]).Outcome);
        Assert.Equal(DrillOutcome.Failed, Judge(Ticket, outage: 60, (5, Firing("PimNoQuorum"))).Conclude([]).Outcome);
    }

    [Fact]
    public void Page_left_over_from_an_earlier_drill_neither_fails_an_absorbed_fault_nor_covers_an_outage()
    {
        var leftOver = (0, Firing("PimIntegrityViolation"));

        var absorbed = Judge(Ticket, outage: 0, leftOver);

        Assert.Equal(DrillOutcome.Passed, absorbed.Conclude([]).Outcome);
        Assert.Equal(["PimIntegrityViolation"], absorbed.Figures!.Earlier);
        Assert.Equal(DrillOutcome.Inconclusive, Judge(Ticket, outage: 60, leftOver).Conclude([]).Outcome);
    }

    [Fact]
    public void Left_over_alert_counts_when_it_becomes_active_again()
    {
        var verdict = Judge(Ticket, outage: 60, (0, Firing("PimNoQuorum")), (30, Firing("PimNoQuorum") with { Identity = "again" }));

        Assert.Equal(20, verdict.Figures!.FirstPage?.Seconds);
    }

    [Theory, InlineData(0, 0), InlineData(0, 60), InlineData(50, 0), InlineData(50, 60)]
    public void Prometheus_that_stops_responding_makes_the_drill_inconclusive(int polls, double outage)
    {
        var history = new AlertHistory([]);
        history.Begin(0);
        for (var second = 0; second < polls; second++)
            history.Add(second, []);

        var verdict = MonitoringJudge.Judge(DrillCatalog.Find("region-blackhole")!, history.Summarize(Injected, Injected, End), outage);

        Assert.Equal(DrillOutcome.Inconclusive, verdict.Conclude([]).Outcome);
        Assert.All(verdict.Checks, check => Assert.StartsWith("not checked: Prometheus did not respond", check.Measured, StringComparison.Ordinal));
        Assert.Equal(DrillOutcome.Failed, verdict.Conclude([new DrillCheck("no acknowledged write is lost", false, "1 lost")]).Outcome);
    }

    [Fact]
    public void Outage_is_the_time_of_the_average_phone_however_many_requests_the_served_ones_send()
    {
        var served = Enumerable.Range(0, 6_000).Select(index => new PhoneRequest("served", index * 10, (index * 10) + 5, IsServed: true));
        PhoneRequest[] refused = [new("refused", 0, 100, false), new("refused", 45_000, 60_000, false), new("refused", 60_000, 60_010, true)];

        Assert.Equal(30, PhoneOutage.Seconds(served.Concat(refused)));
        Assert.Equal(0, PhoneOutage.Seconds([]));
    }

    private static ActiveAlert Firing(string name, string severity = "page") => new(name, severity, IsFiring: true, name);

    // An alert from second 0 was active before the drill began.
    private static MonitoringVerdict Judge(DrillDefinition drill, double outage, params (int From, ActiveAlert Alert)[] alerts)
    {
        List<ActiveAlert> At(int second) => [.. alerts.Where(alert => alert.From <= second).Select(alert => alert.Alert)];
        var history = new AlertHistory(At(0));
        for (var second = 0; second < End; second++)
            history.Add(second, At(second));
        return MonitoringJudge.Judge(drill, history.Summarize(Injected, Injected, End), outage);
    }
}
