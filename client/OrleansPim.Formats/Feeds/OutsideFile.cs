using System.Text;
using OrleansPim.Formats.ForeignFiles;

namespace OrleansPim.Formats.Feeds;

/// <summary>A downloaded external calendar, split into events.</summary>
/// <remarks>
/// An event is identified by its start and title, not by its UID. Many sites generate new UIDs for each request, and gateways that download the file at
/// different times must produce the same ids without coordination.
/// </remarks>
/// <param name="Events">The events, each with its exceptions. Tasks are omitted.</param>
/// <param name="Name">The calendar's name; <see langword="null"/> if the file has none.</param>
/// <param name="Interval">The suggested refresh interval; <see langword="null"/> if the file has none.</param>
internal sealed record OutsideFile(IReadOnlyList<MadeEvent> Events, string? Name, TimeSpan? Interval)
{
    /// <summary>The maximum number of events in a file.</summary>
    public const int MaximumEvents = 20_000;

    /// <summary>The maximum total size of the split events, in bytes. Each contains a copy of its time zones.</summary>
    public const int MaximumWritten = 32 * 1024 * 1024;

    private const string Start = "BEGIN:VCALENDAR";

    /// <summary>Whether the file is a calendar at all. An empty body is not, and has no events either.</summary>
    public bool IsCalendar { get; private init; }

    /// <param name="file">The file, in UTF-8.</param>
    /// <param name="keepsReminders">Whether to keep the events' alarms.</param>
    /// <returns><see langword="null"/> if the file exceeds the limits.</returns>
    /// <exception cref="ContentFormatException">The file is not a calendar or is truncated, or most of its events are malformed.</exception>
    public static OutsideFile? Read(ReadOnlyMemory<byte> file, bool keepsReminders)
    {
        var events = new Dictionary<string, MadeEvent>(StringComparer.Ordinal);
        var (malformed, written) = (0, 0L);
        foreach (var body in CalendarFile.Split(WithoutFooter(file)))
        {
            var calendar = CalendarObject.TryRead(body);
            if (calendar is null)
                malformed++;
            else if (calendar.ComponentName == "VEVENT")
                Add(events, calendar, keepsReminders);
            if ((written += body.Length) > MaximumWritten || events.Count + malformed > MaximumEvents)
                return null;
        }

        if (malformed > events.Count)
            throw new ContentFormatException("Most of the events are malformed.");
        var name = CalendarFile.CleanName(Find(file, "X-WR-CALNAME", "NAME"));
        var hasInterval = ICalendarDuration.TryParse(Find(file, "REFRESH-INTERVAL", "X-PUBLISHED-TTL") ?? string.Empty, out var interval);
        return new OutsideFile([.. events.Values], name, hasInterval ? interval : null)
        {
            IsCalendar = file.Length >= Start.Length && Ascii.EqualsIgnoreCase(file.Span[..Start.Length], Start),
        };
    }

    private static void Add(Dictionary<string, MadeEvent> events, CalendarObject calendar, bool keepsReminders)
    {
        foreach (var part in calendar.Instances)
        {
            part.Lines.RemoveAll(line => line.Name is "UID" or "DTSTAMP" or "LAST-MODIFIED" or "CREATED" or "SEQUENCE" or "ORGANIZER" or "ATTENDEE");
            part.Components.RemoveAll(inner => inner.Name == "VALARM" && !keepsReminders);
        }

        var first = calendar.Instances.FirstOrDefault(part => part.Find("RECURRENCE-ID") is null) ?? calendar.Instances.First();
        var made = Write(calendar, MadeEvent.UidOf($"{first.Find("DTSTART")?.Value}\n{first.Find("SUMMARY")?.Value}"));
        if (events.TryGetValue(made.Uid, out var twin) && !twin.Body.AsSpan().SequenceEqual(made.Body))
            made = Write(calendar, ForeignUid.Of(made.Body));
        events[made.Uid] = made;
    }

    private static MadeEvent Write(CalendarObject calendar, string uid)
    {
        var output = MadeEvent.Begin();
        foreach (var zone in calendar.Root.Components.Where(part => part.Name == "VTIMEZONE"))
            ContentLineWriter.WriteSource(output, zone);
        foreach (var part in calendar.Instances)
        {
            ContentLineWriter.Write(output, $"BEGIN:VEVENT\r\nUID:{uid}\r\n{MadeEvent.Stamp}");
            part.Lines.ForEach(line => ContentLineWriter.WriteSource(output, line));
            part.Components.ForEach(inner => ContentLineWriter.WriteSource(output, inner));
            ContentLineWriter.Write(output, "END:VEVENT");
        }

        ContentLineWriter.Write(output, "END:VCALENDAR");
        return new MadeEvent(uid, output.WrittenSpan.ToArray());
    }

    // Sites that generate the file from a template may append a comment after the calendar.
    private static ReadOnlyMemory<byte> WithoutFooter(ReadOnlyMemory<byte> file)
    {
        var last = "\nEND:VCALENDAR"u8;
        var at = file.Span.LastIndexOf(last);
        return at >= 0 && file.Span[at..].IndexOf("BEGIN"u8) < 0 ? file[..(at + last.Length)] : file;
    }

    /// <summary>Returns the text of a calendar-level property that precedes the events.</summary>
    private static string? Find(ReadOnlyMemory<byte> file, string name, string otherName)
    {
        var reader = new ContentLineReader(file);
        try
        {
            while (reader.Read() is { } line && !(line.Name == "BEGIN" && line.Value.Trim().Equals("VEVENT", StringComparison.OrdinalIgnoreCase)))
            {
                if (line.Name == name || line.Name == otherName)
                    return line.Text.Trim();
            }

            return null;
        }
        catch (ContentFormatException)
        {
            return null;
        }
    }
}
