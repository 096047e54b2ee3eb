using System.Buffers;
using System.Globalization;
using OrleansPim.Contracts.Changes;
using OrleansPim.Formats;
using OrleansPim.Formats.Fields;

namespace OrleansPim.Outbound.Notices;

/// <summary>Builds a calendar entry that carries a message from the service, for a subscriber who cannot be reached by mail.</summary>
/// <param name="Uid">The entry's UID. It is the same for every attempt, so that retries create no duplicates.</param>
/// <param name="Title">The title.</param>
/// <param name="Text">The description.</param>
/// <param name="Now">The time, with the subscriber's offset.</param>
internal sealed record CalendarNote(string Uid, string Title, string Text, DateTimeOffset Now)
{
    private const string Event = "VEVENT", ToDo = "VTODO";

    /// <summary>A private event for today and tomorrow with a reminder, or else a task; <see langword="null"/> if neither collection may be used.</summary>
    /// <param name="mayBeWiped">
    /// Whether a collection may have been wiped. It then gets no entry, because some clients protect their copy only while the server's is empty.
    /// </param>
    public PutItem? ToPut(Func<CollectionId, bool> mayBeWiped)
    {
        var (collection, component) = !mayBeWiped(CollectionId.Calendar) ? (CollectionId.Calendar, Event) : (CollectionId.Tasks, ToDo);
        if (mayBeWiped(collection))
            return null;
        var body = new ArrayBufferWriter<byte>();
        foreach (var line in LinesOf(component))
            ContentLineWriter.WriteFolded(body, line);
        return new PutItem
        {
            Collection = collection,
            Name = new ItemName($"{Uid}.ics"),
            Body = body.WrittenSpan.ToArray(),
            ContentType = "text/calendar; charset=utf-8",
            Uid = Uid,
            Component = component,
            MustNotExist = true,
        };
    }

    // The reminder is tomorrow at 09:00, because a reminder that has passed before the phone's next sync would never ring.
    private string[] LinesOf(string component) =>
    [
        "BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//OrleansPim//Messages//EN", $"BEGIN:{component}", $"UID:{Uid}", "CLASS:PRIVATE",
        FormattableString.Invariant($"DTSTAMP:{Now.UtcDateTime:yyyyMMdd'T'HHmmss'Z'}"),
        $"DTSTART;VALUE=DATE:{Day(0)}",
        .. component == Event ? [$"DTEND;VALUE=DATE:{Day(2)}", "TRANSP:TRANSPARENT"] : new[] { $"DUE;VALUE=DATE:{Day(1)}" },
        $"SUMMARY:{LineText.Escape(Title)}",
        $"DESCRIPTION:{LineText.Escape(Text)}",
        "BEGIN:VALARM", "ACTION:DISPLAY", $"DESCRIPTION:{LineText.Escape(Title)}", "TRIGGER:PT33H", "END:VALARM",
        $"END:{component}", "END:VCALENDAR",
    ];

    private string Day(int later) => Now.Date.AddDays(later).ToString("yyyyMMdd", CultureInfo.InvariantCulture);
}
