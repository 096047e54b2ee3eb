using System.Text;
using System.Text.Unicode;

namespace OrleansPim.Formats.ForeignFiles;

/// <summary>Takes the file of a whole calendar apart into what a calendar stores: one event or task each, with its overrides and time zones (RFC 4791 section 4.1).</summary>
internal static class CalendarFile
{
    /// <summary>The longest file, in bytes. A file is read into memory whole, because the parts of one event may be anywhere in it.</summary>
    public const int MaximumLength = 64 * 1024 * 1024;

    /// <summary>The most events, tasks and time zones of one file: in memory each takes many times its length. More than a subscriber can have.</summary>
    public const int MaximumComponents = 200_000;

    /// <summary>The most bytes of output for one file. The output can exceed the file, because each event gets a copy of its time zones.</summary>
    public const int MaximumWritten = 512 * 1024 * 1024;

    /// <summary>The most bytes of time zones that each event takes along, on average: 32 KiB. Real ones, with their whole history, have a few.</summary>
    public const int MaximumCopied = 32 * 1024;

    private static readonly string[] Ends = ["END:VCALENDAR", "END:VEVENT", "END:VTODO", "END:VJOURNAL", "END:VTIMEZONE"];

    /// <summary>Reads a file, which may hold several calendars.</summary>
    /// <param name="file">The file, in UTF-8.</param>
    /// <param name="remark">Receives a message for each correction of the input; <see langword="null"/> to discard the messages.</param>
    /// <returns>One body for each object. The caller must validate it.</returns>
    /// <exception cref="ContentFormatException">The file is not a calendar, or is truncated. The complete objects are returned first.</exception>
    public static IEnumerable<byte[]> Split(ReadOnlyMemory<byte> file, Action<string>? remark = null) => SplitNamed(file, remark).Select(one => one.Body);

    /// <summary>Like <see cref="Split"/>, with the name of each object's calendar, if that states one.</summary>
    public static IEnumerable<(byte[] Body, string? Name)> SplitNamed(ReadOnlyMemory<byte> file, Action<string>? remark)
    {
        var (written, allowed) = (0L, 2L * file.Length);
        foreach (var (body, name) in Read(file, remark).SelectMany(calendar => calendar.Write().Select(body => (body, calendar.Name))))
        {
            (written, allowed) = (written + body.Length, Math.Min(allowed + MaximumCopied, MaximumWritten));
            yield return written <= allowed ? (body, name) : throw new ContentFormatException(
                $"The time zones of the calendar are too long: each event gets a copy, of at most {MaximumCopied} bytes, and {MaximumWritten} bytes in all.")
            {
                IsTooLarge = true,
            };
        }
    }

    /// <summary>The memory that a file takes while it is converted and split, in bytes.</summary>
    /// <param name="file">The file, as it was saved.</param>
    /// <param name="encoding">Its encoding.</param>
    public static long CostOf(ReadOnlyMemory<byte> file, Encoding encoding)
    {
        // Copies covers the file and its corrected events, and ConvertedCopies also the buffers of a conversion. The other two are in bytes.
        const long Copies = 2, ConvertedCopies = 8, PerComponent = 512, PerZone = 64;
        var isUtf8 = encoding is UTF8Encoding && Utf8.IsValid(file.Span);
        var copies = isUtf8 && !LegacyLines.Say(file.Span, "VERSION:1.0"u8) ? Copies : ConvertedCopies;
        var components = Math.Min(Lines(file).Count(line => IsNamed(file[line.Start..line.End], "BEGIN:"u8)), MaximumComponents);

        // Each event remembers its TZID parameters. Counting "D=" and "d=" finds every "TZID=", whatever its letter case.
        var zones = file.Span.Count("D="u8) + file.Span.Count("d="u8);
        return (copies * file.Length) + (PerComponent * components) + (PerZone * zones) + ParseCost.Of(file.Span);
    }

    /// <summary>Makes a text safe as the name of a calendar. A property value that begins with a bracket would be read as XML.</summary>
    /// <returns><see langword="null"/> if nothing is left.</returns>
    public static string? CleanName(string? text)
    {
        const int MaximumNameLength = 80;
        var letters = (text ?? string.Empty).EnumerateRunes().Where(rune => !Rune.IsControl(rune) && rune.Value is not ('<' or '>' or 0xFFFE or 0xFFFF));
        return string.Concat(letters.Take(MaximumNameLength)).Trim() is { Length: > 0 } name ? name : null;
    }

