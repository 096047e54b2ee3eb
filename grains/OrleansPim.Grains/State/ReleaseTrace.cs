using System.Collections.Immutable;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.State;

/// <summary>Collects, for a revert, the earlier state of data that one release overwrote or deleted and that has not changed since.</summary>
/// <param name="request">Which release, and which of its entries.</param>
/// <remarks>
/// Follows the history entry by entry. A restore that ran on the release counts as another writer's change: it is not damage, and may have repaired some. Not
/// thread-safe.
/// </remarks>
internal sealed class ReleaseTrace(RevertRequest request)
{
    // The oldest earlier version, by collection and name. It is null for an item that the release added, so that none of its versions is restored.
    private readonly Dictionary<CollectionId, Dictionary<string, StoredItem?>> _items = [];
    private readonly Dictionary<CollectionId, StoredCollection?> _collections = [];

    // The collections as they were when the release deleted them. This includes those that it created, because other writers may have added items.
    private readonly Dictionary<CollectionId, StoredCollection> _deleted = [];

    // The keys of these dictionaries.
    private ImmutableSortedSet<CollectionId> _ids = ImmutableSortedSet.Create<CollectionId>(CollectionOrder.Instance);

    /// <summary>The collections that the release deleted, or whose properties it changed.</summary>
    public IReadOnlySet<CollectionId> DamagedCollections => _collections.Where(noted => noted.Value is not null).Select(noted => noted.Key).Union(_deleted.Keys).ToHashSet();

    /// <summary>Where the items came from: the release may have replaced a collection by another one of the same name.</summary>
    public ItemOrigins Origins { get; } = new();

    /// <summary>Whether the request selects this entry for the revert.</summary>
    public bool IsMeant(Entry entry) => entry.WentThrough(request.Release)
        && (request.Since is not { } since || entry.Time >= since) && (request.Until is not { } until || entry.Time < until);

    /// <summary>Processes the next entry.</summary>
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
        foreach (var difference in before.Collections.DifferencesTo(after.Collections).OrderBy(difference => difference.Before is null))
        {
            if (difference.After is null && !isItsOwn)
                ForgetBelow(difference.Id);
            else
                Follow(difference.Id, difference.Before, difference.After, isItsOwn, isRestore, entry.Sequence);
        }
    }

    /// <summary>Returns a state with only the data to restore.</summary>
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

        // A folder is unreachable while an ancestor is missing, so ancestors are restored even if the release created them.
        foreach (var above in past.Collections.Keys.SelectMany(FolderTree.Above).ToHashSet())
        {
            if (past.FindCollection(above) is null && now.FindCollection(above) is null && _deleted.TryGetValue(above, out var stored))
                past = past.With(new CollectionState(stored, ItemIndex.Empty));
        }

        return past;
    }

    private void Follow(CollectionId id, CollectionState? then, CollectionState? now, bool isItsOwn, bool isRestore, long sequence)
    {
        _ids = _ids.Add(id);

        // The items of a moved or copied collection keep their old sequences, so all its names count as changed.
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

        // A restore fills a recreated collection in several entries, and may be interrupted. The items that it has not reached stay noted.
        var isEveryName = isAnother && !(isRestore && then is null);
        var names = isEveryName
            ? (then?.Items.Items ?? []).Concat(now?.Items.Items ?? []).Select(item => item.Name).Concat(noted.Keys)
            : now!.Items.ChangedSince(sequence - 1).Select(change => change.Name);
        foreach (var name in names.ToArray())
        {
            if (isItsOwn && then?.Items.Find(name) is { } replaced)
                Origins.Add(then.Stored, replaced);

            // An item also stays noted while a restore has written only some of its properties.
            if (!isRestore || noted.GetValueOrDefault(name) is not { } past || now?.Items.Find(name) is not { } back || !ItemReturn.IsUnfinished(back, past))
                Note(noted, name, then?.Items.Find(name), isItsOwn);
        }
    }

    // Whether the entry is a step in restoring a collection's properties, which may need several entries.
    private bool IsOnItsWayBack(CollectionId id, CollectionState? then, CollectionState? now)
    {
        if (_collections.GetValueOrDefault(id) is not { } noted)
            return false;
        var (past, before, after) = (ToDictionary(noted), ToDictionary(then?.Stored), ToDictionary(now?.Stored));
        return before.Keys.Union(after.Keys).All(name =>
            after.GetValueOrDefault(name) == before.GetValueOrDefault(name) || after.GetValueOrDefault(name) == past.GetValueOrDefault(name));

        static IReadOnlyDictionary<string, string> ToDictionary(StoredCollection? collection) => PropertyList.ToDictionary(collection?.Properties);
    }

    // Another writer's deletion or move of a folder also applies to its former contents, so these are not restored.
    private void ForgetBelow(CollectionId top)
    {
        foreach (var id in FolderTree.Among(_ids, top))
        {
            _ids = _ids.Remove(id);
            _items.Remove(id);
            _collections.Remove(id);
            _deleted.Remove(id);
        }
    }

    /// <summary>Chooses the name under which each item is restored, since a UID is unique in a collection.</summary>
    /// <remarks>
    /// An item keeps its name if its UID is free, or if the UID's current holder is itself replaced. Otherwise it replaces the holder, if the release wrote
    /// that: the item was renamed, and one contact must not become two. Another writer's item with that UID stays. The loop terminates because an item that has
    /// taken the holder's name never moves again.
    /// </remarks>
    private static List<StoredItem> Place(Dictionary<string, StoredItem?> noted, CollectionState? present)
    {
        // Of two old versions with the same UID, the newer one is restored.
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

    // Keeps the oldest earlier version until another writer overwrites the value.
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
