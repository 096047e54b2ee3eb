using OrleansPim.Gateway.Dav.NextcloudFiles;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Resources;

/// <summary>An existing WebDAV resource, with the data from which its properties are written.</summary>
internal sealed record DavResource
{
    private static readonly IReadOnlyDictionary<string, string> None = new Dictionary<string, string>();

    public required DavPathKind Kind { get; init; }

    /// <summary>The resource's path. For an item, the path of its collection.</summary>
    public required string BaseHref { get; init; }

    /// <summary>The kind of data in a home, a collection or an item.</summary>
    public CollectionKind? Holds { get; init; }

    /// <summary>The collection's metadata; <see langword="null"/> if the resource is not a collection.</summary>
    public CollectionInfo? Collection { get; init; }

    /// <summary>The item's metadata; <see langword="null"/> if the resource is not an item.</summary>
    public ItemInfo? Item { get; init; }

    /// <summary>The item's body, for reports that ask for it.</summary>
    public ReadOnlyMemory<byte>? Body { get; init; }

    /// <summary>Properties that clients have set.</summary>
    public IReadOnlyDictionary<string, string> DeadProperties { get; private init; } = None;

    /// <param name="href">The path of a discovery resource above all subscribers (an entrance).</param>
    public static DavResource OfEntrance(string href) => new() { Kind = DavPathKind.Root, BaseHref = href };

    public static DavResource OfPrincipal(SubscriberId subscriber) =>
        new() { Kind = DavPathKind.Principal, BaseHref = Hrefs.Principal(subscriber) };

    public static DavResource OfHome(SubscriberInfo subscriber, CollectionKind kind) =>
        new() { Kind = DavPathKind.Home, BaseHref = Hrefs.Home(subscriber.Id, kind), Holds = kind, DeadProperties = HomeProperties.Of(subscriber, kind) };

    public static DavResource OfCollection(SubscriberId subscriber, CollectionInfo collection) => new()
    {
        Kind = DavPathKind.Collection,
        BaseHref = Hrefs.Collection(subscriber, collection.Id),
        Holds = collection.Id.Kind,
        Collection = collection,
        DeadProperties = HomeProperties.Without(collection.Properties),
    };

    /// <param name="collectionHref">The address of its collection, made once for all items of a listing.</param>
    /// <param name="item">The item.</param>
    public static DavResource OfItem(string collectionHref, ItemInfo item) => new()
    {
        Kind = DavPathKind.Item,
        BaseHref = collectionHref,
        Holds = item.Collection.Kind,
        Item = item,
        DeadProperties = PersonalReminders.Without(item.Properties),
    };

    /// <summary>The resource's full path.</summary>
    public string Href => Item is null ? BaseHref : BaseHref + HrefCodec.Encode(Item.Name.Value);

    /// <summary>Writes the resource's path.</summary>
    /// <param name="output">The response.</param>
    /// <param name="mount">The URL mapping for a Nextcloud app; <see langword="null"/> for native URLs.</param>
    public void WriteHref(Utf8XmlWriter output, FilesMount? mount = null)
    {
        output.Text(mount?.ToShown(BaseHref) ?? BaseHref);
        if (Item is not null)
            output.Text(HrefCodec.Encode(Item.Name.Value));
    }
}
