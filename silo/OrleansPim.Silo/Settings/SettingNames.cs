using System.ComponentModel;
using System.Text.RegularExpressions;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Settings;

/// <summary>The setting names that a node reads under <c>Pim:</c>. A list index is written as <c>N</c>.</summary>
/// <remarks>A misspelt name must be reported: otherwise the default applies, and the operator believes that the setting does.</remarks>
/// <param name="names">The known names.</param>
internal sealed partial class SettingNames(IReadOnlyList<string> names)
{
    private const string Index = "N";

    /// <summary>The largest edit distance at which a part of a name counts as a misspelling of a known part.</summary>
    private const int TypoDistance = 2;

    /// <summary>The known names.</summary>
    public IReadOnlyList<string> All => names;

    /// <summary>Collects the names of bound options.</summary>
    public static SettingNames Of(IEnumerable<SettingSection> sections) =>
        new([.. sections.SelectMany(section => NamesOf(section.Path, section.Options)).Distinct(StringComparer.OrdinalIgnoreCase)]);

    /// <summary>Returns the names in the configuration that this version does not read.</summary>
    public IEnumerable<string> FindUnknown(IConfiguration configuration)
    {
        // Only the environment's provider replaces '__' with ':'. In a file or on the command line, it stays in the name.
        var misspelt = configuration.GetChildren().Select(child => child.Key)
            .Where(key => key.StartsWith($"{NodeOptions.Section}__", StringComparison.OrdinalIgnoreCase));
        return configuration.GetSection(NodeOptions.Section).AsEnumerable()
            .Where(setting => setting.Key != NodeOptions.Section && setting.Value is not null && !IsKnown(setting.Key, isEmpty: setting.Value.Length == 0))
            .Select(setting => setting.Key).Where(name => !ServiceLink().IsMatch(name)).Concat(misspelt);
    }

    /// <summary>Whether an unknown name is a mistake in any version, because it is malformed or too similar to a known setting or section.</summary>
    public bool IsMisspelt(string name)
    {
        var parts = name.ToUpperInvariant().Split(':');
        var depth = names.Max(known => CommonDepth(parts, known.Split(':')));
        return !parts.All(part => part.Length > 0 && part.All(char.IsAsciiLetterOrDigit))
            || names.Any(known => Resembles(parts, known.ToUpperInvariant().Split(':'), depth));
    }

    /// <summary>Returns the known name with the smallest edit distance.</summary>
    public string FindNearest(string name)
    {
        var typed = name.Replace("__", ":", StringComparison.Ordinal).ToUpperInvariant();
        return names.MinBy(known => Distance(typed, known.ToUpperInvariant()))!;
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
        return names.Select(known => known.Split(':')).Any(known => (known.Length == parts.Length || (isEmpty && known.Length > parts.Length))
            && CommonDepth(parts, known) == parts.Length);
    }

    private static int CommonDepth(string[] parts, string[] known) =>
        parts.Zip(known).TakeWhile(pair => pair.Second == Index || pair.First.Equals(pair.Second, StringComparison.OrdinalIgnoreCase)).Count();

    // Compares the first unknown part, which is at this depth, with the part that a known name has in the same section.
    private static bool Resembles(string[] parts, string[] known, int depth)
    {
        if (CommonDepth(parts, known) < depth)
            return false;

        // A section or a list is used as a value, or the reverse.
        if (depth == parts.Length || depth == known.Length)
            return true;
        var (typed, meant, isSection) = (parts[depth], known[depth], depth + 1 < known.Length);
        return Distance(typed, meant) <= TypoDistance
            || (isSection && (typed.StartsWith(meant, StringComparison.Ordinal) || meant.StartsWith(typed, StringComparison.Ordinal)));
    }

    // The Levenshtein distance, computed with a single row of the table.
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

    // Matches Kubernetes service link variables. A service "pim--a" yields PIM__A_PORT, which looks like a setting. No setting has an underscore.
    [GeneratedRegex("_(SERVICE_HOST|SERVICE_PORT(_[A-Z0-9_]+)?|PORT(_[0-9]+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)?)$")]
    private static partial Regex ServiceLink();
}

/// <summary>Options that are bound to a section of the configuration.</summary>
/// <param name="Path">The section, such as <c>Pim:Gateway</c>.</param>
/// <param name="Options">Their type.</param>
internal sealed record SettingSection(string Path, Type Options);
