using System.Text.Json;
using OrleansPim.Stores.Files;

namespace OrleansPim.Cli.Processes;

/// <summary>Writes the rules and dashboards of <c>k8s/monitoring</c>, which are embedded in this program, and the configuration files around them.</summary>
internal static class ShippedFiles
{
    private static readonly JsonSerializerOptions Json = new() { WriteIndented = true, PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower };

    /// <summary>Writes the rule files, unchanged, into a folder, and deletes its other files.</summary>
    public static void WriteRules(string folder) => Extract("rules/", folder);

    /// <summary>Writes the dashboards, unchanged, into a folder, and deletes its other files.</summary>
    public static void WriteDashboards(string folder) => Extract("dashboards/", folder);

    /// <summary>Replaces a file atomically with JSON, which is also valid YAML. Property names become snake case; dictionary keys stay.</summary>
    public static void WriteJson(string path, object content)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        AtomicFile.Replace(path, JsonSerializer.SerializeToUtf8Bytes(content, Json));
    }

    private static void Extract(string prefix, string folder)
    {
        // Another version of this program may have written files that this one does not have.
        foreach (var old in Directory.CreateDirectory(folder).GetFiles())
            old.Delete();
        var assembly = typeof(ShippedFiles).Assembly;
        foreach (var name in assembly.GetManifestResourceNames().Where(name => name.StartsWith(prefix, StringComparison.Ordinal)))
        {
            using var source = assembly.GetManifestResourceStream(name)!;
            using var file = File.Create(Path.Combine(folder, name[prefix.Length..]));
            source.CopyTo(file);
        }
    }
}
