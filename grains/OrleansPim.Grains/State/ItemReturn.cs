using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.State;

/// <summary>Rules for restoring an item that is too large for one entry: the item is restored first, then its properties one by one. Pure.</summary>
internal static class ItemReturn
{
    /// <summary>The largest item that one entry can restore, in bytes.</summary>
    public const int MaximumBytes = Entry.MaximumContentLength - 1024;

    /// <summary>Whether one entry can restore the item.</summary>
    public static bool IsWhole(StoredItem item) => item.CalculateSize() - LongContent.LengthIn(item) <= MaximumBytes;

    /// <summary>Whether an interrupted restore may have left the item like this.</summary>
    /// <param name="now">The item.</param>
    /// <param name="then">The version to restore.</param>
    public static bool IsUnfinished(StoredItem now, StoredItem then)
    {
        if (IsWhole(then) || ItemTag.OfVersion(now) != ItemTag.OfVersion(then))
            return false;
        var all = PropertyList.ToDictionary(then.Properties);
        return PropertyList.ToDictionary(now.Properties).All(property => all.GetValueOrDefault(property.Key) == property.Value);
    }
}
