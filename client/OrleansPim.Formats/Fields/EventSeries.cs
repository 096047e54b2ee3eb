using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Fields;

/// <summary>An event or a task with its instances, so that a user can view or edit one instance or all of them.</summary>
/// <remarks>An instance's name is its recurrence id: its original start, in the local time of the series. Not thread-safe.</remarks>
internal sealed class EventSeries
{
    private readonly CalendarTimeline _timeline;
    private (string Text, RecurrenceRule? Rule)? _rule;
    private bool? _isPrivate;
    private bool? _isSeries;
    private HashSet<DateTime>? _extraNames;

    /// <param name="body">The calendar object.</param>
    /// <param name="floating">The user's time zone, for all-day dates and floating times.</param>
    /// <exception cref="ContentFormatException">The body is not a valid calendar object.</exception>
    public EventSeries(ReadOnlyMemory<byte> body, ILocalClock floating)
        : this(CalendarObject.Read(body), floating)
    {
    }

    public EventSeries(CalendarObject calendar, ILocalClock floating)
        : this(calendar, floating, new StepBudget(StepBudget.ForObject))
    {
    }

    public EventSeries(CalendarObject calendar, ILocalClock floating, StepBudget budget)
    {
        Calendar = calendar;
        Clocks = new ClockSet(calendar.Root, floating, budget);
        _timeline = new CalendarTimeline(calendar, floating, budget);
        Main = calendar.Instances.FirstOrDefault(component => component.Find("RECURRENCE-ID") is null) ?? calendar.Instances.First();
        Anchor = ComponentTiming.Date(Main, "RECURRENCE-ID") ?? new ComponentTiming(Main, Clocks).Anchor;
    }

    public CalendarObject Calendar { get; }

    public ClockSet Clocks { get; }

    /// <summary>The master component, or the first override if there is no master, as after an invitation to single instances.</summary>
    public Component Main { get; }

    /// <summary>The date from which the recurrence starts; <see langword="null"/> for a task without dates.</summary>
    public ICalendarDate? Anchor { get; }

    /// <summary>The components that override single instances.</summary>
    public IEnumerable<Component> Overrides => Calendar.Instances.Where(component => !ReferenceEquals(component, Main));

    /// <summary>Whether there may be more than one instance.</summary>
    public bool IsSeries => _isSeries ??= Overrides.Any() || Main.Lines.Exists(line => line.Name is "RRULE" or "RDATE" && !line.Bytes.IsEmpty);

    /// <summary>Its first <c>RRULE</c>; <see langword="null"/> if it has none that can be read.</summary>
    public RecurrenceRule? Rule => (_rule ??= ReadRule()).Rule;

    /// <summary>Whether more than one rule adds or removes instances.</summary>
    public bool HasSeveralRules => Main.Count("RRULE") > 1 || Main.Find("EXRULE") is not null;

    /// <summary>The names of the instances that <c>RDATE</c> adds.</summary>
    public IReadOnlySet<DateTime> ExtraNames => _extraNames ??= [.. NamesIn("RDATE")];

    /// <summary>Whether the class of any component hides the series from read-only shares.</summary>
    public bool IsPrivate => _isPrivate ??= Calendar.Instances.Any(component => component.Lines.Exists(EventFields.IsHiding));

    /// <summary>Whether results may lack instances, because a rule uses an unsupported calendar or the step budget ran out.</summary>
    public bool IsIncomplete => _timeline.IsIncomplete;

    /// <summary>Returns the instances that may overlap a UTC range, and possibly some outside it.</summary>
    public IEnumerable<Occurrence> Between(DateTime from, DateTime to) => _timeline.Between(from, to);

    /// <summary>Whether an instance begins after the <c>UNTIL</c> of its rule.</summary>
    public bool IsAfter(ICalendarDate? until, ICalendarDate instance) => _timeline.IsAfter(until, instance);

    /// <summary>Returns the name of an instance; <see langword="null"/> if the object is not a series.</summary>
    public DateTime? NameOf(Occurrence instance) => !IsSeries ? null
        : instance.Original?.Anchor?.Local ?? (instance.IsRecurring ? instance.Anchor?.Local : NameOf(instance.Component) ?? instance.Anchor?.Local);

    /// <summary>Returns the name of the instance that a component overrides; <see langword="null"/> if it is not an override.</summary>
    public DateTime? NameOf(Component component) => ComponentTiming.Date(component, "RECURRENCE-ID") is { } date ? NameOf(date) : null;

    /// <summary>The name of the instance that begins at a date, in whichever zone that is written.</summary>
    public DateTime NameOf(ICalendarDate date)
    {
        if (Anchor is not { } anchor || date.HasFormOf(anchor))
            return date.Local;

        // On this day, the series' usual time may fall into a daylight saving gap.
        var local = InFormOf(date, anchor).Local;
        var usual = anchor with { Local = local.Date + anchor.Local.TimeOfDay };
        return usual.Local != local && Clocks.ToUtc(usual) == Clocks.ToUtc(date) ? usual.Local : local;
    }

