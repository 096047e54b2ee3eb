using NodaTime;
using OrleansPim.Outbound.Notices;
using OrleansPim.Pages;

namespace OrleansPim.Portal.Messages;

/// <summary>A message of the service to a subscriber, as a mail or a calendar entry. It names no item, and has no link that signs in. Pure.</summary>
/// <param name="words">The subscriber's language and time zone.</param>
internal abstract class OwnerMessage(Words words)
{
    /// <summary>The subject of the mail. Like the body, it has no text that a subscriber chose, which could be meant for a third party.</summary>
    public abstract string Subject { get; }

    /// <summary>The body of the mail and of the entry. It names no collection, because a share with write access shows private entries too.</summary>
    public abstract string Text { get; }

    protected Words Words => words;

    /// <summary>The title of the calendar entry.</summary>
    protected virtual string EntryTitle => Subject;

    /// <summary>The same for every attempt, so that there is one entry.</summary>
    protected abstract string Uid { get; }

    /// <inheritdoc cref="CalendarNote.ToPut"/>
    public PutItem? ToCalendarEntry() => new CalendarNote(
        Uid, EntryTitle, $"{Text}\n{words["message.entry"]}", Instant.FromDateTimeOffset(words.Now).InZone(words.Zone).ToDateTimeOffset()).ToPut(MayBeWiped);

    /// <summary>Such a calendar gets no entry: some programs refuse to wipe their copy only as long as the calendar is empty.</summary>
    protected abstract bool MayBeWiped(CollectionId collection);

    /// <summary>A time with its date, since it may be read days later; and with its zone if that is not the subscriber's own.</summary>
    protected string MomentOf(DateTimeOffset at) =>
        words["date.at", words.LongDate(words.Local(at).Date), words.Time(at)] + (words.Zone == DateTimeZone.Utc ? " UTC" : string.Empty);
}
