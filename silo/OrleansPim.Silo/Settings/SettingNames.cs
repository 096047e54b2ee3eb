using System.ComponentModel;
using System.Text.RegularExpressions;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Settings;

/// <summary>The names that a node reads under <c>Pim:</c>, as its options have them; an index is <c>N</c>.</summary>
/// <remarks>Whoever mistypes a name must hear of it: otherwise the default counts, and looks like what was set.</remarks>
internal sealed partial class SettingNames
{
    private const string Index = "N";

    private readonly List<string> _names;

    /// <summary>Collects them.</summary>
    /// <param name="sections">What is bound, and where.</param>
    public SettingNames(IEnumerable<SettingSection> sections) =>
        _names = [.. sections.SelectMany(section => NamesOf(section.Path, section.Options)).Distinct(StringComparer.OrdinalIgnoreCase)];

    /// <summary>One sentence for each name that nobody reads.</summary>
    public IEnumerable<string> FindUnknown(IConfiguration configuration)
    {
        // An environment variable has ':' in the place of '__' by now; in a file or on the command line nobody puts it there.
        var misspelt = configuration.GetChildren().Select(child => child.Key)
            .Where(key => key.StartsWith($"{NodeOptions.Section}__", StringComparison.OrdinalIgnoreCase));
        return configuration.GetSection(NodeOptions.Section).AsEnumerable()
            .Where(setting => setting.Key != NodeOptions.Section && setting.Value is not null && !IsKnown(setting.Key, isEmpty: setting.Value.Length == 0))
            .Select(setting => setting.Key).Where(name => !ServiceLink().IsMatch(name)).Concat(misspelt)
            .Select(name => $"{name} is not a setting. Did you mean {FindNearest(name)}?");
    }

    /// <summary>Refuses a name on the command line without a value: the last one would be ignored, and any other would take the next argument for its value.</summary>
    /// <exception cref="StartRefusedException">There is one.</exception>
    public static void RequireValues(string[] arguments)
    {
        var bare = arguments.Where((argument, index) => argument.StartsWith($"--{NodeOptions.Section}:", StringComparison.OrdinalIgnoreCase)
            && !argument.Contains('=', StringComparison.Ordinal)
            && (index + 1 == arguments.Length || arguments[index + 1].StartsWith("--", StringComparison.Ordinal)));
        if (bare.FirstOrDefault() is { } name)
            throw new StartRefusedException(NodeExitCode.WrongSetting, $"{name[2..]} has no value. Write {name}=true, or another value.");
    }

    // A file may have an empty list or section.
    private bool IsKnown(string name, bool isEmpty)
    {
        var parts = name.Split(':');
        return _names.Select(known => known.Split(':')).Any(known => (known.Length == parts.Length || (isEmpty && known.Length > parts.Length))
            && parts.Zip(known).All(pair => pair.Second == Index || pair.First.Equals(pair.Second, StringComparison.OrdinalIgnoreCase)));
    }

    private string FindNearest(string name)
    {
        var typed = name.Replace("__", ":", StringComparison.Ordinal).ToUpperInvariant();
        return _names.MinBy(known => Distance(typed, known.ToUpperInvariant()))!;
    }

    // Levenshtein's: how many characters have to be put in, left out or changed. One row of the table is enough.
    private static int Distance(string one, string other)
    {
        var row = Enumerable.Range(0, other.Length + 1).ToArray();
        for (var i = 0; i < one.Length; i++)
        {
            var corner = row[0]++;
            for (var j = 0; j < other.Length; j++)
                (corner, row[j + 1]) = (row[j + 1], one[i] == other[j] ? corner : 1 + Math.Min(corner, Math.Min(row[j], row[j + 1])));
        }

        return row[^1];
    }

    private static IEnumerable<string> NamesOf(string path, Type type)
    {
        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IList<>))
            return NamesOf($"{path}:{Index}", type.GetGenericArguments()[0]);
        return TypeDescriptor.GetConverter(type).CanConvertFrom(typeof(string))
            ? [path]
            : type.GetProperties().Where(property => property.GetSetMethod() is not null || property.PropertyType.IsGenericType)
                .SelectMany(property => NamesOf($"{path}:{property.Name}", property.PropertyType));
    }

    // What Kubernetes tells every container of a service: one named "pim--a" makes PIM__A_PORT, which looks like a setting. No name of ours has an underscore.
    [GeneratedRegex("_(SERVICE_HOST|SERVICE_PORT(_[A-Z0-9_]+)?|PORT(_[0-9]+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)?)$")]
    private static partial Regex ServiceLink();
}

/// <summary>Options that are bound to a section of the configuration.</summary>
/// <param name="Path">The section, such as <c>Pim:Gateway</c>.</param>
/// <param name="Options">Their type.</param>
internal sealed record SettingSection(string Path, Type Options);
