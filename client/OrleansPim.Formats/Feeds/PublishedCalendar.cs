using System.Buffers;
using System.Collections.Frozen;
using System.Security.Cryptography;
using System.Text;
using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Feeds;

/// <summary>Writes a calendar's events into one file for its secret URL. Only properties on an allowlist go into it.</summary>
/// <param name="showsDetails">Whether titles and other details are included, or only times.</param>
/// <param name="key">The HMAC key that masks UIDs if details are not shown, since a UID may reveal the organizer.</param>
/// <param name="since">Events that ended before this UTC time are left out.</param>
internal sealed class PublishedCalendar(bool showsDetails, byte[] key, DateTime since)
{
    // Exactly what docs/use/feeds.md lists. A URL, for example, may be the key to a meeting.
    private static readonly FrozenSet<string> Details = FrozenSet.Create(StringComparer.Ordinal, "SUMMARY", "DESCRIPTION", "LOCATION", "CATEGORIES");

    private static readonly FrozenSet<string> Repeatable = FrozenSet.Create(StringComparer.Ordinal, "RRULE", "RDATE", "EXRULE", "EXDATE", "CATEGORIES");
    private static readonly FrozenSet<string> Dates = FrozenSet.Create(StringComparer.Ordinal, "DTSTART", "DTEND", "DUE", "RECURRENCE-ID", "RDATE", "EXDATE");

    private readonly PublishedZones _zones = new();
    private readonly StepBudget _budget = new(StepBudget.ForRequest);
    private bool _hasEvents;

    /// <summary>What the file ends with.</summary>
    public static ReadOnlyMemory<byte> End { get; } = "END:VCALENDAR\r\n"u8.ToArray();

    /// <summary>What the file begins with (RFC 7986 section 5, and what Apple and Outlook read in its place).</summary>
    /// <param name="name">The calendar's name.</param>
    /// <param name="colour">Its colour as phones set it, if it has one.</param>
    /// <param name="zone">Its time zone as an iCalendar object, if it has one.</param>
    public static ReadOnlyMemory<byte> Begin(string name, string? colour, string? zone)
    {
        var output = MadeEvent.Begin();
        output.Write("CALSCALE:GREGORIAN\r\nMETHOD:PUBLISH\r\nREFRESH-INTERVAL;VALUE=DURATION:PT1H\r\nX-PUBLISHED-TTL:PT1H\r\n"u8);
        ContentLineWriter.WriteFolded(output, $"NAME:{LineText.Escape(name)}");
        ContentLineWriter.WriteFolded(output, $"X-WR-CALNAME:{LineText.Escape(name)}");
        if (colour is ['#', ..] and { Length: 7 or 9 } && colour[1..].All(char.IsAsciiHexDigit))
            ContentLineWriter.Write(output, $"X-APPLE-CALENDAR-COLOR:{colour[..7]}");
        if (KnownZoneOf(zone) is { } known)
            ContentLineWriter.WriteFolded(output, $"X-WR-TIMEZONE:{known.Zone.Id}");
        return output.WrittenMemory;
    }

    /// <summary>Returns one item's published text, preceded by the time zones that the file does not have yet.</summary>
    /// <returns>Empty for an item that is private, too old, not an event, or malformed.</returns>
    public ReadOnlyMemory<byte> Add(byte[] body)
    {
        if (ReadersView.Of(body, withReminders: false) is not { } shown || CalendarObject.TryRead(shown) is not { ComponentName: "VEVENT" } calendar || !IsWanted(calendar))
            return ReadOnlyMemory<byte>.Empty;
        var (output, events) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        var clocks = new ClockSet(calendar.Root, DatabaseClock.Utc, _budget.NewForObject());
        var names = new Dictionary<string, string?>(StringComparer.Ordinal);
        foreach (var part in calendar.Instances)
        {
            if (!showsDetails)
                ReadersView.LeaveTimes(part);
            WriteEvent(events, part, showsDetails ? calendar.Uid : Hide(calendar.Uid), NameOf);
        }

        _hasEvents = true;
        output.Write(events.WrittenSpan);
        return output.WrittenMemory;

        string? NameOf(string id) =>
            names.TryGetValue(id, out var name) ? name : names[id] = _zones.Define(output, id, clocks.Knows(id) ? clocks.Find(id) : null);
    }

