using System.Globalization;
using OrleansPim.Gateway.Dav.NextcloudFiles;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc6638Scheduling;
using OrleansPim.Gateway.Dav.Sharing;
using OrleansPim.Gateway.Feeds;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc4918WebDav;

/// <summary>The properties of RFC 4918 section 15, and of quotas (RFC 4331).</summary>
internal static class WebDavProperties
{
    public static readonly PropertyName DisplayName = PropertyName.Dav("displayname");
    public static readonly PropertyName ResourceType = PropertyName.Dav("resourcetype");

    public static IReadOnlyList<LiveProperty> All { get; } =
    [
        new(ResourceType, (_, _) => true, WriteResourceType) { IsInAllProperties = true },
        new(DisplayName, (resource, _) => resource.Item is null, WriteDisplayName) { IsInAllProperties = true, IsSettable = true },
        OfFile("getetag", static (resource, context, output) =>
        {
            output.Raw("\""u8);
            output.Raw(resource.Item?.FormatETag() ?? NextcloudProperties.TagOf(context.Info!, resource.Collection!));
            output.Raw("\""u8);
        }),
        OfItem("getcontenttype", static (item, output) => output.Text(ContentTypes.Of(item))),
        OfItem("getcontentlength", static (item, output) => output.Number(item.Length)),
        OfFile("getlastmodified", static (resource, _, output) => output.Raw(
            (resource.Item?.FileModifiedAt ?? resource.Item?.ModifiedAt ?? resource.Collection!.CreatedAt).ToString("R", CultureInfo.InvariantCulture))),
        new(PropertyName.Dav("creationdate"), (resource, _) => CreatedAt(resource) is not null, static (resource, _, output) =>
            output.Raw(CreatedAt(resource)!.Value.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture)))
        {
            IsInAllProperties = true,
        },
        new(PropertyName.Dav("quota-used-bytes"), HasQuota, static (_, context, output) => output.Number(context.Info!.Bytes)),
        new(PropertyName.Dav("quota-available-bytes"), KnowsRoom, static (_, context, output) =>
            output.Number(Math.Max(0, (context.Info!.Plan?.Quota ?? context.Options.SubscriberQuota) - context.Info.Bytes))),
    ];

    private static LiveProperty OfItem(string local, Action<ItemInfo, Utf8XmlWriter> write) =>
        new(PropertyName.Dav(local), static (resource, _) => resource.Item is not null, (resource, _, output) => write(resource.Item!, output))
        {
            IsInAllProperties = true,
        };

    // A property of items, which folders have too under Nextcloud's addresses, because its apps need it.
    private static LiveProperty OfFile(string local, Action<DavResource, PropertyContext, Utf8XmlWriter> write) =>
        new(PropertyName.Dav(local), static (resource, context) => resource.Item is not null || (context.Mount, resource.Collection) is ({ }, { }), write)
        {
            IsInAllProperties = true,
        };

    private static bool HasQuota(DavResource resource, PropertyContext context) =>
        context.Info is not null && resource.Collection?.Origin is null && resource.Kind is DavPathKind.Home or DavPathKind.Collection;

    // Contacts and calendars can still grow when photos fill the quota. Their available bytes are then omitted, because a low number would stop a client.
    private static bool KnowsRoom(DavResource resource, PropertyContext context) => HasQuota(resource, context) && context.Info is { } info
        && ((info.Plan?.Quota ?? context.Options.SubscriberQuota) - info.Bytes >= context.Options.MaximumItemLength
            || StorageRoom.LeastUseOf(info, resource.Holds ?? CollectionKind.Photos) == info.Bytes);

    private static DateTimeOffset? CreatedAt(DavResource resource) => resource.Item?.CreatedAt ?? resource.Collection?.CreatedAt;

    private static void WriteResourceType(DavResource resource, PropertyContext context, Utf8XmlWriter output)
    {
        if (resource.Kind == DavPathKind.Item)
            return;
        output.Raw("<d:collection/>"u8);
        if (resource.Kind == DavPathKind.Principal)
            output.Raw("<d:principal/>"u8);
        if (resource.Collection?.Id.Kind == CollectionKind.AddressBook)
            output.Raw("<a:addressbook/>"u8);
        if (SchedulingBoxes.Of(resource, context) is { } box)
        {
            output.Raw(box == SchedulingBox.Inbox ? "<c:schedule-inbox/>"u8 : "<c:schedule-outbox/>"u8);
        }
        else if (resource.Collection?.Id.Kind == CollectionKind.Calendar)
        {
            output.Raw(KeptAddress.Is(resource.Collection) ? "<s:subscribed/>"u8 : "<c:calendar/>"u8);
            ShareProperties.WriteType(resource, context, output);
        }
    }

    private static void WriteDisplayName(DavResource resource, PropertyContext context, Utf8XmlWriter output)
    {
        if (resource.Collection is { Id.Name: { Length: > 0 } name })
            output.Text(name[(name.LastIndexOf('/') + 1)..]);
        else if (resource.Kind != DavPathKind.Root)
            output.Text(context.Subscriber.Value);
        else if (resource.BaseHref == Hrefs.Server)
            output.Text($"{context.ProductName} server");
        else
            output.Text(resource.BaseHref == Hrefs.Root ? context.ProductName : resource.BaseHref.Split('/')[^2]);
    }
}
