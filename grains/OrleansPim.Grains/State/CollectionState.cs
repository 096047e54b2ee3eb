using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.State;

/// <summary>One collection with its items. Immutable.</summary>
/// <param name="Stored">Its own fields, as they are stored; never changed.</param>
/// <param name="Items">Its items and tombstones.</param>
internal sealed record CollectionState(StoredCollection Stored, ItemIndex Items)
{
    public CollectionId Id => Stored.Key.ToId();

    /// <summary>The items and tombstones.</summary>
    /// <exception cref="InvalidOperationException">The collection was read from a summary.</exception>
    public ItemIndex Items { get => SummarizedCount is null ? field : throw SubscriberState.NotLoaded(); init; } = Items;

    /// <summary>How many items are in it; also known from a summary.</summary>
    public int ItemCount => SummarizedCount ?? Items.Items.Count;

    /// <summary>Whether it was read from a summary, and so has no <see cref="Items"/>.</summary>
    public bool IsSummary => SummarizedCount is not null;

    private int? SummarizedCount { get; init; }

    /// <summary>A collection as a summary describes it.</summary>
    public static CollectionState WithoutItems(StoredCollection stored, int count) => new(stored, ItemIndex.Empty) { SummarizedCount = count };

    /// <summary>Whether an item was changed or deleted above a sequence; needs no items.</summary>
    public bool MayHaveChangedSince(long sequence) => sequence < Stored.Sequence;

    /// <summary>The names of the items that arrived or changed above a sequence, in no order.</summary>
    public IEnumerable<string> NamesSince(long sequence)
    {
        // The items of a moved or copied collection keep their sequences.
        if (Stored.CreatedSequence > sequence)
            return Items.Scan(string.Empty, last: null).Select(item => item.Name);
        return Items.ChangedSince(sequence).Select(change => change.Name).Where(name => !Items.Tombstones.ContainsKey(name));
    }

    /// <summary>Returns a copy with other items, changed at <paramref name="sequence"/>.</summary>
    public CollectionState With(ItemIndex items, long sequence) => new(Stored.At(sequence), items);
}
