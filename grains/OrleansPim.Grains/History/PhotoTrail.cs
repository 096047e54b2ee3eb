using System.Collections.Immutable;
using OrleansPim.Contracts.History;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.History;

/// <summary>Follows photos through renames, moves and edits: the ones that it is given, and all that a restore stores. Not thread-safe.</summary>
/// <remarks>A state cannot tell what became of a photo, because an edit changes its bytes, and a move changes its name and its creation time.</remarks>
internal sealed class PhotoTrail
{
    // By present folder and name.
    private readonly Dictionary<CollectionId, Dictionary<string, Origin>> _folders = [];

    // The keys of _folders.
    private ImmutableSortedSet<CollectionId> _ids = ImmutableSortedSet.Create<CollectionId>(CollectionOrder.Instance);

    private IEnumerable<(RestoreDifference Place, Origin Origin)> All =>
        from folder in _folders
        from photo in folder.Value
        select (new RestoreDifference(folder.Key, photo.Key), photo.Value);

    /// <summary>Starts to follow the photo that a change of the newest followed entry has added or moved, or notes its edit of such a photo.</summary>
    public void Start(StoredChange change)
    {
        if (change.After is not { Kind: ItemKind.Photo, Item: { Length: > 0 } photo, Place: var place })
            return;
        var known = _folders.GetValueOrDefault(place.Collection)?.GetValueOrDefault(photo.Name);
        if (change.Before?.Place != place || (known is { RestoredAt: null } && known.Place == place))
            Set(place.Collection, photo.Name, new Origin(place, ItemTag.Of(photo), RestoredAt: null));
    }

    /// <summary>Follows the next entry.</summary>
    /// <returns>This instance.</returns>
    public PhotoTrail Follow(Entry entry)
    {
        var content = EntryContent.Parser.ParseFrom(entry.Content);
        var isRestore = content.Result?.Kind == RequestKind.Restore;
        foreach (var mutation in content.Mutations)
        {
            if (isRestore && mutation.ItemPut is { } put && PhotoScope.Includes(put.Key.ToId()))
                Set(put.Key.ToId(), put.Item.Name, new Origin(new RestoreDifference(put.Key.ToId(), put.Item.Name), ItemTag.Of(put.Item), entry.Sequence));
            else
                Follow(mutation);
        }

        return this;
    }

    /// <summary>Finds the present places of the given photos whose own places are empty.</summary>
    public IEnumerable<RestoreDifference> FindMoved(SubscriberState now, IEnumerable<StoredVersion> added)
    {
        var gone = added.Where(photo => StoredVersion.At(now, photo.Place) is null).Select(KeyOf).ToHashSet();
        return from photo in All
               where gone.Contains((photo.Origin.Place, photo.Origin.Tag)) && StoredVersion.At(now, photo.Place) is not null
               select photo.Place;
    }

    /// <summary>Finds the deleted photos that a restore has returned, under their own or a numbered name, and that still exist.</summary>
    /// <param name="deleted">The photos to look for.</param>
    /// <param name="allDeleted">All photos that are known to have been deleted. One that returned under its own name is not the return of a twin.</param>
    /// <returns>Each of them with its present place.</returns>
    public IEnumerable<(StoredVersion Photo, RestoreDifference Place)> FindReturned(IEnumerable<StoredVersion> deleted, IEnumerable<StoredVersion> allDeleted)
    {
        var owned = allDeleted.Select(KeyOf).ToHashSet();
        var restored = All.Where(photo => photo.Origin.RestoredAt is not null).ToLookup(photo => (photo.Origin.Place.Collection, photo.Origin.Tag));
        return from photo in deleted
               from copy in restored[(photo.Place.Collection, ItemTag.Of(photo.Item!))]
               where copy.Origin.RestoredAt > photo.Item!.Sequence && PhotoNames.IsFormOf(copy.Origin.Place.Item!, photo.Item.Name)
               where copy.Origin.Place == photo.Place || !owned.Contains((copy.Origin.Place, copy.Origin.Tag))
               select (photo, copy.Place);
    }

    private static (RestoreDifference Place, ItemTag Tag) KeyOf(StoredVersion photo) => (photo.Place, ItemTag.Of(photo.Item!));

    private void Follow(Mutation mutation)
    {
        if (mutation.ItemDeleted is { } deletion)
            Take(deletion.Key.ToId(), deletion.Name);
        if (mutation.ItemMoved is { } move)
            Move(move);
        if (mutation.CollectionDeleted is { } removal)
            TakeTree(removal.Key.ToId());
        if (mutation.CollectionTransferred is not { Copy: false } transfer)
            return;
        foreach (var (id, photos) in TakeTree(transfer.Key.ToId()))
            SetFolder(FolderTree.Renamed(id, transfer.Key.ToId(), transfer.Destination.ToId()), photos);
    }

    private void Move(ItemMoved move)
    {
        var origin = move.Copy ? null : Take(move.Key.ToId(), move.Name);
        Take(move.Destination.ToId(), move.DestinationName);
        if (origin is not null)
            Set(move.Destination.ToId(), move.DestinationName, origin);
    }

    private void Set(CollectionId folder, string name, Origin origin)
    {
        if (!_folders.TryGetValue(folder, out var photos))
        {
            photos = new Dictionary<string, Origin>(StringComparer.Ordinal);
            SetFolder(folder, photos);
        }

        photos[name] = origin;
    }

    private void SetFolder(CollectionId folder, Dictionary<string, Origin> photos)
    {
        _folders[folder] = photos;
        _ids = _ids.Add(folder);
    }

    private Origin? Take(CollectionId folder, string name) =>
        _folders.TryGetValue(folder, out var photos) && photos.Remove(name, out var origin) ? origin : null;

    private List<KeyValuePair<CollectionId, Dictionary<string, Origin>>> TakeTree(CollectionId top)
    {
        var tree = FolderTree.Among(_ids, top).Select(id => KeyValuePair.Create(id, _folders[id])).ToList();
        foreach (var folder in tree)
        {
            _folders.Remove(folder.Key);
            _ids = _ids.Remove(folder.Key);
        }

        return tree;
    }

    /// <summary>Where a photo was first seen, the bytes that the given changes or a restore left there, and the entry if a restore stored it.</summary>
    private sealed record Origin(RestoreDifference Place, ItemTag Tag, long? RestoredAt);
}
