using System.Globalization;

namespace OrleansPim.Drills.Reports;

/// <summary>The table of each drill's fault, first alert and delay, as the console and the HTML report show it.</summary>
internal static class AlertSummary
{
    /// <summary>The column headings.</summary>
    public static IReadOnlyList<string> Columns { get; } = ["Drill", "Fault", "First alert", "Severity", "Delay", "First page", "Phones", "Verdict"];

    /// <summary>One row for each drill; none if no drill's alerts were checked.</summary>
    public static IReadOnlyList<IReadOnlyList<string>> Rows(IReadOnlyList<DrillReport> reports) =>
        reports.Any(report => report.Figures?.Monitoring is not null) ? [.. reports.Select(Row)] : [];

    private static IReadOnlyList<string> Row(DrillReport report) =>
        [report.Drill.Name, report.Drill.Injection.Fault, .. Cells(report.Figures?.Monitoring), RunSummary.Verdict(report)];

    private static string[] Cells(MonitoringFigures? monitoring) => monitoring is null ? ["not checked", "-", "-", "-", "-"] :
    [
        monitoring.FirstAlert?.Name ?? "none",
        monitoring.FirstAlert?.Severity ?? "-",
        monitoring.FirstAlert?.Delay() ?? "-",
        monitoring.FirstPage?.Delay() ?? "none",
        string.Create(CultureInfo.InvariantCulture, $"{(monitoring.ReachedPhones ? "reached" : "absorbed")}, {monitoring.OutageSeconds:0.#} s"),
    ];
}
