using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Gateway.Dav.Rfc4791CalDav;

/// <summary>Evaluates a query's time conditions against one calendar object.</summary>
/// <param name="calendar">The object.</param>
/// <param name="floating">The clock for times without a zone.</param>
/// <param name="budget">Limits the work for this object.</param>
internal sealed class CalendarView(CalendarObject calendar, ILocalClock floating, StepBudget budget)
{
    /// <summary>The maximum number of repetitions of an alarm that are evaluated.</summary>
    private const int MaximumRepeats = 100;

    /// <summary>The longest interval between repetitions, which keeps their sum from overflowing. An alarm with a longer one counts as firing once.</summary>
    private static readonly TimeSpan MaximumPause = TimeSpan.FromDays(10_000);

    private readonly CalendarTimeline _timeline = new(calendar, floating, budget);
    private readonly Dictionary<TimeRange, HashSet<Component>> _touched = [];

    public Component Root => calendar.Root;

    /// <summary>Limits the work for this object.</summary>
    public StepBudget Budget => budget;

    /// <summary>Whether an instance of a component overlaps a range. Also true if the instances could not all be computed.</summary>
    public bool Touches(Component component, TimeRange range)
    {
        // Computed once for all components. Otherwise an object with thousands of overrides would be expanded again for each of them.
        if (!_touched.TryGetValue(range, out var touched))
        {
            touched = _timeline.ComponentsBetween(range.Start, range.End, occurrence => range.Touches(occurrence, _timeline.ToUtc));
            _touched.Add(range, touched);
        }
        return touched.Contains(component) || _timeline.IsIncomplete;
    }

    /// <summary>Whether an alarm of a component goes off within a range.</summary>
    public bool Rings(Component component, Component alarm, TimeRange range)
    {
        if (alarm.Find("TRIGGER") is not { } trigger)
            return false;
        var repeats = Repeats(alarm);
        if (ICalendarDate.TryParse(trigger.Value.Trim(), null, out var moment))
            return repeats.Any(later => range.Contains(Shift(_timeline.ToUtc(moment), later)));
        if (!ICalendarDuration.TryParse(trigger.Value, out var offset))
            return false;
        var isRelatedToEnd = trigger.Parameter("RELATED")?.Equals("END", StringComparison.OrdinalIgnoreCase) ?? false;
        foreach (var occurrence in _timeline.Between(Shift(range.Start, -offset - repeats[^1]), Shift(range.End, -offset)))
        {
            var anchor = isRelatedToEnd ? occurrence.EndUtc ?? occurrence.StartUtc : occurrence.StartUtc ?? occurrence.EndUtc;
            if (ReferenceEquals(occurrence.Component, component) && anchor is { } time
                && budget.TrySpend(repeats.Count) && repeats.Any(later => range.Contains(Shift(Shift(time, offset), later))))
            {
                return true;
            }
        }
        return _timeline.IsIncomplete;
    }

    /// <summary>Returns the value of a date property in UTC; <see langword="null"/> if the value is not a date.</summary>
    public DateTime? TimeOf(ContentLine line) => ICalendarDate.TryParse(line, out var date) ? _timeline.ToUtc(date) : null;

    /// <summary>Returns the offsets of an alarm's firings from the first one, starting with zero.</summary>
    private static List<TimeSpan> Repeats(Component alarm)
    {
        if (alarm.Find("REPEAT") is not { } line || !int.TryParse(line.Value, out var count)
            || alarm.Find("DURATION") is not { } pause || !ICalendarDuration.TryParse(pause.Value, out var every)
            || every < TimeSpan.Zero || every > MaximumPause)
        {
            return [TimeSpan.Zero];
        }
        return [.. Enumerable.Range(0, 1 + Math.Clamp(count, 0, MaximumRepeats)).Select(repeat => every * repeat)];
    }

    private static DateTime Shift(DateTime moment, TimeSpan by)
    {
        var ticks = Int128.Clamp(moment.Ticks + (Int128)by.Ticks, 0, DateTime.MaxValue.Ticks);
        return moment == DateTime.MaxValue || moment == DateTime.MinValue ? moment : new DateTime((long)ticks);
    }
}
