using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.State;

/// <summary>What one release overwrote or deleted and nobody changed after it, as it was before.</summary>
/// <param name="request">Which release, and which of its entries.</param>
/// <remarks>
/// Follows the history entry by entry. What was restored through the release counts as everybody else's doing: it is no damage, and what it replaced may
/// well have been. Not thread-safe.
/// </remarks>
internal sealed class ReleaseTrace(RevertRequest request)
{
    // By collection and name, the oldest past; null for what the release added, so that its first version is not taken for the past of its second.
    private readonly Dictionary<CollectionId, Dictionary<string, StoredItem?>> _items = [];
    private readonly Dictionary<CollectionId, StoredCollection?> _collections = [];

    // As they were when the release deleted them, also those that it had made itself: others may have put something into them.
    private readonly Dictionary<CollectionId, StoredCollection> _deleted = [];

    /// <summary>The collections that the release deleted, or whose properties it changed.</summary>
    public IReadOnlySet<CollectionId> DamagedCollections => _collections.Where(noted => noted.Value is not null).Select(noted => noted.Key).Union(_deleted.Keys).ToHashSet();

    /// <summary>Where the items came from: the release may have replaced a collection by another one of the same name.</summary>
    public ItemOrigins Origins { get; } = new();

    /// <summary>Whether an entry is one of those that are to be taken back.</summary>
    public bool IsMeant(Entry entry) => entry.WentThrough(request.Release)
        && (request.Since is not { } since || entry.Time >= since) && (request.Until is not { } until || entry.Time < until);

    /// <summary>Takes the next entry.</summary>
    /// <param name="before">The state before it.</param>
    /// <param name="after">The state after it.</param>
    /// <param name="entry">The entry.</param>
    public void Follow(SubscriberState before, SubscriberState after, Entry entry)
    {
        var content = EntryContent.Parser.ParseFrom(entry.Content);
        var isRestore = content.Result?.Kind == RequestKind.Restore;
        var isItsOwn = IsMeant(entry) && !isRestore;
        foreach (var kept in content.Kept.Where(kept => kept.Key is not null))
            _items.GetValueOrDefault(kept.Key.ToId())?.Remove(kept.Name);
        foreach (var id in before.Collections.Keys.Union(after.Collections.Keys))
        {
            // Unchanged parts are shared between states.
            var (then, now) = (before.FindCollection(id), after.FindCollection(id));
            if (ReferenceEquals(then, now))
                continue;
            if (now is null && !isItsOwn)
                ForgetBelow(id);
            else
                Follow(id, then, now, isItsOwn, isRestore, entry.Sequence);
        }
    }

    /// <summary>All that has to come back, as a state that holds nothing else.</summary>
    /// <param name="now">The state after the last entry that was followed.</param>
    public SubscriberState ToPast(SubscriberState now)
    {
        var past = SubscriberState.Empty;
        foreach (var stored in _collections.Values.OfType<StoredCollection>())
            past = past.With(new CollectionState(stored, ItemIndex.Empty));
        foreach (var (id, noted) in _items)
        {
            var present = now.FindCollection(id);
            var items = Place(noted, present);
            var stored = past.FindCollection(id)?.Stored ?? present?.Stored ?? _deleted.GetValueOrDefault(id);
            if (items.Count > 0 && stored is not null)
                past = past.With(new CollectionState(stored, items.Aggregate(ItemIndex.Empty, (index, item) => index.Put(item))));
        }

        // A folder is nowhere to be found while one of those that it lies in is missing, also where the release had made that one itself.
        foreach (var above in past.Collections.Keys.SelectMany(FolderTree.Above).ToHashSet())
        {
            if (past.FindCollection(above) is null && now.FindCollection(above) is null && _deleted.TryGetValue(above, out var stored))
                past = past.With(new CollectionState(stored, ItemIndex.Empty));
        }

        return past;
    }

