using System.Globalization;
using System.Text;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Gateway.Dav.Rfc4791CalDav;

/// <summary>Collects when events make somebody busy, and puts spans together that touch.</summary>
/// <param name="range">What is of interest.</param>
/// <param name="floating">The clock for times without a zone.</param>
/// <param name="budget">What it may cost.</param>
internal sealed class BusyTime(TimeRange range, ILocalClock floating, StepBudget budget)
{
    /// <summary>The most spans of one answer.</summary>
    public const int MaximumSpans = 10_000;

    /// <summary>The most spans of an event that has more than that: what is left of it must leave room for the others.</summary>
    private const int RemainingSpans = 1_000;

    private readonly List<(DateTime Start, DateTime End)> _firm = [];
    private readonly List<(DateTime Start, DateTime End)> _tentative = [];
    private int _whole;
    private int _cut;
    private bool _isFull;

    /// <summary>Whether somebody may be busy at other times too, because a limit was reached.</summary>
    public bool IsIncomplete => _cut > 0 || IsOver;

    /// <summary>Whether what there is can be told. An event that repeats without end must not hide the others; but where it is all there is, its rest would be taken for free time.</summary>
    public bool CanBeTold => !IsOver && (_cut == 0 || _whole > 0 || _firm.Count + _tentative.Count == 0);

    /// <summary>Whether nothing more can be added.</summary>
    public bool IsOver => _isFull || budget.IsExhausted;

    public void Add(CalendarObject calendar)
    {
        // Looked up once for each component: it may have thousands of lines, and thousands of instances.
        var standings = calendar.Instances.ToDictionary<Component, Component, (string? Status, string? Transparency)>(
            component => component, component => (Text(component, "STATUS"), Text(component, "TRANSP")), ReferenceEqualityComparer.Instance);
        var timeline = new CalendarTimeline(calendar, floating, budget.NewForObject());
        var (firm, tentative, isWhole) = (new List<(DateTime Start, DateTime End)>(), new List<(DateTime Start, DateTime End)>(), false);
        foreach (var occurrence in timeline.Between(range.Start, range.End))
        {
            var (status, transparency) = standings[occurrence.Component];
            if (status == "CANCELLED" || transparency == "TRANSPARENT"
                || occurrence is not { StartUtc: { } start, EndUtc: { } end } || end <= start || !range.TouchesSpan(start, end))
            {
                continue;
            }
            Join(status == "TENTATIVE" ? tentative : firm, (start < range.Start ? range.Start : start, end > range.End ? range.End : end));

            // There is no more to be known of it.
            isWhole = firm is [var only] && only == (range.Start, range.End);
            if (isWhole || firm.Count + tentative.Count > MaximumSpans)
                break;
        }
        isWhole |= !timeline.IsIncomplete && firm.Count + tentative.Count <= MaximumSpans;
        (_whole, _cut) = isWhole ? (_whole + 1, _cut) : (_whole, _cut + 1);
        _firm.AddRange(isWhole ? firm : firm.Take(RemainingSpans));
        _tentative.AddRange(isWhole ? tentative : tentative.Take(RemainingSpans));
        _isFull = _firm.Count + _tentative.Count > MaximumSpans;
    }

    /// <summary>Adds a span to those of one event, which come in order: one that touches the last makes that longer.</summary>
    private static void Join(List<(DateTime Start, DateTime End)> spans, (DateTime Start, DateTime End) span)
    {
        if (spans is [.., var last] && span.Start >= last.Start && span.Start <= last.End)
            spans[^1] = (last.Start, span.End > last.End ? span.End : last.End);
        else
            spans.Add(span);
    }

    /// <summary>The answer as an iCalendar object.</summary>
    public string ToFreeBusy(DateTime now)
    {
        var text = new StringBuilder("BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//OrleansPim//EN\r\nBEGIN:VFREEBUSY\r\n");
        text.Append(CultureInfo.InvariantCulture, $"UID:{Utc(now)}-{Utc(range.Start)}-{Utc(range.End)}@orleanspim\r\n");
        text.Append(CultureInfo.InvariantCulture, $"DTSTAMP:{Utc(now)}\r\nDTSTART:{Utc(range.Start)}\r\nDTEND:{Utc(range.End)}\r\n");
        if (_cut > 0)
            text.Append(CultureInfo.InvariantCulture, $"COMMENT:{_cut} of the events repeat so often that only a part of their times is here.\r\n");
        foreach (var (start, end) in Merge(_firm))
            text.Append(CultureInfo.InvariantCulture, $"FREEBUSY:{Utc(start)}/{Utc(end)}\r\n");
        foreach (var (start, end) in Merge(_tentative))
            text.Append(CultureInfo.InvariantCulture, $"FREEBUSY;FBTYPE=BUSY-TENTATIVE:{Utc(start)}/{Utc(end)}\r\n");
        return text.Append("END:VFREEBUSY\r\nEND:VCALENDAR\r\n").ToString();
    }

    private static List<(DateTime Start, DateTime End)> Merge(List<(DateTime Start, DateTime End)> spans)
    {
        var merged = new List<(DateTime Start, DateTime End)>();
        foreach (var span in spans.Order())
            Join(merged, span);
        return merged;
    }

    private static string? Text(Component component, string name) => component.Find(name)?.Value.Trim().ToUpperInvariant();

    private static string Utc(DateTime moment) => moment.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
}
