using System.Buffers;
using System.Globalization;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Gateway.Dav.Rfc3253Reports;

namespace OrleansPim.Gateway.Dav.Rfc4791CalDav;

/// <summary>
/// Expands a calendar object into one component for each instance in a range. Times are converted to UTC, except for all-day dates and floating times (RFC 4791
/// section 9.6.5).
/// </summary>
/// <param name="range">The range.</param>
/// <param name="floating">The time zone in which floating times and all-day dates are compared with the range.</param>
/// <param name="budget">Limits the work.</param>
internal sealed class ExpandedCalendar(TimeRange range, ILocalClock floating, StepBudget budget) : IBodySelection
{
    /// <summary>The most instances of one object.</summary>
    public const int MaximumInstances = 2_000;

    /// <summary>The longest expanded object, in bytes: 10 MiB. A description of some megabytes that recurs daily would be gigabytes.</summary>
    public const int MaximumLength = 10 * 1024 * 1024;

    public ReadOnlyMemory<byte>? Apply(ReadOnlyMemory<byte> body)
    {
        try
        {
            var calendar = CalendarObject.Read(body, mayBeMessage: true);
            var timeline = new CalendarTimeline(calendar, floating, budget.NewForObject());

            // A rule in an unsupported calendar is returned unexpanded, because the client may support that calendar.
            if (timeline.IsForeign)
                return body;
            var instances = timeline.Between(range.Start, range.End)
                .Where(instance => range.Touches(instance, timeline.ToUtc))
                .Take(MaximumInstances + 1)
                .ToList();

            // In a conditional expression, null would convert to an empty ReadOnlyMemory, and be served as an empty body.
            if (instances.Count > MaximumInstances || timeline.IsIncomplete)
                return null;
            return Write(calendar, timeline, instances);
        }
        catch (ContentFormatException)
        {
            return body;
        }
    }

    private static ReadOnlyMemory<byte>? Write(CalendarObject calendar, CalendarTimeline timeline, List<Occurrence> instances)
    {
        var output = new ArrayBufferWriter<byte>();
        ContentLineWriter.Write(output, "BEGIN:VCALENDAR");
        foreach (var line in calendar.Root.Lines)
            ContentLineWriter.WriteSource(output, line);
        var templates = new Dictionary<Component, InstanceTemplate>(ReferenceEqualityComparer.Instance);
        foreach (var instance in instances.OrderBy(instance => instance.StartUtc))
        {
            if (!templates.TryGetValue(instance.Component, out var template))
                templates.Add(instance.Component, template = new InstanceTemplate(instance.Component, timeline));
            template.Write(output, instance);
            if (output.WrittenCount > MaximumLength && instances.Count > 1)
                return null;
        }
        ContentLineWriter.Write(output, "END:VCALENDAR");
        return new ReadOnlyMemory<byte>?(output.WrittenMemory);
    }
}

/// <summary>The lines that all expanded instances of one component share.</summary>
/// <remarks>They are selected once, because a component may have 20,000 lines and 2,000 instances.</remarks>
internal sealed class InstanceTemplate
{
    private static readonly HashSet<string> Replaced = ["DTSTART", "DTEND", "DUE", "DURATION", "RRULE", "RDATE", "EXDATE", "EXRULE", "RECURRENCE-ID"];

    private readonly Component _component;
    private readonly CalendarTimeline _timeline;
    private readonly ICalendarDate? _original;
    private readonly bool _hasEnd;
    private readonly List<ContentLine> _kept;

    public InstanceTemplate(Component component, CalendarTimeline timeline)
    {
        _component = component;
        _timeline = timeline;
        _original = ComponentTiming.Date(component, "RECURRENCE-ID");
        _hasEnd = component.Lines.Any(line => line.Name is "DTEND" or "DUE" or "DURATION");
        _kept = [.. component.Lines.Where(line => !Replaced.Contains(line.Name))];
    }

    /// <summary>Writes one instance with its own times.</summary>
    public void Write(ArrayBufferWriter<byte> output, Occurrence instance)
    {
        ContentLineWriter.Write(output, $"BEGIN:{_component.Name}");
        if (instance.Original is { Start: { } replaced, StartUtc: { } replacedUtc })
            WriteTime(output, "RECURRENCE-ID", replaced, replacedUtc);
        else if (instance.IsRecurring && instance.Anchor is { } begin)
            WriteTime(output, "RECURRENCE-ID", begin, instance.AnchorUtc!.Value);
        else if (_original is { } original)
            WriteTime(output, "RECURRENCE-ID", original, _timeline.ToUtc(original));
        if (instance.Start is { } start)
            WriteTime(output, "DTSTART", start, instance.StartUtc!.Value);
        if ((_hasEnd || instance.HasOwnEnd) && instance is { End: { } end, EndUtc: { } endUtc })
            WriteTime(output, _component.Name == "VTODO" ? "DUE" : "DTEND", end, endUtc);
        foreach (var line in _kept)
            ContentLineWriter.WriteSource(output, line);
        foreach (var inner in _component.Components)
            ContentLineWriter.WriteSource(output, inner);
        ContentLineWriter.Write(output, $"END:{_component.Name}");
    }

    /// <summary>Writes a zoned time in UTC. A date or a floating time denotes no fixed instant, so it keeps its local value.</summary>
    private static void WriteTime(ArrayBufferWriter<byte> output, string name, ICalendarDate written, DateTime utc) => ContentLineWriter.Write(
        output,
        written switch
        {
            { IsDate: true } => $"{name};VALUE=DATE:{written.Local.ToString("yyyyMMdd", CultureInfo.InvariantCulture)}",
            { IsFloating: true } => $"{name}:{written.Local.ToString("yyyyMMdd'T'HHmmss", CultureInfo.InvariantCulture)}",
            _ => $"{name}:{utc.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture)}",
        });
}
