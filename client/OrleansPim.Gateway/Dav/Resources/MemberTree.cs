using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Resources;

/// <summary>Enumerates all descendants of a resource, with only one page of items in memory.</summary>
/// <param name="call">The request.</param>
/// <param name="info">The subscriber's information, which lists the collections.</param>
internal sealed class MemberTree(DavCall call, SubscriberInfo info)
{
    /// <summary>Returns the subscriber's principal, homes, collections and items below a resource, each collection before its items.</summary>
    /// <exception cref="UnavailableException">A collection went away meanwhile: the answer must not look complete.</exception>
    public async IAsyncEnumerable<DavResource> BelowAsync(DavResource top)
    {
        if (top.Item is not null)
            yield break;
        foreach (var entrance in Entrances().Where(entrance => IsBelow(entrance.BaseHref, top.BaseHref)))
            yield return entrance;
        foreach (var collection in info.Collections.Select(collection => DavResource.OfCollection(info.Id, collection)))
        {
            var isTop = collection.BaseHref == top.BaseHref;
            if (!isTop && !IsBelow(collection.BaseHref, top.BaseHref))
                continue;
            if (!isTop)
                yield return collection;
            var listing = new ItemListing(call, collection.Collection!.Id, withBodies: false);
            for (ItemPage? page = await FirstAsync(listing); page is not null; page = await listing.NextAsync(page))
            {
                foreach (var item in page.Items)
                    yield return DavResource.OfItem(collection.BaseHref, item.Info);
            }
        }
    }

    private IEnumerable<DavResource> Entrances() =>
    [
        DavResource.OfPrincipal(info.Id), DavResource.OfHome(info, CollectionKind.AddressBook), DavResource.OfHome(info, CollectionKind.Calendar),
    ];

    private static async Task<ItemPage> FirstAsync(ItemListing listing)
    {
        try
        {
            return await listing.FirstAsync();
        }
        catch (HttpRefusal)
        {
            throw new UnavailableException("A collection was deleted while it was being listed.");
        }
    }

    private static bool IsBelow(string href, string top) => href.Length > top.Length && href.StartsWith(top, StringComparison.Ordinal);
}
