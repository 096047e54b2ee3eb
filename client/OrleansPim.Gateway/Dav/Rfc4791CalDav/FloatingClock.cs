using OrleansPim.Client.Queries;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc4791CalDav;

/// <summary>Finds the clock for times without a zone: the query's own time zone, else the calendar's, else UTC (RFC 4791 sections 5.2.2, 9.8).</summary>
internal static class FloatingClock
{
    private static readonly PropertyName TimeZone = PropertyName.CalDav("timezone");
    private static readonly PropertyName TimeZoneId = PropertyName.CalDav("timezone-id");

    public static async ValueTask<ILocalClock> ReadAsync(DavCall call, DavElement body, StepBudget budget)
    {
        if (body.Find(TimeZone) is { } zone)
        {
            return ClockSet.IsTimeZone(zone.Text)
                ? ClockSet.ReadFloating(zone.Text.Trim(), budget)
                : throw HttpRefusal.Refused(Preconditions.ValidData(CollectionKind.Calendar), "The time zone must be an iCalendar object with one VTIMEZONE.");
        }
        if (body.Find(TimeZoneId) is { } id)
        {
            return DatabaseClock.Find(id.Text.Trim())
                ?? throw HttpRefusal.Refused(new Precondition(PropertyName.CalDav("valid-timezone")), "Unknown time zone.");
        }
        var collections = await call.Subscriber.GetCollectionsAsync(call.Cancellation);
        var calendar = collections.FirstOrDefault(collection => collection.Id == call.Path.Collection);
        return CalendarProperties.FindClock(calendar, budget) ?? DatabaseClock.Utc;
    }
}
