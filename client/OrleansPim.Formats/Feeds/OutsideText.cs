using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using OrleansPim.Formats.Charsets;

namespace OrleansPim.Formats.Feeds;

/// <summary>Converts the HTTP response of an external calendar feed to iCalendar text in UTF-8.</summary>
internal static partial class OutsideText
{
    private const int MaximumPreamble = 16 * 1024;
    private const int Ascii = 20_127, Latin1 = 28_591, EucKr = 51_949, Iso2022JpFirst = 50_220, Iso2022JpLast = 50_222;
    private const byte Escape = 0x1B;

    /// <summary>The calendar in UTF-8, without what the site's template printed before it.</summary>
    /// <param name="body">The body, with one byte for each ASCII character.</param>
    /// <param name="contentType">The <c>Content-Type</c> header. Its charset counts only if the body is not UTF-8, because many sites name a wrong one.</param>
    public static byte[] Read(byte[] body, string? contentType)
    {
        body = body[FindStart(body)..];
        var named = FindCharset(contentType ?? string.Empty);
        var unfolded = FoldedCharacters.Mend(body);
        if (Utf8.IsValid(unfolded) && !(named?.CodePage is >= Iso2022JpFirst and <= Iso2022JpLast && unfolded.Contains(Escape)))
            return body;
        if (named is not { IsSingleByte: false })
            return SavedText.ToUtf8(body, named ?? Guess(unfolded));

        // Words in a multi-byte charset may be valid UTF-8 by chance, so all lines are decoded with the declared charset.
        var output = new ArrayBufferWriter<byte>(unfolded.Length * 2);
        foreach (var range in unfolded.Split((byte)'\n'))
        {
            if (unfolded[range].TrimEnd((byte)'\r') is { IsEmpty: false } line)
                ContentLineWriter.WriteFolded(output, named.GetString(line));
        }

        return output.WrittenSpan.ToArray();
    }

    // Skips blanks, byte order marks, comments and PHP warnings before the calendar. HTML or parts of another calendar are not skipped.
    private static int FindStart(ReadOnlySpan<byte> body)
    {
        var text = Encoding.Latin1.GetString(body[..Math.Min(body.Length, MaximumPreamble)]);
        var start = text.IndexOf("BEGIN:VCALENDAR", StringComparison.OrdinalIgnoreCase);
        return start > 0 && !OtherContent().IsMatch(text.AsSpan(0, start)) ? start : 0;
    }

    // As browsers do, this reads some names as their common supersets.
    private static Encoding? FindCharset(string contentType)
    {
        if (Charset().Match(contentType) is not { Success: true } charset)
            return null;
        var number = charset.Groups["number"];
        var named = CodePages.Find(charset.Groups["name"].Value)
            ?? (number.Success ? CodePagesEncodingProvider.Instance.GetEncoding(int.Parse(number.ValueSpan, CultureInfo.InvariantCulture)) : null);
        return named switch
        {
            UTF8Encoding or UnicodeEncoding or UTF32Encoding or { CodePage: Ascii } => null,
            { CodePage: Latin1 } => CodePages.Usual,
            { CodePage: EucKr } => CodePages.Find("ks_c_5601-1987"),
            _ => named,
        };
    }

    private static Encoding Guess(ReadOnlySpan<byte> text)
    {
        var census = new CodePageCensus();
        census.Add(text);
        return CodePages.Guess(census);
    }

    [GeneratedRegex("<html|<!doctype|<body|<pre|BEGIN:V|END:V", RegexOptions.IgnoreCase)]
    private static partial Regex OtherContent();

    [GeneratedRegex("""charset\s*=\s*["']?(?<name>(?:cp|ms|win|windows)-?(?<number>[1-9][0-9]{2,3})\b|[\w.:-]+)""", RegexOptions.IgnoreCase)]
    private static partial Regex Charset();
}
