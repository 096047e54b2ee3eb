using System.Text;
using System.Text.RegularExpressions;
using OrleansPim.Formats.Charsets;

namespace OrleansPim.Formats.Feeds;

/// <summary>Converts the HTTP response of an external calendar feed to iCalendar text in UTF-8.</summary>
internal static partial class OutsideText
{
    private const int MaximumPreamble = 16 * 1024;

    /// <summary>The calendar in UTF-8, without what the site's template printed before it.</summary>
    /// <param name="body">The body. The caller limits its length.</param>
    /// <param name="charset">The charset of the <c>Content-Type</c> header, if it has one.</param>
    /// <param name="cancellationToken">Stops the reading.</param>
    /// <exception cref="DecoderFallbackException">The body is not in the encoding that it names, or names none and is not UTF-8.</exception>
    public static async Task<byte[]> ReadAsync(Stream body, string? charset, CancellationToken cancellationToken)
    {
        using var whole = new MemoryStream();
        var text = await SavedText.OpenAsync(body, StrictText.Find(charset?.Trim('"')), cancellationToken).ConfigureAwait(false);
        await using (text.ConfigureAwait(false))
            await text.Bytes.CopyToAsync(whole, cancellationToken).ConfigureAwait(false);
        var bytes = whole.ToArray();
        var calendar = bytes[FindStart(bytes)..];
        StrictText.CheckDeclared(FoldedCharacters.Mend(calendar), text.Encoding);
        return SavedText.ToUtf8(calendar, text.Encoding);
    }

    // Skips blanks, byte order marks, comments and PHP warnings before the calendar. HTML or parts of another calendar are not skipped.
    private static int FindStart(ReadOnlySpan<byte> body)
    {
        var text = Encoding.Latin1.GetString(body[..Math.Min(body.Length, MaximumPreamble)]);
        var start = text.IndexOf("BEGIN:VCALENDAR", StringComparison.OrdinalIgnoreCase);
        return start > 0 && !OtherContent().IsMatch(text.AsSpan(0, start)) ? start : 0;
    }

    [GeneratedRegex("<html|<!doctype|<body|<pre|BEGIN:V|END:V", RegexOptions.IgnoreCase)]
    private static partial Regex OtherContent();
}
