using System.Buffers;
using NodaTime;
using NodaTime.Text;
using OrleansPim.Formats.Fields;
using OrleansPim.Pages;

namespace OrleansPim.Portal.Messages;

/// <summary>A message of the service to a subscriber, as a mail or a calendar entry. It names no item, and has no link that signs in. Pure.</summary>
/// <param name="words">The subscriber's language and time zone.</param>
internal abstract class OwnerMessage(Words words)
{
    private const string Event = "VEVENT", ToDo = "VTODO";

    /// <summary>The subject of the mail. Like the body, it has no text that a subscriber chose, which could be meant for a third party.</summary>
    public abstract string Subject { get; }

    /// <summary>The body of the mail and of the entry. It names no collection, because a share with write access shows private entries too.</summary>
    public abstract string Text { get; }

    protected Words Words => words;

    /// <summary>The title of the calendar entry.</summary>
    protected virtual string EntryTitle => Subject;

    /// <summary>The same for every attempt, so that there is one entry.</summary>
    protected abstract string Uid { get; }

    /// <summary>A private event of today and tomorrow with a reminder, or else a task; <see langword="null"/> if there is no place for either.</summary>
    public PutItem? ToCalendarEntry()
    {
        var (collection, component) = !MayBeWiped(CollectionId.Calendar) ? (CollectionId.Calendar, Event) : (CollectionId.Tasks, ToDo);
        if (MayBeWiped(collection))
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

    /// <summary>Such a calendar gets no entry: some programs refuse to wipe their copy only as long as the calendar is empty.</summary>
    protected abstract bool MayBeWiped(CollectionId collection);

    /// <summary>A time with its date, since it may be read days later; and with its zone if that is not the subscriber's own.</summary>
    protected string MomentOf(DateTimeOffset at) =>
        words["date.at", words.LongDate(words.Local(at).Date), words.Time(at)] + (words.Zone == DateTimeZone.Utc ? " UTC" : string.Empty);

    // The reminder is tomorrow at nine: one that is past when a phone next asks would never ring.
    private string[] LinesOf(string component) =>
    [
        "BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//OrleansPim//Messages//EN", $"BEGIN:{component}", $"UID:{Uid}", "CLASS:PRIVATE",
        FormattableString.Invariant($"DTSTAMP:{words.Now.UtcDateTime:yyyyMMdd'T'HHmmss'Z'}"),
        $"DTSTART;VALUE=DATE:{Day(0)}",
        .. component == Event ? [$"DTEND;VALUE=DATE:{Day(2)}", "TRANSP:TRANSPARENT"] : new[] { $"DUE;VALUE=DATE:{Day(1)}" },
        $"SUMMARY:{LineText.Escape(EntryTitle)}",
        $"DESCRIPTION:{LineText.Escape($"{Text}\n{words["message.entry"]}")}",
        "BEGIN:VALARM", "ACTION:DISPLAY", $"DESCRIPTION:{LineText.Escape(EntryTitle)}", "TRIGGER:PT33H", "END:VALARM",
        $"END:{component}", "END:VCALENDAR",
    ];

    private string Day(int later) => LocalDatePattern.CreateWithInvariantCulture("uuuuMMdd").Format(words.Today.PlusDays(later));
}
