using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Rfc3253Reports;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc4791CalDav;

/// <summary>calendar-query.</summary>
internal sealed class CalendarQueryReport(PropertyContextSource contexts)
    : QueryReport(CollectionKind.Calendar, contexts)
{
    private static readonly PropertyName Filter = PropertyName.CalDav("filter");

    public override PropertyName Name { get; } = PropertyName.CalDav("calendar-query");

    protected override async ValueTask<IItemFilter> ReadFilterAsync(DavCall call, DavElement body)
    {
        var budget = new StepBudget(StepBudget.ForRequest);
        return new CalendarFilter(body.Find(Filter), await FloatingClock.ReadAsync(call, body, budget), budget);
    }

    protected override ValueTask<IBodySelection?> ReadDataAsync(DavCall call, DavElement body, PropertySelection selection) =>
        CalendarData.ReadAsync(call, body, selection);
}
