using System.Globalization;
using System.Net;
using System.Text;
using OrleansPim.Drills.Running.Alerts;

namespace OrleansPim.Drills.Reports;

/// <summary>Renders drill reports as one self-contained HTML page, without scripts, external fonts or images.</summary>
internal static class HtmlReport
{
    private const string Style = """
        :root { color-scheme: light dark; --ok: #2e7d32; --bad: #c62828; --warn: #b26a00; --line: #8888; }
        body { font: 16px/1.5 system-ui, sans-serif; margin: 0 auto; max-width: 60rem; padding: 1rem; overflow-wrap: anywhere; }
        h1 { font-size: 1.5rem; } h2 { font-size: 1.2rem; margin-top: 2.5rem; }
        table { border-collapse: collapse; width: 100%; } th, td { text-align: left; padding: .25rem .5rem; border-bottom: 1px solid var(--line); vertical-align: top; }
        .summary th, .summary td { white-space: nowrap; }
        .checks td:nth-child(2), .checks th { white-space: nowrap; }
        .wide { overflow-x: auto; } svg { width: 100%; height: auto; }
        .Passed, .yes { color: var(--ok); font-weight: 600; } .Failed, .no { color: var(--bad); font-weight: 600; } .Inconclusive { color: var(--warn); font-weight: 600; }
        .fault { fill: #c6282822; } .ok { fill: var(--ok); } .bad { fill: var(--bad); }
        .p99 { fill: none; stroke: #6a1b9a; stroke-width: 2; } .p50 { fill: none; stroke: #1565c0; stroke-width: 2; }
        .label, .marked { font: 11px system-ui, sans-serif; fill: currentColor; } .mark { stroke: currentColor; stroke-dasharray: 4 3; }
        @media (max-width: 40rem) { .label, .marked { font-size: 21px; } }
        .region.healthy { fill: var(--ok); } .region.repairing { fill: #f9a825; } .region.quarantined { fill: #6a1b9a; } .region.down { fill: var(--bad); } .region.unknown { fill: #888; }
        """;

    /// <summary>The page.</summary>
    public static string Render(IReadOnlyList<DrillReport> reports)
    {
        var page = new StringBuilder();
        page.Append(CultureInfo.InvariantCulture, $"""
            <!DOCTYPE html>
            <html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
            <title>OrleansPim drills</title><style>{Style}</style></head><body>
            <h1>Drills</h1>
            <p>{RunSummary.Totals(reports)} {Text(RunSummary.DataLoss(reports))}</p>

            """);
        AppendSummary(page, reports);
        AppendReasons(page, reports);
        AppendAlertSummary(page, reports);
        foreach (var report in reports)
            AppendDrill(page, report);
        return page.Append("</body></html>\n").ToString();
    }

    private static void AppendSummary(StringBuilder page, IReadOnlyList<DrillReport> reports)
    {
        page.Append("""
            <div class="wide"><table class="summary"><tr><th>Drill</th><th>Verdict</th><th>Requests</th><th>Acknowledged</th><th>Unknown</th><th>Lost</th>
            <th>Recovery</th><th>Repair</th></tr>
            """);
        foreach (var report in reports)
        {
            var figures = report.Figures;
            page.Append(CultureInfo.InvariantCulture, $"""
                <tr><td><a href="#{Text(report.Drill.Name)}">{Text(report.Drill.Name)}</a></td>
                <td class="{report.Outcome}">{RunSummary.Verdict(report)}</td>
                <td>{figures?.Requests}</td><td>{figures?.Acknowledged}</td><td>{figures?.Unknown}</td><td>{figures?.Lost}</td>
                <td>{Seconds(figures?.ServedAgainSeconds ?? figures?.RecoverySeconds)}</td><td>{Seconds(figures?.RepairSeconds)}</td></tr>

                """);
        }

        page.Append("</table></div>\n");
    }

    private static void AppendReasons(StringBuilder page, IReadOnlyList<DrillReport> reports)
    {
        var others = reports.Where(report => report.Outcome != DrillOutcome.Passed).ToList();
        if (others.Count == 0)
            return;
        page.Append("<h2>Drills that did not pass</h2>\n<ul>\n");
        foreach (var report in others)
        {
            var cause = RunSummary.Cause(report) is { Length: > 0 } text ? $": {text}" : "";
            page.Append(CultureInfo.InvariantCulture, $"""
                <li>{Text(report.Drill.Name)}: <span class="{report.Outcome}">{RunSummary.Verdict(report)}{cause}.</span> {Text(report.Reason)}</li>

                """);
        }

        page.Append("</ul>\n");
    }

