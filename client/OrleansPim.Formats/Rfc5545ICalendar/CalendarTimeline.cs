namespace OrleansPim.Formats.Rfc5545ICalendar;

/// <summary>Computes the instances of one calendar object from its rules, extra dates, exceptions and overrides.</summary>
/// <param name="calendar">The object.</param>
/// <param name="floating">The clock for times without a zone.</param>
/// <param name="budget">Limits the work. An empty result is conclusive only if the budget is not exhausted.</param>
internal sealed class CalendarTimeline(CalendarObject calendar, ILocalClock floating, StepBudget budget)
{
    /// <summary>A margin that covers every UTC offset; the largest is 14 hours.</summary>
    private static readonly TimeSpan ClockSpread = TimeSpan.FromDays(1);

    /// <summary>A margin that exceeds a daylight saving shift.</summary>
    private static readonly TimeSpan LongestShift = TimeSpan.FromHours(3);

    /// <summary>The number of extra dates that can be scanned for one step of the budget.</summary>
    private const int DatesPerStep = 16;

    private readonly ClockSet _clocks = new(calendar.Root, floating, budget);
    private List<RecurrenceSeries>? _series;
    private HashSet<DateTime> _overridden = [];
    private List<FutureOverride> _future = [];
    private RecurrenceSeries? _master;

    /// <summary>Whether instances may be missing, because the budget ran out or a rule is unsupported.</summary>
    public bool IsIncomplete => budget.IsExhausted || IsForeign;

    /// <summary>Whether a rule uses an unsupported calendar.</summary>
    public bool IsForeign => Series().Exists(series => series.IsForeign);

    /// <summary>Converts a date of the object to UTC.</summary>
    public DateTime ToUtc(ICalendarDate date) => _clocks.ToUtc(date);

    /// <summary>Returns the instances that may overlap a range, and some outside it, including all overrides and non-recurring components.</summary>
    /// <param name="from">In UTC.</param>
    /// <param name="to">In UTC.</param>
    public IEnumerable<Occurrence> Between(DateTime from, DateTime to) => Series().SelectMany(series => InstancesOf(series, from, to));

    /// <summary>
    /// Returns the components with an instance that meets a condition. The search of a component stops at its first match, unless THISANDFUTURE overrides may
    /// take over later instances.
    /// </summary>
    /// <param name="from">In UTC.</param>
    /// <param name="to">In UTC.</param>
    /// <param name="condition">Whether an instance counts.</param>
    public HashSet<Component> ComponentsBetween(DateTime from, DateTime to, Func<Occurrence, bool> condition)
    {
        var series = Series();
        var most = _future.Count == 0 ? 1 : int.MaxValue;
        return new(
            series.SelectMany(one => InstancesOf(one, from, to).Where(condition).Take(most)).Select(instance => instance.Component),
            ReferenceEqualityComparer.Instance);
    }

    private List<RecurrenceSeries> Series()
    {
        if (_series is not null)
            return _series;

        // Copying one instance makes some programs write an override with a rule but no master. Such an override is treated as the whole event.
        var hasMaster = calendar.Instances.Any(component => component.Find("RECURRENCE-ID") is null);
        _series = [.. calendar.Instances.Select(component => new RecurrenceSeries(component, _clocks, hasMaster, budget))];
        _master = _series.Find(series => !series.IsOverride && series.Timing.IsRecurring);
        _overridden = _series.Where(series => series.IsOverride)
            .Select(series => ComponentTiming.Date(series.Component, "RECURRENCE-ID"))
            .OfType<ICalendarDate>()
            .Select(date => ToUtc(_master?.Timing.Anchor is { } start ? _clocks.InFormOf(date, start) : date))
            .ToHashSet();
        if (_master is { } recurring)
            _future = [.. _series.Select(series => FutureOverride.Find(series, recurring, _clocks)).OfType<FutureOverride>().OrderBy(future => future.FromUtc)];
        return _series;
    }

