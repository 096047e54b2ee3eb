using System.Collections.Immutable;
using OrleansPim.Contracts.Photos;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.State;

/// <summary>Finds the record of a photo by its bytes, for an app that uploads them again under another name. Immutable.</summary>
/// <remarks>
/// Only decisions read it, and it is never stored. It keeps the records of deleted photos too, as far as their entries were applied since the state was
/// loaded: some apps move a file by deleting it first.
/// </remarks>
internal sealed class PhotoRecords
{
    private const int BytesPerRecord = 100;

    /// <summary>More than the photos of a state can weigh. Beyond it, the records of deleted photos are dropped.</summary>
    private const long MaximumWeight = 2L * SubscriberLimits.PropertyBytes;

    private readonly ImmutableDictionary<ItemTag, StoredProperties> _byTag;
    private readonly long _weight;

    private PhotoRecords(ImmutableDictionary<ItemTag, StoredProperties> byTag, long weight) => (_byTag, _weight) = (byTag, weight);

    public static PhotoRecords None { get; } = new([], 0);

    /// <summary>Bytes of heap, including the objects of the properties, which are short and many.</summary>
    public long EstimatedMemory => 2 * _weight;

    /// <summary>The properties that are part of a record, or of the albums, in the order of their names.</summary>
    public static IEnumerable<StoredProperty> In(StoredProperties? properties) =>
        properties?.Properties.Where(property => PhotoPropertyNames.Contains(property.Name)) ?? [];

    /// <summary>Whether two items have the same record.</summary>
    public static bool AreSame(StoredItem one, StoredItem other) =>
        ReferenceEquals(one.Properties, other.Properties) || In(one.Properties).SequenceEqual(In(other.Properties));

    /// <summary>The records of some collections. Among equal photos, the one that was changed last counts.</summary>
    public static PhotoRecords Of(IEnumerable<CollectionState> collections)
    {
        var byTag = collections.Where(collection => collection.Id.Kind == CollectionKind.Photos).SelectMany(collection => collection.Items.WithProperties)
            .Where(HasRecord).OrderByDescending(photo => photo.Sequence).DistinctBy(ItemTag.Of).ToImmutableDictionary(ItemTag.Of, photo => photo.Properties);
        return new PhotoRecords(byTag, byTag.Values.Sum(WeightOf));
    }

    /// <summary>The record of a photo with these bytes; empty if none is known.</summary>
    public IEnumerable<StoredProperty> Find(ItemTag tag) => In(_byTag.GetValueOrDefault(tag));

    /// <summary>After a photo was stored or edited.</summary>
    /// <param name="replaced">What had its name before.</param>
    /// <param name="photo">The photo.</param>
    /// <param name="collections">All collections afterwards.</param>
    public PhotoRecords Follow(StoredItem? replaced, StoredItem photo, IEnumerable<CollectionState> collections)
    {
        var tag = ItemTag.Of(photo);
        if (!HasRecord(photo) && (replaced is null || !HasRecord(replaced) || ItemTag.Of(replaced) != tag))
            return this;
        var weight = _weight - WeightOf(_byTag.GetValueOrDefault(tag));
        if (!HasRecord(photo))
            return new PhotoRecords(_byTag.Remove(tag), weight);
        weight += WeightOf(photo.Properties);

        // A restore may exceed the limit of properties, and must not rebuild for every item then.
        return weight > MaximumWeight && _weight <= MaximumWeight ? Of(collections) : new PhotoRecords(_byTag.SetItem(tag, photo.Properties), weight);
    }

    // Some clients begin every upload with an empty file, which must not pass one photo's record on to the next.
    private static bool HasRecord(StoredItem photo) => photo is { Length: > 0, Properties: not null } && In(photo.Properties).Any();

    private static long WeightOf(StoredProperties? properties) => properties is null ? 0 : BytesPerRecord + PropertyList.LengthOf(properties);
}
