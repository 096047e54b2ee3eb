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
    /// <returns><paramref name="after"/> itself if no component was rescheduled, or if a body is not a calendar object.</returns>
    public static byte[] Mark(byte[] before, byte[] after, DateTime now)
    {
        if (CalendarObject.TryRead(before) is not { } old || CalendarObject.TryRead(after) is not { } edited)
            return after;

        // SEQUENCE is compared too, because an exception can move to the very times of another one that had a higher sequence.
        var known = old.Instances.Select(part => (ScheduleOf(part), SequenceOf(part))).ToHashSet();
        var changed = edited.Instances.Where(part => !known.Contains((ScheduleOf(part), SequenceOf(part)))).ToList();
        if (changed.Count == 0 || (changed is [var only] && IsAtItsOldTime(old, only)))
            return after;
        return Raise(after, changed, [.. old.Instances], now);
    }

    /// <summary>Renews <c>LAST-MODIFIED</c>, so that a change of one person's reminders gives everybody a new ETag with the new schedule tag.</summary>
    /// <remarks>An app fetches an event only for a new ETag. With the old schedule tag, its next upload would be refused.</remarks>
    public static byte[] Touch(byte[] body, DateTime now)
    {
        var (edit, part) = (new BodyEdit(body), CalendarObject.Read(body).Instances.First());
        edit.Set(part, "LAST-MODIFIED", StampAfter([part], now, "LAST-MODIFIED"));
        return edit.ToArray();
    }

    private static byte[] Raise(byte[] body, List<Component> parts, List<Component> known, DateTime now)
    {
        // An exception must not look older than its series.
        var sequence = Math.Min(known.Max(SequenceOf) + 1L, int.MaxValue).ToString(CultureInfo.InvariantCulture);
        var (edit, stamp) = (new BodyEdit(body), StampAfter(known, now));
        foreach (var part in parts)
        {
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
    private static string StampAfter(List<Component> parts, DateTime now, string name = "DTSTAMP")
    {
        var stamp = parts.Select(part => ComponentTiming.Date(part, name)?.Local).OfType<DateTime>()
            .Where(old => old < now.AddDays(1)).Select(old => old.AddSeconds(1)).Append(now).Max();
        return DateLines.TextOf(new ICalendarDate(stamp, IsDate: false, IsUtc: true, ZoneId: null));
    }
}
