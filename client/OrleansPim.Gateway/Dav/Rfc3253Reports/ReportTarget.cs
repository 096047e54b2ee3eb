using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Rfc3253Reports;

/// <summary>Resolves the target resource of a REPORT request.</summary>
internal static class ReportTarget
{
    /// <summary>Returns the collection at the request's path.</summary>
    /// <exception cref="HttpRefusal">The target is not a collection.</exception>
    public static async ValueTask<CollectionId> CollectionAsync(DavCall call) => call.Path.Kind switch
    {
        DavPathKind.Collection => call.Path.Collection,
        DavPathKind.Item when call.Path.Collection.Kind == CollectionKind.Photos => await CollectionLookup.RequireFolderAsync(call),
        _ => throw HttpRefusal.Refused(Preconditions.SupportedReport, "This report is supported only on collections."),
    };

    /// <summary>Returns the collection at the request's path, and refuses one of another kind.</summary>
    public static async ValueTask<CollectionId> CollectionAsync(DavCall call, CollectionKind kind)
    {
        var collection = await CollectionAsync(call);
        return collection.Kind == kind
            ? collection
            : throw HttpRefusal.Refused(Preconditions.SupportedReport, "This report is not supported on this resource.");
    }

    /// <summary>Returns the resource at the request's path, of any kind.</summary>
    /// <exception cref="HttpRefusal">404: the resource does not exist.</exception>
    public static async ValueTask<DavResource> ResourceAsync(DavCall call, SubscriberInfo info)
    {
        var path = call.Path;
        if (path.Kind == DavPathKind.Root)
            return DavResource.OfEntrance(path.Href);
        if (path.Kind == DavPathKind.Principal)
            return DavResource.OfPrincipal(path.Owner);
        if (path.Kind == DavPathKind.Home)
            return DavResource.OfHome(info, path.Collection.Kind);
        var item = path.Kind == DavPathKind.Item
            ? await call.Subscriber.GetItemAsync(path.Collection, path.Item, call.Cancellation)
            : null;
        if (item is not null)
            return DavResource.OfItem(Hrefs.Collection(path.Owner, path.Collection), item.Info);
        var id = path.Kind == DavPathKind.Collection ? path.Collection : await CollectionLookup.RequireFolderAsync(call);
        return DavResource.OfCollection(path.Owner, CollectionLookup.Find(info, id) ?? throw HttpRefusal.NotFound());
    }

    /// <summary>Refuses a Depth other than 0, for reports that are defined only for the target itself.</summary>
    /// <exception cref="HttpRefusal">400.</exception>
    public static void CheckDepth(DavCall call)
    {
        if (DepthHeader.Read(call.Http.Request, Depth.Zero) != Depth.Zero)
            throw HttpRefusal.BadRequest("Depth is 0.");
    }
}
