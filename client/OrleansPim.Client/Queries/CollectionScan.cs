namespace OrleansPim.Client.Queries;

/// <summary>Lists a collection page by page, so that an answer of any length needs the memory of one page.</summary>
/// <param name="subscriber">The client that serves the collection.</param>
/// <param name="collection">The collection.</param>
/// <param name="withBodies">Whether inline bodies are wanted.</param>
/// <param name="memory">Reserves memory for each page.</param>
/// <param name="cancellationToken">Cancels the listing.</param>
internal sealed class CollectionScan(
    SubscriberClient subscriber, CollectionId collection, bool withBodies, IReadMemory? memory, CancellationToken cancellationToken)
{
    /// <summary>The memory of a name that is remembered, in bytes.</summary>
    private const int ListedNameBytes = 128;

    private readonly HashSet<ItemName> _listed = [];
    private List<ItemName> _arrivals = [];
    private bool _isPaged;
    private long _seen;

    /// <summary>Reads the first page. Call it before the response starts.</summary>
    /// <returns><see langword="null"/> if there is no such collection.</returns>
    public async Task<ItemPage?> FirstAsync()
    {
        if (await ReadAsync(after: null).ConfigureAwait(false) is not { } page)
            return null;
        _seen = page.Collection.Sequence;
        memory?.ReservePage(page.Items, withBodies, page.After is null ? 0 : (long)ListedNameBytes * page.Collection.ItemCount);
        return page;
    }

    /// <summary>Reads the next page. The last pages hold items that appeared behind the cursor meanwhile, so that no renamed item is missed.</summary>
    /// <returns><see langword="null"/> after the last.</returns>
    /// <exception cref="UnavailableException">The collection went away meanwhile: the listing must not look complete.</exception>
    public async ValueTask<ItemPage?> NextAsync(ItemPage page)
    {
        // A single page is a consistent snapshot.
        if (page.After is null && !_isPaged)
            return null;
        _isPaged = true;
        _listed.UnionWith(page.Items.Select(item => item.Info.Name));
        var next = page.After is { } after ? await ReadAsync(after).ConfigureAwait(false) : await ReadArrivalsAsync(page).ConfigureAwait(false);
        if (next is null && page.After is not null)
            throw new UnavailableException("The collection was deleted while it was being listed.");

        // The page may come from another activation with an older state.
        _seen = Math.Min(_seen, next?.Collection.Sequence ?? _seen);
        memory?.ReservePage(next?.Items ?? [], withBodies, (long)ListedNameBytes * _listed.Count);
        return next;
    }

    /// <summary>All items.</summary>
    /// <exception cref="InvalidException"><see cref="InvalidReason.CollectionMissing"/>.</exception>
    public async IAsyncEnumerable<Item> ReadItemsAsync()
    {
        var first = await FirstAsync().ConfigureAwait(false) ?? throw Paging.NoCollection(collection);
        for (ItemPage? page = first; page is not null; page = await NextAsync(page).ConfigureAwait(false))
        {
            foreach (var item in page.Items)
                yield return item;
        }
    }

    private async Task<ItemPage?> ReadArrivalsAsync(ItemPage last)
    {
        for (var hasMore = true; _arrivals.Count == 0;)
        {
            if (!hasMore)
                return null;
            var info = await subscriber.GetInfoAsync(ReadConsistency.Bounded, cancellationToken).ConfigureAwait(false);
            var sync = await subscriber.SyncAsync(
                new SyncRequest
                {
                    Collection = collection,
                    Since = _seen,
                    Epoch = last.Collection.Origin?.Epoch ?? info.Epoch,
                    AtLeast = Math.Max(_seen, last.Collection.Sequence),
                },
                cancellationToken).ConfigureAwait(false);
            if (sync is not { Token: SyncTokenState.Valid })
                throw new UnavailableException("The collection was replaced while it was being listed.");
            (_seen, hasMore) = (sync.Sequence, sync.HasMore);
            _arrivals = [.. sync.Changes.Where(change => change.Info is not null && !_listed.Contains(change.Name)).Select(change => change.Name)];
        }

        // One ledger entry can add more items than one request may name or one response can hold. The rest is left for the next page.
        var items = await subscriber.GetItemsAsync(collection, [.. _arrivals.Take(ListRequest.MaximumLimit)], cancellationToken).ConfigureAwait(false);
        _arrivals.RemoveRange(0, items.Count);
        return last with { Items = [.. items.OfType<Item>()], After = null, Collection = last.Collection with { Sequence = _seen } };
    }

    private Task<ItemPage?> ReadAsync(ItemName? after) => subscriber.ListAsync(
        new ListRequest { Collection = collection, After = after, WithBodies = withBodies }, cancellationToken);
}
