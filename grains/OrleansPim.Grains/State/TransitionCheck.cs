using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.State;

/// <summary>Checks that applying an entry has changed the items that it names, and lost no other (rule D4). Pure.</summary>
/// <remarks>It shares no code with <see cref="EntryTransition"/>. An entry that creates, deletes or transfers a collection is not checked.</remarks>
internal static class TransitionCheck
{
    /// <summary>Returns what is wrong, without naming an item; <see langword="null"/> if nothing is.</summary>
    public static string? FindFault(SubscriberState before, IReadOnlyList<Mutation> mutations, SubscriberState after)
    {
        var expected = new Dictionary<(CollectionId Collection, string Name), ItemTag?>();
        foreach (var mutation in mutations)
        {
            if (mutation is { CollectionCreated: not null } or { CollectionDeleted: not null } or { CollectionTransferred: not null })
                return null;
            if (mutation.ItemPut is { } put)
                expected[(put.Key.ToId(), put.Item.Name)] = ItemTag.Of(put.Item);
            if (mutation.ItemDeleted is { } deletion)
                expected[(deletion.Key.ToId(), deletion.Name)] = null;
            if (mutation.ItemMoved is not { } move)
                continue;
            var source = (move.Key.ToId(), move.Name);
            var tag = expected.TryGetValue(source, out var written) ? written : TagOf(Find(before, source));
            if (!move.Copy)
                expected[source] = null;
            expected[(move.Destination.ToId(), move.DestinationName)] = tag;
        }

        var count = Count(before);
        foreach (var (place, tag) in expected)
        {
            if (!HasChanged(after, place, tag))
                return "does not have the effect that it names";
            count += (tag is null ? 0 : 1) - (Find(before, place) is null ? 0 : 1);
        }

        return count == Count(after) && before.Collections.Count == after.Collections.Count ? null : "changes items that it does not name";
    }

    // Without the new sequences, no device would hear of the change.
    private static bool HasChanged(SubscriberState after, (CollectionId Collection, string Name) place, ItemTag? tag)
    {
        var item = Find(after, place);
        return after.FindCollection(place.Collection)?.Stored.Sequence == after.Sequence && TagOf(item) == tag
            && (item is null || item.Sequence == after.Sequence);
    }

    private static StoredItem? Find(SubscriberState state, (CollectionId Collection, string Name) place) =>
        state.FindCollection(place.Collection)?.Items.Find(place.Name) is { } item && item.Name == place.Name ? item : null;

    private static ItemTag? TagOf(StoredItem? item) => item is null ? null : ItemTag.Of(item);

    private static int Count(SubscriberState state)
    {
        var count = 0;
        foreach (var (_, collection) in state.Collections)
            count += collection.ItemCount;
        return count;
    }
}
