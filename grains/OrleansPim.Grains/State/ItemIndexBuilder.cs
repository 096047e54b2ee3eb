using System.Collections.Immutable;
using OrleansPim.Grains.State.Format;
using OrleansPim.Grains.State.Packing;

namespace OrleansPim.Grains.State;

/// <summary>Builds an <see cref="ItemIndex"/> from a snapshot's records, without creating intermediate indexes.</summary>
internal sealed class ItemIndexBuilder
{
    private readonly ImmutableSortedSet<StoredItem>.Builder _items = ImmutableSortedSet.CreateBuilder<StoredItem>(ItemNameOrder.Instance);
    private readonly ImmutableSortedSet<SequencedName>.Builder _changes = ImmutableSortedSet.CreateBuilder<SequencedName>();
    private readonly ImmutableSortedDictionary<string, string>.Builder _uids =
        ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);

    private readonly ImmutableSortedDictionary<string, long>.Builder _tombstones =
        ImmutableSortedDictionary.CreateBuilder<string, long>(StringComparer.Ordinal);

    private readonly PackedItemsBuilder _packed = new();

    /// <inheritdoc cref="PackedItemsBuilder.Add"/>
    public StateSize Add(StoredItemBlock block) => _packed.Add(block);

    public void Add(StoredItem item)
    {
        if (!_items.Add(item) || _tombstones.ContainsKey(item.Name))
            throw StoredShape.Refuse("item");
        _changes.Add(new SequencedName(item.Sequence, item.Name));

        // Two items may briefly share a UID while a revert restores them one by one. The UID maps to the newer item, as it did in memory.
        if (item.Uid.Length > 0 && !(_uids.TryGetValue(item.Uid, out var rival) && Find(rival).Sequence > item.Sequence))
            _uids[item.Uid] = item.Name;
    }

    public void Add(StoredTombstone tombstone)
    {
        if (_items.Contains(new StoredItem { Name = tombstone.Name }) || !_tombstones.TryAdd(tombstone.Name, tombstone.Sequence))
            throw StoredShape.Refuse("tombstone");
        _changes.Add(new SequencedName(tombstone.Sequence, tombstone.Name));
    }

    private StoredItem Find(string name) => _items.TryGetValue(new StoredItem { Name = name }, out var item) ? item : throw StoredShape.Refuse("item");

    public ItemIndex Build(PackedBodies bodies)
    {
        var packed = _packed.Build(bodies);
        if (_changes.Any(change => packed.IndexOf(change.Name) >= 0))
            throw StoredShape.Refuse("item");
        var trees = new ItemTrees(
            _items.ToImmutable(), _uids.ToImmutable(), _changes.ToImmutable(), _tombstones.ToImmutable(), _items.Sum(ItemTrees.MemoryOf),
            _tombstones.Keys.Sum(ItemTrees.LengthOfTombstone), _items.Aggregate(0UL, static (sum, item) => sum + StateDigests.Of(item)));
        return new ItemIndex(packed, [], packed.Sum(), trees);
    }
}
