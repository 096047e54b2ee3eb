using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Editing;

/// <summary>Fits the start and the exceptions of a series to its edited rule.</summary>
/// <param name="old">The series before the edit.</param>
/// <param name="rule">The edit of its rule.</param>
/// <param name="move">How the same edit moved its instances, if it did.</param>
/// <param name="floating">The reader's clock.</param>
internal sealed class RuleFit(EventSeries old, RuleEdit rule, SeriesMove? move, ILocalClock floating)
{
    /// <summary>The upper bound on how far an exception moves to follow its instance.</summary>
    private static readonly TimeSpan Reach = TimeSpan.FromDays(31);

    /// <param name="body">The series with its new rule and times.</param>
    public EditResult Apply(byte[] body)
    {
        if (!rule.IsEdited && move is not { ChangesDayOfMonth: true })
            return new(body);
        return AlignStart(body) is { } aligned ? FitExceptions(aligned) : new(EditRefusal.NoInstances);
    }

    /// <summary>Moves the start to the rule's first instance: programs disagree about a start outside its rule (RFC 5545 section 3.8.5.3).</summary>
    /// <returns><see langword="null"/> if the rule has no instance.</returns>
    private byte[]? AlignStart(byte[] body)
    {
        var series = new EventSeries(body, floating);
        if (!rule.IsPatternEdited || series is not { Anchor: { } anchor, Rule: { ChoosesDays: true } edited })
            return body;

        // A start that was already outside the old rule is a separate instance, so a change of weekdays does not move it.
        if (rule.AreWeekdaysEdited && old is { Rule: { } former, Anchor.Local: var start } && FindFirst(former, start) != start)
            return body;
        var from = rule.IsMonthlyDayEdited ? anchor.Local.AddDays(1 - anchor.Local.Day)
            : move?.TypedDay is { } typed && typed < anchor.Local.Date ? typed + anchor.Local.TimeOfDay
            : anchor.Local;

        // The start decides which weeks or months an interval skips, so it must stay in one that has instances.
        var keepsPhase = (old.Rule?.Frequency, old.Rule?.Interval) == (edited.Frequency, edited.Interval);
        if (FindFirst(keepsPhase ? edited : edited with { Interval = 1 }, from) is not { } first || series.IsAfter(edited.Until, anchor with { Local = first }))
            return null;
        var edit = new BodyEdit(body);
        if (first != anchor.Local)
            new DateLines(series, edit).Advance(series.Main, new ComponentTiming(series.Main, series.Clocks).At(first));
        return edit.ToArray();
    }

    private static DateTime? FindFirst(RecurrenceRule rule, DateTime from) =>
        new RecurrenceExpansion(rule with { Count = null }, from, new StepBudget(StepBudget.ForObject)).Chosen(from).Cast<DateTime?>().FirstOrDefault();

    private EditResult FitExceptions(byte[] body)
    {
        var series = new EventSeries(body, floating);
        var (oldNames, names) = (ExceptionsOf(old), ExceptionsOf(series));
        if (names.Count == 0 || oldNames.Count == 0)
            return new(body);
        if (InstancesAround(old, oldNames) is not { } before || InstancesAround(series, names) is not { } after)
            return new(EditRefusal.UnsupportedRule);

        // An exception that matched no instance before the edit is left unchanged.
        var unrelated = oldNames.Except(before).Except(old.ExtraNames).Select(name => move?.Move(old.Anchor!.Value with { Local = name }).Local ?? name);
        var targets = names.Except(after).Except(series.ExtraNames).Except(unrelated).ToDictionary(name => name, name => FindSuccessor(series, name, after));
        var claimed = names.ToHashSet();
        foreach (var (name, target) in targets.ToList())
            targets[name] = target is { } free && claimed.Add(free) ? free : null;
        var edit = new BodyEdit(body);
        WriteDeleted(series, edit, targets);
        WriteChanged(series, edit, targets);
        return new(edit.ToArray()) { DroppedExceptions = targets.Values.Count(target => target is null) };
    }

    private static List<DateTime> ExceptionsOf(EventSeries series) =>
        [.. series.NamesIn("EXDATE").Concat(series.Overrides.Select(series.NameOf).OfType<DateTime>()).Distinct()];

