using System.Buffers;
using System.Globalization;
using System.Text;
using OrleansPim.Formats.Charsets;

namespace OrleansPim.Formats.ForeignFiles;

/// <summary>Rewrites a vCalendar 1.0 of an older phone as an iCalendar (RFC 5545). Unconvertible alarms and attendees get the prefix <c>X-</c>.</summary>
internal static class LegacyCalendar
{
    /// <summary>The longest file, in bytes. The phones that wrote this format had only a few megabytes of storage.</summary>
    private const int MaximumLength = 8 * 1024 * 1024;

    private const int DayLength = 8;
    private const string Day = "yyyyMMdd";

    private const string Absolute = "yyyyMMdd'T'HHmmss'Z'";
    private static readonly string[] Moments = ["yyyyMMdd'T'HHmmss'Z'", "yyyyMMdd'T'HHmmss"];

    /// <summary>Converts a calendar to UTF-8, and one of version 1.0 to 2.0.</summary>
    /// <param name="file">The file.</param>
    /// <param name="encoding">Its encoding; <see langword="null"/> for UTF-8.</param>
    /// <exception cref="ContentFormatException">The file is too long, or has a malformed line.</exception>
    /// <exception cref="DecoderFallbackException">The file is not in that encoding.</exception>
    public static byte[] Modernize(byte[] file, Encoding? encoding = null)
    {
        encoding ??= StrictText.Utf8;
        if (!LegacyLines.Say(file, "VERSION:1.0"u8))
            return SavedText.ToUtf8(file, encoding);
        if (file.Length > MaximumLength)
            throw new ContentFormatException($"A calendar of version 1.0 has at most {MaximumLength} bytes.");

        // The last line of a truncated file may be incomplete, so it is copied without parsing.
        var end = file.AsSpan().LastIndexOf((byte)'\n') + 1;
        using var lines = new LegacyLines(file[..end]) { FileEncoding = encoding };
        var output = new ArrayBufferWriter<byte>(file.Length);
        var component = new List<(string Name, string Value, string Line)>();
        while (LegacyLine.Read(lines) is { } line)
        {
            var colon = line.IndexOf(':', StringComparison.Ordinal);
            var name = line[..colon].Split(';', 2)[0].ToUpperInvariant();
            if (name is not ("BEGIN" or "END"))
            {
                if (component.Count == ContentLineReader.MaximumLines)
                    throw new ContentFormatException($"An event or task is limited to {ContentLineReader.MaximumLines} lines.");
                component.Add((name, line[(colon + 1)..], line));
                continue;
            }

            Write(output, component);
            ContentLineWriter.WriteFolded(output, line);
        }

        Write(output, component);
        output.Write(file.AsSpan(end));
        return output.WrittenSpan.ToArray();
    }

    private static void Write(ArrayBufferWriter<byte> output, List<(string Name, string Value, string Line)> component)
    {
        var start = component.Find(line => line.Name == "DTSTART").Value;
        var isDay = IsDay(component);
        foreach (var (name, value, line) in component.Where(line => !IsAlarm(line.Name)))
        {
            if ((isDay ? RewriteDay(name, value, start) : null) is var day && day != string.Empty)
                ContentLineWriter.WriteFolded(output, day ?? Rewrite(name, value, line));
        }

        // CalendarFile applies X-WR-TIMEZONE to all times that name no zone.
        if (component.Find(line => line.Name == "TZ").Value is { } offset && LegacyZone.Find(offset, component.Find(line => line.Name == "DAYLIGHT").Value) is { } zone)
            ContentLineWriter.WriteFolded(output, $"X-WR-TIMEZONE:{zone}");

        // A missing DTSTAMP is derived from the start, not from the clock, so that a repeated import stores nothing twice.
        if (component.Exists(line => line.Name is "SUMMARY" or "DTSTART" or "DUE") && !component.Exists(line => line.Name == "DTSTAMP"))
            ContentLineWriter.WriteFolded(output, $"DTSTAMP:{(IsMoment(start, out var began) ? began : DateTime.UnixEpoch).ToString(Absolute, CultureInfo.InvariantCulture)}");
        foreach (var (_, value, line) in component.Where(line => IsAlarm(line.Name)))
            WriteAlarm(output, value.Split(';', 2)[0], start, line);
        component.Clear();
    }

