using System.Globalization;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Editing;

/// <summary>Applies the move of one instance to a whole series. The exceptions move too, because deleted instances would otherwise reappear.</summary>
/// <param name="series">The series.</param>
/// <param name="instance">The recurrence id (name) of the moved instance, if the series has it.</param>
/// <param name="from">The instance's old start, in the series' time zone.</param>
/// <param name="to">The instance's new start, whose time zone then applies to the whole series.</param>
internal sealed class SeriesMove(EventSeries series, DateTime? instance, DateTime from, ICalendarDate to)
{
    private const int MonthsOfYear = 12;

    private readonly ICalendarDate _anchor = series.Anchor!.Value;
    private readonly RecurrenceRule? _rule = series.Rule;

    /// <summary>By how many days the instance moves.</summary>
    public int Days => (to.Local.Date - from.Date).Days;

    /// <summary>After <see cref="ByWholeWeeks"/>: the day to which the instance was to move.</summary>
    public DateTime? TypedDay { get; private init; }

    /// <summary>Whether the series may gain or lose instances, because months differ in length.</summary>
    public bool ChangesDayOfMonth => Days != 0 && _rule?.Frequency > RecurrenceFrequency.Weekly;

    /// <summary>Whether the extra dates and the exceptions can follow, and remain distinct.</summary>
    public bool CanMoveExceptions
    {
        get
        {
            var names = series.Overrides.Select(series.NameOf).OfType<DateTime>().Union(series.ExtraNames).ToList();
            return names.DistinctBy(name => Move(_anchor with { Local = name })).Count() == names.Count
                && !series.Main.Lines.Exists(line => line.Name == "RDATE" && line.Value.Contains('/', StringComparison.Ordinal));
        }
    }

    /// <summary>Whether all instances of the rule can follow: not those of "the second Tuesday" to another day, for example.</summary>
    public bool CanMoveRule
    {
        get
        {
            if (_rule is null)
                return true;
            if (_rule.Seconds.Count + _rule.Minutes.Count + _rule.Hours.Count > 0)
                return false;
            if (_rule.Frequency < RecurrenceFrequency.Daily)
                return _rule.IsPlain && !to.IsDate;
            if (Days == 0)
                return true;
            if (_rule.IsForeign || _rule.YearDays.Count + _rule.Weeks.Count + _rule.Positions.Count > 0)
                return false;
            return ChangesDayOfMonth
                ? MonthlyDay.Of(_rule, _anchor.Local) == default(MonthlyDay) && _rule.Months.All(month => month == _anchor.Local.Month)
                    && Move(_anchor).Local.Day == RuleDay.AddDays(Days).Day
                : _rule.MonthDays.Count + _rule.Months.Count == 0;
        }
    }

    /// <summary>A day that the rule generates. The moved instance may be on another day, if it is an RDATE or was rescheduled individually.</summary>
    private DateTime RuleDay => (instance is { } name && !series.ExtraNames.Contains(name) ? name : _anchor.Local).Date;

    /// <summary>The same move to the new week and time, but not to the new weekday: for an edit that chooses the weekdays itself.</summary>
    public SeriesMove ByWholeWeeks()
    {
        var (typed, first) = (RuleDay.AddDays(Days), _rule?.WeekStart ?? DayOfWeek.Monday);
        var withinWeek = Weekdays.PositionOf(typed.DayOfWeek, first) - Weekdays.PositionOf(RuleDay.DayOfWeek, first);
        return new(series, instance, from, to with { Local = to.Local.AddDays(-withinWeek) }) { TypedDay = typed };
    }

    /// <summary>Returns the date of an instance after the move.</summary>
    public ICalendarDate Move(ICalendarDate date)
    {
        var local = series.NameOf(date);
        var day = local.Date.AddDays(Days);
        if (ChangesDayOfMonth && (local == _anchor.Local || !series.ExtraNames.Contains(local)))
        {
            var target = RuleDay.AddDays(Days);
            var month = local.Date.AddMonths(((target.Year - RuleDay.Year) * MonthsOfYear) + target.Month - RuleDay.Month);
            day = month.AddDays(Math.Min(target.Day, DateTime.DaysInMonth(month.Year, month.Month)) - month.Day);
        }

        return to with { Local = to.IsDate ? day : day + local.TimeOfDay + (to.Local.TimeOfDay - from.TimeOfDay) };
    }

    /// <summary>Moves the values of EXDATE, RDATE and RECURRENCE-ID.</summary>
    public void MoveExceptions(DateLines dates)
    {
        var lines = series.Main.Lines.Where(line => line.Name is "EXDATE" or "RDATE").Concat(series.Overrides.SelectMany(one => one.Lines.Where(line => line.Name == "RECURRENCE-ID")));
        foreach (var line in lines)
        {
            var moved = new List<ICalendarDate>();
            foreach (var text in TextList.Entries(line.Value))
            {
                if (ICalendarDate.TryParse(text, line.Parameter("TZID"), out var date))
                    moved.Add(Move(date));
            }

            if (moved.Count > 0)
                dates.Replace(line, moved);
        }
    }

    /// <summary>Rewrites a rule to select the days of the moved instances.</summary>
    public string MoveDays(string rule)
    {
        if (_rule is null || Days == 0)
            return rule;
        var start = Move(_anchor).Local;
        if (_rule.Days.Count > 0)
            rule = RuleText.With(rule, "BYDAY", string.Join(',', _rule.Days.Select(day => Move(day.Day))));

        // Shifts the week's start too, so that days of the same week stay together. That matters if INTERVAL skips weeks.
        if (_rule.Interval > 1 && _rule.Days.Any(day => day.Day != _anchor.Local.DayOfWeek))
            rule = RuleText.With(rule, "WKST", Move(_rule.WeekStart));
        if (_rule.MonthDays.Count > 0)
            rule = RuleText.With(rule, "BYMONTHDAY", start.Day.ToString(CultureInfo.InvariantCulture));
        return _rule.Months.Count > 0 ? RuleText.With(rule, "BYMONTH", start.Month.ToString(CultureInfo.InvariantCulture)) : rule;
    }

    /// <summary>Returns the series' end date after the move, so that it still includes the last instance.</summary>
    public DateOnly Move(DateOnly last)
    {
        if (last.Year == DateOnly.MaxValue.Year)
            return last;
        if (!ChangesDayOfMonth)
            return last.AddDays(Days);
        var (end, budget) = (last.ToDateTime(TimeOnly.MaxValue), new StepBudget(StepBudget.ForObject));
        var final = new RecurrenceExpansion(_rule!, _anchor.Local, budget).From(_anchor.Local, end).TakeWhile(local => local <= end).LastOrDefault(end);
        return budget.IsExhausted ? last.AddDays(Days) : DateOnly.FromDateTime(Move(_anchor with { Local = final }).Local);
    }

    private string Move(DayOfWeek day) => RuleText.Of(Weekdays.Shift(day, Days));
}
