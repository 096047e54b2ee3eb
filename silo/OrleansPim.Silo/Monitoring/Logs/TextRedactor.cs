using System.Collections;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Resources;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.RegularExpressions;

namespace OrleansPim.Silo.Monitoring.Logs;

/// <summary>Reduces a text of unknown origin, such as an exception's message, to the phrases that are compiled into this program.</summary>
/// <remarks>
/// This is an allow-list: no pattern could recognize a subscriber's name or a password. The compiler stores the fixed parts of every message as literals,
/// so those parts stay, and the inserted values become <see cref="Removed"/>. Only pseudonyms, durations, silo addresses, the given names, and a short
/// number that stands alone between phrases are kept too. An instance takes a few megabytes, so it lives for one bundle.
/// </remarks>
internal sealed partial class TextRedactor
{
    /// <summary>Stands for removed text.</summary>
    public const string Removed = "…";

    private const int ShortestPhrase = 4;
    private const int LastSystemError = 133;

    private static readonly string[] Units = ["s", "ms", "B", "KiB", "MiB", "GiB", "TiB"];

    private readonly ILookup<string, string> _phrases = LoadPhrases()

        // Messages are often quoted without their full stop.
        .SelectMany(phrase => (string[])[phrase, phrase.TrimEnd(' ', '.')])
        .Where(phrase => phrase.Length >= ShortestPhrase && phrase.Contains(' ', StringComparison.Ordinal) && phrase.Any(char.IsAsciiLetter))
        .Distinct().OrderByDescending(phrase => phrase.Length).ToLookup(phrase => phrase[..ShortestPhrase]);

    private readonly HashSet<string> _names;

    /// <param name="names">Words that are not secret, such as the regions' names.</param>
    public TextRedactor(IEnumerable<string> names) => _names = [.. names, .. Units];

    /// <summary>Whether this very string is a literal of the program. An equal string that came from outside is a different object.</summary>
    public static bool IsLiteral(string text) => ReferenceEquals(string.IsInterned(text), text);

    /// <summary>Returns the allowed parts of a text.</summary>
    public string Redact(string text)
    {
        if (IsLiteral(text))
            return text;
        var (result, gap) = (new StringBuilder(), 0);
        for (var at = 0; at + ShortestPhrase <= text.Length; at++)
        {
            if (_phrases[text.Substring(at, ShortestPhrase)].FirstOrDefault(one => IsAt(text, at, one)) is not { } phrase || at + phrase.Length <= gap)
                continue;

            // Phrases may overlap: a short one must not hide a long one that starts inside it.
            if (at > gap)
                result.Append(RedactGap(text[gap..at], isBesidePhrase: true));
            result.Append(text.AsSpan(Math.Max(at, gap)..(at + phrase.Length)));
            gap = at + phrase.Length;
        }

        return result.Append(RedactGap(text[gap..], isBesidePhrase: gap > 0)).ToString();
    }

    private static bool IsAt(string text, int at, string phrase) =>
        text.AsSpan(at).StartsWith(phrase, StringComparison.Ordinal) && !SplitsWord(text, at) && !SplitsWord(text, at + phrase.Length);

    private static bool SplitsWord(string text, int at) => at > 0 && at < text.Length && char.IsLetterOrDigit(text[at - 1]) && char.IsLetterOrDigit(text[at]);

    // A gap is the text between phrases. A short number stays only if it is alone: several may be a phone number, and one with a word a street address.
    private string RedactGap(string gap, bool isBesidePhrase)
    {
        bool IsAllowed(Match token) => token.Groups["safe"].Success || _names.Contains(token.Value);
        if (isBesidePhrase && Token().Matches(gap).Where(token => !IsAllowed(token)).ToList() is [var only] && ShortNumber().IsMatch(only.Value))
            return gap;
        return RemovedRun().Replace(Token().Replace(gap, token => IsAllowed(token) ? token.Value : Removed), Removed);
    }

    private static IEnumerable<string> LoadPhrases() => AppDomain.CurrentDomain.GetAssemblies()
        .Where(assembly => !assembly.IsDynamic && assembly.Location.Length > 0)
        .SelectMany(assembly => assembly.GetName().Name switch
        {
            { } name when name.StartsWith("Orleans", StringComparison.Ordinal) && !name.Contains("Test", StringComparison.Ordinal) => ReadLiterals(assembly),
            { } name when name == "System.Private.CoreLib" || name.StartsWith("System.Net.", StringComparison.Ordinal) => ReadResources(assembly),
            _ => [],
        })
        .Concat(Enumerable.Range(1, LastSystemError).Select(Marshal.GetPInvokeErrorMessage));

    private static IEnumerable<string> ReadLiterals(Assembly assembly)
    {
        using var file = new PEReader(File.OpenRead(assembly.Location));
        var metadata = file.GetMetadataReader();
        if (metadata.GetHeapSize(HeapIndex.UserString) == 0)
            yield break;
        for (var next = metadata.GetNextHandle(default(UserStringHandle)); !next.IsNil; next = metadata.GetNextHandle(next))
            yield return metadata.GetUserString(next);
    }

    // .NET keeps its messages as resources, with placeholders.
    private static IEnumerable<string> ReadResources(Assembly assembly)
    {
        foreach (var name in assembly.GetManifestResourceNames().Where(name => name.EndsWith(".resources", StringComparison.Ordinal)))
        {
            using var reader = new ResourceReader(assembly.GetManifestResourceStream(name)!);
            foreach (var part in reader.Cast<DictionaryEntry>().Select(entry => entry.Value).OfType<string>().SelectMany(text => Placeholder().Split(text)))
                yield return part;
        }
    }

    [GeneratedRegex("""(?<safe>‹[0-9a-f]{12}›|S[0-9]{1,3}(\.[0-9]{1,3}){3}:[0-9]{1,5}:[0-9]{1,10}\b|[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]{7})?(?![\w:]))"""
        + """|[^\s,;()\[\]'"/=%.:]+([.:][^\s,;()\[\]'"/=%.:]+)*""")]
    private static partial Regex Token();

    [GeneratedRegex(@"^[0-9]{1,4}(\.[0-9]{1,2})?$")]
    private static partial Regex ShortNumber();

    [GeneratedRegex("""…([\s,;()\[\]'"/=%.:]*…)+""")]
    private static partial Regex RemovedRun();

    [GeneratedRegex(@"\{[0-9][^}]*\}")]
    private static partial Regex Placeholder();
}
