using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Resources;

/// <summary>A parsed WebDAV path. The resource that it identifies need not exist.</summary>
/// <param name="Kind">The kind of resource, which determines the members that are set.</param>
/// <param name="Owner">The subscriber in the path; <see langword="default"/> for <see cref="DavPathKind.Root"/>.</param>
/// <param name="Collection">The collection, or the item's parent. For a home, only its kind is set.</param>
/// <param name="Item">The item's name.</param>
/// <param name="IsCollectionAddress">Whether the address ended in a slash.</param>
internal readonly record struct DavPath(
    DavPathKind Kind, SubscriberId Owner = default, CollectionId Collection = default, ItemName Item = default, bool IsCollectionAddress = true)
{
    /// <summary>The longest address, in characters: 8 KiB.</summary>
    public const int MaximumLength = 8 * 1024;

    /// <summary>The path of a discovery resource above all subscribers (an entrance), such as <c>/dav/</c>; otherwise <see langword="null"/>.</summary>
    public string? Entrance { get; init; }

    /// <summary>Interprets a photo item's path as a folder, because a client may omit a folder's trailing slash.</summary>
    public CollectionId AsFolder => new(
        CollectionKind.Photos, Collection.Name.Length == 0 ? Item.Value : $"{Collection.Name}/{Item.Value}");

    /// <summary>Interprets a photo folder's path as an item. Any other path is returned unchanged.</summary>
    public DavPath AsItem
    {
        get
        {
            if (this is not { Kind: DavPathKind.Collection, Collection: { Kind: CollectionKind.Photos, Name.Length: > 0 } folder })
                return this;
            var slash = folder.Name.LastIndexOf('/');
            var parent = folder with { Name = slash < 0 ? string.Empty : folder.Name[..slash] };
            return new DavPath(DavPathKind.Item, Owner, parent, new ItemName(folder.Name[(slash + 1)..]));
        }
    }

    /// <summary>The canonical form of this path.</summary>
    public string Href => Kind switch
    {
        DavPathKind.Root => Entrance ?? Hrefs.Root,
        DavPathKind.Principal => Hrefs.Principal(Owner),
        DavPathKind.Home => Hrefs.Home(Owner, Collection.Kind),
        DavPathKind.Collection => Hrefs.Collection(Owner, Collection),
        DavPathKind.Notifications => Hrefs.Notifications(Owner) + HrefCodec.Encode(Item.Value ?? string.Empty),
        _ => Hrefs.Item(Owner, Collection, Item),
    };

    /// <summary>Parses a request target, an href or a destination: a path, or an absolute URL whose host is ignored.</summary>
    /// <exception cref="HttpRefusal">400 for a malformed path, 403 for an invalid subscriber id or a reserved name, and 404 for an unknown path.</exception>
    public static DavPath Parse(string target) => TryParse(target, out var path) is { } refusal ? throw refusal : path;

    /// <summary>Parses the path of a resource that is to be created.</summary>
    /// <exception cref="HttpRefusal">As <see cref="Parse"/>, but 409 instead of 404.</exception>
    public static DavPath ParseNew(string target) => TryParse(target, out var path) is { } refusal
        ? throw (refusal.Status == StatusCodes.Status404NotFound ? HttpRefusal.ParentMissing(FindBadName(target)) : refusal)
        : path;

    /// <summary>Parses a path without throwing. An exception costs a hundred times as much, and one request can contain thousands of paths.</summary>
    /// <returns><see langword="null"/> on success; otherwise the refusal that <see cref="Parse"/> throws.</returns>
    public static HttpRefusal? TryParse(string target, out DavPath path)
    {
        path = new DavPath(DavPathKind.Root);
        if (target.Length > MaximumLength)
            return HttpRefusal.BadRequest($"A URL is limited to {MaximumLength} characters.");
        if (!TryFindPath(target, out var found))
            return HttpRefusal.BadRequest("The address must be an absolute path or URL without a fragment.");
        if (Split(found, out var segments, out var endsInSlash) is { } refusal)
            return refusal;
        if (EntranceOf(segments) is { } entrance)
        {
            path = new DavPath(DavPathKind.Root) { Entrance = entrance };
            return null;
        }
        if (segments[0] != "dav" || segments.Count == 2)
            return HttpRefusal.NotFound();

        // An invalid subscriber id gets the same response as another subscriber's id.
        if (!SubscriberId.TryParse(segments[2], out var owner))
            return HttpRefusal.Forbidden("You do not have access to this URL.");
        if (segments is [_, "photos", _, var top, ..] && top == CollectionId.ImportLog.Name)
            return HttpRefusal.Forbidden(NameRefusal.Of(CollectionId.ImportLog)!);
        DavPath? named = segments[1] switch
        {
            "principals" when segments.Count == 3 => new DavPath(DavPathKind.Principal, owner),
            "notifications" when segments.Count <= 4 => new DavPath(DavPathKind.Notifications, owner, Item: segments.Count == 4 ? new ItemName(segments[3]) : default),
            "addressbooks" => ReadHome(CollectionKind.AddressBook, owner, segments, endsInSlash),
            "calendars" => ReadHome(CollectionKind.Calendar, owner, segments, endsInSlash),
            "photos" => ReadPhotos(owner, segments, endsInSlash),
            _ => null,
        };
        path = named ?? path;
        return named is null ? HttpRefusal.NotFound() : null;
    }

    /// <summary>Returns the error message for an invalid name in a path, if there is one.</summary>
    private static string? FindBadName(string target)
    {
        if (!TryFindPath(target, out var path) || Split(path, out var segments, out var endsInSlash) is not null || segments is not ["dav", var home, _, ..])
            return null;
        var names = segments[3..];
        return names.Select(NameRefusal.Of).FirstOrDefault(refusal => refusal is not null)
            ?? (home == "photos" ? NameRefusal.Of(new CollectionId(CollectionKind.Photos, string.Join('/', endsInSlash ? names : names[..^1]))) : null);
    }

    private static string? EntranceOf(List<string> segments) => segments switch
    {
        [] => Hrefs.Server,
        ["principals"] => Hrefs.OtherPrincipals,
        ["dav"] => Hrefs.Root,
        ["dav", var folder] => Hrefs.Folders.FirstOrDefault(known => known == $"/dav/{folder}/"),
        _ => null,
    };

    private static DavPath? ReadHome(CollectionKind kind, SubscriberId owner, List<string> segments, bool endsInSlash)
    {
        if (segments.Count == 3)
            return new DavPath(DavPathKind.Home, owner, new CollectionId(kind, string.Empty));
        var collection = new CollectionId(kind, segments[3]);
        if (!collection.IsValid || segments.Count > 5)
            return null;
        return segments.Count == 4
            ? new DavPath(DavPathKind.Collection, owner, collection, IsCollectionAddress: endsInSlash)
            : NewItem(owner, collection, segments[4], endsInSlash);
    }

    private static DavPath? ReadPhotos(SubscriberId owner, List<string> segments, bool endsInSlash)
    {
        var folders = endsInSlash || segments.Count == 3 ? segments[3..] : segments[3..^1];
        var collection = new CollectionId(CollectionKind.Photos, string.Join('/', folders));
        if (!collection.IsValid)
            return null;
        return endsInSlash || segments.Count == 3
            ? new DavPath(DavPathKind.Collection, owner, collection)
            : NewItem(owner, collection, segments[^1], endsInSlash);
    }

    private static DavPath? NewItem(SubscriberId owner, CollectionId collection, string name, bool endsInSlash) => ItemName.IsValid(name)
        ? new DavPath(DavPathKind.Item, owner, collection, new ItemName(name), endsInSlash)
        : null;

    /// <summary>Finds the path of a URL, without its query.</summary>
    public static bool TryFindPath(string target, out ReadOnlySpan<char> path)
    {
        path = target.AsSpan();
        var scheme = path.IndexOf("://");
        if (!path.StartsWith('/') && scheme > 0)
        {
            path = path[(scheme + 3)..];
            var slash = path.IndexOf('/');
            path = slash < 0 ? "/" : path[slash..];
        }
        var end = path.IndexOf('?');
        path = end < 0 ? path : path[..end];

        // Clients must not send a fragment. It is rejected, because ignoring it could address a resource that the client did not mean.
        return path.StartsWith('/') && !path.Contains('#');
    }

    private static HttpRefusal? Split(ReadOnlySpan<char> path, out List<string> segments, out bool endsInSlash)
    {
        endsInSlash = path.EndsWith('/');
        segments = new List<string>(6);
        foreach (var range in path.Split('/'))
        {
            var raw = path[range];
            if (raw.IsEmpty)
            {
                // A leading or trailing slash yields an empty part, which is skipped. An empty part elsewhere is an error.
                if (range.Start.Value != 0 && range.End.Value != path.Length)
                    return HttpRefusal.BadRequest("The path must not contain empty segments.");
                continue;
            }

            // rclone 1.60 puts "./" before a name with a colon. The segment means nothing (RFC 3986 section 5.2.4), except at the end.
            if (raw is "." && range.End.Value < path.Length - 1)
                continue;
            if (!HrefCodec.TryDecode(raw, out var segment) || segment is "." or ".." || segment.AsSpan().IndexOfAnyInRange('\0', '\x1f') >= 0)
                return HttpRefusal.BadRequest("Path segments must be percent-encoded UTF-8 and must not be '.' or '..'.");
            segments.Add(segment);
        }
        return null;
    }
}

/// <summary>The kinds of resource that a WebDAV path can identify.</summary>
internal enum DavPathKind
{
    /// <summary>A discovery resource above all subscribers (an entrance), from which a client finds its principal.</summary>
    Root = 1,

    /// <summary>A subscriber's principal resource.</summary>
    Principal = 2,

    /// <summary>The parent of a subscriber's address books or calendars.</summary>
    Home = 3,

    /// <summary>An address book, a calendar or a folder of photos.</summary>
    Collection = 4,

    /// <summary>An item, or possibly a photo folder whose path lacks the trailing slash.</summary>
    Item = 5,

    /// <summary>A subscriber's collection of sharing notifications or, with an item name, one notification.</summary>
    Notifications = 6,
}
