namespace OrleansPim.Formats.Rfc5545ICalendar;

/// <summary>The recurrence rules, extra dates and exceptions of one component, parsed once for all queries.</summary>
/// <remarks>
/// Exceptions are kept in hash sets. With a linear search, 19,000 exceptions would cost 19,000 comparisons for each instance.
/// </remarks>
internal sealed class RecurrenceSeries
{
    /// <summary>The cost of parsing one date, in steps of the budget.</summary>
    private const int StepsPerDate = 4;

    private readonly HashSet<DateTime> _excludedDays = [];
    private readonly HashSet<DateTime> _excludedMoments = [];

    /// <param name="component">The component.</param>
    /// <param name="clocks">The clocks of its object.</param>
    /// <param name="hasMaster">Whether the object has a master component, which is one without RECURRENCE-ID.</param>
    /// <param name="budget">Limits the work of parsing.</param>
    public RecurrenceSeries(Component component, ClockSet clocks, bool hasMaster, StepBudget budget)
    {
        Component = component;
        Timing = new ComponentTiming(component, clocks);
        IsOverride = component.Find("RECURRENCE-ID") is not null && (hasMaster || !Timing.IsRecurring);
        if (IsOverride || !Timing.IsRecurring || Timing.Anchor is not { } start)
            return;
        Rules = ReadRules("RRULE");
        ExceptionRules = ReadRules("EXRULE");
        var extra = new ExtraDateReader(start, clocks, budget);
        ExtraDates = [.. DatesOf(component, "RDATE", budget).Select(date => extra.Read(date.Text, date.Zone)).OfType<ExtraDate>()];
        foreach (var (text, zone) in DatesOf(component, "EXDATE", budget))
        {
            if (!ICalendarDate.TryParse(text, zone, out var date))
                continue;
            if (date.IsDate || start.IsDate)
                _excludedDays.Add(date.IsDate ? date.Local : clocks.InFormOf(date, start).Local);
            else
                _excludedMoments.Add(clocks.ToUtc(date));
        }

        IReadOnlyList<RecurrenceRule> ReadRules(string name) =>
            [.. component.Lines.Where(line => line.Name == name).Select(line => ReadRule(line.Value)).OfType<RecurrenceRule>()];
    }

    public Component Component { get; }

    public ComponentTiming Timing { get; }

    /// <summary>Whether it takes the place of an instance of another component.</summary>
    public bool IsOverride { get; }

    /// <summary>Its rules, usually one.</summary>
    public IReadOnlyList<RecurrenceRule> Rules { get; } = [];

    /// <summary>Whether a rule uses an unsupported calendar, so that only its first instance is known.</summary>
    public bool IsForeign => Rules.Concat(ExceptionRules).Any(rule => rule.IsForeign);

    /// <summary>The rules of <c>EXRULE</c>, which take instances away. Older programs write them (RFC 2445 section 4.8.5.2).</summary>
    public IReadOnlyList<RecurrenceRule> ExceptionRules { get; } = [];

    /// <summary>The dates of <c>RDATE</c>.</summary>
    public IReadOnlyList<ExtraDate> ExtraDates { get; } = [];

    /// <summary>Whether an <c>EXDATE</c> excludes an instance. A date is compared by day, and a date-time by its UTC time.</summary>
    public bool Excludes(Occurrence occurrence) =>
        _excludedDays.Contains(occurrence.Anchor!.Value.Local.Date) || _excludedMoments.Contains(occurrence.AnchorUtc!.Value);

    private static RecurrenceRule? ReadRule(string text) => RecurrenceRule.TryParse(text, out var rule) ? rule : null;

    private static IEnumerable<(string Text, string? Zone)> DatesOf(Component component, string name, StepBudget budget)
    {
        foreach (var line in component.Lines.Where(line => line.Name == name))
        {
            var zone = line.Parameter("TZID");
            var rest = line.Value;
            for (var from = 0; from <= rest.Length;)
            {
                if (!budget.TrySpend(StepsPerDate))
                    yield break;
                var comma = rest.IndexOf(',', from);
                var end = comma < 0 ? rest.Length : comma;
                yield return (rest[from..end].Trim(), zone);
                from = end + 1;
            }
        }
    }
}

/// <summary>One date of <c>RDATE</c> (RFC 5545 section 3.8.5.2).</summary>
/// <param name="Local">Its start, in the component's time zone.</param>
/// <param name="End">The end of a period; <see langword="null"/> where the instance is as long as the others.</param>
/// <param name="Length">How long that period is; zero without one.</param>
internal readonly record struct ExtraDate(DateTime Local, ICalendarDate? End, TimeSpan Length);

/// <summary>
/// Parses <c>RDATE</c> values. Regardless of <c>DTSTART</c>, they may be UTC times, times in another zone, dates or periods (RFC 5545 sections 3.3.9 and
/// 3.8.5.2).
/// </summary>
/// <param name="start">The component's <c>DTSTART</c>.</param>
/// <param name="clocks">The clocks of its object.</param>
/// <param name="budget">Limits the work of time zone conversions.</param>
internal sealed class ExtraDateReader(ICalendarDate start, ClockSet clocks, StepBudget budget)
{
    /// <summary>The cost of a time zone conversion, in steps of the budget.</summary>
    private const int StepsPerConversion = 30;

    /// <summary>Reads one value.</summary>
    /// <returns><see langword="null"/> if the value is malformed or out of range, or the budget ran out.</returns>
    public ExtraDate? Read(string text, string? zone)
    {
        var slash = text.IndexOf('/', StringComparison.Ordinal);
        if (!ICalendarDate.TryParse(slash < 0 ? text : text[..slash], zone, out var date))
            return null;
        if ((slash > 0 || !date.HasFormOf(start)) && !budget.TrySpend(StepsPerConversion))
            return null;
        try
        {
            var local = LocalOf(date);
            return slash > 0 && EndOf(date, text[(slash + 1)..], zone) is { } end
                ? new ExtraDate(local, end, clocks.ToUtc(end) - clocks.ToUtc(date))
                : new ExtraDate(local, null, TimeSpan.Zero);
        }
        catch (ArgumentOutOfRangeException)
        {
            return null;
        }
    }

    private DateTime LocalOf(ICalendarDate date)
    {
        if (date.HasFormOf(start))
            return date.Local;
        if (start.IsDate)
            return date.Local.Date;
        return date.IsDate ? date.Local + start.Local.TimeOfDay : clocks.ToLocal(clocks.ToUtc(date), start);
    }

    /// <returns><see langword="null"/> if the end is invalid, or not after the start.</returns>
    private ICalendarDate? EndOf(ICalendarDate date, string text, string? zone)
    {
        if (date.IsDate || start.IsDate)
            return null;
        var utc = clocks.ToUtc(date);
        var end = ICalendarDuration.TryParse(text, out var days, out var time) ? ComponentTiming.After(date, utc, days, time, clocks)
            : ICalendarDate.TryParse(text, zone, out var written) ? written
            : date;
        return !end.IsDate && clocks.ToUtc(end) > utc ? end : null;
    }
}
