using System.Buffers.Text;
using System.Globalization;
using OrleansPim.Gateway.Requests.Checks;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Checks;

/// <summary>Checks addressbook-query and calendar-query. An item may be missing only if the filter looks at its contents, and it is no evident match.</summary>
internal sealed class QueryCheck : ListedItemsCheck
{
    private readonly bool _hasLimit;
    private readonly bool _wantsAll;
    private readonly string? _component;
    private readonly EventRange? _range;

    public QueryCheck(CheckedRequest request, DavElement body)
        : base(request, body, hasBodies: true)
    {
        _hasLimit = body.Elements.Any(part => part.Name.Local == "limit");
        var filter = body.Find(new PropertyName(body.Name.Namespace, "filter"))?.Elements.ToList() ?? [];
        var inner = filter is [{ Name.Local: "comp-filter" } calendar] ? calendar.Elements.ToList() : filter;
        _wantsAll = inner.Count == 0;
        if (inner is not [{ Name.Local: "comp-filter" } only])
            return;
        var (name, conditions) = (only.Attribute("name"), only.Elements.ToList());
        if (conditions.Count == 0 && name is "VEVENT" or "VTODO" or "VJOURNAL")
            _component = name;
        if (name == "VEVENT" && conditions is [{ Name.Local: "time-range" } range])
            _range = EventRange.Read(range);
    }

    protected override bool AllowsFailures => true;

    protected override bool MayOmit => IsTruncated && _hasLimit;

    protected override bool IsRequired(Item item) => _wantsAll || (_component is not null && item.Info.Component == _component)
        || (item is { Info.Component: "VEVENT", Body: { } body } && _range?.EvidentlyContains(body) == true);

    protected override void VerifyEnd(ReadOnlySpan<byte> tail) =>
        Require(MayOmit || (Request.Target.Item is null ? IsListed : Request.IsItemRead), SkippedPage);
}

/// <summary>A time range, judged without time zones and recurrences. Phones list their calendars by one, and delete the events that are missing.</summary>
internal sealed class EventRange(DateTime start, DateTime end)
{
    /// <summary>More than the offset that any time zone definition can have.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromDays(5);

    /// <returns><see langword="null"/> if the element is malformed.</returns>
    public static EventRange? Read(DavElement element) =>
        (Parse(element.Attribute("start"), DateTime.MinValue), Parse(element.Attribute("end"), DateTime.MaxValue)) is ({ } first, { } last)
            ? new EventRange(first, last)
            : null;

    /// <summary>Whether a body is one event that does not recur, and that starts well inside the range.</summary>
    public bool EvidentlyContains(byte[] body)
    {
        // Most events of a calendar are past, and are not parsed.
        var line = body.AsSpan(body.AsSpan().LastIndexOf("\nDTSTART"u8) + 1);
        if (!Utf8Parser.TryParse(line[(line.IndexOf((byte)':') + 1)..], out int day, out _) || day < NumberOf(start) || day > NumberOf(end))
            return false;
        try
        {
            return ComponentReader.Read(body).Components.FindAll(part => part.Name != "VTIMEZONE") is [{ Name: "VEVENT" } only]
                && only.Lines.FindAll(one => one.Name is "DTSTART" or "RRULE" or "RDATE" or "RECURRENCE-ID") is [{ Name: "DTSTART" } first]
                && ICalendarDate.TryParse(first, out var date) && date.Local - start > Margin && end - date.Local > Margin;
        }
        catch (ContentFormatException)
        {
            return false;
        }
    }

    private static int NumberOf(DateTime day) => (day.Year * 10_000) + (day.Month * 100) + day.Day;

    private static DateTime? Parse(string? text, DateTime missing) => text is null ? missing
        : DateTime.TryParseExact(text, "yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture, DateTimeStyles.None, out var time) ? time : null;
}
