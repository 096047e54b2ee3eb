using System.Collections;
using System.Collections.Immutable;
using OrleansPim.Grains.State.Format;
using OrleansPim.Grains.State.Packing;

namespace OrleansPim.Grains.State;

/// <summary>The items of one collection by name, by UID and by the sequence that changed them, with the tombstones of the deleted ones.</summary>
/// <remarks>Immutable; every change costs O(log n). A packed item is made whenever it is asked for, so compare items by value and never by reference.</remarks>
/// <param name="packed">What a packed snapshot had.</param>
/// <param name="hidden">The positions of packed items that were replaced or deleted since.</param>
/// <param name="packedSum">The part of <see cref="Sum"/> that the other packed items have.</param>
/// <param name="trees">Everything else.</param>
internal sealed class ItemIndex(PackedItems packed, ImmutableHashSet<int> hidden, ulong packedSum, ItemTrees trees)
{
    private const int BytesPerHidden = 60;

    public static ItemIndex Empty { get; } = new(PackedItems.None, [], 0, ItemTrees.Empty);

    /// <summary>In the order of names.</summary>
    public IReadOnlyCollection<StoredItem> Items =>
        packed.Count == 0 ? trees.Items : new ItemList(After(null), packed.Count - hidden.Count + trees.Items.Count);

    /// <summary>The sum of <see cref="StateDigests.Of(StoredItem)"/> over the items.</summary>
    public ulong Sum => packedSum + trees.Sum;

    /// <summary>The items whose body is stored as content. Such items are never packed, so a partial state has them all.</summary>
    public IEnumerable<StoredItem> WithContent => trees.Items.Where(item => item.Content is not null);

    /// <summary>Names of deleted items, with the sequences that deleted them.</summary>
    public IReadOnlyDictionary<string, long> Tombstones => trees.Tombstones;

    /// <summary>An upper bound of the bytes that the tombstones take in a snapshot.</summary>
    public long TombstoneLength => trees.TombstoneLength;

    /// <summary>Bytes of heap, without packed bodies and without properties.</summary>
    public long EstimatedMemory => packed.EstimatedMemory + ((long)hidden.Count * BytesPerHidden) + trees.EstimatedMemory;

    public StoredItem? Find(string name) => trees.Find(name) ?? (packed.IndexOf(name) is var position && IsVisible(position) ? packed.Get(position) : null);

    /// <summary>The name of the item that has the UID.</summary>
    public string? FindByUid(string uid) =>
        trees.Uids.GetValueOrDefault(uid) ?? (packed.IndexOfUid(uid) is var position && IsVisible(position) ? packed.NameAt(position) : null);

    /// <summary>What the snapshot says of a packed event's body. It is unknown for an item that has since been moved or changed.</summary>
    public OrganizerLine FindOrganizerLine(string name) =>
        packed.IndexOf(name) is var position && IsVisible(position) ? packed.OrganizerLineAt(position) : OrganizerLine.Unknown;

    /// <summary>Items above a name (exclusive), in order; enumerate as far as needed.</summary>
    public IEnumerable<StoredItem> After(string? name) =>
        packed.Count == 0 ? trees.After(name) : Merge(packed.After(name).Where(IsVisible).Select(packed.Get), trees.After(name), ItemNameOrder.Instance);

    /// <summary>What changed above a sequence (exclusive), in order; enumerate as far as needed.</summary>
    public IEnumerable<SequencedName> ChangedSince(long sequence) => packed.Count == 0
        ? trees.ChangedSince(sequence)
        : Merge(packed.ChangedSince(sequence).Where(IsVisible).Select(packed.ChangeAt), trees.ChangedSince(sequence), Comparer<SequencedName>.Default);

    /// <summary>Visits every item, and returns those that changed above a sequence, in no order. For checks: it uses no search, order or merge.</summary>
    public IEnumerable<ScannedItem> Scan(long sequence = long.MinValue)
    {
        for (var position = 0; position < packed.Count; position++)
        {
            if (packed.SequenceAt(position) > sequence && !hidden.Contains(position))
                yield return new ScannedItem(packed.NameAt(position), packed.TagAt(position), packed.SequenceAt(position));
        }

        foreach (var item in trees.Items)
        {
            if (item.Sequence > sequence)
                yield return new ScannedItem(item.Name, ItemTag.Of(item), item.Sequence);
        }
    }

    /// <summary>With an item, new or in place of the one of that name.</summary>
    public ItemIndex Put(StoredItem item) => Hide(item.Name, trees.Put(item));

    /// <summary>Without an item, but with its tombstone.</summary>
    public ItemIndex Bury(string name, long sequence) => Hide(name, trees.Bury(name, sequence));

    /// <summary>Without the tombstones up to a sequence (inclusive).</summary>
    public ItemIndex ForgetTombstones(long through) => new(packed, hidden, packedSum, trees.ForgetTombstones(through));

    private static IEnumerable<T> Merge<T>(IEnumerable<T> first, IEnumerable<T> second, IComparer<T> order)
    {
        using var others = second.GetEnumerator();
        var hasOther = others.MoveNext();
        foreach (var one in first)
        {
            for (; hasOther && order.Compare(others.Current, one) < 0; hasOther = others.MoveNext())
                yield return others.Current;
            yield return one;
        }

        for (; hasOther; hasOther = others.MoveNext())
            yield return others.Current;
    }

    private bool IsVisible(int position) => position >= 0 && !hidden.Contains(position);

    private ItemIndex Hide(string name, ItemTrees next) => packed.IndexOf(name) is var position && IsVisible(position)
        ? new ItemIndex(packed, hidden.Add(position), packedSum - StateDigests.Of(name, packed.TagAt(position)), next)
        : new ItemIndex(packed, hidden, packedSum, next);

    private sealed class ItemList(IEnumerable<StoredItem> items, int count) : IReadOnlyCollection<StoredItem>
    {
        public int Count => count;

        public IEnumerator<StoredItem> GetEnumerator() => items.GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}

/// <summary>What a check needs of an item.</summary>
internal readonly record struct ScannedItem(string Name, ItemTag Tag, long Sequence);
