using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Client.Fields;

/// <summary>The usual fields of an event or a task. A text that it does not have is an empty string.</summary>
/// <remarks>At most 200 guests and 20 reminders are read. The body has all the rest.</remarks>
public sealed record EventData
{
    /// <summary>Gets whether it is a task.</summary>
    public required bool IsTask { get; init; }

    /// <summary>Gets the title.</summary>
    public required string Title { get; init; }

    /// <summary>Gets the location.</summary>
    public required string Location { get; init; }

    /// <summary>Gets the description.</summary>
    public required string Note { get; init; }

    /// <summary>Gets the start, or null if a task has none.</summary>
    public required EventTime? Start { get; init; }

    /// <summary>Gets the end, which for whole days is the day after the last. For a task, it is the due time or null.</summary>
    public required EventTime? End { get; init; }

    /// <summary>Gets whether the item is a series.</summary>
    public required bool IsRecurring { get; init; }

    /// <summary>Gets the series' RRULE as it is written.</summary>
    public required string Rule { get; init; }

    /// <summary>Gets whether it is cancelled.</summary>
    public required bool IsCancelled { get; init; }

    /// <summary>Gets whether a task is completed.</summary>
    public required bool IsDone { get; init; }

    /// <summary>Gets whether it is private or confidential.</summary>
    public required bool IsPrivate { get; init; }

    /// <summary>Gets the priority: 1 for high, 5 for medium, 9 for low, and 0 for none.</summary>
    public required int Priority { get; init; }

    /// <summary>Gets the organizer, or null.</summary>
    public required EventPerson? Organizer { get; init; }

    /// <summary>Gets the guests.</summary>
    public required IReadOnlyList<EventPerson> Guests { get; init; }

    /// <summary>Gets the reminders.</summary>
    public required IReadOnlyList<EventReminder> Reminders { get; init; }

    /// <summary>The fields that hold for a whole series, at its first time.</summary>
    internal static EventData Of(EventSeries series) => Of(series, series.InstanceOf(series.Main));

    internal static EventData Of(EventSeries series, Occurrence instance)
    {
        var fields = series.FieldsOf(instance);
        return new EventData
        {
            IsTask = fields.IsTask,
            Title = fields.Title,
            Location = fields.Place,
            Note = fields.Note,
            Start = EventTime.Of(instance.Start, instance.StartUtc),
            End = EventTime.Of(instance.End, instance.EndUtc),
            IsRecurring = series.IsSeries,
            Rule = fields.Rule,
            IsCancelled = fields.IsCancelled,
            IsDone = fields.IsDone,
            IsPrivate = fields.IsPrivate,
            Priority = (int)fields.Priority,
            Organizer = fields.Organizer is { } organizer ? PersonOf(organizer) : null,
            Guests = [.. fields.Attendees.Select(PersonOf)],
            Reminders = [.. fields.Reminders.Select(ReminderOf)],
        };
    }

    private static EventReminder ReminderOf(Reminder one) => new((int)one.Before.TotalMinutes, one.IsFromEnd, EventTime.Of(one.At, one.At?.Local));

    private static EventPerson PersonOf(Participant person) => new(person.Name, person.Address, InvitationAnswers.Of(person.Answer));
}
