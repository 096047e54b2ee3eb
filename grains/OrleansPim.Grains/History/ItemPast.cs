using OrleansPim.Grains.State;

namespace OrleansPim.Grains.History;

/// <summary>A past that holds one item alone, so that a restore touches nothing else. Pure.</summary>
internal static class ItemPast
{
    /// <summary>Finds the item.</summary>
    /// <param name="now">The state now.</param>
    /// <param name="then">The state as it was.</param>
    /// <param name="id">The item's collection.</param>
    /// <param name="name">The item's name.</param>
    /// <returns>The past, with the folders that the item lies in, and what may be touched: folders only where they are missing.</returns>
    /// <exception cref="InvalidException">It was not there.</exception>
    public static (SubscriberState Past, RestoreScope Scope) Of(SubscriberState now, SubscriberState then, CollectionId id, ItemName name)
    {
        if (then.FindCollection(id) is not { } collection || collection.Items.Find(name.Value) is not { } item)
            throw new InvalidException(InvalidReason.NotFound, "The item did not exist at that time.");
        var past = SubscriberState.Empty.With(new CollectionState(collection.Stored, ItemIndex.Empty.Put(item)));
        foreach (var folder in FolderTree.Above(id).Select(then.FindCollection).OfType<CollectionState>())
            past = past.With(new CollectionState(folder.Stored, ItemIndex.Empty));
        var missing = past.Collections.Keys.Where(one => now.FindCollection(one) is null).ToHashSet();
        return (past, new RestoreScope(Collection: null, Overwrites: true, Removes: false) { LastSeen = now.Sequence, Repairable = missing });
    }
}
