using Orleans.Concurrency;
using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Grains.Items;

/// <summary>Answers the reads of collections, items and content.</summary>
/// <remarks>Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class ItemReads(SubscriberLedger subscriber, ContentChunks chunks, InlineBodies bodies)
{
    private bool JoinsSpellings => subscriber.Settings.Regions.Allows(Features.JoinedSpellings);

    /// <summary>Validates the size of a page.</summary>
    /// <exception cref="InvalidException">It is not 1 to <paramref name="maximum"/>.</exception>
    public static void CheckLimit(int limit, int maximum)
    {
        if (limit < 1 || limit > maximum)
            throw new InvalidException(InvalidReason.Limit, $"The limit must be 1 to {maximum}.");
    }

    /// <inheritdoc cref="ISubscriberGrain.GetCollectionsAsync"/>
    public async Task<IReadOnlyList<CollectionInfo>> GetCollectionsAsync(Caller caller, CancellationToken cancellationToken)
    {
        var state = await subscriber.ReadSummaryAsync(caller, ReadConsistency.Bounded, cancellationToken);
        if (CollectionListing.NeedsLedger(caller, state))
            state = await subscriber.ReadIndexAsync(caller, ReadConsistency.Bounded, cancellationToken);
        var collections = CollectionListing.Of(caller, subscriber, state);
        return PhotoScope.FindDevice(caller, state) is null ? collections : PhotoScope.Reduce(collections);
    }

    /// <inheritdoc cref="ISubscriberGrain.ListAsync"/>
    public async Task<ItemPage?> ListAsync(Caller caller, ListRequest request, CancellationToken cancellationToken)
    {
        CheckLimit(request.Limit, ListRequest.MaximumLimit);
        var state = await subscriber.ReadAsync(caller, ReadConsistency.Bounded, cancellationToken);
        var stored = JoinsSpellings ? StoredSpellings.Find(state, request.Collection) : request.Collection;
        if (stored == request.Collection)
            return await ListAsync(caller, state, request, cancellationToken);
        var page = await ListAsync(caller, state, request with { Collection = stored }, cancellationToken);
        return page is null ? null : StoredSpellings.AsRequested(page, request.Collection);
    }

    /// <summary>Returns a checked page of a state; <see langword="null"/> if there is no such collection.</summary>
    public async ValueTask<ItemPage?> ListAsync(Caller caller, SubscriberState state, ListRequest request, CancellationToken cancellationToken)
    {
        ListingPauses.CheckListing(caller.Context, state, request.Collection);
        var page = StateReads.List(state, request);
        if (page is not null && request.WithBodies && await bodies.FillAsync(page.Items, cancellationToken) is var items && !ReferenceEquals(items, page.Items))
            page = page with { Items = [.. items.OfType<Item>()] };
        subscriber.Checks.ThrowIf("A listing", ReadCheck.FindFault(state, request, page));
        return page;
    }

    /// <summary>Returns a page whose long bodies are inline too. It ends earlier if they are more than a page holds.</summary>
    /// <exception cref="CorruptException">A chunk is lost.</exception>
    public async Task<ItemPage> WithWholeBodiesAsync(ItemPage page, CancellationToken cancellationToken)
    {
        var (items, bytes) = (new List<Item>(), 0L);
        foreach (var item in page.Items)
        {
            if ((bytes += item.Info.Length) > ListRequest.MaximumPageBytes && items.Count > 0)
                return page with { Items = items, After = items[^1].Info.Name };
            var body = new List<byte>();
            foreach (var chunk in item.Body is null ? item.Info.Content!.Chunks : [])
                body.AddRange(await chunks.ReadAsync(chunk, cancellationToken) ?? throw new CorruptException($"The chunk {chunk} is missing."));
            items.Add(item with { Body = item.Body ?? [.. body] });
        }

        return page with { Items = items };
    }

    /// <inheritdoc cref="ISubscriberGrain.GetItemsAsync"/>
    public async Task<IReadOnlyList<Item?>> GetAsync(Caller caller, CollectionId collection, IReadOnlyList<ItemName> names, CancellationToken cancellationToken)
    {
        CheckLimit(Math.Max(1, names.Count), ListRequest.MaximumLimit);
        var state = await subscriber.ReadAsync(caller, ReadConsistency.Bounded, cancellationToken);
        if (collection.Kind != CollectionKind.Photos || !JoinsSpellings)
            return await GetAsync(state, collection, names, cancellationToken);
        var folder = StoredSpellings.Find(state, collection);
        var items = await GetAsync(state, folder, [.. names.Select(name => StoredSpellings.Find(state, folder, name))], cancellationToken);
        return [.. items.Zip(names, (item, name) => item is null ? null : StoredSpellings.AsRequested(item, collection, name))];
    }

    /// <inheritdoc cref="IPhotoBackupGrain.FindPhotoByNumberAsync"/>
    public async Task<Item?> FindByNumberAsync(Caller caller, long number, CancellationToken cancellationToken)
    {
        var state = await subscriber.ReadAsync(caller, ReadConsistency.Bounded, cancellationToken);
        if (subscriber.Loader.Files.Find(state, number) is not var (folder, name))
            return null;
        var items = await GetAsync(state, folder, [name], cancellationToken);
        return items[0];
    }

    /// <summary>Returns checked items of a state; fewer than were requested if the page is full.</summary>
    public async ValueTask<IReadOnlyList<Item?>> GetAsync(
        SubscriberState state, CollectionId collection, IReadOnlyList<ItemName> names, CancellationToken cancellationToken)
    {
        var items = await bodies.FillAsync(StateReads.Get(state, collection, names), cancellationToken);
        subscriber.Checks.ThrowIf("A response", ReadCheck.FindFault(state, collection, names, items));
        return items;
    }

    /// <inheritdoc cref="ISubscriberGrain.ReadChunkAsync"/>
    public async Task<Immutable<byte[]>?> ReadChunkAsync(Caller caller, ChunkId chunk, CancellationToken cancellationToken)
    {
        await subscriber.Readers.RequireRecipientAsync(caller, cancellationToken);
        await subscriber.OpenAsync(caller, cancellationToken);
        return await chunks.ReadAsync(chunk, cancellationToken) is { } content ? new Immutable<byte[]>(content) : null;
    }
}
