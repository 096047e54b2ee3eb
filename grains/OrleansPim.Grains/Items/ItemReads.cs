using Orleans.Concurrency;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;

namespace OrleansPim.Grains.Items;

/// <summary>Answers the reads of collections, items and content.</summary>
/// <remarks>Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class ItemReads(SubscriberLedger subscriber, ContentChunks chunks, InlineBodies bodies)
{
    /// <summary>Validates the size of a page.</summary>
    /// <exception cref="InvalidException">It is not 1 to <paramref name="maximum"/>.</exception>
    public static void CheckLimit(int limit, int maximum)
    {
        if (limit < 1 || limit > maximum)
            throw new InvalidException(InvalidReason.Limit, $"The limit must be 1 to {maximum}.");
    }

    /// <inheritdoc cref="ISubscriberGrain.GetCollectionsAsync"/>
    public async Task<IReadOnlyList<CollectionInfo>> GetCollectionsAsync(CancellationToken cancellationToken) =>
        StateReads.Collections(await subscriber.ReadSummaryAsync(ReadConsistency.Bounded, cancellationToken));

    /// <inheritdoc cref="ISubscriberGrain.ListAsync"/>
    public async Task<ItemPage?> ListAsync(ListRequest request, CancellationToken cancellationToken)
    {
        CheckLimit(request.Limit, ListRequest.MaximumLimit);
        var page = StateReads.List(await subscriber.ReadAsync(ReadConsistency.Bounded, cancellationToken), request);
        if (page is null || !request.WithBodies)
            return page;
        var items = await bodies.FillAsync(page.Items, cancellationToken);
        return ReferenceEquals(items, page.Items) ? page : page with { Items = [.. items.OfType<Item>()] };
    }

    /// <inheritdoc cref="ISubscriberGrain.GetItemsAsync"/>
    public async Task<IReadOnlyList<Item?>> GetAsync(CollectionId collection, IReadOnlyList<ItemName> names, CancellationToken cancellationToken)
    {
        CheckLimit(Math.Max(1, names.Count), ListRequest.MaximumLimit);
        var items = StateReads.Get(await subscriber.ReadAsync(ReadConsistency.Bounded, cancellationToken), collection, names);
        return await bodies.FillAsync(items, cancellationToken);
    }

    /// <inheritdoc cref="ISubscriberGrain.ReadChunkAsync"/>
    public async Task<Immutable<byte[]>?> ReadChunkAsync(ChunkId chunk, CancellationToken cancellationToken)
    {
        await subscriber.OpenAsync(cancellationToken);
        return await chunks.ReadAsync(chunk, cancellationToken) is { } content ? new Immutable<byte[]>(content) : null;
    }
}
