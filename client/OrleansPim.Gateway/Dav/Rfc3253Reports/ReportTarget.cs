using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Rfc3253Reports;

/// <summary>Finds out what a report is asked of.</summary>
internal static class ReportTarget
{
    /// <summary>The collection that the address means.</summary>
    /// <exception cref="HttpRefusal">The report is not served there.</exception>
    public static async ValueTask<CollectionId> CollectionAsync(DavCall call) => call.Path.Kind switch
    {
        DavPathKind.Collection => call.Path.Collection,
        DavPathKind.Item when call.Path.Collection.Kind == CollectionKind.Photos => await CollectionLookup.RequireFolderAsync(call),
        _ => throw HttpRefusal.Refused(Preconditions.SupportedReport, "This report is supported only on collections."),
    };

    /// <summary>The collection, if it is of the kind that the report is about.</summary>
    public static async ValueTask<CollectionId> CollectionAsync(DavCall call, CollectionKind kind)
    {
        var collection = await CollectionAsync(call);
        return collection.Kind == kind
            ? collection
            : throw HttpRefusal.Refused(Preconditions.SupportedReport, "This report is not supported on this resource.");
    }

    /// <summary>The resource that the address means, whatever it is.</summary>
    /// <exception cref="HttpRefusal">404: there is none.</exception>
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

    /// <summary>Refuses a report that is about its address alone when it is asked for more.</summary>
    /// <exception cref="HttpRefusal">400.</exception>
    public static void CheckDepth(DavCall call)
    {
        if (DepthHeader.Read(call.Http.Request, Depth.Zero) != Depth.Zero)
            throw HttpRefusal.BadRequest("Depth is 0.");
    }
}
