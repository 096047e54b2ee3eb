using OrleansPim.Contracts.Photos;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Items;

/// <summary>Limits the properties of one item or collection. A photo's record and the albums have their own count. Pure.</summary>
internal static class PropertyLimit
{
    /// <summary>Leaves room for the rest of a snapshot's record. Ordinary properties alone never reach it.</summary>
    private const int MaximumLength = StoredShape.MaximumRecordLength - (256 * 1024);

    /// <summary>The limit that the properties of an item would exceed; <see langword="null"/> if there is none.</summary>
    public static ReachedLimit? FindForItem(CollectionId collection, StoredProperties? before, StoredProperties? after) =>
        Find(before, after, collection.Kind == CollectionKind.Photos ? PhotoPropertyNames.MaximumPerPhoto : null);

    /// <summary>The limit that the properties of a collection would exceed; <see langword="null"/> if there is none.</summary>
    public static ReachedLimit? FindForCollection(CollectionId collection, StoredProperties? before, StoredProperties? after) =>
        Find(before, after, collection == CollectionId.Photos ? PhotoPropertyNames.MaximumForAlbums : null);

    private static ReachedLimit? Find(StoredProperties? before, StoredProperties? after, int? maximumOfPhotos)
    {
        var (then, now) = (Count(before), Count(after));
        if (now.Ordinary > PutCollectionProperties.MaximumCount)
            return new ReachedLimit(LimitKind.Properties, then.Ordinary, PutCollectionProperties.MaximumCount);
        if (maximumOfPhotos is { } maximum && now.OfPhotos > Math.Max(maximum, then.OfPhotos))
            return new ReachedLimit(LimitKind.Properties, then.OfPhotos, maximum);
        return PropertyList.LengthOf(after) is > MaximumLength and var length && length > PropertyList.LengthOf(before)
            ? new ReachedLimit(LimitKind.PropertyBytes, PropertyList.LengthOf(before), MaximumLength)
            : null;

        (int Ordinary, int OfPhotos) Count(StoredProperties? properties)
        {
            var ofPhotos = maximumOfPhotos is null ? 0 : PhotoRecords.In(properties).Count();
            return ((properties?.Properties.Count ?? 0) - ofPhotos, ofPhotos);
        }
    }
}
