using NodaTime;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Scheduling;

/// <summary>What a mail text or an inbox shows of an iTIP message. The details are those of the master, or else of the first instance.</summary>
/// <param name="Method">In upper case.</param>
/// <param name="Uid">The UID of the event.</param>
/// <param name="Component">Such as <c>VEVENT</c>.</param>
/// <param name="Organizer">The normalized address; <see langword="null"/> if there is none or it is no mail address.</param>
internal sealed record ItipMessage(string Method, string Uid, string Component, string? Organizer)
{
    /// <summary>The most <see cref="Exceptions"/>.</summary>
    public const int MaximumExceptions = 10;

    public string OrganizerName { get; init; } = string.Empty;

    /// <summary>Unescaped, so it may contain line breaks, like the other texts. Empty if there is none.</summary>
    public string Summary { get; init; } = string.Empty;

    public string Location { get; init; } = string.Empty;

    public string Description { get; init; } = string.Empty;

    /// <summary>The note of a reply or proposal: its <c>COMMENT</c>, or the parameter in which Google has it.</summary>
    public string Comment { get; init; } = string.Empty;

    public string Link { get; init; } = string.Empty;

    /// <summary>What a request changes, if it says so.</summary>
    public ChangedFacts Changes { get; init; }

    /// <summary>With the offset of the event's own zone. A day or a floating time has the offset zero.</summary>
    public DateTimeOffset? Start { get; init; }

    /// <summary>Exclusive: for whole days, the day after the last.</summary>
    public DateTimeOffset? End { get; init; }

    /// <summary>The <c>TZID</c> of the start, or <c>UTC</c>; <see langword="null"/> for a day or a floating time.</summary>
    public string? Zone { get; init; }

    public bool IsAllDay { get; init; }

    public bool IsRecurring { get; init; }

    /// <summary>The rule of a series that has exactly one.</summary>
    public RecurrenceRule? Rule { get; init; }

    /// <summary>The day on which <see cref="Rule"/> ends, if it names one.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>The first instances that the series leaves out, from <see cref="Stamp"/> on.</summary>
    public IReadOnlyList<DateTimeOffset> Excluded { get; init; } = [];

    /// <summary>Whether the message names only single instances of a series.</summary>
    public bool IsAboutInstances { get; init; }

    public int Sequence { get; init; }

    public DateTimeOffset? Stamp { get; init; }

    /// <summary>The guests with their answers; a valid address is normalized. A reply has one.</summary>
    public IReadOnlyList<Participant> Attendees { get; init; } = [];

    /// <summary>The first overrides that have not begun at <see cref="Stamp"/>, besides the one that the other properties describe.</summary>
    public IReadOnlyList<ItipMessage> Exceptions { get; init; } = [];

    /// <returns><see langword="null"/> unless the bytes are an iCalendar object with a <c>METHOD</c> and one UID.</returns>
    public static ItipMessage? TryRead(byte[] message) => TryDescribe(message) is { Method.Length: > 0 } read ? read : null;

    /// <summary>Describes a message or a stored event, which has no method.</summary>
    /// <returns><see langword="null"/> unless the bytes are an iCalendar object with one UID.</returns>
    public static ItipMessage? TryDescribe(byte[]? body)
    {
        try
        {
            return body is not null && ScheduledEvent.ReadMessage(body, own: null) is var read ? Describe(read, MethodOf(read) ?? string.Empty) : null;
        }
        catch (Exception exception) when (ScheduledEvent.IsBadInput(exception))
        {
            return null;
        }
    }

    /// <summary>Describes an event that is parsed already.</summary>
    public static ItipMessage Describe(ScheduledEvent stored) => Describe(stored, string.Empty, stored.Master ?? stored.Parts[0]);

    public static string? MethodOf(ScheduledEvent message) =>
        message.Calendar.Root.Single("METHOD")?.Value.Trim().ToUpperInvariant() is { Length: > 0 } method ? method : null;

