using System.Text;
using OrleansPim.Formats.ForeignFiles;

namespace OrleansPim.Formats.Fields;

/// <summary>The value of a line as people read and type it, and back.</summary>
internal static class LineText
{
    /// <summary>Without escapes and the space around it; empty if there is no such line.</summary>
    public static string Of(ContentLine? line) => line is null ? string.Empty : EscapedText.Resolve(WrittenOf(line)).Trim();

    /// <summary>The parts between semicolons or other separators, each as it is written.</summary>
    public static List<string> PartsOf(ContentLine? line, char separator = ';')
    {
        var value = line is null ? string.Empty : WrittenOf(line);
        var parts = new List<string>();
        var start = 0;
        for (var position = 0; position < value.Length; position++)
        {
            if (value[position] == '\\')
            {
                position++;
            }
            else if (value[position] == separator)
            {
                parts.Add(value[start..position]);
                start = position + 1;
            }
        }

        parts.Add(value[start..]);
        return parts;
    }

    /// <summary>One of <see cref="PartsOf"/> without escapes; empty if there are fewer.</summary>
    public static string At(List<string> parts, int index) => index < parts.Count ? EscapedText.Resolve(parts[index]).Trim() : string.Empty;

    /// <summary>A text as it stands in a value.</summary>
    public static string Escape(string text) => new StringBuilder(text).Replace("\\", "\\\\").Replace(";", "\\;").Replace(",", "\\,").Replace("\r\n", "\n").Replace('\r', '\n')
        .Replace("\n", "\\n").ToString();

    /// <summary>All types in capitals, also those that stand alone as in version 2.1.</summary>
    public static IEnumerable<string> TypesOf(ContentLine line) => line.Parameters
        .SelectMany(parameter => parameter.Values.Count == 0 ? [parameter.Name] : parameter.Name == "TYPE" ? parameter.Values : [])
        .SelectMany(types => types.ToUpperInvariant().Split(','));

    // Programs that once wrote version 2.1 go on quoting under the number of a newer one.
    private static string WrittenOf(ContentLine line) => "QUOTED-PRINTABLE".Equals(line.Parameter("ENCODING"), StringComparison.OrdinalIgnoreCase)
        ? LegacyText.Decode(LegacyText.Unquote(line.Bytes.ToArray()), line.Parameter("CHARSET"), CodePages.Usual)
        : line.Value;
}