    /// <summary>The names of the instances that the <c>RDATE</c> or <c>EXDATE</c> lines list.</summary>
    public IEnumerable<DateTime> NamesIn(string property)
    {
        foreach (var line in Main.Lines.Where(line => line.Name == property))
        {
            foreach (var text in TextList.Entries(line.Value))
            {
                if (ICalendarDate.TryParse(TextList.First(text, '/').Trim(), line.Parameter("TZID"), out var date))
                    yield return NameOf(date);
            }
        }
    }

    /// <summary>Finds an instance by its name.</summary>
    /// <returns><see langword="null"/> if the series has no such instance.</returns>
    public Occurrence? Find(DateTime name)
    {
        if (Anchor is not { } anchor)
            return null;
        var moment = Clocks.ToUtc(anchor with { Local = name });
        return Between(moment, moment).FirstOrDefault(instance => NameOf(instance) == name);
    }

    /// <summary>Converts a date to the time zone and value type of another date.</summary>
    public ICalendarDate InFormOf(ICalendarDate date, ICalendarDate form)
    {
        date = Clocks.InFormOf(date, form);
        return date.HasFormOf(form) ? date : form with { Local = Clocks.WallTimeAt(Clocks.ToUtc(date), form) };
    }

    /// <summary>Returns the instance at a component's own start.</summary>
    public Occurrence InstanceOf(Component component)
    {
        var timing = new ComponentTiming(component, Clocks);
        return timing.At(timing.Anchor?.Local ?? default);
    }

    /// <summary>The fields of a component with its own times.</summary>
    public EventFields FieldsOf(Component component) => FieldsOf(InstanceOf(component));

    /// <summary>The fields of an instance, with the repetition of its series.</summary>
    public EventFields FieldsOf(Occurrence instance)
    {
        var (text, rule) = _rule ??= ReadRule();
        var repetition = rule is null ? IsSeries ? Repetition.Other : Repetition.Never : RepetitionOf(rule);
        return EventFields.Of(instance.Component) with
        {
            IsPrivate = IsPrivate,
            Start = instance.Start,
            End = instance.End,
            Rule = text,
            Repetition = repetition,
            Interval = repetition is Repetition.Never or Repetition.Other ? 1 : rule!.Interval,
            Weekdays = repetition == Repetition.Weekly
                ? Weekdays.Of(rule!.Days.Select(day => day.Day).DefaultIfEmpty(Anchor?.Local.DayOfWeek ?? default))
                : default,
            MonthlyDay = repetition == Repetition.Monthly ? MonthlyDay.Of(rule!, Anchor?.Local ?? default)!.Value : default,
            Count = rule?.Count is { } count and <= EventFields.MaximumRuleNumber ? (int)count : null,
            Until = rule?.Until is { } until ? LastDayOf(until) : null,
        };
    }

    private (string Text, RecurrenceRule? Rule) ReadRule()
    {
        var text = Main.Find("RRULE")?.Value.Trim() ?? string.Empty;
        return (text, RecurrenceRule.TryParse(text, out var rule) ? rule : null);
    }

    private DateOnly LastDayOf(ICalendarDate until)
    {
        // Clients write "forever" as a date in the year 9999, where a time zone conversion could overflow.
        if (until.IsDate || Anchor is not { IsDate: false } anchor || until.Local.Year is 1 or 9999)
            return DateOnly.FromDateTime(until.Local);
        return DateOnly.FromDateTime(InFormOf(until, anchor).Local - anchor.Local.TimeOfDay);
    }

    private Repetition RepetitionOf(RecurrenceRule rule)
    {
        var start = Anchor?.Local ?? default;
        var isPlain = rule is { Interval: <= EventFields.MaximumRuleNumber, Count: null or <= EventFields.MaximumRuleNumber, IsForeign: false }
            && !HasSeveralRules && rule.Seconds.Count + rule.Minutes.Count + rule.Hours.Count + rule.YearDays.Count + rule.Weeks.Count == 0
            && rule.Frequency switch
            {
                RecurrenceFrequency.Monthly => rule.Months.Count == 0 && MonthlyDay.Of(rule, start) is not null,
                RecurrenceFrequency.Yearly => MonthlyDay.Of(rule, start) == default(MonthlyDay)
                    && (rule.Months.Count == 0 ? rule.MonthDays.Count == 0 : rule.Months.SequenceEqual([start.Month])),
                _ => rule.MonthDays.Count + rule.Months.Count + rule.Positions.Count == 0
                    && rule.Days.All(day => rule.Frequency == RecurrenceFrequency.Weekly && day.Ordinal == 0),
            };
        return !isPlain ? Repetition.Other : rule.Frequency switch
        {
            RecurrenceFrequency.Daily => Repetition.Daily,
            RecurrenceFrequency.Weekly => Repetition.Weekly,
            RecurrenceFrequency.Monthly => Repetition.Monthly,
            RecurrenceFrequency.Yearly => Repetition.Yearly,
            _ => Repetition.Other,
        };
    }
}
