namespace OrleansPim.Client;

/// <summary>Where the items of a collection come from that is in a subscriber's home, and not in their ledger.</summary>
/// <remarks>
/// One for a request; see <see cref="SubscriberClient.With"/>. Every answer speaks of <see cref="Id"/>. What cannot be read now is an
/// <see cref="UnavailableException"/>, never nothing.
/// </remarks>
public interface ICollectionSource
{
    /// <summary>Its address in the subscriber's home.</summary>
    CollectionId Id { get; }

    /// <summary>What is known of it without a further call.</summary>
    CollectionOrigin Origin { get; }

    /// <summary>The collection, with its <see cref="CollectionInfo.Origin"/>; <see langword="null"/> if there is none.</summary>
    Task<CollectionInfo?> DescribeAsync(ReadConsistency consistency, CancellationToken cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.ListAsync"/>
    Task<ItemPage?> ListAsync(ListRequest request, CancellationToken cancellationToken);

    /// <summary>Several items by name, as <see cref="ISubscriberGrain.GetItemsAsync"/> gives them.</summary>
    Task<IReadOnlyList<Item?>> GetItemsAsync(IReadOnlyList<ItemName> names, CancellationToken cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.SyncAsync"/>
    Task<SyncPage?> SyncAsync(SyncRequest request, CancellationToken cancellationToken);

    /// <summary>Commits or refuses a request of which at least one change is about the collection.</summary>
    /// <remarks>A <see cref="PutItem.Body"/> may have any length here: the source uploads what is long, unless the request would be refused.</remarks>
    Task<ChangeResult> ChangeAsync(ChangeRequest request, CancellationToken cancellationToken);

    /// <summary>Reads one chunk of content that one of its items names; <see langword="null"/> if there is none.</summary>
    Task<byte[]?> ReadChunkAsync(ChunkId chunk, CancellationToken cancellationToken) => Task.FromResult<byte[]?>(null);

    /// <summary>Stores one chunk of an item that is to be put.</summary>
    /// <exception cref="InvalidException">The collection can only be read.</exception>
    Task<ChunkId> WriteChunkAsync(byte[] chunk, CancellationToken cancellationToken) =>
        throw new InvalidException(InvalidReason.CollectionId, "This collection can only be read.");
}
