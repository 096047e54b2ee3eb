using System.Text.Json;

namespace OrleansPim.Drills.Reports;

/// <summary>Writes and reads the report of a run of drills: one JSON file and one HTML page.</summary>
internal static class ReportFile
{
    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    /// <summary>Writes both files.</summary>
    /// <param name="folder">The output folder.</param>
    /// <param name="name">The files' name without an extension.</param>
    /// <param name="reports">The drills' reports, in the order of the run.</param>
    /// <returns>The path of the page.</returns>
    public static string Write(string folder, string name, IReadOnlyList<DrillReport> reports)
    {
        Directory.CreateDirectory(folder);
        File.WriteAllText(Path.Combine(folder, name + ".json"), JsonSerializer.Serialize(reports, Options));
        var page = Path.Combine(folder, name + ".html");
        File.WriteAllText(page, HtmlReport.Render(reports));
        return page;
    }

    /// <summary>Reads the JSON file. Fields that an older version did not write become empty.</summary>
    /// <exception cref="JsonException">The file is not a valid report.</exception>
    public static IReadOnlyList<DrillReport> Read(string path)
    {
        var reports = JsonSerializer.Deserialize<List<DrillReport?>>(File.ReadAllText(path), Options)
            ?? throw new JsonException("A report must be a JSON array.");
        return [.. reports.Select(Complete)];
    }

    private static DrillReport Complete(DrillReport? report) => report?.Drill is { Name: not null, Injection: not null }
        ? report with
        {
            Regions = report.Regions ?? [],
            Reason = report.Reason ?? string.Empty,
            Figures = report.Figures is { } figures ? Complete(figures) : null,
            Checks = report.Checks ?? [],
            Lost = report.Lost ?? [],
            Findings = report.Findings ?? [],
            Marks = report.Marks ?? [],
            Seconds = report.Seconds ?? [],
            Health = report.Health ?? [],
            History = report.History ?? string.Empty,
        }
        : throw new JsonException("A report must be a JSON array of drills with their names and injections.");

    private static DrillFigures Complete(DrillFigures figures) => figures with
    {
        AcknowledgedByDoor = figures.AcknowledgedByDoor ?? new Dictionary<string, int>(),
        AlertsFired = figures.AlertsFired ?? [],
        Monitoring = figures.Monitoring is { } monitoring ? monitoring with { Fired = monitoring.Fired ?? [], Earlier = monitoring.Earlier ?? [] } : null,
    };
}
