using System.Buffers;
using System.Text;

namespace OrleansPim.Formats.ForeignFiles;

/// <summary>
/// Repairs malformed lines in third-party exports. A line without a property name continues the previous value, and the vertical tabs and form feeds of word
/// processors become line breaks.
/// </summary>
internal static class BrokenLines
{
    private static readonly HashSet<string> Properties = new(
        ("BEGIN END VERSION PRODID CALSCALE METHOD NAME SOURCE REFRESH-INTERVAL COLOR IMAGE CONFERENCE ATTACH CATEGORIES CLASS COMMENT DESCRIPTION GEO LOCATION "
        + "PERCENT-COMPLETE PRIORITY RESOURCES STATUS SUMMARY COMPLETED DTEND DUE DTSTART DURATION FREEBUSY TRANSP TZID TZNAME TZOFFSETFROM TZOFFSETTO TZURL ATTENDEE "
        + "CONTACT ORGANIZER RECURRENCE-ID RELATED-TO URL UID EXDATE EXRULE RDATE RRULE ACTION REPEAT TRIGGER ACKNOWLEDGED PROXIMITY CREATED DTSTAMP LAST-MODIFIED SEQUENCE "
        + "REQUEST-STATUS AALARM DALARM DCREATED RNUM TZ DAYLIGHT FN N NICKNAME PHOTO BDAY ANNIVERSARY GENDER ADR LABEL TEL EMAIL IMPP LANG MAILER TITLE ROLE LOGO AGENT ORG "
        + "MEMBER RELATED NOTE REV SORT-STRING SOUND CLIENTPIDMAP KEY FBURL CALADRURI CALURI KIND XML PROFILE SOCIALPROFILE")
        .Split(' '), StringComparer.Ordinal);

    private const int MaximumShownLength = 60;

    /// <summary>Rewrites a contact, an event or a whole calendar with its broken lines joined.</summary>
    /// <returns>The repaired text, and the start of the first repaired line, which is <see langword="null"/> if no line needed repair.</returns>
    public static (byte[] Text, string? First) Join(ReadOnlySpan<byte> source)
    {
        var output = new ArrayBufferWriter<byte>(source.Length + 256);
        var isUpper = !source.TrimStart("\uFEFF \r\n"u8).StartsWith("begin"u8);
        var (isBinary, isText, empty, first) = (false, false, 0, (string?)null);
        foreach (var range in source.Split((byte)'\n'))
        {
            var line = source[range].Trim((byte)'\r');
            if (line.Trim((byte)' ').IsEmpty)
            {
                empty++;
                continue;
            }

            var isProperty = IsProperty(line, isUpper);
            if (isProperty)
                (isBinary, isText) = (IsBinary(line), !line.StartsWith("BEGIN:"u8) && !line.StartsWith("END:"u8));
            else if (line[0] is not ((byte)' ' or (byte)'\t') && isText)
            {
                Continue(output, isBinary ? 0 : empty + 1);
                first ??= Shown(line);
            }

            if (line.IndexOfAnyInRange((byte)0, (byte)(' ' - 1)) < 0)
                output.Write(line);
            else if (WriteText(output, line))
                first ??= Shown(line);
            output.Write("\r\n"u8);
            empty = 0;
        }

        return (output.WrittenSpan.ToArray(), first);
    }

    /// <summary>Writes a line, and replaces or drops the control characters that vCard and iCalendar forbid.</summary>
    /// <returns>Whether there were any.</returns>
    private static bool WriteText(ArrayBufferWriter<byte> output, ReadOnlySpan<byte> line)
    {
        const byte VerticalTab = 0x0B;
        const byte FormFeed = 0x0C;
        var isMended = false;
        while (!line.IsEmpty)
        {
            var end = line.IndexOfAnyInRange((byte)0, (byte)(' ' - 1));
            output.Write(end < 0 ? line : line[..end]);
            if (end < 0)
                break;
            if (line[end] == '\t')
                output.Write("\t"u8);
            else if (line[end] is VerticalTab or FormFeed)
                output.Write("\\n"u8);
            isMended |= line[end] != '\t';
            line = line[(end + 1)..];
        }

        return isMended;
    }

    private static string Shown(ReadOnlySpan<byte> line) =>
        string.Concat(Encoding.UTF8.GetString(line[..Math.Min(line.Length, MaximumShownLength)]).Select(character => char.IsControl(character) ? ' ' : character));

    /// <summary>Writes a line fold, followed by the original text's line breaks in escaped form.</summary>
    private static void Continue(ArrayBufferWriter<byte> output, int breaks)
    {
        const int MaximumBreaks = 3;
        output.Write(" "u8);
        for (var count = 0; count < Math.Min(breaks, MaximumBreaks); count++)
            output.Write("\\n"u8);
    }

    private static bool IsBinary(ReadOnlySpan<byte> line)
    {
        var header = Encoding.Latin1.GetString(line[..Math.Max(0, line.IndexOf((byte)':'))]);
        return header.Contains("BASE64", StringComparison.OrdinalIgnoreCase) || header.Contains("ENCODING=B", StringComparison.OrdinalIgnoreCase);
    }

    private static bool IsProperty(ReadOnlySpan<byte> line, bool isUpper)
    {
        const int MaximumLength = 64;
        var end = line.IndexOfAny((byte)':', (byte)';');
        if (end is <= 0 or > MaximumLength || !line.Contains((byte)':'))
            return false;
        var name = Encoding.Latin1.GetString(line[..end]);
        var own = name[(name.LastIndexOf('.') + 1)..];
        return own.StartsWith("X-", StringComparison.OrdinalIgnoreCase) || Properties.Contains(isUpper ? own : own.ToUpperInvariant());
    }
}
