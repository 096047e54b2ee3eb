using System.Text;
using System.Text.Unicode;
using OrleansPim.Formats.Charsets;

namespace OrleansPim.Formats.Fields;

/// <summary>Converts between the escaped value of a content line and the plain text that users read and type.</summary>
internal static class LineText
{
    /// <summary>An address has 18 parts (RFC 9554), and no other value has more.</summary>
    private const int MaximumParts = 32;

    /// <summary>More types than the standards define for one property.</summary>
    public const int MaximumTypes = 32;

    /// <summary>The unescaped and trimmed value; empty if there is no such line.</summary>
    public static string Of(ContentLine? line) => line is null ? string.Empty : EscapedText.Resolve(WrittenOf(line)).Trim();

    /// <summary>The parts of a structured value, each as it is written. The last one contains all beyond <see cref="MaximumParts"/>.</summary>
    public static List<string> PartsOf(ContentLine? line) => [.. Split(line, ';', MaximumParts)];

    /// <summary>The entries of a list, each as it is written. There may be millions, so do not keep them all.</summary>
    public static IEnumerable<string> EntriesOf(ContentLine line) => Split(line, ',', int.MaxValue);

    /// <summary>One of <see cref="PartsOf"/> without escapes; empty if there are fewer.</summary>
    public static string At(List<string> parts, int index) => index < parts.Count ? EscapedText.Resolve(parts[index]).Trim() : string.Empty;

    /// <summary>Escapes a text for use as a property value.</summary>
    public static string Escape(string text) => new StringBuilder(text).Replace("\\", "\\\\").Replace(";", "\\;").Replace(",", "\\,").Replace("\r\n", "\n").Replace('\r', '\n')
        .Replace("\n", "\\n").ToString();

    /// <summary>The line's <c>TYPE</c> values in upper case, up to the limit, including bare ones as in vCard 2.1 (<c>TEL;HOME:</c>).</summary>
    public static IEnumerable<string> TypesOf(ContentLine line) => line.Parameters
        .SelectMany(parameter => parameter.Values.Count == 0 ? [parameter.Name] : parameter.Name == "TYPE" ? parameter.Values : [])
        .SelectMany(types => TextList.Entries(types)).Take(MaximumTypes).Select(type => type.ToUpperInvariant());

    private static IEnumerable<string> Split(ContentLine? line, char separator, int count)
    {
        var value = line is null ? string.Empty : WrittenOf(line);
        var start = 0;
        for (var position = 0; position < value.Length && count > 1; position++)
        {
            if (value[position] == '\\')
            {
                position++;
            }
            else if (value[position] == separator)
            {
                yield return value[start..position];
                (start, count) = (position + 1, count - 1);
            }
        }

        yield return value[start..];
    }

    // Some programs still use the quoted-printable encoding of vCard 2.1 in cards of a newer version.
    private static string WrittenOf(ContentLine line)
    {
        if (!"QUOTED-PRINTABLE".Equals(line.Parameter("ENCODING"), StringComparison.OrdinalIgnoreCase))
            return line.Value;
        var bytes = LegacyText.Unquote(line.Bytes.ToArray());
        var encoding = StrictText.Find(line.Parameter("CHARSET"));

        // A stored item must display, and nobody can be asked. Windows-1252 is Latin-1 with punctuation in place of its control characters.
        if (encoding is null && !Utf8.IsValid(bytes))
            encoding = StrictText.Find("windows-1252");
        return StrictText.Show(bytes, encoding);
    }
}
