using System.Buffers;
using System.Collections.Frozen;
using System.Security.Cryptography;
using System.Text;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Feeds;

/// <summary>Writes the events of a calendar into one file for strangers. Only lines that are known to be harmless go into it.</summary>
/// <param name="showsDetails">Whether it says what the events are, or only when.</param>
/// <param name="key">Hides UIDs, which may tell who invited, where details are not shown.</param>
/// <param name="since">Events that ended before are left out; UTC.</param>
internal sealed class PublishedCalendar(bool showsDetails, byte[] key, DateTime since)
{
    // Exactly what docs/feeds.md lists. A URL, for example, may be the key to a meeting.
    private static readonly FrozenSet<string> Details = FrozenSet.Create(StringComparer.Ordinal, "SUMMARY", "DESCRIPTION", "LOCATION", "CATEGORIES");

    private readonly HashSet<string> _zones = new(StringComparer.Ordinal);
    private readonly StepBudget _budget = new(StepBudget.ForRequest);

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
        if (zone?.Split('\n').FirstOrDefault(line => line.StartsWith("TZID:", StringComparison.Ordinal)) is { } id)
            ContentLineWriter.WriteFolded(output, $"X-WR-TIMEZONE:{LineText.Escape(id["TZID:".Length..].Trim())}");
        return output.WrittenMemory;
    }

    /// <summary>What the file gets of one item, with the time zones that it has not got yet.</summary>
    /// <returns>Nothing for what is private, long past, no event, or cannot be understood.</returns>
    public ReadOnlyMemory<byte> Add(byte[] body)
    {
        if (ReadersView.Of(body, withReminders: false) is not { } shown || CalendarObject.TryRead(shown) is not { ComponentName: "VEVENT" } calendar || !IsWanted(calendar))
            return ReadOnlyMemory<byte>.Empty;
        var output = new ArrayBufferWriter<byte>();
        foreach (var zone in calendar.Root.Components.Where(part => part.Name == "VTIMEZONE" && _zones.Add(LineText.Of(part.Find("TZID")))))
            ContentLineWriter.WriteSource(output, zone);
        foreach (var part in calendar.Instances)
        {
            part.Components.Clear();
            part.Lines.RemoveAll(line => !ReadersView.Times.Contains(line.Name) && !Details.Contains(line.Name));
            if (showsDetails)
            {
                ContentLineWriter.WriteSource(output, part);
                continue;
            }

            ReadersView.LeaveTimes(part);
            output.Write(ForeignUid.Put(part, Hide(calendar.Uid)));
        }

        return output.WrittenMemory;
    }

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
