using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;

namespace OrleansPim.Grains.History;

/// <summary>Finds the photos that an undo does not remove, because they were renamed or moved after the undone changes added them. Pure.</summary>
internal static class RenamedPhotos
{
    /// <summary>Returns the places that have the bytes of an added photo whose own place is empty. An older, unchanged copy does not count.</summary>
    public static IEnumerable<RestoreDifference> Find(SubscriberState now, IEnumerable<StoredVersion> added)
    {
        // The items of a moved or copied folder keep their sequences.
        var gone = added.Where(photo => photo.Item is { Length: > 0 } && PhotoScope.Includes(photo.Place.Collection))
            .Where(photo => StoredVersion.At(now, photo.Place) is null)
            .ToLookup(photo => ItemTag.Of(photo.Item!), photo => Math.Max(photo.Item!.Sequence, photo.Collection.CreatedSequence));
        if (gone.Count == 0)
            return [];
        var first = gone.Min(arrivals => arrivals.Min());
        return from folder in now.Collections.ChangedSince(first)
               where PhotoScope.Includes(folder.Id)
               from name in folder.NamesSince(first)
               let item = folder.Items.Find(name)!
               where gone[ItemTag.Of(item)].Any(arrival => Math.Max(item.Sequence, folder.Stored.CreatedSequence) > arrival)
               select new RestoreDifference(folder.Id, item.Name);
    }
}
