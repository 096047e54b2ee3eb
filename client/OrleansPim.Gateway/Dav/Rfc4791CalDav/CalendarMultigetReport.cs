using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Rfc3253Reports;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc4791CalDav;

/// <summary>calendar-multiget.</summary>
internal sealed class CalendarMultigetReport(PropertyContextSource contexts)
    : MultigetReport(CollectionKind.Calendar, contexts)
{
    public override PropertyName Name { get; } = PropertyName.CalDav("calendar-multiget");

    protected override ValueTask<IBodySelection?> ReadDataAsync(DavCall call, DavElement body, PropertySelection selection) =>
        CalendarData.ReadAsync(call, body, selection);
}
