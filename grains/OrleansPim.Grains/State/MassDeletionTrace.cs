using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.State;

/// <summary>Collects what a mass deletion took, entry by entry.</summary>
/// <param name="window">The deletion.</param>
/// <param name="past">The state before its first entry.</param>
/// <remarks>
/// That state alone does not have it all: a phone that deletes one contact, receives thirty and wipes those as well does so within one window. So what
/// is deleted in the window is taken as it was just before.
/// </remarks>
internal sealed class MassDeletionTrace(StoredDeletionWindow window, SubscriberState past)
{
    /// <summary>The state before, with what came or changed while the deletion went on and was taken by it.</summary>
    public SubscriberState Past { get; private set; } = past;

    /// <summary>Where the deleted items came from: the device may have replaced the collection between two deletions.</summary>
    public ItemOrigins Origins { get; } = new();

    /// <summary>Goes on to the next entry.</summary>
    /// <param name="before">The state before it.</param>
    /// <param name="entry">The entry.</param>
    /// <returns>The state after it.</returns>
    public SubscriberState Follow(SubscriberState before, Entry entry)
    {
        if (entry.Device == window.Device && DeletionWindows.Covers(window, entry.Time.ToUnixTimeMilliseconds()))
        {
            foreach (var mutation in EntryContent.Parser.ParseFrom(entry.Content).Mutations)
                Follow(before, mutation);
        }

        return before.Apply(entry);
    }

    private void Follow(SubscriberState before, Mutation mutation)
    {
        if (mutation.CollectionDeleted is { } collection && collection.Key.Equals(window.Key))
        {
            foreach (var gone in FolderTree.Of(before, collection.Key.ToId()))
                Take(gone, gone.Items.Items);
        }
        else if (mutation.ItemDeleted is { } item && item.Key.Equals(window.Key) && before.FindCollection(item.Key.ToId()) is { } left
            && left.Items.Find(item.Name) is { } deleted)
        {
            Take(left, [deleted]);
        }
    }

    private void Take(CollectionState collection, IReadOnlyCollection<StoredItem> items)
    {
        foreach (var item in items)
            Origins.Add(collection.Stored, item);
        var known = Past.FindCollection(collection.Id) ?? new CollectionState(collection.Stored, ItemIndex.Empty);

        // Unchanged parts are shared between states: most of what is deleted at once is there already.
        if (!ReferenceEquals(known.Items, collection.Items))
            known = known with { Items = items.Where(item => !item.Equals(known.Items.Find(item.Name))).Aggregate(known.Items, Take) };
        Past = Past.With(known);
    }

    // Two cannot come back under one UID: the later one does.
    private static ItemIndex Take(ItemIndex taken, StoredItem item) =>
        (item.Uid.Length > 0 && taken.FindByUid(item.Uid) is { } rival && rival != item.Name ? taken.Bury(rival, item.Sequence) : taken).Put(item);
}
