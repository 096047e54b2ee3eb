using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Metering;

/// <summary>The numbers of existing items that one entry replaced or deleted. They come from the entry, not from the request that caused it.</summary>
internal readonly record struct ItemEffects(long Overwritten, long Deleted)
{
    /// <summary>Counts the effects of an entry's mutations on the state that it was appended to.</summary>
    public static ItemEffects Of(SubscriberState before, IReadOnlyList<Mutation> mutations)
    {
        var (overwritten, deleted) = (0L, 0L);
        foreach (var mutation in mutations)
        {
            // The tombstone of a folder is made by moving an item that the same entry creates, which overwrites nothing of the subscriber's.
            var overwrites = mutation switch
            {
                { ItemPut: { } put } => Has(before, put.Key, put.Item.Name),
                { ItemMoved: { } move } => Has(before, move.Key, move.Name) && Has(before, move.Destination, move.DestinationName),
                _ => false,
            };
            overwritten += overwrites ? 1 : 0;
            deleted += mutation.ItemDeleted is not null ? 1 : mutation.CollectionDeleted?.Items ?? 0;
        }

        return new ItemEffects(overwritten, deleted);
    }

    private static bool Has(SubscriberState state, CollectionKey key, string name) => state.FindCollection(key.ToId())?.Items.Find(name) is not null;
}
