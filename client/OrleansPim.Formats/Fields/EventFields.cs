using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Fields;

/// <summary>The recurrence frequency of an event or a task.</summary>
internal enum Repetition
{
    Never,
    Daily,
    Weekly,
    Monthly,
    Yearly,

    /// <summary>A more complex recurrence, which the fields cannot express.</summary>
    Other,
}

/// <summary>The three levels that phones offer, with the numbers that they write (RFC 5545 section 3.8.1.9).</summary>
internal enum Priority
{
    None = 0,
    High = 1,
    Medium = 5,
    Low = 9,
}

/// <summary>The user-visible fields of an event or a task. A missing text field is empty.</summary>
internal sealed record EventFields
{
    /// <summary>The largest interval or count of a rule that can be edited.</summary>
    public const int MaximumRuleNumber = 999;

    private const int MaximumGuests = 200;
    private const int MaximumReminders = 20;
    private const string MailScheme = "mailto:";

    public bool IsTask { get; init; }

    public bool IsDone { get; init; }

    public bool IsCancelled { get; init; }

    /// <summary>Whether its class, or that of any part of its series, hides it from read-only shares.</summary>
    public bool IsPrivate { get; init; }

    public Priority Priority { get; init; }

    public string Title { get; init; } = string.Empty;

    public string Place { get; init; } = string.Empty;

    public string Note { get; init; } = string.Empty;

    public ICalendarDate? Start { get; init; }

    /// <summary>An event's end or a task's due time. For an all-day event, it is the day after the last.</summary>
    public ICalendarDate? End { get; init; }

    /// <summary>Its <c>RRULE</c> as written.</summary>
    public string Rule { get; init; } = string.Empty;

    public Repetition Repetition { get; init; }

    /// <summary>The number of days, weeks, months or years between repetitions.</summary>
    public int Interval { get; init; } = 1;

    /// <summary>The days of a weekly repetition; empty stands for the day of the start.</summary>
    public Weekdays Weekdays { get; init; }

    /// <summary>The day of a monthly repetition.</summary>
    public MonthlyDay MonthlyDay { get; init; }

    /// <summary>How many instances its rule has.</summary>
    public int? Count { get; init; }

    /// <summary>The last day on which it may be repeated.</summary>
    public DateOnly? Until { get; init; }

    public IReadOnlyList<Reminder> Reminders { get; init; } = [];

    /// <summary>The guests' e-mail addresses.</summary>
    public IReadOnlyList<string> Guests { get; init; } = [];

    /// <summary>The guests with their names and answers. They are only shown; an edit changes <see cref="Guests"/>.</summary>
    public IReadOnlyList<Participant> Attendees { get; init; } = [];

    public Participant? Organizer { get; init; }

    /// <summary>Reads an event or a task. For a series, it reads the main component.</summary>
    /// <exception cref="ContentFormatException">The body is not a valid calendar object.</exception>
    public static EventFields Read(ReadOnlyMemory<byte> body)
    {
        var series = new EventSeries(body, DatabaseClock.Utc);
        return series.FieldsOf(series.Main);
    }

    /// <summary>Reads one component by itself.</summary>
    public static EventFields Of(Component component)
    {
        var status = LineText.Of(component.Find("STATUS")).ToUpperInvariant();
        return new EventFields
        {
            IsTask = component.Name == "VTODO",
            IsDone = status == "COMPLETED" || (status.Length == 0 && component.Find("COMPLETED") is not null),
            IsCancelled = status == "CANCELLED",
            Title = LineText.Of(component.Find("SUMMARY")),
            Place = LineText.Of(component.Find("LOCATION")),
            Note = LineText.Of(component.Find("DESCRIPTION")),
            Priority = LineText.Of(component.Find("PRIORITY")) switch
            {
                "1" or "2" or "3" or "4" => Priority.High,
                "5" => Priority.Medium,
                "6" or "7" or "8" or "9" => Priority.Low,
                _ => Priority.None,
            },
            Reminders = [.. Reminder.AllOf(component).Take(MaximumReminders)],
            Guests = [.. component.Lines.Where(line => line.Name == "ATTENDEE").Take(MaximumGuests).Select(GuestOf)],
            Attendees = [.. component.Lines.Where(line => line.Name == "ATTENDEE").Take(MaximumGuests).Select(Participant.Of)],
            Organizer = component.Find("ORGANIZER") is { } organizer ? Participant.Of(organizer) : null,
        };
    }

    public static string GuestOf(ContentLine attendee) =>
        attendee.Value.Trim() is var address && address.StartsWith(MailScheme, StringComparison.OrdinalIgnoreCase) ? address[MailScheme.Length..] : address;

    /// <summary>Whether a line is a <c>CLASS</c> other than public.</summary>
    public static bool IsHiding(ContentLine line) => line.Name == "CLASS" && ReadersView.StrictnessOf(line) > ReadersView.StrictnessOf(null);
}
