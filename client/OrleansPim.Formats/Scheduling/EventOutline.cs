using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Scheduling;

/// <summary>What the outbox needs to know of an event to tell a move, a split or an import from a person's deletion or invitation. Pure.</summary>
/// <param name="Title">The beginning of the title.</param>
/// <param name="Day">The day of its first start, in its own zone.</param>
/// <param name="Content">A text that stays the same in a move: the organizer, the title, the time, and a guest's own answer.</param>
/// <param name="Guests">The guests whom the server invites; empty if the person is a guest.</param>
internal sealed record EventOutline(string Title, DateOnly Day, string Content, IReadOnlyList<string> Guests)
{
    /// <summary>How long after creating an event a phone may upload it.</summary>
    private static readonly TimeSpan UploadDelay = TimeSpan.FromDays(1);

    /// <summary>Whether the person is a guest.</summary>
    public bool IsGuest { get; private init; }

    /// <inheritdoc cref="SeriesRules.Text"/>
    public string Recurrence { get; private init; } = string.Empty;

    /// <summary>A time at which the event is certainly over; <see langword="null"/> for a series.</summary>
    public DateTimeOffset? OverAt { get; private init; }

    /// <summary>Whether its <c>CREATED</c> is more than a day ago, as in an exported event.</summary>
    public bool IsCreatedEarlier { get; private init; }

    /// <summary>Whether its <c>DTSTAMP</c> or <c>LAST-MODIFIED</c> is more than a day ago.</summary>
    public bool IsWrittenEarlier { get; private init; }

    /// <returns><see langword="null"/> if the event is unreadable or past, or if the person has nobody to notify.</returns>
    public static EventOutline? Of(byte[]? body, CalendarUser own, DateTimeOffset now)
    {
        try
        {
            return ScheduledEvent.TryRead(body, own) is { Organizer: not null } read && (read.IsOrganizedByOwn || read.HasOwnAsGuest) && !read.IsPast(now)
                ? Of(read, now)
                : null;
        }
        catch (Exception exception) when (ScheduledEvent.IsBadInput(exception))
        {
            return null;
        }
    }

    /// <summary>Whether an edit takes occurrences from a series, as the first step of a split does.</summary>
    public static bool EndsOccurrences(byte[] before, byte[] after, CalendarUser own) =>
        ScheduledEvent.TryRead(before, own) is { Master: not null } old && ScheduledEvent.TryRead(after, own) is { Master: not null } edited
        && (old.Rules.AddsTo(edited.Rules) || !edited.Excluded.IsSubsetOf(old.Excluded));

    private static EventOutline? Of(ScheduledEvent read, DateTimeOffset now)
    {
        var (main, isGuest) = (read.Master ?? read.Parts[0], !read.IsOrganizedByOwn);
        var (title, time) = (ItemTitle.Shorten(LineText.Of(main.Component.Find("SUMMARY"))), main.Meaning.Time);
        var guests = read.Parts.SelectMany(part => part.Guests).Where(guest => !isGuest && guest.IsServerScheduled && guest.Key != read.OwnAddress)
            .Select(guest => guest.Key).Distinct().ToList();
        if (!isGuest && guests.Count == 0)
            return null;
        var answer = isGuest ? main.Find(read.OwnAddress)?.Answer : null;
        var content = FormattableString.Invariant($"{read.Organizer!.Key}\n{title}\n{time.Start:s}\n{time.End:s}\n{answer}");
        return new(title, DateOnly.FromDateTime(main.Timing.Start?.Local ?? default), content, guests)
        {
            IsGuest = isGuest,
            Recurrence = read.Rules.Text,

            // A day or a floating time ends up to twelve hours later than in UTC.
            OverAt = read.Parts.Count == 1 && !main.Timing.IsRecurring && (time.End ?? time.Start) is { Year: < 9999 } end
                ? new DateTimeOffset(end.Ticks, TimeSpan.Zero).AddHours(time.IsDate || time.IsFloating ? 12 : 0)
                : null,
            IsCreatedEarlier = IsEarlier("CREATED"),
            IsWrittenEarlier = IsEarlier("DTSTAMP") || IsEarlier("LAST-MODIFIED"),
        };

        bool IsEarlier(string name) => ComponentTiming.Date(main.Component, name)?.Local < now.UtcDateTime - UploadDelay;
    }
}
