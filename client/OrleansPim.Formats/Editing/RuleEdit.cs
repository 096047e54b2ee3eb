using System.Globalization;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Editing;

/// <summary>Writes the edited parts of the repetition of an event or a task. Only a new frequency replaces the whole rule.</summary>
internal sealed class RuleEdit(EventFields shown, EventFields wanted)
{
    private const int DaysOfWeek = 7;

    /// <summary>Whether any part of the repetition was edited.</summary>
    public bool IsEdited => IsPatternEdited || wanted.Until != shown.Until || wanted.Count != shown.Count;

    private bool IsPatternEdited => (wanted.Repetition, wanted.Interval, wanted.Weekdays) != (shown.Repetition, shown.Interval, shown.Weekdays);

    /// <summary>Whether a line makes a component part of a series.</summary>
    public static bool IsOfSeries(ContentLine line) => line.Name is "RRULE" or "RDATE" or "EXDATE" or "EXRULE" or "RECURRENCE-ID";

    /// <summary>Reduces a series to one of its components.</summary>
    public static void End(EventSeries series, BodyEdit edit, Component left)
    {
        left.Lines.FindAll(IsOfSeries).ForEach(edit.Remove);
        SeriesInstances.KeepOnly(series, edit, component => ReferenceEquals(component, left));
    }

    /// <param name="series">The stored event or task.</param>
    /// <param name="edit">Its edit.</param>
    /// <param name="start">Its start after the edit.</param>
    /// <param name="move">How its instances move, if they do.</param>
    public void Write(EventSeries series, BodyEdit edit, ICalendarDate start, SeriesMove? move)
    {
        var (line, present) = (series.Main.Find("RRULE"), series.FieldsOf(series.Main));
        var isKnown = wanted.Repetition is not (Repetition.Never or Repetition.Other);
        var isNew = isKnown && IsPatternEdited && (wanted.Repetition != shown.Repetition || wanted.Repetition != present.Repetition);
        if (!isNew && string.IsNullOrWhiteSpace(line?.Value))
            return;
        var rule = isNew ? $"FREQ={wanted.Repetition.ToString().ToUpperInvariant()}" : move?.MoveDays(line!.Value) ?? line!.Value;
        if (isKnown && (isNew || wanted.Interval != shown.Interval))
            rule = RuleText.With(rule, "INTERVAL", wanted.Interval > 1 ? wanted.Interval.ToString(CultureInfo.InvariantCulture) : null);
        if (wanted.Repetition == Repetition.Weekly && (isNew || wanted.Weekdays != shown.Weekdays))
            rule = RuleText.With(rule, "BYDAY", wanted.Weekdays.IsEmpty ? null : string.Join(',', wanted.Weekdays.Days.Select(RuleText.Of)));

        // A rule has one kind of end: the edited one wins.
        if (isNew || wanted.Count != shown.Count)
            rule = RuleText.With(rule, "COUNT", wanted.Count?.ToString(CultureInfo.InvariantCulture));
        if (wanted.Count is not null && wanted.Count != shown.Count)
            rule = RuleText.With(rule, "UNTIL", null);
        else if (isNew || wanted.Until != shown.Until)
            rule = WithLastDay(series, rule, start, wanted.Until);
        else if (move is not null && present.Until is { } last)
            rule = WithLastDay(series, rule, start, move.Move(last));
        if (line is null)
            edit.Add(series.Main, $"RRULE:{rule}");
        else if (rule != line.Value)
            edit.Replace(line, rule);
    }

    /// <summary>Advances the start to the first of the chosen weekdays: programs disagree about a start outside its rule (RFC 5545 section 3.8.5.3).</summary>
    public byte[] StartOnChosenDay(byte[] body, ILocalClock floating)
    {
        if (!IsPatternEdited || wanted.Repetition != Repetition.Weekly)
            return body;
        var series = new EventSeries(body, floating);
        if (series.Anchor is not { } anchor || series.FieldsOf(series.Main).Weekdays is not { IsEmpty: false } days || days.Contains(anchor.Local.DayOfWeek))
            return body;
        var first = Enumerable.Range(1, DaysOfWeek).Select(later => anchor.Local.AddDays(later)).First(day => days.Contains(day.DayOfWeek));
        var edit = new BodyEdit(body);
        new DateLines(series, edit).Advance(series.Main, new ComponentTiming(series.Main, series.Clocks).At(first));
        return edit.ToArray();
    }

    /// <summary>Ends a rule on a day, in the form of its start.</summary>
    private static string WithLastDay(EventSeries series, string rule, ICalendarDate start, DateOnly? day)
    {
        if (day is not { } last)
            return RuleText.With(rule, "UNTIL", null);
        var until = start with { Local = last.ToDateTime(start.IsDate ? TimeOnly.MinValue : new TimeOnly(23, 59, 59)) };
        return RuleText.With(RuleText.With(rule, "COUNT", null), "UNTIL", DateLines.TextOf(DateLines.UntilOf(series, until)));
    }
}
