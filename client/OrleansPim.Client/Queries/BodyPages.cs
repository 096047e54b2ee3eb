namespace OrleansPim.Client.Queries;

/// <summary>Reads items with their whole bodies, in pages of a bounded size.</summary>
/// <remarks>A body that is damaged, or belongs to a long photo, is left out and fails no page. Reading that item alone reports the damage.</remarks>
internal sealed class BodyPages(SubscriberClient subscriber, CollectionId collection, IReadMemory? memory)
{
    /// <summary>The factor from a body's length to its memory use: the bytes, and the text that a front end makes of them.</summary>
    public const int Copies = 3;

    private const int BytesOfItem = 512;

    /// <summary>The body bytes that an item adds to a page; 0 for a missing item and for a long photo.</summary>
    public static long LengthOf(ItemInfo? item) =>
        item is null || item is { Collection.Kind: CollectionKind.Photos, Length: > PutItem.MaximumInlineLength } ? 0 : item.Length;

    /// <summary>Reads the named items in order, as many as fit in one page, and at least one.</summary>
    /// <inheritdoc cref="SubscriberQueries.ReadItemsAsync"/>
    public async Task<IReadOnlyList<Item?>> ReadAsync(IReadOnlyList<ItemName> names, CancellationToken cancellationToken)
    {
        var found = await subscriber.GetItemsAsync(collection, names, cancellationToken).ConfigureAwait(false);
        if (found.All(item => item is null)
            && (await subscriber.GetCollectionsAsync(cancellationToken).ConfigureAwait(false)).All(known => known.Id != collection))
        {
            throw Paging.NoCollection(collection);
        }

        var items = found.Take(CountFitting(found.Select(item => item?.Info))).ToArray();
        Reserve(items.Select(item => item?.Info));
        for (var index = 0; index < items.Length; index++)
        {
            if (items[index] is { } item)
                items[index] = item with { Body = await TryReadAsync(item, cancellationToken).ConfigureAwait(false) };
        }

        return items;
    }

    /// <summary>A page of changes, which is shortened until its bodies fit, and those bodies.</summary>
    /// <remarks>
    /// A page cannot end within a ledger entry, so its last bodies may not fit and are omitted. So is the body of an item that has changed again,
    /// which a later page reports.
    /// </remarks>
    public async Task<(SyncPage? Page, IReadOnlyDictionary<ItemName, byte[]> Bodies)> SyncAsync(SyncRequest request, CancellationToken cancellationToken)
    {
        var bodies = new Dictionary<ItemName, byte[]>();
        var page = await subscriber.SyncAsync(request, cancellationToken).ConfigureAwait(false);
        if (page is { Token: SyncTokenState.Valid } && FindShorterLimit(page) is { } limit && limit < request.Limit)
            page = await subscriber.SyncAsync(request with { Limit = limit }, cancellationToken).ConfigureAwait(false);
        if (page is not { Token: SyncTokenState.Valid })
            return (page, bodies);

        var infos = page.Changes.Select(change => change.Info).ToList();
        var wanted = infos.Take(CountFitting(infos)).OfType<ItemInfo>().Where(info => LengthOf(info) == info.Length).ToList();
        Reserve(wanted);
        for (var done = 0; done < wanted.Count;)
        {
            List<ItemName> names = [.. wanted.Skip(done).Take(ListRequest.MaximumLimit).Select(info => info.Name)];
            var items = await subscriber.GetItemsAsync(collection, names, cancellationToken).ConfigureAwait(false);
            foreach (var item in items.Count > 0 ? items : throw new UnavailableException("The grain returned none of the requested items."))
            {
                var info = wanted[done++];
                if (item?.Info.ETag == info.ETag && await TryReadAsync(item, cancellationToken).ConfigureAwait(false) is { } body)
                    bodies[info.Name] = body;
            }
        }

        return (page, bodies);
    }

    /// <returns><see langword="null"/> for a damaged body and a long photo.</returns>
    public async ValueTask<byte[]?> TryReadAsync(Item item, CancellationToken cancellationToken)
    {
        try
        {
            return LengthOf(item.Info) == item.Info.Length ? await ContentReader.ReadAllAsync(subscriber, item, cancellationToken).ConfigureAwait(false) : null;
        }
        catch (CorruptException)
        {
            return null;
        }
    }

    // The first item with a body always fits, however long it is.
    private static int CountFitting(IEnumerable<ItemInfo?> items)
    {
        var (count, bytes) = (0, 0L);
        foreach (var length in items.Select(LengthOf))
        {
            if (bytes > 0 && length > 0 && bytes + length > ListRequest.MaximumPageBytes)
                break;
            (count, bytes) = (count + 1, bytes + length);
        }

        return count;
    }

    // Returns a limit that ends the page before the first entry whose bodies do not fit, but at least 1; null if all bodies fit.
    private static int? FindShorterLimit(SyncPage page) => CountFitting(page.Changes.Select(change => change.Info)) is var count && count < page.Changes.Count
        ? Math.Max(1, page.Changes.Take(count).Count(change => change.Sequence != page.Changes[count].Sequence))
        : null;

    private void Reserve(IEnumerable<ItemInfo?> items) => memory?.ReserveResponse(items.Sum(item => BytesOfItem + (Copies * LengthOf(item))));
}
