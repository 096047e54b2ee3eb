using System.Globalization;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Editing;

/// <summary>Splits a series at one instance into two events: the earlier instances, and that instance with the following ones.</summary>
/// <remarks>
/// Together the two events have exactly the instances of the series. <c>RANGE=THISANDFUTURE</c> could say the same in one event, but many calendar programs
/// ignore it. Not thread-safe.
/// </remarks>
internal sealed class SeriesSplit
{
    private readonly ReadOnlyMemory<byte> _body;
    private readonly EventSeries _series;
    private readonly ICalendarDate _start;
    private readonly DateTime _at;
    private readonly RecurrenceRule? _rule;

    // The first instance of the rule at or after the split; null if the rule ends earlier.
    private DateTime? _next;

    // How many instances a rule with COUNT has before the split. Deleted instances count too.
    private long _passed;

    private SeriesSplit(ReadOnlyMemory<byte> body, EventSeries series, ICalendarDate start, DateTime at) =>
        (_body, _series, _start, _at, _rule) = (body, series, start, at, series.Rule);

    private ContentLine? RuleLine => _series.Main.Find("RRULE");

    /// <param name="body">The event.</param>
    /// <param name="floating">The time zone for floating times, which have none of their own.</param>
    /// <param name="name">The RECURRENCE-ID of the instance with which the second event begins.</param>
    /// <returns><see langword="null"/> if there is no such instance or no earlier one, or if another start would change the meaning of the rules.</returns>
    /// <exception cref="ContentFormatException">The body is malformed.</exception>
    public static SeriesSplit? Find(ReadOnlyMemory<byte> body, ILocalClock floating, DateTime name) => Find(body, CalendarObject.Read(body), floating, name);

    /// <summary>The same for a body that is parsed already.</summary>
    public static SeriesSplit? Find(ReadOnlyMemory<byte> body, CalendarObject calendar, ILocalClock floating, DateTime name)
    {
        var series = new EventSeries(calendar, floating);
        var main = series.Main;
        if (series.Anchor is not { } start || name <= start.Local || series.NameOf(main) is not null || series.HasSeveralRules)
            return null;
        if (series.Overrides.Any(one => one.Find("RECURRENCE-ID")!.Parameter("RANGE") is not null && series.NameOf(one) < name))
            return null;
        var hasEarlier = series.Between(DateTime.MinValue, series.Clocks.ToUtc(start with { Local = name })).Any(instance => series.NameOf(instance) < name);
        var split = new SeriesSplit(body, series, start, name);
        return hasEarlier && series.Find(name) is not null && split.TryFollowRule() ? split : null;
    }

    /// <summary>How many instances the rule has before the split, with deleted ones.</summary>
    /// <returns><see langword="null"/> if the rule ends before the split, or they are too many to count.</returns>
    public int? CountEarlier()
    {
        if (_rule is null)
            return 0;
        var budget = new StepBudget(StepBudget.ForObject);
        var count = new RecurrenceExpansion(_rule, _start.Local, budget).From(_start.Local).TakeWhile(local => local < _at).Count();
        return _next is null || budget.IsExhausted ? null : count;
    }

    /// <summary>The event with only the instances before the split.</summary>
    public byte[] WriteEarlier()
    {
        var edit = new BodyEdit(_body);
        if (_next is { } next)
            edit.Replace(RuleLine!, _rule!.Count is null ? RuleText.With(RuleLine!.Value, "UNTIL", DateLines.TextOf(LimitBefore(next))) : WithCount(_passed));
        KeepInstances(edit, name => name < _at, _start, hasRule: _rule is not null);
        return edit.ToArray();
    }

    /// <summary>A new event with the instances from the split on.</summary>
    public byte[] WriteFollowing(string uid)
    {
        var (edit, main) = (new BodyEdit(_body), _series.Main);
        var first = new ComponentTiming(main, _series.Clocks).At(_next ?? _at);
        new DateLines(_series, edit).Advance(main, first);
        StatusOrigin.SetForCopy(edit, main, _series.Calendar.Uid);
        if (_next is null && RuleLine is { } ended)
            edit.Remove(ended);
        else if (_rule?.Count is { } count)
            edit.Replace(RuleLine!, WithCount(count - _passed));
        foreach (var line in KeepInstances(edit, name => name >= _at, first.Start!.Value, hasRule: _next is not null).SelectMany(kept => kept.Lines))
        {
            if (line.Name == "UID")
                edit.Replace(line, uid);
        }

        return edit.ToArray();
    }

    /// <returns><see langword="false"/> if it is not known where the rule continues.</returns>
    private bool TryFollowRule()
    {
        if (_rule is null)
            return true;

        // With SKIP, an instance can be on another day of the month than the rule means, and would be the wrong start.
        if (_rule.IsForeign || _rule.Skip != RecurrenceSkip.Omit)
            return false;
        var budget = new StepBudget(StepBudget.ForObject);
        foreach (var local in new RecurrenceExpansion(_rule, _start.Local, budget).From(_rule.Count is null ? _at : _start.Local))
        {
            if (local >= _at)
            {
                _next = _series.IsAfter(_rule.Until, _start with { Local = local }) ? null : local;
                break;
            }

            _passed++;
        }

        return !budget.IsExhausted;
    }

    private string WithCount(long count) => RuleText.With(RuleLine!.Value, "COUNT", count.ToString(CultureInfo.InvariantCulture));

    /// <summary>The <c>UNTIL</c> that ends the rule before an instance: the end of the day before, unless a day can have several instances.</summary>
    private ICalendarDate LimitBefore(DateTime next)
    {
        var isByDay = _rule!.Frequency >= RecurrenceFrequency.Daily && _rule.Hours.Count + _rule.Minutes.Count + _rule.Seconds.Count == 0;
        return DateLines.UntilOf(_series, _start with { Local = _start.IsDate ? next.AddDays(-1) : (isByDay ? next.Date : next).AddSeconds(-1) });
    }

    /// <summary>Removes the extra dates, exclusions and overrides of the other part.</summary>
    /// <returns>The components that stay.</returns>
    private List<Component> KeepInstances(BodyEdit edit, Func<DateTime, bool> isKept, ICalendarDate start, bool hasRule)
    {
        var repeats = hasRule;
        foreach (var line in _series.Main.Lines.Where(line => line.Name is "RDATE" or "EXDATE"))
        {
            var all = TextList.Entries(line.Value);
            var kept = all.Where(text => ICalendarDate.TryParse(TextList.First(text, '/').Trim(), line.Parameter("TZID"), out var date)
                && isKept(_series.NameOf(date))).ToArray();
            repeats |= line.Name == "RDATE" && kept.Length > 0;
            if (kept.Length == 0)
                edit.Remove(line);
            else if (kept.Length < all.Count())
                edit.Replace(line, string.Join(',', kept));
        }

        // An override applies only to a recurring event, so a part without any recurrence gets an RDATE for its start.
        var components = _series.Calendar.Instances.Where(IsKept).ToList();
        if (!repeats && components.Count > 1)
            new DateLines(_series, edit).Add(_series.Main, "RDATE", start);
        SeriesInstances.KeepOnly(_series, edit, IsKept);
        return components;

        bool IsKept(Component component) => _series.NameOf(component) is not { } name || isKept(name);
    }
}
