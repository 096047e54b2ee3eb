using OrleansPim.Contracts.History;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.History;

/// <summary>What the entries did that a restore undoes, such as those of an import or of an earlier restore. Not thread-safe.</summary>
internal sealed class UndoneEntries(SubscriberState past)
{
    private readonly PhotoBalance _photos = new();
    private readonly PhotoTrail _trail = new();
    private readonly HashSet<RestoreDifference> _places = [];
    private readonly Dictionary<RestoreDifference, StoredVersion> _added = [];
    private ILookup<ItemTag, RestoreDifference>? _homes;

    /// <summary>The items that the entries changed.</summary>
    public IReadOnlyCollection<RestoreDifference> Places => _places;

    /// <summary>Replays the history after the past state, and follows the given entries.</summary>
    public static async Task<UndoneEntries> ReadAsync(
        Ledger<SubscriberState> ledger, SubscriberState past, IReadOnlySet<long> entries, CancellationToken cancellationToken)
    {
        var undone = new UndoneEntries(past);

        // Before the beginning of the complete history, single entries are unknown. No photo is removed then.
        if (entries.Count > 0 && past.Sequence >= (ledger.Head.Beginning?.Sequence ?? 0))
            await ledger.AggregateAsync(past.Sequence, DateTimeOffset.MinValue, past, Follow, cancellationToken);
        return undone;

        SubscriberState Follow(SubscriberState before, Entry entry)
        {
            undone._trail.Follow(entry);
            if (!entries.Contains(entry.Sequence))
                return before.Apply(entry);
            var changes = new EntryChanges(before, entry);
            undone.Add(changes.List());
            return changes.After;
        }
    }

    /// <inheritdoc cref="PhotoBalance.HasRemoved"/>
    public bool HasRemoved(StoredItem photo) => _photos.HasRemoved(photo);

    /// <summary>Finds the photos that the entries added, and that are now in a place which they did not change.</summary>
    /// <param name="now">The present state.</param>
    /// <param name="isOpen">Whether the undo was to empty a place, and has not written to it.</param>
    public IEnumerable<RestoreDifference> FindRenamed(SubscriberState now, Func<RestoreDifference, bool> isOpen)
    {
        var added = _added.Values.Where(photo => isOpen(photo.Place) && _photos.HasAdded(photo.Item!)).ToList();
        return RenamedPhotos.Find(now, added).Union(_trail.FindMoved(now, added)).Where(place => !_places.Contains(place));
    }

    /// <summary>Whether the entries added a photo, or only moved it and it is back in its earlier place.</summary>
    public bool MayRemove(SubscriberState now, CollectionId folder, StoredItem photo)
    {
        if (_photos.HasAdded(photo))
            return true;
        _homes ??= _places.Select(place => StoredVersion.At(past, place)).OfType<StoredVersion>().ToLookup(one => ItemTag.Of(one.Item!), one => one.Place);
        var others = _homes[ItemTag.Of(photo)].Where(home => home != new RestoreDifference(folder, photo.Name));
        return others.Any(home => StoredVersion.At(now, home)?.Item is { } present && ItemTag.Of(present) == ItemTag.Of(photo));
    }

    private void Add(IReadOnlyList<StoredChange> changes)
    {
        _photos.Add(changes);
        var versions = changes.SelectMany(change => (StoredVersion?[])[change.Before, change.After]);
        _places.UnionWith(versions.Where(version => version?.Item is not null).Select(version => version!.Place));
        foreach (var change in changes)
        {
            _trail.Start(change);
            if (change.Before is { } before)
                _added.Remove(before.Place);
            if (change.After is { Kind: ItemKind.Photo } after)
                _added[after.Place] = after;
        }
    }
}