    private IEnumerable<Occurrence> InstancesOf(RecurrenceSeries series, DateTime from, DateTime to)
    {
        if (!budget.TrySpend(1))
            yield break;
        var timing = series.Timing;
        if (series.IsOverride || !timing.IsRecurring || timing.Anchor is not { } start)
        {
            yield return timing.At(timing.Anchor?.Local ?? default) with { IsRecurring = timing.IsRecurring && !series.IsOverride };
            yield break;
        }
        var reach = _future.Aggregate(TimeSpan.Zero, (most, future) => future.Reach > most ? future.Reach : most);
        foreach (var date in Dates(series, start, (Earlier(from, timing.Reach + reach), Later(to, ClockSpread + reach)), LocalOf(from, to, start, timing.Length, reach)))
        {
            var occurrence = timing.At(date);
            if (_overridden.Contains(occurrence.AnchorUtc!.Value) || series.Excludes(occurrence))
                continue;
            if (FindFuture(occurrence.AnchorUtc.Value) is not { } future)
                yield return occurrence;
            else if (TryMove(future, occurrence) is { } moved)
                yield return moved;
        }
    }

    /// <summary>Returns the instance that an override replaces, with its original start and duration.</summary>
    /// <returns><see langword="null"/> if the component is not an override, there is no recurring master, or the budget ran out.</returns>
    public Occurrence? OriginalOf(Component component)
    {
        Series();
        if (ComponentTiming.Date(component, "RECURRENCE-ID") is not { } original
            || _master is not { Timing: { Anchor: { } start } timing } series || !budget.TrySpend(1 + (series.ExtraDates.Count / DatesPerStep)))
        {
            return null;
        }
        try
        {
            original = _clocks.InFormOf(original, start);
            var local = original.HasFormOf(start) ? original.Local : _clocks.ToLocal(ToUtc(original), start);
            return timing.At(series.ExtraDates.FirstOrDefault(extra => extra.Local == local, new ExtraDate(local, null, TimeSpan.Zero)));
        }
        catch (ArgumentOutOfRangeException)
        {
            return null;
        }
    }

    /// <summary>Finds the last THISANDFUTURE override that applies to an instance, by binary search: there may be thousands of both.</summary>
    private FutureOverride? FindFuture(DateTime startUtc)
    {
        var (low, high) = (0, _future.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (_future[middle].FromUtc <= startUtc)
                low = middle + 1;
            else
                high = middle;
        }
        return low == 0 ? null : _future[low - 1];
    }

    /// <returns><see langword="null"/> if the result is outside the range of DateTime.</returns>
    private static Occurrence? TryMove(FutureOverride future, Occurrence occurrence)
    {
        try
        {
            return future.Move(occurrence);
        }
        catch (ArgumentOutOfRangeException)
        {
            return null;
        }
    }

    /// <summary>
    /// Returns the range of local start times of the instances that may overlap a UTC range. Its margin is only hours, because a secondly rule has 170,000
    /// instances in two days.
    /// </summary>
    private (DateTime Earliest, DateTime Latest) LocalOf(DateTime from, DateTime to, ICalendarDate start, TimeSpan length, TimeSpan reach)
    {
        var earliest = from - DateTime.MinValue < ClockSpread ? DateTime.MinValue : Earlier(_clocks.ToLocal(from, start), length + reach + LongestShift);
        return (earliest, DateTime.MaxValue - to < ClockSpread ? DateTime.MaxValue : Later(_clocks.ToLocal(to, start), reach + LongestShift));
    }

