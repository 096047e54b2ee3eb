using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Sharing;

/// <summary>The properties of Apple's calendar sharing protocol (caldav-sharing.txt section 5.2).</summary>
internal static class ShareProperties
{
    public static IReadOnlyList<LiveProperty> All { get; } =
    [
        new(PropertyName.CalendarServer("notification-URL"), (resource, _) => resource.Kind == DavPathKind.Principal, static (_, context, output) =>
            output.Raw(ShareXml.Href(Hrefs.Notifications(context.Subscriber)))),
        new(PropertyName.CalendarServer("allowed-sharing-modes"), (resource, _) => IsOwnCalendar(resource), static (_, _, output) => output.Raw("<s:can-be-shared/>"u8)),
        new(PropertyName.CalendarServer("invite"), (resource, context) => IsOwnCalendar(resource) || LinkOf(resource, context) is not null, WriteInvite),
        new(PropertyName.CalendarServer("shared-url"), (resource, context) => LinkOf(resource, context) is not null, static (resource, context, output) =>
        {
            var link = LinkOf(resource, context)!;
            output.Raw(ShareXml.Href(Hrefs.Collection(link.Owner, link.Collection)));
        }),
    ];

    /// <summary>Writes the element of a calendar's <c>resourcetype</c> that marks it as shared, if it is.</summary>
    public static void WriteType(DavResource calendar, PropertyContext context, Utf8XmlWriter output)
    {
        if (calendar.Collection?.Origin?.Owner is not null)
            output.Raw("<s:shared/>"u8);
        else if (GrantsOf(calendar, context).Any())
            output.Raw("<s:shared-owner/>"u8);
    }

    // The owner is never listed as a user, because iPhones would show an unknown participant that cannot be removed.
    private static void WriteInvite(DavResource resource, PropertyContext context, Utf8XmlWriter output)
    {
        if (LinkOf(resource, context) is { } link)
        {
            var access = resource.Collection!.Origin!.IsReadOnly ? ShareAccess.Read : ShareAccess.ReadWrite;
            output.Raw(ShareXml.Organizer(link.Owner, link.OwnerName) + ShareXml.User(context.Subscriber, context.Info!.Profile?.Name, link.State, access));
            return;
        }

        var users = string.Concat(GrantsOf(resource, context).Select(grant => ShareXml.User(grant.With, grant.WithName, grant.State, grant.Access)));
        if (users.Length > 0)
            output.Raw(ShareXml.Organizer(context.Subscriber, context.Info!.Profile?.Name ?? context.Subscriber.Value) + users);
    }

    private static bool IsOwnCalendar(DavResource resource) => resource.Collection is { Id.Kind: CollectionKind.Calendar, Origin: null };

    private static ShareLink? LinkOf(DavResource resource, PropertyContext context) => resource.Collection is { Id.Kind: CollectionKind.Calendar, Origin.Owner: not null } calendar
        ? context.Info?.Shares?.Links.FirstOrDefault(link => link.Address == calendar.Id)
        : null;

    private static IEnumerable<ShareGrant> GrantsOf(DavResource resource, PropertyContext context) =>
        context.Info?.Shares?.Grants.Where(grant => grant.Collection == resource.Collection?.Id && grant.Standing != ShareStanding.Gone) ?? [];
}
