using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.State;

/// <summary>Encodes the tombstone of a photo folder, which is stored with the item tombstones of its parent. Pure.</summary>
/// <remarks>
/// A folder is a member of its parent (RFC 6578 section 3.5), so devices must learn of its removal, and only from the ledger. The parent's state must be the
/// same in every version, since an older silo may write the next snapshot. Older versions would ignore a new field of <see cref="CollectionDeleted"/> and reach
/// another state, and could not open a ledger with a new kind of mutation. So <see cref="Leave"/> uses mutations that every version knows: it puts an empty
/// photo into the parent, and moves it into the folder that the next mutation deletes. This leaves a tombstone. The photo is never visible, because an entry is
/// applied atomically, and the move does not count as a device's deletion.
/// A final character that no new name may contain (<see cref="ItemName.IsValidForNew"/>) distinguishes this tombstone from a photo's. An older silo reports it
/// as the removal of a photo of that name, which no device has.
/// </remarks>
internal static class FolderTombstone
{
    private const char Mark = '\uFFFE';

    /// <summary>The name of a folder's tombstone.</summary>
    /// <remarks>
    /// If the name is too long for the mark, the folder leaves a photo's tombstone. Devices that ignore a trailing slash still see the removal.
    /// </remarks>
    public static string NameOf(CollectionId folder)
    {
        var leaf = FolderTree.LeafOf(folder);
        var marked = leaf + Mark;
        return ItemName.IsValid(marked) ? marked : leaf;
    }

    /// <summary>The folder whose tombstone this is; <see langword="null"/> if it is a photo's.</summary>
    public static CollectionId? Read(CollectionId parent, string tombstone)
    {
        if (parent.Kind != CollectionKind.Photos || !tombstone.EndsWith(Mark))
            return null;
        var folder = parent with { Name = parent.Name.Length == 0 ? tombstone[..^1] : $"{parent.Name}/{tombstone[..^1]}" };
        return folder.IsValid && folder.Name.Length > 0 ? folder : null;
    }

    /// <summary>Returns the mutations that leave the tombstone. They must precede the folder's deletion.</summary>
    public static IReadOnlyList<Mutation> Leave(SubscriberState state, CollectionState folder)
    {
        if (FindParent(state, folder.Id) is not { } parent)
            return [];

        // The empty photo replaces one that is being deleted, so that the number of deleted photos stays the same.
        var (name, key) = (NameOf(folder.Id), parent.Stored.Key);
        var sink = folder.Items.After(null).FirstOrDefault()?.Name ?? name;
        return
        [
            new Mutation { ItemPut = new ItemPut { Key = key, Item = new StoredItem { Name = name } } },
            new Mutation { ItemMoved = new ItemMoved { Key = key, Name = name, Destination = folder.Stored.Key, DestinationName = sink } },
        ];
    }

    /// <summary>Adds the folder's tombstone directly to a state.</summary>
    public static SubscriberState Bury(SubscriberState state, CollectionId folder, EntryStamp stamp) => FindParent(state, folder) is { } parent
        ? state.With(parent.With(parent.Items.Bury(NameOf(folder), stamp.Sequence), stamp.Sequence))
        : state;

    // An old photo may have the tombstone's name, from before such names were refused. The photo then stays, and no tombstone is left.
    private static CollectionState? FindParent(SubscriberState state, CollectionId folder) =>
        FolderTree.ParentOf(folder) is { } above && state.FindCollection(above) is { } parent && parent.Items.Find(NameOf(folder)) is null ? parent : null;
}