    private static void AppendAlertSummary(StringBuilder page, IReadOnlyList<DrillReport> reports)
    {
        var rows = AlertSummary.Rows(reports);
        if (rows.Count == 0)
            return;
        page.Append(CultureInfo.InvariantCulture, $"""
            <h2>Alerts</h2>
            <p>Delays count from the injection. "Phones" is how long the average phone was not served; from {PhoneOutage.PageSeconds:0} s,
            a page is required.</p>
            <div class="wide"><table class="summary"><tr>{string.Concat(AlertSummary.Columns.Select(column => $"<th>{column}</th>"))}</tr>

            """);
        foreach (var row in rows)
        {
            var cells = string.Concat(row.SkipLast(1).Select(cell => $"<td>{Text(cell)}</td>"));
            page.Append(CultureInfo.InvariantCulture, $"<tr>{cells}<td class=\"{row[^1]}\">{row[^1]}</td></tr>\n");
        }

        page.Append("</table></div>\n");
    }

    private static void AppendAlerts(StringBuilder page, DrillReport report)
    {
        if (report.Figures?.Monitoring is not { } monitoring)
        {
            // Reports of older versions have only the names.
            if (report.Figures is { AlertsFired: [_, ..] names })
                page.Append(CultureInfo.InvariantCulture, $"<p>Alerts: {Text(string.Join(", ", names))}.</p>\n");
            return;
        }

        var fired = monitoring.Fired.Count == 0 ? "none" : string.Join(", ", monitoring.Fired);
        var earlier = monitoring.Earlier.Count == 0 ? "" : $" Already firing before the drill: {string.Join(", ", monitoring.Earlier)}.";
        page.Append(CultureInfo.InvariantCulture, $"<p>Alerts: {Text(fired)}.{Text(earlier)} {Text(report.Drill.Monitoring?.Reason ?? "")}</p>\n");
    }

    private static void AppendDrill(StringBuilder page, DrillReport report)
    {
        page.Append(CultureInfo.InvariantCulture, $"""
            <section id="{Text(report.Drill.Name)}">
            <h2>{Text(report.Drill.Name)}: <span class="{report.Outcome}">{RunSummary.Verdict(report)}</span></h2>
            <p>{Text(report.Drill.Hypothesis)}</p><p>{Text(report.Reason)}</p>

            """);
        if (report.Regions.Count + report.Seconds.Count + report.Checks.Count > 0)
            AppendResults(page, report);
        page.Append("</section>\n");
    }

    private static void AppendResults(StringBuilder page, DrillReport report)
    {
        page.Append(CultureInfo.InvariantCulture, $"""
            <p>{Text(report.Drill.Injection.Fault)} in {Text(string.Join(" and ", report.Regions))}, started {report.StartedAt:u}.
            {Text(report.Drill.BlastRadius)}</p>
            {TimelineChart.Render(report)}
            <p>Green: acknowledged writes, red: failed requests; violet: p99, blue: median. Regions: green healthy, yellow repairing,
            violet quarantined, red down, grey unknown. Shaded: fault active.</p>

            """);
        AppendAlerts(page, report);
        AppendChecks(page, report);
        if (report.Lost.Count + report.Findings.Count > 0)
        {
            page.Append("<ul class=\"findings\">");
            foreach (var lost in report.Lost)
                page.Append(
                    CultureInfo.InvariantCulture, $"<li>{Text(lost.Subscriber)} lost {Text(lost.Change)} of {Text(lost.Item)}; found {Text(lost.Found)}</li>");
            foreach (var finding in report.Findings)
                page.Append(CultureInfo.InvariantCulture, $"<li>{Text(finding)}</li>");
            page.Append("</ul>\n");
        }
    }

    private static void AppendChecks(StringBuilder page, DrillReport report)
    {
        page.Append("""<div class="wide"><table class="checks"><tr><th>Criterion</th><th>Met</th><th>Measured</th></tr>""");
        foreach (var check in report.Checks)
        {
            var (style, word) = check.Passed switch { true => ("yes", "yes"), false => ("no", "NO"), _ => ("", "-") };
            page.Append(CultureInfo.InvariantCulture, $"""<tr><td>{Text(check.Criterion)}</td><td class="{style}">{word}</td><td>{Text(check.Measured)}</td></tr>""");
        }

        page.Append("</table></div>\n");
    }

    private static string Seconds(double? value) => value is { } seconds ? seconds.ToString("0.0 's'", CultureInfo.InvariantCulture) : "";

    private static string Text(string text) => WebUtility.HtmlEncode(text);
}
