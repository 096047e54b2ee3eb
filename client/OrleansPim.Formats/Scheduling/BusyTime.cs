using System.Globalization;
using System.Text;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Scheduling;

/// <summary>Collects the busy periods of events, and merges adjacent periods.</summary>
/// <param name="range">The requested time range.</param>
/// <param name="budget">The limit for expanding recurrences.</param>
internal sealed class BusyTime(TimeRange range, StepBudget budget)
{
    /// <summary>The most spans of one answer.</summary>
    public const int MaximumSpans = 10_000;

    /// <summary>The most spans that are kept of an event above that limit, which leaves room for other events.</summary>
    private const int RemainingSpans = 1_000;

    private readonly List<(DateTime Start, DateTime End)> _firm = [];
    private readonly List<(DateTime Start, DateTime End)> _tentative = [];

    // The numbers of events that were expanded completely, and that a limit cut short.
    private int _whole;
    private int _cut;
    private bool _isFull;

    /// <summary>Whether somebody may be busy at other times too, because a limit was reached.</summary>
    public bool IsIncomplete => _cut > 0 || IsOver;

    /// <summary>Whether the result may be shown. An event that was cut short must not hide complete ones; shown alone, its rest would look free.</summary>
    public bool CanBeTold => !IsOver && (_cut == 0 || _whole > 0 || _firm.Count + _tentative.Count == 0);

    /// <summary>Whether an event was left out because it cannot be parsed, or its times cannot be computed.</summary>
    public bool HasUnreadableEvents { get; private set; }

    /// <summary>Whether nothing more can be added.</summary>
    public bool IsOver => _isFull || budget.IsExhausted;

    /// <summary>The person whose replies count: a declined event is free time, and an open invitation is tentative. By default, replies are ignored.</summary>
    public CalendarUser? Person { get; init; }

    /// <summary>The merged spans in UTC: the firm ones in order, then the tentative ones.</summary>
    public IEnumerable<(DateTime Start, DateTime End, bool IsTentative)> Spans =>
        Merge(_firm).Select(span => (span.Start, span.End, false)).Concat(Merge(_tentative).Select(span => (span.Start, span.End, true)));

    /// <summary>Records that the caller has reached a limit of its own, and leaves events out.</summary>
    public void Stop() => _isFull = true;

    /// <summary>Adds a stored event. An unreadable one must not hide the others.</summary>
    public void TryAdd(ReadOnlyMemory<byte> body, ILocalClock floating)
    {
        try
        {
            if (CalendarObject.TryRead(body) is { } calendar)
                Add(calendar, floating);
            else
                HasUnreadableEvents = true;
        }
        catch (ContentFormatException)
        {
            HasUnreadableEvents = true;
        }
    }

    /// <summary>Adds one event.</summary>
    public void Add(CalendarObject calendar, ILocalClock floating)
    {
        // Looked up once for each component: it may have thousands of lines, and thousands of instances.
        var standings = calendar.Instances.ToDictionary<Component, Component, (string? Status, string? Transparency)>(
            component => component, component => (StatusOf(component), Text(component, "TRANSP")), ReferenceEqualityComparer.Instance);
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

            // Once the event covers the whole range, further instances add nothing.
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

    /// <summary>Adds a span of one event, or extends the last span if the two touch. Spans arrive in order.</summary>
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
        return Finish(text, "FREEBUSY");
    }

    /// <summary>The answer as a reply to a request (RFC 5546 section 3.3.3).</summary>
    /// <param name="now">The time of the reply.</param>
    /// <param name="uid">The UID of the request, as it is written there.</param>
    /// <param name="organizer">The address of the person who asks, as it is written there.</param>
    /// <param name="attendee">The address of the person who replies, as it is written there.</param>
    public string ToReply(DateTime now, string uid, string organizer, string attendee)
    {
        var text = new StringBuilder("BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//OrleansPim//EN\r\nMETHOD:REPLY\r\nBEGIN:VFREEBUSY\r\n");
        text.Append(CultureInfo.InvariantCulture, $"UID:{uid}\r\nDTSTAMP:{Utc(now)}\r\nDTSTART:{Utc(range.Start)}\r\nDTEND:{Utc(range.End)}\r\n");
        text.Append(CultureInfo.InvariantCulture, $"ORGANIZER:{organizer}\r\nATTENDEE:{attendee}\r\n");
        return Finish(text, "FREEBUSY;FBTYPE=BUSY");
    }

    private string Finish(StringBuilder text, string firm)
    {
        foreach (var (start, end) in Merge(_firm))
            text.Append(CultureInfo.InvariantCulture, $"{firm}:{Utc(start)}/{Utc(end)}\r\n");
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

    private string? StatusOf(Component component)
    {
        var status = Text(component, "STATUS");
        if (Person is null || status == "CANCELLED" || FindOwn(component, "ATTENDEE") is not { } own)
            return status;

        // Clients list the organizer as an attendee too, often without an answer.
        return own.Answer switch
        {
            "DECLINED" => "CANCELLED",
            "TENTATIVE" => "TENTATIVE",
            "NEEDS-ACTION" when component.Find("ORGANIZER") is not null && FindOwn(component, "ORGANIZER") is null => "TENTATIVE",
            _ => status,
        };
    }

    private Guest? FindOwn(Component component, string name)
    {
        var alias = Person!.FindAlias([component]);
        return component.Lines.Where(line => line.Name == name).Select(line => Guest.Of(line, Person, alias)).FirstOrDefault(one => one.Key == Person.Address);
    }

    private static string? Text(Component component, string name) => component.Find(name)?.Value.Trim().ToUpperInvariant();

    private static string Utc(DateTime moment) => moment.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
}
