using System.Collections.Immutable;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.State;

/// <summary>The records of photos that were deleted lately, because some apps move or replace a file by deleting it first. Immutable.</summary>
/// <remarks>
/// A hidden photo's tag outlasts its record, so that the history keeps hiding it. A replay applies the size and age limits, so no version may change them.
/// </remarks>
internal sealed class DeletedPhotoRecords
{
    /// <summary>The most bytes in a snapshot: about 8,000 short records.</summary>
    public const int MaximumLength = 1024 * 1024;

    /// <summary>How long a record is kept: a week.</summary>
    public const long LifetimeMilliseconds = 7L * 24 * 60 * 60 * 1000;

    private const int RecordOverhead = 12, BytesPerRecord = 300, MemoryPerByte = 3;

    private static readonly Comparer<StoredDeletedPhoto> Order = Comparer<StoredDeletedPhoto>.Create((one, other) => KeyOf(one).CompareTo(KeyOf(other)));

    private readonly ImmutableDictionary<ItemTag, StoredDeletedPhoto> _byTag;

    private DeletedPhotoRecords(ImmutableDictionary<ItemTag, StoredDeletedPhoto> byTag, ImmutableSortedSet<StoredDeletedPhoto> all, long length) =>
        (_byTag, All, StoredLength) = (byTag, all, length);

    public static DeletedPhotoRecords None { get; } = new([], ImmutableSortedSet.Create<StoredDeletedPhoto>(Order), 0);

    /// <summary>In the order in which they are dropped: the oldest first, and those without properties last. Never modify one.</summary>
    public ImmutableSortedSet<StoredDeletedPhoto> All { get; }

    /// <summary>An upper bound of their bytes in a snapshot.</summary>
    public long StoredLength { get; }

    public long EstimatedMemory => ((long)All.Count * BytesPerRecord) + (MemoryPerByte * StoredLength);

    public StoredDeletedPhoto? Find(ItemTag tag) => _byTag.GetValueOrDefault(tag);

    public bool WasHidden(ItemTag tag) => Find(tag) is { } photo && (photo.Properties is null || PhotoRecords.Hide(photo.Properties));

    /// <summary>Returns a copy with the record of a photo that an entry removes.</summary>
    public DeletedPhotoRecords Keep(StoredItem photo, EntryStamp stamp) => Add(new StoredDeletedPhoto
    {
        Tag = new StoredTag { High = photo.TagHigh, Low = photo.TagLow },
        AtUnixMs = stamp.UnixMilliseconds,
        Properties = new StoredProperties { Properties = { PhotoRecords.In(photo.Properties) } },
    });

    /// <summary>Returns a copy with this record, which replaces any with the same tag.</summary>
    public DeletedPhotoRecords Add(StoredDeletedPhoto photo)
    {
        var tag = ItemTag.Of(photo.Tag ?? throw StoredShape.Refuse("record of a deleted photo"));
        var rest = Remove(tag);
        return new DeletedPhotoRecords(rest._byTag.Add(tag, photo), rest.All.Add(photo), rest.StoredLength + LengthOf(photo));
    }

    public DeletedPhotoRecords Remove(ItemTag tag) =>
        Find(tag) is { } photo ? new DeletedPhotoRecords(_byTag.Remove(tag), All.Remove(photo), StoredLength - LengthOf(photo)) : this;

    /// <summary>Returns a copy without the records that exceed the size or age limit at the time of an entry.</summary>
    public DeletedPhotoRecords Trim(EntryStamp stamp)
    {
        var rest = this;
        while (rest.All.Min is { } first
            && (rest.StoredLength > MaximumLength || (first.Properties is not null && stamp.UnixMilliseconds - first.AtUnixMs > LifetimeMilliseconds)))
        {
            rest = PhotoRecords.Hide(first.Properties) ? rest.Add(new StoredDeletedPhoto(first) { Properties = null }) : rest.Remove(ItemTag.Of(first.Tag));
        }

        return rest;
    }

    private static (bool, long, ulong, ulong) KeyOf(StoredDeletedPhoto photo) => (photo.Properties is null, photo.AtUnixMs, photo.Tag.High, photo.Tag.Low);

    private static long LengthOf(StoredDeletedPhoto photo) => RecordOverhead + photo.CalculateSize();
}
