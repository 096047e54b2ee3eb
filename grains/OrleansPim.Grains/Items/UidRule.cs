using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Items;

/// <summary>One UID per item, and one item per UID of a collection (RFC 4791 section 5.3.2.1, RFC 6352 section 6.3.2.1). Pure.</summary>
internal static class UidRule
{
    /// <summary>Finds the existing item with which a new item's UID conflicts.</summary>
    /// <param name="collection">The target collection.</param>
    /// <param name="name">Its name there.</param>
    /// <param name="uid">Its UID; photos have none.</param>
    /// <param name="replaced">The item that has the name now. With another UID, it would be another contact or event to every device.</param>
    /// <returns>The name of the conflicting item; <see langword="null"/> if there is none.</returns>
    public static string? FindRival(CollectionState collection, string name, string? uid, StoredItem? replaced)
    {
        if (uid is not { Length: > 0 })
            return null;
        if (replaced is { Uid.Length: > 0 } && replaced.Uid != uid)
            return name;
        return collection.Items.FindByUid(uid) is { } holder && holder != name ? holder : null;
    }
}
