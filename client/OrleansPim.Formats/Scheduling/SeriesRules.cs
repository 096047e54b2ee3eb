using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Scheduling;

/// <summary>The rules and extra dates of a master, in a form that does not depend on how a client writes them. Not thread-safe.</summary>
internal sealed class SeriesRules
{
    private readonly ScheduledEvent _event;
    private readonly ICalendarDate _start;
    private readonly string _pattern = string.Empty;
    private readonly List<(long? Count, DateTime? Until)> _limits = [];
    private readonly HashSet<(DateTime Key, string Period)> _extra = [];
    private (SeriesRules Earlier, bool Adds)? _compared;

    public SeriesRules(ScheduledEvent scheduled)
    {
        _event = scheduled;
        if (scheduled.Master is not { Timing.Start: { } start } master)
            return;
        _start = start;
        var rules = master.Component.Lines.Where(line => line.Name is "RRULE" or "EXRULE")
            .Select(line => RecurrenceRule.TryParse(line.Value, out var rule) ? (Text: $"{line.Name} {PatternOf(rule)}", Rule: rule) : default)
            .Where(rule => rule.Text is not null).OrderBy(rule => rule.Text, StringComparer.Ordinal).ToList();
        _pattern = rules.Count == 0 ? string.Empty : $"{string.Join('\n', rules.Select(rule => rule.Text))}\n{OffsetsInFirstYear()}";
        _limits = [.. rules.Select(rule => (rule.Rule.Count, UntilOf(rule.Rule)))];
        OnlyRule = rules is [var only] ? only.Rule : null;
        _extra = [.. scheduled.DatesOf("RDATE").Where(date => date.Key != master.Meaning.Time.Start || date.Period.Length > 0)];
    }

    public bool HasRule => _limits.Count > 0;

    /// <summary>The rule, if there is exactly one.</summary>
    public RecurrenceRule? OnlyRule { get; }

    /// <summary>The latest local time at which <see cref="OnlyRule"/> may have an instance, if it has an <c>UNTIL</c>.</summary>
    public DateTime? Until => _limits is [var only] ? only.Until : null;

    /// <summary>A text that is the same for the same rules and extra dates.</summary>
    public string Text => string.Join(
        '\n', [_pattern, .. _limits.Select(limit => $"{limit.Count}/{limit.Until?.Ticks}"), .. _extra.Select(date => $"{date.Key.Ticks}").Order()]);

    public bool IsSameAs(SeriesRules other) => _pattern == other._pattern && _limits.SequenceEqual(other._limits) && _extra.SetEquals(other._extra);

    /// <summary>Whether there may be instances that earlier rules with the same start did not have. A series that only ends sooner has none.</summary>
    public bool AddsTo(SeriesRules earlier)
    {
        if (_compared?.Earlier != earlier)
            _compared = (earlier, !_extra.IsSubsetOf(earlier._extra) || RuleAddsTo(earlier));
        return _compared.Value.Adds;
    }

    /// <summary>The same for the rules alone, without the extra dates.</summary>
    public bool RuleAddsTo(SeriesRules earlier) => HasRule && (_pattern != earlier._pattern || (!_limits.SequenceEqual(earlier._limits)
        && (OnlyRule is null || earlier.OnlyRule is null || FindLast(OnlyRule) > earlier.FindLast(earlier.OnlyRule))));

    private DateTime FindLast(RecurrenceRule rule)
    {
        if (rule.Count is null)
            return UntilOf(rule) ?? DateTime.MaxValue;
        var budget = new StepBudget(StepBudget.ForObject);
        var last = new RecurrenceExpansion(rule, _start.Local, budget).From(_start.Local, DateTime.MaxValue).LastOrDefault();
        return budget.IsExhausted ? DateTime.MaxValue.AddTicks(-1) : last;
    }

    /// <summary>The latest local time at which the rule may have an instance. Clients write the same last day with different times.</summary>
    private DateTime? UntilOf(RecurrenceRule rule)
    {
        if (rule.Until is not { Local.Year: > 1 and < 9999 } until)
            return rule.Until?.Local is { Year: 1 } first ? first : null;
        var local = until.IsDate ? until.Local.AddDays(1).AddSeconds(-1) : until.IsUtc ? _event.Clocks.ToLocal(until.Local, _start) : until.Local;
        var isDaily = rule.Frequency >= RecurrenceFrequency.Daily && rule.Hours.Count + rule.Minutes.Count + rule.Seconds.Count == 0;
        return isDaily ? (local - _start.Local.TimeOfDay).Date + _start.Local.TimeOfDay : local;
    }

    /// <summary>The zone's UTC offset in each week of the first year. Two zones give a series the same times only if they agree in every season.</summary>
    private string OffsetsInFirstYear() => _start.Local.Year is 1 or >= 9998 ? string.Empty : string.Join(',', Enumerable.Range(0, 53)
        .Select(week => _start with { Local = _start.Local.AddDays(7 * week) }).Select(date => (date.Local - _event.Clocks.ToUtc(date)).Ticks));

    /// <summary>A rule without its end, and with the parts written out that the start implies (RFC 5545 section 3.3.10).</summary>
    private string PatternOf(RecurrenceRule rule)
    {
        var start = _start.Local;
        rule = rule.ChoosesDays ? rule : rule.Frequency switch
        {
            RecurrenceFrequency.Weekly => rule with { Days = [new(start.DayOfWeek, 0)] },
            RecurrenceFrequency.Monthly => rule with { MonthDays = [start.Day] },
            RecurrenceFrequency.Yearly => rule with { MonthDays = [start.Day], Months = rule.Months.Count > 0 ? rule.Months : [start.Month] },
            _ => rule,
        };
        var usesWeekStart = rule.Weeks.Count > 0 || rule is { Frequency: RecurrenceFrequency.Weekly, Interval: > 1, Days.Count: > 1 };
        IReadOnlyList<int>[] lists = [rule.Seconds, rule.Minutes, rule.Hours, rule.MonthDays, rule.YearDays, rule.Weeks, rule.Months, rule.Positions];
        var days = string.Join(',', rule.Days.Select(day => (day.Ordinal * 7) + (int)day.Day).Distinct().Order());
        return $"{rule.Frequency} {rule.Interval} {rule.Skip} {rule.IsForeign} {(usesWeekStart ? rule.WeekStart : null)} {days} "
            + string.Join(' ', lists.Select(list => string.Join(',', list)));
    }
}