    private IEnumerable<ExtraDate> Dates(RecurrenceSeries series, ICalendarDate start, (DateTime Earliest, DateTime Latest) days, (DateTime Earliest, DateTime Latest) moments)
    {
        var (earliest, latest) = days;
        var seen = series.ExceptionRules
            .SelectMany(rule => TimesOf(rule, start, latest, new RecurrenceExpansion(rule, start.Local, budget).Chosen(earliest, latest)))
            .ToHashSet();
        foreach (var extra in series.ExtraDates)
        {
            if (!budget.TrySpend(1))
                yield break;
            if (extra.Local <= latest && Later(extra.Local, extra.Length) >= earliest && seen.Add(extra.Local))
                yield return extra;
        }
        foreach (var rule in series.Rules)
        {
            if (rule.IsForeign)
            {
                if (seen.Add(start.Local))
                    yield return new ExtraDate(start.Local, null, TimeSpan.Zero);
                continue;
            }

            var (first, last) = rule.Frequency < RecurrenceFrequency.Daily ? moments : days;
            foreach (var local in TimesOf(rule, start, last, new RecurrenceExpansion(rule, start.Local, budget).From(first, last)))
            {
                if (local >= first && seen.Add(local))
                    yield return new ExtraDate(local, null, TimeSpan.Zero);
            }
        }
        if (series.Rules.Count == 0 && seen.Add(start.Local))
            yield return new ExtraDate(start.Local, null, TimeSpan.Zero);
    }

    private IEnumerable<DateTime> TimesOf(RecurrenceRule rule, ICalendarDate start, DateTime latest, IEnumerable<DateTime> times) =>
        times.TakeWhile(local => local <= latest && !IsAfter(rule.Until, start with { Local = local }));

    /// <summary>Whether an instance begins after the <c>UNTIL</c> of its rule.</summary>
    public bool IsAfter(ICalendarDate? until, ICalendarDate instance) => until switch
    {
        null => false,
        { IsDate: true } => instance.Local.Date > until.Value.Local,
        { IsUtc: true } => ToUtc(instance) > until.Value.Local,
        _ => instance.Local > until.Value.Local,
    };

    private static DateTime Earlier(DateTime moment, TimeSpan by) => moment.Ticks <= by.Ticks ? DateTime.MinValue : moment - by;

    private static DateTime Later(DateTime moment, TimeSpan by) => DateTime.MaxValue - moment <= by ? DateTime.MaxValue : moment + by;
}

/// <summary>An override that applies to its own instance and all later ones (RFC 5545 sections 3.2.13 and 3.8.4.4, <c>RANGE=THISANDFUTURE</c>).</summary>
/// <param name="series">The override.</param>
/// <param name="fromUtc">The original start of its first instance, in UTC.</param>
/// <param name="fromLocal">The same time in the zone of the master component.</param>
internal sealed class FutureOverride(RecurrenceSeries series, DateTime fromUtc, DateTime fromLocal)
{
    public DateTime FromUtc => fromUtc;

    /// <summary>How far the override shifts or extends instances. A search range must be widened by this amount.</summary>
    public TimeSpan Reach => (series.Timing.Start!.Value.Local - fromLocal).Duration() + series.Timing.Reach;

    /// <summary>Reads an override.</summary>
    /// <returns><see langword="null"/> if it applies only to its own instance, or its dates are unusable.</returns>
    public static FutureOverride? Find(RecurrenceSeries series, RecurrenceSeries recurring, ClockSet clocks)
    {
        if (!series.IsOverride || series.Timing.Start is not { } moved || recurring.Timing.Start is not { } start || moved.IsDate != start.IsDate
            || series.Component.Find("RECURRENCE-ID") is not { } line || line.Parameter("RANGE")?.ToUpperInvariant() != "THISANDFUTURE"
            || !ICalendarDate.TryParse(line, out var from) || from.IsDate != start.IsDate)
        {
            return null;
        }
        var fromUtc = clocks.ToUtc(from);
        try
        {
            return new FutureOverride(series, fromUtc, clocks.ToLocal(fromUtc, start));
        }
        catch (ArgumentOutOfRangeException)
        {
            // The override is at the edge of the range of DateTime, so it is not applied to later instances.
            return null;
        }
    }

    /// <summary>Applies the override to a later instance, which is shifted by the same amount of local time as the override itself.</summary>
    public Occurrence Move(Occurrence instance) => series.Timing.At(series.Timing.Start!.Value.Local + (instance.Start!.Value.Local - fromLocal)) with
    {
        IsRecurring = true,
        Original = instance,
    };
}
