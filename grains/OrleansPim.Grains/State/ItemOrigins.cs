using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.State;

/// <summary>Records which collection each item of a past came from, where that past is assembled from several states.</summary>
/// <remarks>Collections that had the same name one after the other differ in their origin (<see cref="StoredShares.OriginOf"/>). Not thread-safe.</remarks>
internal sealed class ItemOrigins
{
    private readonly Dictionary<(CollectionId Collection, ItemTag Version), long> _origins = [];

    public void Add(StoredCollection collection, StoredItem item) =>
        _origins[(collection.Key.ToId(), ItemTag.OfVersion(item))] = StoredShares.OriginOf(collection);

    /// <returns><see langword="null"/> if the item was not recorded.</returns>
    public long? Find(CollectionId collection, StoredItem item) =>
        _origins.TryGetValue((collection, ItemTag.OfVersion(item)), out var origin) ? origin : null;
}