    /// <summary>Whether a file has more than one event or task. The UIDs of alarms do not count.</summary>
    public static bool HasSeveralUids(ReadOnlyMemory<byte> file)
    {
        var (first, depth) = (ReadOnlyMemory<byte>.Empty, 0);
        foreach (var line in Lines(file).Select(line => file[line.Start..line.End]))
        {
            depth += IsNamed(line, "BEGIN:"u8) ? 1 : IsNamed(line, "END:"u8) ? -1 : 0;
            if (depth != 2 || !IsNamed(line, "UID:"u8))
                continue;
            if (!first.IsEmpty && !first.Span.SequenceEqual(line.Span))
                return true;
            first = line;
        }

        return false;
    }

    /// <summary>Reads one calendar after the other, the last one as far as it goes.</summary>
    private static IEnumerable<CalendarParts> Read(ReadOnlyMemory<byte> file, Action<string>? remark)
    {
        CalendarParts? calendar = null;
        var (depth, begin, components) = (0, 0, 0);
        foreach (var (start, end) in Lines(file))
        {
            var line = file[start..end];
            if (IsNamed(line, "BEGIN:"u8))
            {
                depth++;
                if (depth == 1)
                    calendar = new CalendarParts(remark);
                else if (depth == 2)
                    begin = start;
                continue;
            }
            if (calendar is null)
                throw new ContentFormatException("The file is not a calendar.");
            if (!IsNamed(line, "END:"u8) || (end == file.Length && !IsWholeEnd(line)))
            {
                if (depth == 1)
                    calendar.AddProperty(line);
                continue;
            }
            depth--;
            if (depth == 1 && ++components > MaximumComponents)
                throw new ContentFormatException($"A file may contain at most {MaximumComponents} events and tasks.");
            if (depth == 1)
                calendar.AddComponent(file[begin..end]);
            if (depth > 0)
                continue;
            yield return calendar;
            calendar = null;
        }

        if (calendar is null)
            yield break;
        var rest = depth > 1 ? file[begin..] : default;
        calendar.LeaveOutParts(SeriesOf(rest));
        yield return calendar;
        throw CutOffFile.Refusal(rest.Span);
    }

    /// <summary>The <c>UID</c> line of an override; empty if the component has no <c>RECURRENCE-ID</c>.</summary>
    private static ReadOnlyMemory<byte> SeriesOf(ReadOnlyMemory<byte> source) => source.Span.IndexOf("\nRECURRENCE-ID"u8) < 0 ? default
        : Lines(source).Select(line => source[line.Start..line.End]).FirstOrDefault(line => IsNamed(line, "UID:"u8));

    /// <summary>Where each line with its folds begins and ends.</summary>
    private static IEnumerable<(int Start, int End)> Lines(ReadOnlyMemory<byte> file)
    {
        var start = file.Length - file.Span.TrimStart("\uFEFF \t\r\n"u8).Length;
        var end = start;
        while (end < file.Length)
        {
            var length = file.Span[end..].IndexOf((byte)'\n') + 1;
            end = length == 0 ? file.Length : end + length;
            if (end < file.Length && file.Span[end] is (byte)' ' or (byte)'\t')
                continue;
            if (!file.Span[start..end].Trim("\r\n"u8).IsEmpty)
                yield return (start, end);
            start = end;
        }
    }

    /// <summary>Whether an <c>END</c> line is complete. A truncated file may end with <c>END:VEVEN</c>, which closes no component.</summary>
    private static bool IsWholeEnd(ReadOnlyMemory<byte> line) =>
        Ends.Any(end => line.Length >= end.Length && Ascii.EqualsIgnoreCase(line.Span[..end.Length], end));

    private static bool IsNamed(ReadOnlyMemory<byte> line, ReadOnlySpan<byte> name) =>
        line.Length > name.Length && Ascii.EqualsIgnoreCase(line.Span[..name.Length], name);
}
