using System.Buffers;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Gateway.Dav.Rfc3253Reports;

namespace OrleansPim.Gateway.Dav.Rfc4791CalDav;

/// <summary>A calendar object without the overrides that do not matter in a range (RFC 4791 section 9.6.6).</summary>
/// <param name="range">The range.</param>
/// <param name="floating">The clock for times without a zone.</param>
/// <param name="budget">Limits the work.</param>
internal sealed class LimitedCalendar(TimeRange range, ILocalClock floating, StepBudget budget) : IBodySelection
{
    public ReadOnlyMemory<byte>? Apply(ReadOnlyMemory<byte> body)
    {
        try
        {
            var calendar = CalendarObject.Read(body, mayBeMessage: true);
            var timeline = new CalendarTimeline(calendar, floating, budget.NewForObject());
            var output = new ArrayBufferWriter<byte>(body.Length);
            ContentLineWriter.Write(output, "BEGIN:VCALENDAR");
            foreach (var line in calendar.Root.Lines)
                ContentLineWriter.WriteSource(output, line);
            var overrides = calendar.Instances.Where(component => component.Find("RECURRENCE-ID") is not null).ToHashSet();
            if (overrides.Count == calendar.Instances.Count())
                return body;
            overrides.ExceptWith(timeline.Between(range.Start, range.End)
                .Where(instance => overrides.Contains(instance.Component) && Matters(instance, timeline))
                .Select(instance => instance.Component)
                .ToList());

            // In doubt, all overrides are kept: without its override, a client would show an instance at its original time.
            if (timeline.IsIncomplete)
                return body;
            foreach (var component in calendar.Root.Components.Where(component => !overrides.Contains(component)))
                ContentLineWriter.WriteSource(output, component);
            ContentLineWriter.Write(output, "END:VCALENDAR");
            return output.WrittenMemory;
        }
        catch (ContentFormatException)
        {
            return body;
        }
    }

    /// <summary>Whether an override's new or original time span overlaps the range.</summary>
    private bool Matters(Occurrence instance, CalendarTimeline timeline)
    {
        if (range.Touches(instance, timeline.ToUtc))
            return true;
        if ((instance.Original ?? timeline.OriginalOf(instance.Component)) is { } original)
            return range.Touches(original, timeline.ToUtc);
        return ComponentTiming.Date(instance.Component, "RECURRENCE-ID") is { } written && range.Contains(timeline.ToUtc(written));
    }
}
