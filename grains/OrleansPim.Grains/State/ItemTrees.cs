using System.Collections.Immutable;
using System.Text;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.State;

/// <summary>The items of one collection that are not packed, and all its tombstones. Immutable; every change costs O(log n).</summary>
/// <param name="Items">The items, ordered by name. States share them, so they must not be modified.</param>
/// <param name="Uids">The name of the item that has each UID.</param>
/// <param name="Changes">The last change of each item and tombstone, ordered by sequence.</param>
/// <param name="Tombstones">Names of deleted items, with the sequences that deleted them.</param>
/// <param name="ItemMemory">The sum of <see cref="MemoryOf"/> over the items.</param>
/// <param name="TombstoneLength">The sum of <see cref="LengthOfTombstone"/> over the tombstones.</param>
/// <param name="Sum">The sum of <see cref="StateDigests.Of(StoredItem)"/> over the items.</param>
internal readonly record struct ItemTrees(
    ImmutableSortedSet<StoredItem> Items,
    ImmutableSortedDictionary<string, string> Uids,
    ImmutableSortedSet<SequencedName> Changes,
    ImmutableSortedDictionary<string, long> Tombstones,
    long ItemMemory,
    long TombstoneLength,
    ulong Sum)
{
    private const int BytesPerItem = 400, BytesPerHash = 100, BytesPerTombstone = 220;

    public static ItemTrees Empty { get; } = new(
        ImmutableSortedSet.Create<StoredItem>(ItemNameOrder.Instance),
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal),
        [],
        ImmutableSortedDictionary.Create<string, long>(StringComparer.Ordinal),
        0,
        0,
        0);

    /// <summary>Bytes of heap, without the properties of items.</summary>
    public long EstimatedMemory => ItemMemory + ((long)Tombstones.Count * BytesPerTombstone);

    /// <summary>The bytes of heap that one item takes here, without its properties.</summary>
    public static long MemoryOf(StoredItem item) => BytesPerItem + (sizeof(char) * (item.Name.Length + item.Uid.Length)) + item.Body.Length
        + (item.Content is { } content ? (content.Chunks.Count + 2) * BytesPerHash : 0);

    /// <summary>An upper bound of the bytes that a tombstone takes in a snapshot.</summary>
    public static long LengthOfTombstone(string name) => 20 + Encoding.UTF8.GetByteCount(name);

    public StoredItem? Find(string name) => Items.TryGetValue(Probe(name), out var item) ? item : null;

    /// <summary>Items above a name (exclusive), in order.</summary>
    public IEnumerable<StoredItem> After(string? name)
    {
        if (name is null)
            return Items;
        var start = Items.IndexOf(Probe(name));
        return From(Items, start < 0 ? ~start : start + 1);
    }

    /// <summary>What changed above a sequence (exclusive), in order.</summary>
    public IEnumerable<SequencedName> ChangedSince(long sequence)
    {
        // No name is empty, so this is below every change of the next sequence.
        var start = Changes.IndexOf(new SequencedName(sequence + 1, string.Empty));
        return From(Changes, start < 0 ? ~start : start);
    }

    /// <summary>Returns a copy with this item, which replaces any item or tombstone of the same name.</summary>
    public ItemTrees Put(StoredItem item)
    {
        var without = Remove(item.Name);
        return new ItemTrees(
            without.Items.Add(item),
            item.Uid.Length == 0 ? without.Uids : without.Uids.SetItem(item.Uid, item.Name),
            without.Changes.Add(new SequencedName(item.Sequence, item.Name)),
            without.Tombstones,
            without.ItemMemory + MemoryOf(item),
            without.TombstoneLength,
            without.Sum + StateDigests.Of(item));
    }

    /// <summary>Returns a copy in which a tombstone replaces the item.</summary>
    public ItemTrees Bury(string name, long sequence)
    {
        var without = Remove(name);
        return without with
        {
            Changes = without.Changes.Add(new SequencedName(sequence, name)),
            Tombstones = without.Tombstones.SetItem(name, sequence),
            TombstoneLength = without.TombstoneLength + LengthOfTombstone(name),
        };
    }

    /// <summary>Returns a copy without the tombstones up to a sequence (inclusive).</summary>
    public ItemTrees ForgetTombstones(long through)
    {
        var old = Tombstones.Where(tombstone => tombstone.Value <= through).ToArray();
        return this with
        {
            Changes = Changes.Except(old.Select(tombstone => new SequencedName(tombstone.Value, tombstone.Key))),
            Tombstones = Tombstones.RemoveRange(old.Select(tombstone => tombstone.Key)),
            TombstoneLength = TombstoneLength - old.Sum(tombstone => LengthOfTombstone(tombstone.Key)),
        };
    }

    private static StoredItem Probe(string name) => new() { Name = name };

    private static IEnumerable<T> From<T>(ImmutableSortedSet<T> set, int start)
    {
        for (var index = start; index < set.Count; index++)
            yield return set[index];
    }

    // Returns a copy with neither an item nor a tombstone of this name.
    private ItemTrees Remove(string name)
    {
        if (Find(name) is { } item)
        {
            return new ItemTrees(
                Items.Remove(item),
                item.Uid.Length > 0 && Uids.GetValueOrDefault(item.Uid) == name ? Uids.Remove(item.Uid) : Uids,
                Changes.Remove(new SequencedName(item.Sequence, name)),
                Tombstones,
                ItemMemory - MemoryOf(item),
                TombstoneLength,
                Sum - StateDigests.Of(item));
        }

        return !Tombstones.TryGetValue(name, out var sequence) ? this : this with
        {
            Changes = Changes.Remove(new SequencedName(sequence, name)),
            Tombstones = Tombstones.Remove(name),
            TombstoneLength = TombstoneLength - LengthOfTombstone(name),
        };
    }
}

/// <summary>Orders items by name, as <see cref="ItemName"/> does.</summary>
internal sealed class ItemNameOrder : IComparer<StoredItem>
{
    public static ItemNameOrder Instance { get; } = new();

    public int Compare(StoredItem? x, StoredItem? y) => string.CompareOrdinal(x?.Name, y?.Name);
}

/// <summary>Which entry changed which item last; ordered by sequence, then name.</summary>
internal readonly record struct SequencedName(long Sequence, string Name) : IComparable<SequencedName>
{
    public int CompareTo(SequencedName other)
    {
        var bySequence = Sequence.CompareTo(other.Sequence);
        return bySequence != 0 ? bySequence : string.CompareOrdinal(Name, other.Name);
    }
}