    /// <summary>What follows the last item: the calendar's own time zone if no event has defined it, and <see cref="End"/>.</summary>
    /// <param name="zone">As given to <see cref="Begin"/>.</param>
    public ReadOnlyMemory<byte> Finish(string? zone)
    {
        // A calendar needs at least one component (RFC 5545 section 3.6).
        var output = new ArrayBufferWriter<byte>();
        if ((KnownZoneOf(zone) ?? (_hasEvents ? null : DatabaseClock.Utc)) is { } known)
            _zones.Define(output, known.Zone.Id, known);
        output.Write(End.Span);
        return output.WrittenMemory;
    }

    // Readers look X-WR-TIMEZONE up in their own database, so any other name is useless.
    private static DatabaseClock? KnownZoneOf(string? zone) =>
        zone?.Split('\n').FirstOrDefault(line => line.StartsWith("TZID:", StringComparison.Ordinal)) is { } id
            ? DatabaseClock.Find(id["TZID:".Length..].Trim())
            : null;

    // Repairs what clients stored (duplicate or blank properties, no DTSTAMP), because a strict reader rejects the whole file for one bad event.
    private static void WriteEvent(ArrayBufferWriter<byte> output, Component part, string uid, Func<string, string?> nameOf)
    {
        ContentLineWriter.Write(output, "BEGIN:VEVENT");
        ContentLineWriter.WriteFolded(output, $"UID:{uid}");
        var written = new HashSet<string>(StringComparer.Ordinal) { "UID" };
        if (part.Find("DTEND") is not null)
            written.Add("DURATION");
        foreach (var line in part.Lines.Where(line => (ReadersView.Times.Contains(line.Name) || Details.Contains(line.Name)) && !IsBlank(line)))
        {
            if (written.Add(line.Name) || Repeatable.Contains(line.Name))
                WriteLine(output, line, nameOf);
        }

        if (!written.Contains("DTSTAMP"))
            ContentLineWriter.Write(output, MadeEvent.Stamp);
        ContentLineWriter.Write(output, "END:VEVENT");
    }

    private static void WriteLine(ArrayBufferWriter<byte> output, ContentLine line, Func<string, string?> nameOf)
    {
        const int DayLength = 8;
        var header = line.Parameters.Count == 0 ? LineHeader.Of(line.Name) : LineHeader.Of(line).Without("TZID");
        if (!Dates.Contains(line.Name))
        {
            ContentLineWriter.WriteFolded(output, $"{header}:", line.Bytes.Span);
            return;
        }

        // Days and UTC times must not have a zone. A time in an unknown zone is floating, as it is in CalDAV queries.
        var values = TextList.Entries(line.Value);
        if (values.All(value => value.Length == DayLength))
            header = header.Without("VALUE").With("VALUE=DATE");
        else if (line.Parameter("TZID") is { } id && values.Any(value => !value.Contains('Z', StringComparison.Ordinal)) && nameOf(id) is { } name)
            header = header.With($"TZID={name}");
        ContentLineWriter.WriteFolded(output, $"{header}:{string.Join(',', values)}");
    }

    private static bool IsBlank(ContentLine line) => !Details.Contains(line.Name) && !line.Bytes.Span.ContainsAnyExcept(", \t"u8);

    private bool IsWanted(CalendarObject calendar)
    {
        if (!showsDetails && calendar.Instances.All(IsFree))
            return false;
        var timeline = new CalendarTimeline(calendar, DatabaseClock.Utc, _budget.NewForObject());
        return timeline.Between(since, DateTime.MaxValue).Any(instance => (instance.EndUtc ?? instance.StartUtc) >= since) || timeline.IsIncomplete;
    }

    private static bool IsFree(Component part) => LineText.Of(part.Find("TRANSP")).Equals("TRANSPARENT", StringComparison.OrdinalIgnoreCase)
        || LineText.Of(part.Find("STATUS")).Equals("CANCELLED", StringComparison.OrdinalIgnoreCase);

    private string Hide(string uid) => Convert.ToHexStringLower(HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(uid)).AsSpan(0, 16));
}
