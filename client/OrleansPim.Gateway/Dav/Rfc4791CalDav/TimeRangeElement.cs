using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc4791CalDav;

/// <summary>Reads a <c>time-range</c> (RFC 4791 section 9.9).</summary>
internal static class TimeRangeElement
{
    /// <exception cref="HttpRefusal">It is malformed.</exception>
    public static TimeRange Read(DavElement element)
    {
        var (start, end) = (element.Attribute("start"), element.Attribute("end"));
        if (start is null && end is null)
            throw Malformed();
        var range = new TimeRange(Parse(start, DateTime.MinValue), Parse(end, DateTime.MaxValue));
        return range.Start < range.End ? range : throw Malformed();
    }

    private static DateTime Parse(string? text, DateTime missing)
    {
        if (text is null)
            return missing;
        return ICalendarDate.TryParse(text, null, out var date) && date.IsUtc ? date.Local : throw Malformed();
    }

    private static HttpRefusal Malformed() => HttpRefusal.Refused(
        Preconditions.ValidFilter(CollectionKind.Calendar), "A time-range must be in UTC and start before it ends.");
}