    private void Follow(CollectionId id, CollectionState? then, CollectionState? now, bool isItsOwn, bool isRestore, long sequence)
    {
        // Items that come with a collection from elsewhere say nothing of this entry, so all names count there.
        var isAnother = then?.Stored.CreatedSequence != now?.Stored.CreatedSequence;
        var isChanged = isAnother || !Equals(then?.Stored.Properties, now?.Stored.Properties);
        if (isChanged && !(isRestore && IsOnItsWayBack(id, then, now)))
            Note(_collections, id, then?.Stored, isItsOwn);
        if (now is null)
            _deleted[id] = then!.Stored;
        else
            _deleted.Remove(id);
        if (!_items.TryGetValue(id, out var noted))
            _items.Add(id, noted = new Dictionary<string, StoredItem?>(StringComparer.Ordinal));

        // A restore puts the items into a collection that it makes again little by little, and may have broken off: the others are still missing.
        var isEveryName = isAnother && !(isRestore && then is null);
        var names = isEveryName
            ? (then?.Items.Items ?? []).Concat(now?.Items.Items ?? []).Select(item => item.Name).Concat(noted.Keys)
            : now!.Items.ChangedSince(sequence - 1).Select(change => change.Name);
        foreach (var name in names.ToArray())
        {
            if (isItsOwn && then?.Items.Find(name) is { } replaced)
                Origins.Add(then.Stored, replaced);

            // Nor may it have brought back all properties of an item that is there again.
            if (!isRestore || noted.GetValueOrDefault(name) is not { } past || now?.Items.Find(name) is not { } back || !ItemReturn.IsUnfinished(back, past))
                Note(noted, name, then?.Items.Find(name), isItsOwn);
        }
    }

    // More properties than one entry has room for come back little by little as well.
    private bool IsOnItsWayBack(CollectionId id, CollectionState? then, CollectionState? now)
    {
        if (_collections.GetValueOrDefault(id) is not { } noted)
            return false;
        var (past, before, after) = (ToDictionary(noted), ToDictionary(then?.Stored), ToDictionary(now?.Stored));
        return before.Keys.Union(after.Keys).All(name =>
            after.GetValueOrDefault(name) == before.GetValueOrDefault(name) || after.GetValueOrDefault(name) == past.GetValueOrDefault(name));

        static IReadOnlyDictionary<string, string> ToDictionary(StoredCollection? collection) => PropertyList.ToDictionary(collection?.Properties);
    }

    // Whoever deletes or moves a folder means what was in it as well.
    private void ForgetBelow(CollectionId top)
    {
        foreach (var id in _items.Keys.Concat(_collections.Keys).Concat(_deleted.Keys).Where(id => FolderTree.Contains(top, id)).ToHashSet())
        {
            _items.Remove(id);
            _collections.Remove(id);
            _deleted.Remove(id);
        }
    }

    /// <summary>Finds a name for each past, since a UID is one item's in a collection.</summary>
    /// <remarks>
    /// An item goes back under its own name if whatever has its UID now gets another one back itself. Otherwise it goes where its UID is, if that is the
    /// release's doing: it was renamed, and one contact must not become two. What somebody else has under that UID stays. Ends, since an item that went
    /// where its UID is stays there.
    /// </remarks>
    private static List<StoredItem> Place(Dictionary<string, StoredItem?> noted, CollectionState? present)
    {
        // Of two pasts that had a UID one after the other, the newer one counts.
        var places = noted.Values.OfType<StoredItem>()
            .GroupBy(item => (item.Uid, item.Uid.Length > 0 ? null : item.Name), (_, rivals) => rivals.MaxBy(item => item.Sequence)!)
            .ToDictionary(item => item.Name, StringComparer.Ordinal);
        for (var isSettled = false; !isSettled;)
        {
            isSettled = true;
            foreach (var item in places.Values.ToList())
            {
                if (HolderOf(item) is not { } holder || places.ContainsKey(holder))
                    continue;
                isSettled = false;
                places.Remove(item.Name);
                if (noted.ContainsKey(holder))
                    places.Add(holder, Renamed(item, holder));
            }
        }

        return [.. places.Values];

        string? HolderOf(StoredItem item) =>
            item.Uid.Length > 0 && present?.Items.FindByUid(item.Uid) is { } holder && holder != item.Name ? holder : null;
    }

    private static StoredItem Renamed(StoredItem item, string name)
    {
        var renamed = item.Clone();
        renamed.Name = name;
        return renamed;
    }

    // The oldest past counts as long as nobody else wrote over it.
    private static void Note<TKey, TValue>(Dictionary<TKey, TValue?> notes, TKey key, TValue? before, bool isItsOwn)
        where TKey : notnull
        where TValue : class
    {
        if (isItsOwn)
            notes.TryAdd(key, before);
        else
            notes.Remove(key);
    }
}