    /// <returns>
    /// The rule's instances near some recurrence ids (names), including deleted and overridden ones; <see langword="null"/> if they cannot be computed.
    /// </returns>
    private static SortedSet<DateTime>? InstancesAround(EventSeries series, List<DateTime> names)
    {
        if (series.Anchor is not { } anchor || series.Rule is { IsForeign: true })
            return null;
        if (series.Rule is not { } rule)
            return [anchor.Local];
        var last = names.Max() < DateTime.MaxValue - Reach ? names.Max() + Reach : DateTime.MaxValue;
        var first = names.Min() > DateTime.MinValue + Reach ? names.Min() - Reach : DateTime.MinValue;
        var budget = new StepBudget(StepBudget.ForObject);
        SortedSet<DateTime> instances =
        [
            .. new RecurrenceExpansion(rule, anchor.Local, budget).From(first, last)
                .TakeWhile(local => local <= last && !series.IsAfter(rule.Until, anchor with { Local = local })),
        ];
        return budget.IsExhausted ? null : instances;
    }

    /// <summary>The instance that replaces one which the rule no longer has: the new day in the same month, or the new weekday in the same week.</summary>
    private DateTime? FindSuccessor(EventSeries series, DateTime name, SortedSet<DateTime> instances)
    {
        if (rule.IsMonthlyDayEdited)
        {
            var month = name.Date.AddDays(1 - name.Day);
            var end = month.AddDays(DateTime.DaysInMonth(name.Year, name.Month) - 1) + TimeOnly.MaxValue.ToTimeSpan();
            return instances.GetViewBetween(month, end).Cast<DateTime?>().FirstOrDefault();
        }

        if (!rule.AreWeekdaysEdited || series.Rule is not { } edited)
            return null;
        var (was, now) = (old.FieldsOf(old.Main).Weekdays.Shift(move?.Days ?? 0), series.FieldsOf(series.Main).Weekdays);
        var (removed, added) = (PositionsOf(was.Days.Except(now.Days)), PositionsOf(now.Days.Except(was.Days)));
        var index = removed.IndexOf(Weekdays.PositionOf(name.DayOfWeek, edited.WeekStart));
        if (index < 0 || removed.Count != added.Count || name.Year is 1 or 9999)
            return null;
        var successor = name.AddDays(added[index] - removed[index]);
        return instances.Contains(successor) ? successor : null;

        List<int> PositionsOf(IEnumerable<DayOfWeek> days) => [.. days.Select(day => Weekdays.PositionOf(day, edited.WeekStart)).Order()];
    }

    private static void WriteDeleted(EventSeries series, BodyEdit edit, Dictionary<DateTime, DateTime?> targets)
    {
        foreach (var line in series.Main.Lines.Where(line => line.Name == "EXDATE"))
        {
            var value = string.Join(',', TextList.Entries(line.Value).Select(text => Follow(text, line.Parameter("TZID"))).OfType<string>());
            if (value.Length == 0)
                edit.Remove(line);
            else if (value != line.Value)
                edit.Replace(line, value);
        }

        string? Follow(string text, string? zone) =>
            !ICalendarDate.TryParse(text, zone, out var date) || !targets.TryGetValue(series.NameOf(date), out var target) ? text
            : target is { } name ? DateLines.TextOf(series.InFormOf(series.Anchor!.Value with { Local = name }, date))
            : null;
    }

    private static void WriteChanged(EventSeries series, BodyEdit edit, Dictionary<DateTime, DateTime?> targets)
    {
        var (dates, anchor) = (new DateLines(series, edit), series.Anchor!.Value);
        foreach (var component in series.Overrides)
        {
            if (series.NameOf(component) is not { } name || targets.GetValueOrDefault(name) is not { } target)
                continue;
            dates.Replace(component.Find("RECURRENCE-ID")!, [anchor with { Local = target }]);

            // An instance that was rescheduled individually keeps its time.
            if (series.InstanceOf(component).Anchor is { } start && start.IsDate == anchor.IsDate && series.NameOf(start) == name)
                dates.Advance(component, new ComponentTiming(component, series.Clocks).At(series.InFormOf(anchor with { Local = target }, start).Local));
        }

        SeriesInstances.KeepOnly(series, edit, one => series.NameOf(one) is not { } name || targets.GetValueOrDefault(name, name) is not null);
    }
}
