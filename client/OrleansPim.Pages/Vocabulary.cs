using System.Collections.Frozen;
using System.Reflection;
using System.Text;
using NodaTime;

namespace OrleansPim.Pages;

/// <summary>The localized texts of a program's pages in all languages, loaded from embedded files such as <c>Area.de.restext</c>.</summary>
/// <remarks>
/// A line is <c>key=text</c>, or a comment that starts with <c>#</c>. Satellite assemblies are not used, because they need ICU's cultures and
/// the service runs without ICU. Thread-safe.
/// </remarks>
public sealed class Vocabulary
{
    private readonly FrozenDictionary<Language, FrozenDictionary<string, string>> _texts;

    /// <summary>Reads the texts of some assemblies, and those that all pages share.</summary>
    /// <exception cref="ArgumentException">A key is defined twice.</exception>
    public Vocabulary(params Assembly[] assemblies) => _texts = Language.All.ToFrozenDictionary(
        language => language,
        language => assemblies.Append(typeof(Vocabulary).Assembly).Distinct().SelectMany(assembly => Read(assembly, language))
            .ToDictionary(StringComparer.Ordinal).ToFrozenDictionary(StringComparer.Ordinal));

    /// <summary>Returns the localized texts and formats for one reader.</summary>
    /// <param name="language">The reader's language.</param>
    /// <param name="zone">The time zone in which times are displayed.</param>
    /// <param name="now">The current time, which defines "today" and "yesterday".</param>
    public Words For(Language language, DateTimeZone zone, DateTimeOffset now) => For(language, RegionalFormat.Default, zone, now);

    /// <summary>The words for one reader, with times and dates in the format of the reader's region.</summary>
    public Words For(Language language, RegionalFormat format, DateTimeZone zone, DateTimeOffset now) => new(_texts[language], language, format, zone, now);

    /// <summary>The texts of one file.</summary>
    internal static IEnumerable<KeyValuePair<string, string>> Parse(string file) =>
        from line in file.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
        where !line.StartsWith('#')
        let parts = line.Split('=', 2)
        select KeyValuePair.Create(parts[0], parts[1].Replace("\\n", "\n", StringComparison.Ordinal));

    private static IEnumerable<KeyValuePair<string, string>> Read(Assembly assembly, Language language) => assembly.GetManifestResourceNames()
        .Where(name => name.EndsWith($".{language.Code}.restext", StringComparison.Ordinal))
        .SelectMany(name =>
        {
            using var reader = new StreamReader(assembly.GetManifestResourceStream(name)!, Encoding.UTF8);
            return Parse(reader.ReadToEnd());
        });
}
