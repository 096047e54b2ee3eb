namespace OrleansPim.Formats.Rfc5545ICalendar;

/// <summary>The start and duration of a component, from which the times of its instances are computed.</summary>
internal sealed class ComponentTiming
{
    private readonly Component _component;
    private readonly ClockSet _clocks;
    private readonly ICalendarDate? _end;
    private readonly (TimeSpan Days, TimeSpan Time)? _duration;

    public ComponentTiming(Component component, ClockSet clocks)
    {
        _component = component;
        _clocks = clocks;
        Start = Date(component, "DTSTART");
        _end = Date(component, component.Name == "VTODO" ? "DUE" : "DTEND");
        if (component.Find("DURATION") is { } line && ICalendarDuration.TryParse(line.Value, out var days, out var time))
            _duration = (days, time);
        IsRecurring = component.Lines.Any(part => part.Name is "RRULE" or "RDATE");
    }

    public ICalendarDate? Start { get; }

    /// <summary>The date from which recurrence starts: DTSTART, or DUE for a task without a start, which many programs write.</summary>
    public ICalendarDate? Anchor => Start ?? (_component.Name == "VTODO" ? _end : null);

    public bool IsRecurring { get; }

    /// <summary>How long before a range an instance may start and still overlap it, with a margin for any time zone.</summary>
    public TimeSpan Reach => Length + TimeSpan.FromDays(2);

    /// <summary>How long an instance is.</summary>
    public TimeSpan Length
    {
        get
        {
            var length = _end is { } end && Start is { } start ? end.Local - start.Local : _duration is var (days, time) ? days + time : TimeSpan.Zero;
            return length > TimeSpan.Zero ? length : TimeSpan.Zero;
        }
    }

    /// <summary>Returns the instance that starts at a local time, or that is due then if the component has no start.</summary>
    public Occurrence At(DateTime local)
    {
        if (Start is not { } first)
            return Due(local);
        var start = first with { Local = local };
        var startUtc = _clocks.ToUtc(start);
        try
        {
            var end = EndOf(start, startUtc, local - first.Local);
            return new Occurrence(_component, start, startUtc, end is { } known ? UtcOf(known) : null, IsRecurring) { End = end };
        }
        catch (ArgumentOutOfRangeException)
        {
            // The end is beyond DateTime.MaxValue.
            return new Occurrence(_component, start, startUtc, DateTime.MaxValue, IsRecurring) { End = start with { Local = DateTime.MaxValue } };
        }

        DateTime UtcOf(ICalendarDate end) => end == start ? startUtc : _clocks.ToUtc(end);
    }

    private Occurrence Due(DateTime local)
    {
        var due = _end is { } end ? end with { Local = local } : (ICalendarDate?)null;
        return new Occurrence(_component, null, null, due is { } known ? _clocks.ToUtc(known) : null, IsRecurring) { End = due };
    }

    /// <summary>The instance of an extra date, whose end may be its own.</summary>
    public Occurrence At(ExtraDate extra) => extra.End is { } end
        ? At(extra.Local) with { End = end, EndUtc = _clocks.ToUtc(end), HasOwnEnd = true }
        : At(extra.Local);

    /// <summary>Reads a property that is a date.</summary>
    public static ICalendarDate? Date(Component component, string name) =>
        component.Find(name) is { } line && ICalendarDate.TryParse(line, out var date) ? date : null;

    private ICalendarDate? EndOf(ICalendarDate start, DateTime startUtc, TimeSpan shift)
    {
        if (_end is { } end)
            return end with { Local = end.Local + shift };
        if (_duration is var (days, time))
            return After(start, startUtc, days, time, _clocks);
        if (_component.Name == "VTODO")
            return null;
        return start.IsDate ? start with { Local = start.Local.AddDays(1) } : start;
    }

    /// <summary>Adds a duration to a date. Days are calendar days; in a zone, the time part is exact elapsed time (RFC 5545 section 3.3.6).</summary>
    /// <exception cref="ArgumentOutOfRangeException">The result is outside the range of DateTime.</exception>
    public static ICalendarDate After(ICalendarDate start, DateTime startUtc, TimeSpan days, TimeSpan time, ClockSet clocks)
    {
        var day = start with { Local = start.Local + days };
        if (start.IsDate || start.IsFloating || time == TimeSpan.Zero)
            return day with { Local = day.Local + time };
        return new ICalendarDate((days == TimeSpan.Zero ? startUtc : clocks.ToUtc(day)) + time, IsDate: false, IsUtc: true, ZoneId: null);
    }
}
