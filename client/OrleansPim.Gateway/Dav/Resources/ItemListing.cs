using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.Dav.Resources;

/// <summary>Lists a collection page by page, so that an answer of any length needs the memory of one page.</summary>
/// <param name="call">The request.</param>
/// <param name="collection">The collection.</param>
/// <param name="withBodies">Whether inline bodies are wanted.</param>
internal sealed class ItemListing(DavCall call, CollectionId collection, bool withBodies)
{
    /// <summary>The memory of a name that is remembered, in bytes.</summary>
    private const int ListedNameBytes = 128;

    private readonly HashSet<ItemName> _listed = [];
    private List<ItemName> _arrivals = [];
    private bool _isPaged;
    private long _seen;

    /// <summary>The first page, to be had before an answer is begun.</summary>
    /// <exception cref="HttpRefusal">404: there is no such collection. 429 or 503: there is no memory for the page.</exception>
    public async Task<ItemPage> FirstAsync()
    {
        var page = await ReadAsync(after: null) ?? throw HttpRefusal.NotFound();
        _seen = page.Collection.Sequence;
        RequestBudget.Of(call.Http).ReservePage(page.Items, withBodies, page.After is null ? 0 : (long)ListedNameBytes * page.Collection.ItemCount);
        return page;
    }

    /// <summary>The page after that one; the last ones hold what came meanwhile to places that were listed before: it may have left one that was still to be listed.</summary>
    /// <returns><see langword="null"/> after the last.</returns>
    /// <exception cref="UnavailableException">The collection went away meanwhile: the listing must not look complete.</exception>
    public async ValueTask<ItemPage?> NextAsync(ItemPage page)
    {
        // What fits into one page was read at one moment.
        if (page.After is null && !_isPaged)
            return null;
        _isPaged = true;
        _listed.UnionWith(page.Items.Select(item => item.Info.Name));
        var next = page.After is { } after ? await ReadAsync(after) : await ReadArrivalsAsync(page);
        if (next is null && page.After is not null)
            throw new UnavailableException("The collection was deleted while it was being listed.");

        // Another activation may have answered, which was behind.
        _seen = Math.Min(_seen, next?.Collection.Sequence ?? _seen);
        RequestBudget.Of(call.Http).ReservePage(next?.Items ?? [], withBodies, (long)ListedNameBytes * _listed.Count);
        return next;
    }

    private async Task<ItemPage?> ReadArrivalsAsync(ItemPage last)
    {
        for (var hasMore = true; _arrivals.Count == 0;)
        {
            if (!hasMore)
                return null;
            var info = await call.Subscriber.GetInfoAsync(ReadConsistency.Bounded, call.Cancellation);
            var sync = await call.Subscriber.SyncAsync(
                new SyncRequest
                {
                    Collection = collection,
                    Since = _seen,
                    Epoch = last.Collection.Origin?.Epoch ?? info.Epoch,
                    AtLeast = Math.Max(_seen, last.Collection.Sequence),
                },
                call.Cancellation);
            if (sync is not { Token: SyncTokenState.Valid })
                throw new UnavailableException("The collection was replaced while it was being listed.");
            (_seen, hasMore) = (sync.Sequence, sync.HasMore);
            _arrivals = [.. sync.Changes.Where(change => change.Info is not null && !_listed.Contains(change.Name)).Select(change => change.Name)];
        }

        // An answer may have no room for all of them, and one entry may have brought more than can be asked for at once: the rest is for the next page.
        var items = await call.Subscriber.GetItemsAsync(collection, [.. _arrivals.Take(ListRequest.MaximumLimit)], call.Cancellation);
        _arrivals.RemoveRange(0, items.Count);
        return last with { Items = [.. items.OfType<Item>()], After = null, Collection = last.Collection with { Sequence = _seen } };
    }

    private Task<ItemPage?> ReadAsync(ItemName? after) => call.Subscriber.ListAsync(
        new ListRequest { Collection = collection, After = after, WithBodies = withBodies }, call.Cancellation);
}
