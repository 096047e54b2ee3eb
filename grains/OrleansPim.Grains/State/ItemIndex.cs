using System.Collections;
using System.Collections.Immutable;
using OrleansPim.Grains.State.Format;
using OrleansPim.Grains.State.Packing;

namespace OrleansPim.Grains.State;

/// <summary>The items of one collection by name, by UID and by the sequence that changed them, with the tombstones of the deleted ones.</summary>
/// <remarks>Immutable; every change costs O(log n). A packed item is made whenever it is asked for, so compare items by value and never by reference.</remarks>
/// <param name="packed">The items from a packed snapshot.</param>
/// <param name="hidden">The positions of packed items that were replaced or deleted since.</param>
/// <param name="packedSum">The part of <see cref="Sum"/> that the other packed items have.</param>
/// <param name="trees">The other items, and the tombstones.</param>
internal sealed class ItemIndex(PackedItems packed, ImmutableHashSet<int> hidden, ulong packedSum, ItemTrees trees)
{
    private const int BytesPerHidden = 60;

    /// <summary>The most items and tombstones that a check visits for one page of changes.</summary>
    private const int MaximumVisited = 4_096;

    public static ItemIndex Empty { get; } = new(PackedItems.None, [], 0, ItemTrees.Empty);

    /// <summary>The items, ordered by name.</summary>
    public IReadOnlyCollection<StoredItem> Items =>
        packed.Count == 0 ? trees.Items : new ItemList(After(null), packed.Count - hidden.Count + trees.Items.Count);

    /// <summary>The sum of <see cref="StateDigests.Of(StoredItem)"/> over the items.</summary>
    public ulong Sum => packedSum + trees.Sum;

    /// <summary>The items whose body is stored as content. Such items are never packed, so a partial state has them all.</summary>
    public IEnumerable<StoredItem> WithContent => trees.Items.Where(item => item.Content is not null);

    /// <summary>The tags of the other items, in no order. It needs no bodies.</summary>
    public IEnumerable<ItemTag> InlineTags => Enumerable.Range(0, packed.Count).Where(IsVisible).Select(packed.TagAt)
        .Concat(trees.Items.Where(item => item.Content is null).Select(ItemTag.Of));

    /// <summary>The items that have properties. They are never packed either.</summary>
    public IEnumerable<StoredItem> WithProperties => trees.Items.Where(item => item.Properties is not null);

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

    /// <summary>Lazily enumerates the items after a name (exclusive), in order.</summary>
    public IEnumerable<StoredItem> After(string? name) =>
        packed.Count == 0 ? trees.After(name) : Merge(packed.After(name).Where(IsVisible).Select(packed.Get), trees.After(name), ItemNameOrder.Instance);

    /// <summary>Lazily enumerates the changes after a sequence (exclusive), in order.</summary>
    public IEnumerable<SequencedName> ChangedSince(long sequence) => packed.Count == 0
        ? trees.ChangedSince(sequence)
        : Merge(packed.ChangedSince(sequence).Where(IsVisible).Select(packed.ChangeAt), trees.ChangedSince(sequence), Comparer<SequencedName>.Default);

    /// <summary>Returns the items between two names (inclusive), in no order. For checks: it shares no search, comparer or merge with the reads.</summary>
    /// <param name="first">The lowest name.</param>
    /// <param name="last">The highest name; <see langword="null"/> if there is no limit.</param>
    public IEnumerable<ScannedItem> Scan(string first, string? last)
    {
        foreach (var position in Locate(packed.Count, packed.NameAt, first, last).Where(position => !hidden.Contains(position)))
            yield return new ScannedItem(packed.NameAt(position), packed.TagAt(position));
        foreach (var item in Locate(trees.Items.Count, position => trees.Items[position].Name, first, last).Select(position => trees.Items[position]))
            yield return new ScannedItem(item.Name, ItemTag.Of(item));
    }

    /// <summary>Returns the items and tombstones that changed above one sequence and up to another, in no order. For checks.</summary>
    /// <remarks>It uses the index of changes only in a large collection. A bug in that index also shows in the small ones.</remarks>
    public IEnumerable<ScannedItem> ScanChanges(long after, long through)
    {
        if (packed.Count + trees.Items.Count + trees.Tombstones.Count <= MaximumVisited)
            return VisitAll(after, through);
        return ChangedSince(after).TakeWhile(change => change.Sequence <= through)
            .Select(change => new ScannedItem(change.Name, Find(change.Name) is { } item ? ItemTag.Of(item) : null));
    }

    /// <summary>Returns a copy with an item added or replaced.</summary>
    public ItemIndex Put(StoredItem item) => Hide(item.Name, trees.Put(item));

    /// <summary>Returns a copy in which a tombstone replaces an item.</summary>
    public ItemIndex Bury(string name, long sequence) => Hide(name, trees.Bury(name, sequence));

    /// <summary>Returns a copy without the tombstones up to a sequence (inclusive).</summary>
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

    private static IEnumerable<int> Locate(int count, Func<int, string> nameAt, string first, string? last)
    {
        var start = CountWhile(name => string.CompareOrdinal(name, first) < 0);
        return Enumerable.Range(start, Math.Max(0, (last is null ? count : CountWhile(name => string.CompareOrdinal(name, last) <= 0)) - start));

        int CountWhile(Func<string, bool> holds)
        {
            var found = 0;
            for (var step = 1 << int.Log2(count); step > 0; step /= 2)
                found += found + step <= count && holds(nameAt(found + step - 1)) ? step : 0;
            return found;
        }
    }

    private IEnumerable<ScannedItem> VisitAll(long after, long through)
    {
        for (var position = 0; position < packed.Count; position++)
        {
            if (IsInRange(packed.SequenceAt(position)) && !hidden.Contains(position))
                yield return new ScannedItem(packed.NameAt(position), packed.TagAt(position));
        }

        foreach (var item in trees.Items)
        {
            if (IsInRange(item.Sequence))
                yield return new ScannedItem(item.Name, ItemTag.Of(item));
        }

        foreach (var (name, _) in trees.Tombstones.Where(tombstone => IsInRange(tombstone.Value)))
            yield return new ScannedItem(name, Tag: null);

        bool IsInRange(long sequence) => sequence > after && sequence <= through;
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

/// <summary>What a check needs of an item. A tombstone has no tag.</summary>
internal readonly record struct ScannedItem(string Name, ItemTag? Tag);