    /// <summary>Whether an event is all-day. Version 1.0 cannot say so; phones use a vendor property, or times from midnight to midnight.</summary>
    private static bool IsDay(List<(string Name, string Value, string Line)> component)
    {
        if (component.Find(line => line.Name == "DTSTART").Value?.Trim() is not { Length: >= DayLength } start || component.Exists(line => line.Name == "DUE"))
            return false;
        return component.Exists(line => line.Name switch
        {
            "X-ALLDAY" => line.Value.Trim() is "1" or "TRUE",
            "X-EPOCAGENDAENTRYTYPE" => line.Value.Trim().ToUpperInvariant() is "ANNIVERSARY" or "EVENT",
            _ => false,
        }) || (IsMidnight(start) && component.TrueForAll(line => line.Name != "DTEND" || IsMidnight(line.Value.Trim())));
    }

    /// <summary>The date of a local midnight. East of Greenwich that is still the day before in UTC, so a UTC time from noon on means the next day.</summary>
    private static string DayOf(string time)
    {
        const int Noon = 12;
        if (time.EndsWith('Z') && IsMoment(time, out var moment) && moment.Hour >= Noon)
            return moment.AddDays(1).ToString(Day, CultureInfo.InvariantCulture);
        return time[..Math.Min(time.Length, DayLength)];
    }

    private static bool IsMidnight(string time) => time.EndsWith("T000000", StringComparison.Ordinal);

    /// <summary>Rewrites a property of an all-day event.</summary>
    /// <returns><see langword="null"/> if it is written as for any other event; empty if it must be omitted.</returns>
    private static string? RewriteDay(string name, string value, string start)
    {
        value = value.Trim();
        switch (name)
        {
            case "DTSTART" when value.Length >= DayLength:
                return $"DTSTART;VALUE=DATE:{DayOf(value)}";
            case "DTEND" when IsMoment(value, out var end):
                var last = value.EndsWith('Z') || IsMidnight(value) ? DayOf(value) : end.AddDays(1).ToString(Day, CultureInfo.InvariantCulture);
                return string.CompareOrdinal(last, DayOf(start.Trim())) > 0 ? $"DTEND;VALUE=DATE:{last}" : string.Empty;
            case "EXDATE" or "RDATE":
                return $"{name};VALUE=DATE:{string.Join(',', TextList.Entries(value.Replace(';', ',')).Select(DayOf))}";
            case "RRULE" when LegacyRecurrence.Read(value) is { } rule && rule.IndexOf("UNTIL=", StringComparison.Ordinal) is > 0 and var until:
                return $"RRULE:{rule[..(until + "UNTIL=".Length + DayLength)]}";
            default:
                return null;
        }
    }

    private static bool IsAlarm(string name) => name is "AALARM" or "DALARM";

    private static string Rewrite(string name, string value, string line) => name switch
    {
        "VERSION" => "VERSION:2.0",
        "CATEGORIES" => $"CATEGORIES:{value.Trim(';').Replace(';', ',')}",
        "EXDATE" or "RDATE" => $"{name}:{value.Trim(';').Replace(';', ',')}",
        "RRULE" => $"RRULE:{LegacyRecurrence.Read(value) ?? value}",
        "TRANSP" => value.Trim() == "0" ? "TRANSP:OPAQUE" : "TRANSP:TRANSPARENT",
        "STATUS" => $"STATUS:{value.Trim().ToUpperInvariant().Replace(' ', '-')}",
        "DCREATED" => $"CREATED:{value}",
        "ATTENDEE" or "ORGANIZER" when !value.Contains(':', StringComparison.Ordinal) => $"X-{line}",
        _ => line,
    };

    private static void WriteAlarm(ArrayBufferWriter<byte> output, string time, string? start, string line)
    {
        if (!IsMoment(time, out var rings) || !IsMoment(start, out var begins) || time.Trim().EndsWith('Z') != start!.Trim().EndsWith('Z'))
        {
            ContentLineWriter.WriteFolded(output, $"X-{line}");
            return;
        }

        var minutes = (int)(begins - rings).TotalMinutes;
        foreach (var part in new[] { "BEGIN:VALARM", "ACTION:DISPLAY", "DESCRIPTION:Reminder", $"TRIGGER:{(minutes < 0 ? string.Empty : "-")}PT{Math.Abs(minutes)}M", "END:VALARM" })
            ContentLineWriter.Write(output, part);
    }

    private static bool IsMoment(string? text, out DateTime moment) =>
        DateTime.TryParseExact(text?.Trim(), Moments, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal | DateTimeStyles.AssumeUniversal, out moment);
}
