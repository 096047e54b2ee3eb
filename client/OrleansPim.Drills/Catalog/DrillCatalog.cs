using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansPim.Drills.Catalog;

/// <summary>The built-in drills: the files of <c>k8s/drills</c>, embedded at build time.</summary>
internal static class DrillCatalog
{
    private const string Prefix = "drills/";

    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectRequiredConstructorParameters = true,
        RespectNullableAnnotations = true,
    };

    /// <summary>All drills, sorted by name.</summary>
    public static IReadOnlyList<DrillDefinition> All { get; } = [.. Names().Select(name => Parse(Text(name)))];

    /// <summary>Finds a drill by name; <see langword="null"/> if there is none.</summary>
    public static DrillDefinition? Find(string name) => All.FirstOrDefault(drill => drill.Name == name);

    /// <summary>Parses and validates a drill definition.</summary>
    /// <exception cref="JsonException">The definition is invalid; the message has the cause.</exception>
    public static DrillDefinition Parse(string text)
    {
        var drill = JsonSerializer.Deserialize<DrillDefinition>(text, Options) ?? throw new JsonException("A drill definition must be a JSON object.");
        return DrillRules.FindFault(drill) is { } fault ? throw new JsonException(fault) : drill;
    }

    /// <summary>The names of the files.</summary>
    public static IEnumerable<string> Names() => typeof(DrillCatalog).Assembly.GetManifestResourceNames()
        .Where(name => name.StartsWith(Prefix, StringComparison.Ordinal)).Select(name => name[Prefix.Length..]).Order(StringComparer.Ordinal);

    /// <summary>Returns the JSON text of a drill.</summary>
    public static string Text(string name)
    {
        using var stream = typeof(DrillCatalog).Assembly.GetManifestResourceStream(Prefix + name)!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
