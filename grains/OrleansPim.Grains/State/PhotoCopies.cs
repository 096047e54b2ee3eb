using System.Collections.Immutable;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.State;

/// <summary>Counts how many photos have each body. The regions store equal content once, so the quota counts it once. Immutable.</summary>
/// <remarks>Derived from the items. Contents are compared by their chunks, which the grain has verified. An inline body is stored with each copy.</remarks>
internal sealed class PhotoCopies
{
    private const int BytesPerBody = 90;

    private readonly ImmutableSortedSet<CountedBody> _bodies;

    private PhotoCopies(ImmutableSortedSet<CountedBody> bodies, long bytes) => (_bodies, Bytes) = (bodies, bytes);

    public static PhotoCopies None { get; } = new([], 0);

    /// <summary>The bytes of all copies but one of each content.</summary>
    public long Bytes { get; }

    public long EstimatedMemory => (long)_bodies.Count * BytesPerBody;

    /// <summary>Creates the instance for a summary, which has only the total bytes and no counts.</summary>
    public static PhotoCopies OfSummary(long bytes) => bytes == 0 ? None : new([], bytes);

    /// <summary>Whether some photo has the content of an item.</summary>
    public bool Has(StoredItem item) => item.Content is not null && _bodies.Contains(CountedBody.Of(item));

    /// <summary>Whether some photo has a tag, however its body is stored.</summary>
    public bool Has(ItemTag tag)
    {
        // An inline body is the first of its tag.
        var index = _bodies.IndexOf(CountedBody.Inline(tag));
        return index >= 0 || (~index < _bodies.Count && _bodies[~index].Tag == tag);
    }

    /// <summary>Returns the counts after an item was added, replaced or removed. A missing side is <see langword="null"/>.</summary>
    public PhotoCopies Replace(CollectionId collection, StoredItem? before, StoredItem? after)
    {
        if (collection.Kind != CollectionKind.Photos)
            return this;
        var rest = before is null ? this : Count([CountedBody.Of(before)], -1);
        return after is null ? rest : rest.Count([CountedBody.Of(after)], 1);
    }

    /// <summary>Returns the counts with the photos of these collections added.</summary>
    public PhotoCopies Add(IEnumerable<CollectionState> collections) => Count(BodiesOf(collections), 1);

    /// <summary>Returns the counts without the photos of these collections.</summary>
    public PhotoCopies Remove(IEnumerable<CollectionState> collections) => Count(BodiesOf(collections), -1);

    private static IEnumerable<CountedBody> BodiesOf(IEnumerable<CollectionState> collections) => collections
        .Where(collection => collection.Id.Kind == CollectionKind.Photos)
        .SelectMany(folder => folder.Items.WithContent.Select(CountedBody.Of).Concat(folder.Items.InlineTags.Select(CountedBody.Inline)));

    private PhotoCopies Count(IEnumerable<CountedBody> photos, int step)
    {
        var (bodies, bytes) = (_bodies.ToBuilder(), Bytes);
        foreach (var photo in photos)
        {
            var before = bodies.TryGetValue(photo, out var known) ? known.Count : 0;
            bytes += Math.Min(before, before + step) > 0 ? step * photo.ContentLength : 0;
            if (before > 0)
                bodies.Remove(photo);
            if (before + step > 0)
                bodies.Add(photo with { Count = before + step });
        }

        return new PhotoCopies(bodies.ToImmutable(), bytes);
    }

    /// <summary>What equal photos have in common, and their number. Ordered by tag, with an inline body first. The number is no part of the order.</summary>
    private readonly record struct CountedBody(ItemTag Tag, StoredContent? Content, long ContentLength, int Count = 0) : IComparable<CountedBody>
    {
        public static CountedBody Inline(ItemTag tag) => new(tag, Content: null, ContentLength: 0);

        public static CountedBody Of(StoredItem photo) =>
            photo.Content is { } content ? new CountedBody(ItemTag.Of(content), content, photo.Length) : Inline(ItemTag.Of(photo));

        public int CompareTo(CountedBody other)
        {
            var order = (Tag.High, Tag.Low, ContentLength).CompareTo((other.Tag.High, other.Tag.Low, other.ContentLength));
            if (order != 0)
                return order;
            if (Content is null || other.Content is null)
                return (Content is not null).CompareTo(other.Content is not null);
            return Compare(Content, other.Content);
        }

        private static int Compare(StoredContent one, StoredContent other)
        {
            var order = one.Chunks.Count.CompareTo(other.Chunks.Count);
            for (var index = 0; order == 0 && index < one.Chunks.Count; index++)
                order = one.Chunks[index].Span.SequenceCompareTo(other.Chunks[index].Span);
            return order != 0 ? order : one.Sha256.Span.SequenceCompareTo(other.Sha256.Span);
        }
    }
}
