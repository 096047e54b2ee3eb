using System.Globalization;
using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Reports;
using Spectre.Console;

namespace OrleansPim.Cli.Output;

/// <summary>Prints drills and their verdicts as tables.</summary>
internal static class DrillTables
{
    public static void PrintList(Printer printer, IReadOnlyList<DrillDefinition> drills)
    {
        var table = new Table().Border(TableBorder.Rounded).AddColumns("Drill", "Fault", "Hypothesis");
        foreach (var drill in drills)
            table.AddRow(new Text(drill.Name), new Text(drill.Injection.Fault), new Text(drill.Hypothesis));
        printer.Show(table);
    }

    public static void PrintReports(Printer printer, IReadOnlyList<DrillReport> reports)
    {
        foreach (var report in reports.Where(report => report.Ending != DrillEnding.NotRun))
        {
            var table = new Table().Border(TableBorder.Rounded).Title(new TableTitle(Markup.Escape(report.Drill.Name))).AddColumns("Criterion", "Met", "Measured");
            foreach (var check in report.Checks)
                table.AddRow(new Text(check.Criterion), Met(check.Passed), new Text(check.Measured));
            if (report.Checks.Count > 0)
                printer.Show(table);
            foreach (var lost in report.Lost)
                printer.Line($"LOST: {lost.Subscriber} {lost.Item}: {lost.Change}; found {lost.Found}");
            foreach (var finding in report.Findings)
                printer.Line($"FOUND: {finding}");
            printer.Line($"{report.Drill.Name}: {report.Outcome.ToString().ToUpperInvariant()}. {report.Reason}{Figures(report.Figures)}");
        }

        PrintAlertSummary(printer, reports);
        PrintSummary(printer, reports);
    }

    private static void PrintSummary(Printer printer, IReadOnlyList<DrillReport> reports)
    {
        var table = new Table().Border(TableBorder.Rounded).Title("Summary")
            .AddColumns(new TableColumn("Drill").NoWrap(), new TableColumn("Verdict").NoWrap(), new TableColumn("Cause"), new TableColumn("Reason"));
        foreach (var report in reports)
            table.AddRow(new Text(report.Drill.Name), new Text(RunSummary.Verdict(report)), new Text(RunSummary.Cause(report)), new Text(report.Reason));
        printer.Show(table);
        printer.Line($"{RunSummary.Totals(reports)} {RunSummary.DataLoss(reports)}");
    }

    private static void PrintAlertSummary(Printer printer, IReadOnlyList<DrillReport> reports)
    {
        var table = new Table().Border(TableBorder.Rounded).Title("Alerts").AddColumns([.. AlertSummary.Columns.Select(column => new TableColumn(column))]);
        foreach (var row in AlertSummary.Rows(reports))
            table.AddRow(row.Select(cell => new Text(cell)));
        if (table.Rows.Count > 0)
            printer.Show(table);
    }

    private static Text Met(bool? passed) => passed switch
    {
        true => new Text("yes", new Style(Color.Green)),
        false => new Text("NO", new Style(Color.Red, decoration: Decoration.Bold)),
        _ => new Text("-"),
    };

    private static string Figures(DrillFigures? figures) => figures is null ? string.Empty : string.Create(
        CultureInfo.InvariantCulture,
        $" {figures.Requests} requests, {figures.Acknowledged} acknowledged, {figures.Unknown} unknown, {figures.Lost} lost, "
        + $"{figures.Failed} failed, longest wait {figures.LongestWaitSeconds} s, recovery "
        + $"{figures.ServedAgainSeconds ?? figures.RecoverySeconds} s, repair {figures.RepairSeconds} s, by protocol: "
        + $"{string.Join(", ", figures.AcknowledgedByDoor.Select(door => $"{door.Key} {door.Value}"))}, alerts fired: "
        + $"{(figures.AlertsFired.Count == 0 ? "none" : string.Join(", ", Alerts(figures)))}.");

    private static IEnumerable<string> Alerts(DrillFigures figures) => figures.Monitoring?.Fired.Select(alert => alert.ToString()) ?? figures.AlertsFired;
}
