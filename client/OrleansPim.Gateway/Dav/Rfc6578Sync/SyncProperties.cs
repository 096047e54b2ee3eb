using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Dav.Rfc6638Scheduling;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc6578Sync;

/// <summary>The sync token as a property, and its elder, the CTag of calendarserver.org, which is the same text.</summary>
internal static class SyncProperties
{
    public static IReadOnlyList<LiveProperty> All { get; } =
    [
        new(PropertyName.Dav("sync-token"), (resource, context) => Has(resource, context) && SchedulingBoxes.Of(resource, context) is null, Write),
        new(PropertyName.CalendarServer("getctag"), Has, Write),
    ];

    private static bool Has(DavResource resource, PropertyContext context) =>
        resource.Collection is { Origin: null or { Epoch: not null } } && context.Info is not null;

    private static void Write(DavResource resource, PropertyContext context, Utf8XmlWriter output)
    {
        var collection = resource.Collection!;
        output.Text(context.Tokens.Write(context.Subscriber, collection.Id, SyncToken.Of(context.Info!, collection)));
    }
}
