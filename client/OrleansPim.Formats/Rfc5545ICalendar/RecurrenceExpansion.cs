namespace OrleansPim.Formats.Rfc5545ICalendar;

/// <summary>Enumerates the instances of a rule in local time, under a step budget.</summary>
/// <remarks>
/// Source: RFC 5545 section 3.3.10. Periods before the requested range are skipped arithmetically. With <c>COUNT</c>, that is possible only if each period has
/// exactly one instance. <c>FREQ=SECONDLY;COUNT=1000000000</c> is therefore cheap, and the budget stops other expensive rules. Ical.Net cannot be limited in
/// this way: it takes half a minute within a single call to reach the tenth year of a secondly rule.
/// </remarks>
/// <param name="rule">The rule.</param>
/// <param name="start">The first instance, which is included even if it does not match the rule.</param>
/// <param name="budget">Limits the work.</param>
internal sealed class RecurrenceExpansion(RecurrenceRule rule, DateTime start, StepBudget budget)
{
    private readonly RecurrenceDayFilter _days = new(rule, start);
    private readonly RecurrenceTimes _times = new(rule, start);

    /// <summary>The instances in order.</summary>
    /// <param name="earliest">Instances before this time may be omitted.</param>
    /// <param name="latest">The end of the search. Without it, a rule that never matches, such as 30 February, would be searched up to the year 9999.</param>
    /// <remarks>Stops at <c>COUNT</c>, the year 9999 or the end of the budget. The caller applies <c>UNTIL</c>, which needs the time zone.</remarks>
    public IEnumerable<DateTime> From(DateTime earliest, DateTime? latest = null)
    {
        yield return start;
        long left = (rule.Count ?? long.MaxValue) - 1;
        var first = rule.Count is null || rule.IsPlain ? PeriodBefore(earliest) : 0;
        if (rule.IsPlain && rule.Count is not null)
            left -= Math.Max(0, first - 1);
        foreach (var instance in Periods(first, latest ?? DateTime.MaxValue))
        {
            if (instance <= start)
                continue;
            if (left-- <= 0)
                yield break;
            yield return instance;
        }
    }

    /// <summary>Returns the instances, but includes the start only if it matches the rule.</summary>
    /// <inheritdoc cref="From"/>
    public IEnumerable<DateTime> Chosen(DateTime earliest, DateTime? latest = null) =>
        From(earliest, latest).Skip(Periods(0, start).FirstOrDefault(instance => instance >= start) == start ? 0 : 1);

    private IEnumerable<DateTime> Periods(long first, DateTime latest) => rule.Frequency < RecurrenceFrequency.Daily ? Moments(first) : DayPeriods(first, latest);

    private IEnumerable<DateTime> DayPeriods(long first, DateTime latest)
    {
        for (var period = first; budget.TrySpend(1) && PeriodDays(period) is { } range && range.First <= latest; period++)
        {
            var instances = InstancesIn(range.First, range.Days);
            foreach (var instance in rule.Positions.Count == 0 ? instances : Positioned(instances))
                yield return instance;
        }
    }

    private IEnumerable<DateTime> InstancesIn(DateTime first, int days)
    {
        // An instance that SKIP=FORWARD moves into the next month belongs to its original period, not to the next one.
        var more = rule.Skip == RecurrenceSkip.Forward && first.AddDays(days - 1) < DateTime.MaxValue.Date ? 1 : 0;
        for (var offset = 0; offset < days + more && budget.TrySpend(1); offset++)
        {
            var day = first.AddDays(offset);
            if (!(offset < days && _days.Accepts(day)) && !((offset > 0 || more == 0) && _days.StandsIn(day)))
                continue;
            foreach (var time in _times.OfDay())
            {
                if (!budget.TrySpend(1))
                    yield break;
                yield return day + time;
            }
        }
    }

    /// <summary>Chooses by <c>BYSETPOS</c> from all instances of one period.</summary>
    private List<DateTime> Positioned(IEnumerable<DateTime> instances)
    {
        var all = instances.ToList();
        return
        [
            .. rule.Positions
                .Select(position => position > 0 ? position - 1 : all.Count + position)
                .Where(index => index >= 0 && index < all.Count)
                .Distinct()
                .Order()
                .Select(index => all[index]),
        ];
    }

    /// <summary>Enumerates an hourly, minutely or secondly rule, and skips the days, hours and minutes that do not match.</summary>
    private IEnumerable<DateTime> Moments(long first)
    {
        var step = Unit.Ticks * rule.Interval;
        for (var period = first; budget.TrySpend(1);)
        {
            if (period > (DateTime.MaxValue.Ticks - start.Ticks) / step)
                yield break;
            var moment = start.AddTicks(period * step);
            if (NextCandidate(moment) is { } next)
            {
                period += Math.Max(1, (next.Ticks - moment.Ticks + step - 1) / step);
                continue;
            }
            var instances = _times.Within(moment, rule.Frequency);
            foreach (var instance in rule.Positions.Count == 0 ? instances : Positioned(instances))
            {
                if (!budget.TrySpend(1))
                    yield break;
                yield return instance;
            }
            period++;
        }
    }

