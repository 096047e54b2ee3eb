using System.Globalization;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Editing;

/// <summary>Marks a rescheduled event or task as newer, or other calendars keep its old time (RFC 5545 sections 3.8.7.2 to 3.8.7.4).</summary>
internal static class Revision
{
    private static readonly string[] Schedule = ["DTSTART", "DTEND", "DUE", "DURATION", "RRULE", "RDATE", "EXRULE", "EXDATE", "RECURRENCE-ID"];

    /// <summary>Raises <c>SEQUENCE</c> and renews <c>DTSTAMP</c> and <c>LAST-MODIFIED</c> in each component that has a new time or rule.</summary>
    /// <param name="before">The stored body.</param>
    /// <param name="after">The edited body.</param>
    /// <param name="now">In UTC.</param>
    /// <returns><paramref name="after"/> itself if no component has, or if a body is no calendar object.</returns>
    public static byte[] Mark(byte[] before, byte[] after, DateTime now)
    {
        if (CalendarObject.TryRead(before) is not { } old || CalendarObject.TryRead(after) is not { } edited)
            return after;
        var known = old.Instances.Select(ScheduleOf).ToHashSet();
        var changed = edited.Instances.Where(part => !known.Contains(ScheduleOf(part))).ToList();
        if (changed.Count == 0 || (changed is [var only] && IsAtItsOldTime(old, only)))
            return after;

        // An exception must not look older than its series.
        var sequence = Math.Min(old.Instances.Max(SequenceOf) + 1L, int.MaxValue).ToString(CultureInfo.InvariantCulture);
        var edit = new BodyEdit(after);
        foreach (var part in changed)
        {
            var stamp = StampOf(part, now);
            edit.Set(part, "SEQUENCE", sequence);
            edit.Set(part, "DTSTAMP", stamp);
            if (part.Find("LAST-MODIFIED") is not null)
                edit.Set(part, "LAST-MODIFIED", stamp);
        }

        return edit.ToArray();
    }

    private static string ScheduleOf(Component part) => string.Join('\n', part.Lines.Where(line => Schedule.Contains(line.Name))
        .Select(line => $"{line.Name};{line.Parameter("TZID")}:{line.Value}").Order(StringComparer.Ordinal));

    /// <summary>Whether a component is a new exception that differs from its instance only in other fields.</summary>
    private static bool IsAtItsOldTime(CalendarObject old, Component part)
    {
        var series = new EventSeries(old, DatabaseClock.Utc, new StepBudget(StepBudget.ForObject));
        var own = series.InstanceOf(part);
        return series.NameOf(part) is { } name && series.Find(name) is { } instance && series.NameOf(instance.Component) != name
            && (instance.Start, instance.End) == (own.Start, own.End);
    }

    private static int SequenceOf(Component part) =>
        int.TryParse(part.Find("SEQUENCE")?.Value, NumberStyles.Integer, CultureInfo.InvariantCulture, out var sequence) ? Math.Max(sequence, 0) : 0;

    // The stamp advances even within one second, or after a phone whose clock is somewhat ahead.
    private static string StampOf(Component part, DateTime now)
    {
        var isAhead = ComponentTiming.Date(part, "DTSTAMP") is { } old && old.Local > now.AddSeconds(-1) && old.Local < now.AddDays(1);
        var stamp = isAhead ? ComponentTiming.Date(part, "DTSTAMP")!.Value.Local.AddSeconds(1) : now;
        return DateLines.TextOf(new ICalendarDate(stamp, IsDate: false, IsUtc: true, ZoneId: null));
    }
}
