using System.Text;
using System.Text.RegularExpressions;
using OrleansPim.Formats.Charsets;

namespace OrleansPim.Formats.ForeignFiles;

/// <summary>Finds a name by which the owner recognizes a contact, an event or a task in a message, even if the item is malformed.</summary>
internal static partial class ForeignName
{
    private const int MaximumLines = 200;
    private const int MaximumLength = 60;

    // In order of preference: the first one with a value supplies the name.
    private static readonly string[] Properties = ["FN", "SUMMARY", "N", "ORG", "EMAIL", "TEL", "DESCRIPTION", "DTSTART", "DUE", "UID"];

    /// <summary>The name in quotation marks; an empty text if there is none.</summary>
    /// <param name="source">The item.</param>
    /// <param name="encoding">Its encoding; <see langword="null"/> for UTF-8.</param>
    public static string Of(ReadOnlySpan<byte> source, Encoding? encoding = null)
    {
        var (best, name) = (Properties.Length, string.Empty);
        var (count, isZone) = (0, false);
        foreach (var range in source.Split((byte)'\n'))
        {
            if (++count > MaximumLines)
                break;
            var line = source[range];
            isZone = line.StartsWith("BEGIN:VTIMEZONE"u8) || (isZone && !line.StartsWith("END:VTIMEZONE"u8));
            if (isZone)
                continue;
            var colon = line.IndexOf((byte)':');
            var end = line.IndexOfAny((byte)':', (byte)';');
            if (end <= 0 || colon <= 0 || colon + 1 >= line.Length)
                continue;
            var rank = RankOf(line[..end]);
            if (rank >= best || TextOf(line[..colon], line[(colon + 1)..], encoding) is not { Length: > 0 } text)
                continue;
            (best, name) = (rank, text);
        }

        return name.Length == 0 ? string.Empty : $"\"{(name.Length <= MaximumLength ? name : $"{name[..MaximumLength]}…")}\"";
    }

    private static int RankOf(ReadOnlySpan<byte> property)
    {
        property = property[(property.LastIndexOf((byte)'.') + 1)..];
        for (var rank = 0; rank < Properties.Length; rank++)
        {
            if (Ascii.EqualsIgnoreCase(property, Properties[rank]))
                return rank;
        }

        return Properties.Length;
    }

    private static string TextOf(ReadOnlySpan<byte> header, ReadOnlySpan<byte> value, Encoding? encoding)
    {
        const int MaximumBytes = 1_000;
        var bytes = value[..Math.Min(value.Length, MaximumBytes)].ToArray();
        if (header.IndexOf("QUOTED-PRINTABLE"u8) > 0)
            bytes = LegacyText.Unquote(bytes);
        var charset = Charset().Match(Encoding.Latin1.GetString(header[..Math.Min(header.Length, MaximumBytes)]));
        var named = charset.Success ? StrictText.Find(charset.Groups[1].Value) : null;
        var text = EscapedText.Resolve(StrictText.Show(bytes, named ?? encoding));
        return string.Join(' ', text.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)).ReplaceLineEndings(" ").Trim();
    }

    [GeneratedRegex(";CHARSET=([^;]+)", RegexOptions.IgnoreCase)]
    private static partial Regex Charset();
}