    /// <returns>The next time that could match; <see langword="null"/> if this moment's day, hour and minute match.</returns>
    private DateTime? NextCandidate(DateTime moment)
    {
        if (moment.Date == DateTime.MaxValue.Date)
            return null;
        if (!_days.Accepts(moment.Date))
            return moment.Date.AddDays(1);
        if (!RecurrenceTimes.Has(rule.Hours, moment.Hour))
            return moment.Date.AddHours(moment.Hour + 1);
        return rule.Frequency < RecurrenceFrequency.Hourly && !RecurrenceTimes.Has(rule.Minutes, moment.Minute)
            ? moment.Date.AddMinutes((moment.Hour * 60) + moment.Minute + 1)
            : null;
    }

    private TimeSpan Unit => rule.Frequency switch
    {
        RecurrenceFrequency.Secondly => TimeSpan.FromSeconds(1),
        RecurrenceFrequency.Minutely => TimeSpan.FromMinutes(1),
        RecurrenceFrequency.Hourly => TimeSpan.FromHours(1),
        RecurrenceFrequency.Daily => TimeSpan.FromDays(1),
        _ => TimeSpan.FromDays(7),
    };

    /// <summary>Returns the index of a period that begins before a moment, with a margin of one period.</summary>
    private long PeriodBefore(DateTime moment)
    {
        if (moment <= start)
            return 0;
        var periods = rule.Frequency switch
        {
            RecurrenceFrequency.Yearly => moment.Year - start.Year,
            RecurrenceFrequency.Monthly => ((moment.Year - start.Year) * 12) + moment.Month - start.Month,
            _ => (moment - start).Ticks / Unit.Ticks,
        };
        return Math.Max(0, (periods / rule.Interval) - 1);
    }

    /// <returns>The days of a period; <see langword="null"/> outside the range of DateTime.</returns>
    private (DateTime First, int Days)? PeriodDays(long period)
    {
        var count = period * rule.Interval;
        switch (rule.Frequency)
        {
            case RecurrenceFrequency.Yearly:
                var year = start.Year + count;
                return year > DateTime.MaxValue.Year ? null : (new DateTime((int)year, 1, 1), DateTime.IsLeapYear((int)year) ? 366 : 365);
            case RecurrenceFrequency.Monthly:
                var months = (start.Year * 12L) + start.Month - 1 + count;
                return months / 12 > DateTime.MaxValue.Year
                    ? null
                    : (new DateTime((int)(months / 12), (int)(months % 12) + 1, 1), DateTime.DaysInMonth((int)(months / 12), (int)(months % 12) + 1));
            default:
                var isWeekly = rule.Frequency == RecurrenceFrequency.Weekly;
                var first = isWeekly ? -(((int)start.DayOfWeek - (int)rule.WeekStart + 7) % 7) : 0;
                var days = first + (count * (isWeekly ? 7 : 1));
                var length = isWeekly ? 7 : 1;
                return days + length > (DateTime.MaxValue.Date - start.Date).Days || start.Date.Ticks < TimeSpan.TicksPerDay * 7
                    ? null
                    : (start.Date.AddDays(days), length);
        }
    }
}

/// <summary>The times of day that a rule selects. A missing hour, minute or second is taken from the start.</summary>
internal sealed class RecurrenceTimes(RecurrenceRule rule, DateTime start)
{
    private readonly IReadOnlyList<int> _hours = rule.Hours.Count > 0 ? rule.Hours : [start.Hour];
    private readonly IReadOnlyList<int> _minutes = rule.Minutes.Count > 0 ? rule.Minutes : [start.Minute];
    private readonly IReadOnlyList<int> _seconds = rule.Seconds.Count > 0 ? rule.Seconds : [start.Second];

    /// <summary>Whether a <c>BY</c> part allows a value. An absent part allows all values.</summary>
    public static bool Has(IReadOnlyList<int> chosen, int value) => chosen.Count == 0 || chosen.Contains(value);

    /// <summary>Returns the times of each day, for a daily or less frequent rule.</summary>
    public IEnumerable<TimeSpan> OfDay()
    {
        foreach (var hour in _hours)
        {
            foreach (var minute in _minutes)
            {
                foreach (var second in _seconds)
                    yield return new TimeSpan(hour, minute, Math.Min(second, 59));
            }
        }
    }

    /// <summary>Returns the times in the period that contains a moment, for an hourly or more frequent rule.</summary>
    public IEnumerable<DateTime> Within(DateTime moment, RecurrenceFrequency frequency)
    {
        if (frequency == RecurrenceFrequency.Secondly)
        {
            if (Has(rule.Seconds, moment.Second))
                yield return moment;
            yield break;
        }
        var hour = moment.Date.AddHours(moment.Hour);
        foreach (var minute in frequency == RecurrenceFrequency.Hourly ? _minutes : [moment.Minute])
        {
            foreach (var second in _seconds)
                yield return hour.AddMinutes(minute).AddSeconds(Math.Min(second, 59));
        }
    }
}
