using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Editing;

/// <summary>Keeps the alarms of an event or a task in step with its times.</summary>
internal sealed class AlarmMove(BodyEdit edit, ClockSet clocks)
{
    /// <summary>The time that absolute alarms follow: the due time of a task, otherwise the start.</summary>
    public static ICalendarDate? TimeOf(Component part) => ComponentTiming.Date(part, "DUE") ?? ComponentTiming.Date(part, "DTSTART");

    /// <summary>Whether relative alarms fire at another moment when a time changes.</summary>
    public bool IsMove(ICalendarDate? from, ICalendarDate? to) =>
        from is { } old && to is { } moved && old != moved && clocks.ToUtc(old) != clocks.ToUtc(moved);

    /// <summary>Adapts the alarms of a rescheduled component to its new time, and lets them fire again.</summary>
    public void Follow(Component part, ICalendarDate? from, ICalendarDate? to)
    {
        Shift(part.Components, from, to);
        foreach (var alarm in part.Components)
        {
            if (Reminder.Of(alarm) is { } reminder && reminder.Follow(from, to, part.Name == "VTODO") is var followed && followed != reminder)
                edit.Replace(alarm.Find("TRIGGER")!, ReminderEdit.TextOf(followed));
        }

        if (IsMove(from, to))
            Rearm(part);
    }

    /// <summary>Adapts the alarms of a component to the times of another version of it.</summary>
    public void Follow(Component part, Component version)
    {
        Follow(part, TimeOf(part), TimeOf(version));
        if (part.Find("DUE") is not null && version.Find("DUE") is null && version.Find("DURATION") is null)
            RemoveWithDue(part, TimeOf(part), keepsStart: version.Find("DTSTART") is not null);
    }

    /// <summary>Moves absolute alarms as far as a time has moved. Between a day and a time of day, only whole days count.</summary>
    public void Shift(IEnumerable<Component> alarms, ICalendarDate? from, ICalendarDate? to)
    {
        if (from is not { } old || to is not { } moved || old == moved)
            return;
        foreach (var alarm in alarms.Where(alarm => Reminder.Of(alarm)?.At is not null))
        {
            var line = alarm.Find("TRIGGER")!;
            if (ICalendarDate.TryParse(line, out var at) && Shift(at, old, moved) is var shifted && shifted != at)
            {
                edit.Replace(line, DateLines.TextOf(shifted));
                RemoveAcknowledgement(edit, alarm);
            }
        }
    }

    /// <summary>Removes the record that alarms were dismissed or snoozed (RFC 9074, and Thunderbird's properties). It would silence them.</summary>
    public void Rearm(Component part)
    {
        part.Lines.FindAll(line => line.Name == "X-MOZ-LASTACK" || line.Name.StartsWith("X-MOZ-SNOOZE-TIME", StringComparison.Ordinal)).ForEach(edit.Remove);
        foreach (var alarm in part.Components)
        {
            if (Reminder.IsSnooze(alarm))
                edit.Remove(alarm);
            else if (Reminder.Of(alarm) is not null)
                RemoveAcknowledgement(edit, alarm);
        }
    }

    /// <summary>Removes the alarms that depend on the due time of a task (RFC 5545 section 3.8.6.3), and absolute ones that only repeat it.</summary>
    /// <param name="task">The task that loses its due time.</param>
    /// <param name="due">That time.</param>
    /// <param name="keepsStart">Whether the task still has a start from which alarms can count.</param>
    public void RemoveWithDue(Component task, ICalendarDate? due, bool keepsStart)
    {
        foreach (var alarm in task.Components)
        {
            if (Reminder.Of(alarm) is { } reminder && (reminder.At is { } at ? due is not null && !IsMove(at, due) : reminder.IsFromEnd || !keepsStart))
                edit.Remove(alarm);
        }
    }

    public static void RemoveAcknowledgement(BodyEdit edit, Component alarm) =>
        alarm.Lines.FindAll(line => line.Name is "ACKNOWLEDGED" or "X-MOZ-LASTACK").ForEach(edit.Remove);

    private ICalendarDate Shift(ICalendarDate at, ICalendarDate from, ICalendarDate to)
    {
        try
        {
            var distance = clocks.ToUtc(to) - clocks.ToUtc(clocks.InFormOf(from, to));
            return at with { Local = clocks.ToLocal(clocks.ToUtc(at) + distance, at) };
        }
        catch (ArgumentOutOfRangeException)
        {
            // A trigger near year 1 or 9999 cannot be shifted. It stands for "never", and stays unchanged.
            return at;
        }
    }
}
