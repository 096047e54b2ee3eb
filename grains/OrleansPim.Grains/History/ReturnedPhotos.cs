using System.Collections.Immutable;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.History;

/// <summary>The photos that restores and undos brought back in a part of the history, and did not remove again. Immutable.</summary>
/// <remarks>The present state cannot tell: a returned photo may since have been renamed, edited or deleted again.</remarks>
/// <param name="After">The entry before the first one that was followed.</param>
/// <param name="Last">The last entry that was followed.</param>
/// <param name="Folders">The names and tags of the photos, with the entries that stored them.</param>
internal sealed record ReturnedPhotos(long After, long Last, ImmutableDictionary<CollectionId, ItemIndex> Folders)
{
    public static ReturnedPhotos None { get; } = new(0, 0, []);

    // The keys of Folders.
    private ImmutableSortedSet<CollectionId> Ids { get; init; } = ImmutableSortedSet.Create<CollectionId>(CollectionOrder.Instance);

    /// <summary>The entry that removed the first photo which a state lacks; <see langword="null"/> if it has them all.</summary>
    public static long? FindFirstMissing(IEnumerable<RemovedItem> removed, SubscriberState now) =>
        removed.Where(item => PhotoScope.Includes(item.Collection) && !item.IsIn(now)).Select(item => (long?)item.Sequence).FirstOrDefault();

    /// <summary>Whether a removed item exists again, or is a photo that was brought back after its removal.</summary>
    public bool IsBack(RemovedItem item, SubscriberState now)
    {
        if (item.IsIn(now))
            return true;
        return Folders.TryGetValue(item.Collection, out var photos) && PhotoNames.FindCopy(photos, item.Name, item.Tag)?.Sequence > item.Sequence;
    }

    /// <summary>Whether it includes the start of a range of entries, and does not pass its end.</summary>
    public bool CanContinue(long after, long until) => After <= after && after <= Last && Last <= until;

    /// <summary>Returns a copy that also covers the next entry.</summary>
    public ReturnedPhotos Follow(Entry entry)
    {
        var content = EntryContent.Parser.ParseFrom(entry.Content);
        var next = this with { Last = entry.Sequence };
        return content.Result?.Kind == RequestKind.Restore ? content.Mutations.Aggregate(next, (returned, mutation) => returned.Apply(mutation)) : next;
    }

    private ReturnedPhotos Apply(Mutation mutation)
    {
        if (mutation.ItemPut is { } put && PhotoScope.Includes(put.Key.ToId()))
        {
            var photo = new StoredItem { Name = put.Item.Name, TagHigh = put.Item.TagHigh, TagLow = put.Item.TagLow, Sequence = Last };
            var photos = Folders.TryGetValue(put.Key.ToId(), out var known) ? known : ItemIndex.Empty;
            return this with { Folders = Folders.SetItem(put.Key.ToId(), photos.Put(photo)), Ids = Ids.Add(put.Key.ToId()) };
        }

        if (mutation.ItemDeleted is { } deletion && Folders.TryGetValue(deletion.Key.ToId(), out var folder))
            return this with { Folders = Folders.SetItem(deletion.Key.ToId(), folder.Bury(deletion.Name, Last)) };
        if (mutation.CollectionDeleted?.Key.ToId() is not { } top)
            return this;
        var tree = FolderTree.Among(Ids, top).ToList();
        return this with { Folders = Folders.RemoveRange(tree), Ids = Ids.Except(tree) };
    }
}