    /// <summary>Converts the message's UTC times to a zone for display, because UTC says nothing about where the event is.</summary>
    /// <param name="zone">Its name. An unknown one changes nothing.</param>
    public ItipMessage WithUtcIn(string? zone)
    {
        if (zone is null || DatabaseClock.Find(zone) is not { } clock)
            return this;
        var exceptions = Exceptions.Select(other => other.WithUtcIn(zone)).ToList();

        // A rule's BYDAY and similar parts refer to UTC days, so such a series stays in UTC if the conversion would change its date.
        if (Zone is not ("UTC" or "Etc/UTC" or "GMT" or "Etc/GMT") || (Rule is { ChoosesDays: true } && Shift(Start)?.Date != Start?.Date))
            return this with { Exceptions = exceptions };
        return this with
        {
            Start = Shift(Start),
            End = Shift(End),
            Until = Shift(Until),
            Zone = clock.Zone.Id,
            Excluded = [.. Excluded.Select(time => Shift(time)!.Value)],
            Exceptions = exceptions,
        };

        DateTimeOffset? Shift(DateTimeOffset? time) => time is { Year: > 1900 and < 9999 } moment
            ? moment.ToOffset(TimeSpan.FromMinutes(clock.Zone.GetUtcOffset(Instant.FromDateTimeOffset(moment)).Seconds / 60))
            : time;
    }

    private static ItipMessage Describe(ScheduledEvent message, string method)
    {
        var main = message.Master ?? message.Parts[0];

        // An override that only holds somebody's answer has nothing to show.
        var others = message.Overrides.Where(pair => pair.Value != main && pair.Value.IsCancelled == main.IsCancelled && !(pair.Key < main.Stamp)
            && (message.Master?.Timing.Start is null || pair.Value.Meaning != message.DerivedMeaning(pair.Key)));
        return Describe(message, method, main) with
        {
            Exceptions = [.. others.OrderBy(pair => pair.Key).Take(MaximumExceptions).Select(pair => Describe(message, method, pair.Value))],
        };
    }

    private static string CommentOf(ScheduledEvent message) => string.Join('\n', message.Parts.Take(MaximumExceptions)
        .SelectMany(part => part.Guests.Select(guest => guest.Line.Parameter("X-RESPONSE-COMMENT")).Prepend(LineText.Of(part.Component.Find("COMMENT"))))
        .Where(text => !string.IsNullOrWhiteSpace(text)).Select(text => text!.Trim()).Distinct());

    private static ItipMessage Describe(ScheduledEvent message, string method, EventPart part)
    {
        var instance = part.Timing.At(part.Timing.Start?.Local ?? default);
        var isSeries = part == message.Master && part.Timing is { IsRecurring: true, Start: not null };
        var excluded = isSeries ? message.Excluded.Where(key => !(key < part.Stamp)).Order().Take(MaximumExceptions) : [];
        return new(method, message.Calendar.Uid, message.Calendar.ComponentName, message.Organizer is { IsValid: true } valid ? valid.Key : null)
        {
            OrganizerName = message.Organizer is { } organizer ? Participant.Of(organizer.Line).Name : string.Empty,
            Summary = LineText.Of(part.Component.Find("SUMMARY")),
            Location = LineText.Of(part.Component.Find("LOCATION")),
            Description = LineText.Of(part.Component.Find("DESCRIPTION")),
            Comment = method is "REPLY" or "COUNTER" ? CommentOf(message) : string.Empty,
            Link = EventPart.LinkNames.Select(part.Component.Find).Select(line => line?.Value.Trim())
                .FirstOrDefault(link => link?.Contains("://", StringComparison.Ordinal) == true) ?? string.Empty,
            Changes = ChangeMark.Read(part),
            Rule = isSeries ? message.Rules.OnlyRule : null,
            Until = isSeries && message.Rules.Until is { } until ? new DateTimeOffset(until.Ticks, TimeSpan.Zero) : null,
            Excluded = [.. excluded.Select(key => InZone(key)!.Value)],
            Start = InZone(instance.StartUtc),
            End = InZone(instance.EndUtc),
            Zone = instance.Start is { IsUtc: true } ? "UTC" : instance.Start?.ZoneId,
            IsAllDay = instance.Start is { IsDate: true },
            IsRecurring = part.Timing.IsRecurring,
            IsAboutInstances = message.Master is null,
            Sequence = part.Sequence,
            Stamp = part.Stamp is { } stamp ? new DateTimeOffset(stamp.Ticks, TimeSpan.Zero) : null,
            Attendees = [.. part.Guests.Select(guest => Participant.Of(guest.Line) with { Address = guest.Key })],
        };

        DateTimeOffset? InZone(DateTime? utc)
        {
            if (utc is not { } moment)
                return null;
            var minutes = instance.Start is { ZoneId: not null } form && moment.Year is > 1 and < 9999
                ? (long)(message.Clocks.WallTimeAt(moment, form) - moment).TotalMinutes
                : 0;
            return new DateTimeOffset(moment.Ticks, TimeSpan.Zero).ToOffset(TimeSpan.FromMinutes(Math.Abs(minutes) <= 14 * 60 ? minutes : 0));
        }
    }
}
