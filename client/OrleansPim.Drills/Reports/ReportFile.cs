using System.Text.Json;

namespace OrleansPim.Drills.Reports;

/// <summary>Writes and reads the report of a run of drills: one JSON file and one HTML page.</summary>
internal static class ReportFile
{
    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web) { WriteIndented = true };
    private static readonly JsonSerializerOptions Strict = new(Options) { RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true };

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

    /// <summary>Reads the JSON file.</summary>
    /// <exception cref="JsonException">The file is not a valid report.</exception>
    public static IReadOnlyList<DrillReport> Read(string path)
    {
        var reports = JsonSerializer.Deserialize<List<DrillReport?>>(File.ReadAllText(path), Strict)
            ?? throw new JsonException("A report must be a JSON array.");
        return [.. reports.Select(report => report ?? throw new JsonException("A report must be a JSON array of drills."))];
    }
}
