using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.State;

/// <summary>Items that no entry has room for: they come back first, and then their properties one by one. Pure.</summary>
internal static class ItemReturn
{
    /// <summary>The most bytes of an item that comes back with one entry.</summary>
    public const int MaximumBytes = Entry.MaximumContentLength - 1024;

    /// <summary>Whether an item comes back with one entry.</summary>
    public static bool IsWhole(StoredItem item) => item.CalculateSize() - LongContent.LengthIn(item) <= MaximumBytes;

    /// <summary>Whether a restore that broke off may have left the item like this.</summary>
    /// <param name="now">The item.</param>
    /// <param name="then">What it is to become again.</param>
    public static bool IsUnfinished(StoredItem now, StoredItem then)
    {
        if (IsWhole(then) || ItemTag.OfVersion(now) != ItemTag.OfVersion(then))
            return false;
        var all = PropertyList.ToDictionary(then.Properties);
        return PropertyList.ToDictionary(now.Properties).All(property => all.GetValueOrDefault(property.Key) == property.Value);
    }
}
