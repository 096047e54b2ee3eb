using OrleansPim.Grains.State;

namespace OrleansPim.Grains.History;

/// <summary>Builds a past state that contains only one item, so that restoring it changes nothing else. Pure.</summary>
internal static class ItemPast
{
    /// <summary>Builds the state and the scope for one item.</summary>
    /// <param name="now">The current state.</param>
    /// <param name="then">The complete past state.</param>
    /// <param name="id">The item's collection.</param>
    /// <param name="name">The item's name.</param>
    /// <returns>The state with the item and its parent collections, and a scope that changes only those collections that are missing now.</returns>
    /// <exception cref="InvalidException">The item did not exist in the past state.</exception>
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
