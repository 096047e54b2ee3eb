using System.Collections.Immutable;
using OrleansPim.Contracts.Photos;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.State;

/// <summary>Finds a photo's record (date, caption, albums, marks) by the hash of its bytes, for an app that uploads it under another name. Immutable.</summary>
/// <remarks>The index is derived from the items, and snapshots store <see cref="Deleted"/>. So it does not matter how a state was loaded.</remarks>
internal sealed class PhotoRecords
{
    // Heap estimates: a record's node in the index, and the objects of one property without its texts.
    private const int BytesPerRecord = 200, BytesPerProperty = 80;

    private readonly ImmutableSortedSet<Holder> _holders;
    private readonly long _memory;

    private PhotoRecords(ImmutableSortedSet<Holder> holders, long memory, DeletedPhotoRecords deleted) =>
        (_holders, _memory, Deleted) = (holders, memory, deleted);

    public static PhotoRecords None { get; } = new([], 0, DeletedPhotoRecords.None);

    /// <summary>The records whose last photo was deleted or replaced.</summary>
    public DeletedPhotoRecords Deleted { get; }

    /// <summary>Bytes of heap, beside the texts of the items' properties.</summary>
    public long EstimatedMemory => _memory + Deleted.EstimatedMemory;

    /// <summary>The properties that are part of a record, or of the albums, in the order of their names.</summary>
    public static IEnumerable<StoredProperty> In(StoredProperties? properties) =>
        properties?.Properties.Where(property => PhotoPropertyNames.Contains(property.Name)) ?? [];

    /// <summary>Whether a photo has a record to pass on. An empty file has none, because some clients begin every upload with one.</summary>
    public static bool HasRecord(StoredItem? photo) => photo is { Length: > 0, Properties: not null } && In(photo.Properties).Any();

    /// <summary>Whether properties hide their photo.</summary>
    public static bool Hide(StoredProperties? properties) => properties?.Properties.Any(property => property.Name == PhotoPropertyNames.Hidden) ?? false;

    /// <summary>The records of a snapshot.</summary>
    public static PhotoRecords Of(IEnumerable<CollectionState> collections, DeletedPhotoRecords deleted)
    {
        var holders = HoldersIn(collections).ToImmutableSortedSet();
        return new PhotoRecords(holders, holders.Sum(holder => holder.Memory), deleted);
    }

    /// <summary>The record of a photo with these bytes; empty if none is known. Among equal photos, the one that was changed last counts.</summary>
    public IEnumerable<StoredProperty> Find(ItemTag tag) => In(FindPresent(tag) ?? Deleted.Find(tag)?.Properties);

    /// <summary>Whether a photo with these bytes is hidden, or was when it was deleted.</summary>
    public bool IsHidden(ItemTag tag) => Hide(FindPresent(tag)) || Deleted.WasHidden(tag);

    /// <summary>Returns the index after an item was added, replaced or removed. A missing side is <see langword="null"/>.</summary>
    public PhotoRecords Replace(CollectionId collection, StoredItem? before, StoredItem? after, EntryStamp stamp)
    {
        if (collection.Kind != CollectionKind.Photos)
            return this;
        var records = HasRecord(before) ? Remove(new Holder(collection.Name, before!), stamp) : this;
        if (after is null)
            return records;
        records = records.With(records.Deleted.Remove(ItemTag.Of(after)));
        return HasRecord(after) ? records.Add(new Holder(collection.Name, after)) : records;
    }

    /// <summary>Returns the index with the photos of a collection added.</summary>
    public PhotoRecords Add(CollectionState collection) => HoldersIn([collection]).Aggregate(this, (records, holder) => records.Add(holder));

    /// <summary>Returns the index without the photos of these collections.</summary>
    public PhotoRecords Remove(IEnumerable<CollectionState> collections, EntryStamp stamp) =>
        HoldersIn(collections).Aggregate(this, (records, holder) => records.Remove(holder, stamp));

    /// <summary>Returns the index with <see cref="Deleted"/> replaced.</summary>
    public PhotoRecords With(DeletedPhotoRecords deleted) => deleted == Deleted ? this : new PhotoRecords(_holders, _memory, deleted);

    private static IEnumerable<Holder> HoldersIn(IEnumerable<CollectionState> collections) => collections
        .Where(collection => collection.Id.Kind == CollectionKind.Photos)
        .SelectMany(collection => collection.Items.WithProperties.Where(HasRecord), (collection, photo) => new Holder(collection.Id.Name, photo));

    private PhotoRecords Add(Holder holder) => new(_holders.Add(holder), _memory + holder.Memory, Deleted);

    private PhotoRecords Remove(Holder holder, EntryStamp stamp)
    {
        var rest = new PhotoRecords(_holders.Remove(holder), _memory - holder.Memory, Deleted);
        return stamp.KeepsPhotoRecords && rest.FindPresent(ItemTag.Of(holder.Photo)) is null ? rest.With(Deleted.Keep(holder.Photo, stamp)) : rest;
    }

    private StoredProperties? FindPresent(ItemTag tag)
    {
        var index = ~_holders.IndexOf(new Holder(string.Empty, new StoredItem { TagHigh = tag.High, TagLow = tag.Low, Sequence = long.MaxValue }));
        return index >= 0 && index < _holders.Count && _holders[index].Photo is var photo && ItemTag.Of(photo) == tag ? photo.Properties : null;
    }

    /// <summary>A photo with a record. Ordered by tag, then the newest first, then by place.</summary>
    private readonly record struct Holder(string Folder, StoredItem Photo) : IComparable<Holder>
    {
        public long Memory => BytesPerRecord + (BytesPerProperty * Photo.Properties.Properties.Count);

        public int CompareTo(Holder other)
        {
            var order = (Photo.TagHigh, Photo.TagLow, other.Photo.Sequence).CompareTo((other.Photo.TagHigh, other.Photo.TagLow, Photo.Sequence));
            order = order != 0 ? order : string.CompareOrdinal(Folder, other.Folder);
            return order != 0 ? order : string.CompareOrdinal(Photo.Name, other.Photo.Name);
        }
    }
}
