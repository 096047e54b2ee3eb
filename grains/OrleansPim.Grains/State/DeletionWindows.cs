using System.Collections.Immutable;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.State;

/// <summary>Counts each device's deletions in time windows, to detect mass deletions. Immutable; changes only with entries.</summary>
/// <remarks>
/// A phone may delete everything on purpose, so the deletion is accepted, but it must be noticed and reversible. A window object is never modified after it was
/// added.
/// </remarks>
internal sealed class DeletionWindows
{
    /// <summary>The maximum number of windows. Beyond it, <see cref="Trim"/> drops one.</summary>
    public const int Maximum = 64;

    // How many of a collection's newest mass deletions are checked for an undone repair.
    private const int MaximumReopened = 4;

    private readonly ImmutableList<StoredDeletionWindow> _windows;
    private List<StoredDeletionWindow>? _reported;

    private DeletionWindows(ImmutableList<StoredDeletionWindow> windows) => _windows = windows;

    public static DeletionWindows Empty { get; } = new([]);

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<StoredDeletionWindow> All => _windows;

    /// <summary>The mass deletions, whatever their share of the collection, oldest first.</summary>
    /// <remarks>Derived from the windows and not stored, so replay is the same in every release.</remarks>
    public IReadOnlyList<StoredDeletionWindow> Reported => _reported ??= FindReported();

    /// <summary>The mass deletions that also took a large share of their collection, oldest first. They send a message and count for alerts.</summary>
    public IEnumerable<StoredDeletionWindow> Marked => _windows.Where(window => window.MarkedSequence > 0);

    /// <summary>The mass deletion that began in a collection right after an entry.</summary>
    public StoredDeletionWindow? Find(long before, CollectionId? collection) =>
        Reported.FirstOrDefault(window => window.BeforeSequence == before && window.Key.ToId() == collection);

    /// <summary>Returns a copy with a window from a snapshot added.</summary>
    public DeletionWindows Add(StoredDeletionWindow window) => new(_windows.Add(window));

    /// <summary>Returns a copy that also counts one entry's deletions from one collection.</summary>
    /// <param name="device">The deleting device.</param>
    /// <param name="key">The collection.</param>
    /// <param name="items">The number of deleted items.</param>
    /// <param name="outOf">The number of items before this entry.</param>
    /// <param name="stamp">The entry.</param>
    public DeletionWindows Count(string device, CollectionKey key, int items, int outOf, EntryStamp stamp)
    {
        var last = _windows.FindLastIndex(window => window.Device == device && window.Key.Equals(key));
        var isOpen = last >= 0 && Covers(_windows[last], stamp.UnixMilliseconds);
        var next = isOpen ? _windows[last].Clone() : new StoredDeletionWindow
        {
            Device = device,
            Key = key,
            BeforeSequence = stamp.Sequence - 1,
            FirstUnixMs = stamp.UnixMilliseconds,
            OutOf = outOf,
        };
        next.Items += items;
        if (next.MarkedSequence == 0 && MassDeletion.IsMass(next.Items, next.OutOf))
            next.MarkedSequence = stamp.Sequence;
        return new DeletionWindows(Trim(isOpen ? _windows.SetItem(last, next) : _windows.Add(next), stamp));
    }

    /// <summary>The collection from which a mutation deletes; <see langword="null"/> if it deletes nothing.</summary>
    public static CollectionKey? KeyOfDeletion(Mutation mutation) => mutation.ItemDeleted?.Key ?? mutation.CollectionDeleted?.Key;

    /// <summary>How many windows can begin without displacing one that is marked or still counts.</summary>
    public int CountRoom(long unixMilliseconds) => Maximum - _windows.Count(window => !HasEndedUnmarked(window, unixMilliseconds));

    /// <summary>Whether an entry marked a window, and no earlier entry marked one that began at about the same time.</summary>
    public bool BeginsIncident(long sequence) =>
        Marked.FirstOrDefault(window => window.MarkedSequence == sequence) is { } marked
        && !Marked.Any(other => other.MarkedSequence < sequence && (Covers(other, marked.FirstUnixMs) || Covers(marked, other.FirstUnixMs)));

    /// <summary>Whether a deletion at this time falls into the window.</summary>
    public static bool Covers(StoredDeletionWindow window, long unixMilliseconds) =>
        unixMilliseconds - window.FirstUnixMs is >= 0 and var age && age <= (long)MassDeletion.Window.TotalMilliseconds;

    /// <summary>Describes the mass deletions of a state or of its summary, oldest first.</summary>
    public static IReadOnlyList<MassDeletion> Describe(SubscriberState state)
    {
        var deletions = state.SummarizedDeletions
            ?? state.Deletions.Reported.Select(window => window.ToMassDeletion() with { IsSettled = IsSettled(state, window) });
        return [.. deletions.Select(deletion => deletion with { MayLackPhotos = MayLackPhotos(deletion) })];

        bool MayLackPhotos(MassDeletion deletion) =>
            deletion is { IsSettled: true, Collection.Kind: CollectionKind.Photos } && !state.Stored.DeletionsOnPurpose.Contains(deletion.Before);
    }

    /// <summary>Whether a mass deletion was confirmed as intended, or most of its items are restored.</summary>
    public static bool IsSettled(SubscriberState state, StoredDeletionWindow window)
    {
        if (state.Stored.DeletionsOnPurpose.Contains(window.BeforeSequence))
            return true;
        if (state.FindCollection(window.Key.ToId()) is not { } collection)
            return false;

        // A collection that was deleted as a whole has left no tombstones.
        if (collection.Stored.CreatedSequence > window.BeforeSequence)
            return FolderTree.CountItems(state, collection) * 2 > window.Items;

        // A window does not record its last entry. The first deletion after its time is an upper bound.
        var later = state.Deletions.All.FirstOrDefault(other => other.BeforeSequence > window.BeforeSequence && other.FirstUnixMs > window.FirstUnixMs
            && !Covers(window, other.FirstUnixMs));

        // Every commit asks this of every window, for the summary. So only those without an end, and a collection's newest few, look at all tombstones.
        var items = collection.Items;
        var missing = later is null
            ? items.Tombstones.Values.Where(sequence => sequence > window.BeforeSequence)
            : items.ChangedSince(window.BeforeSequence).TakeWhile(change => change.Sequence <= later.BeforeSequence)
                .Where(change => items.Tombstones.ContainsKey(change.Name)).Select(change => change.Sequence)
                .Concat(state.Deletions.FindRemovedByRestores(window, later.BeforeSequence, items));
        return !missing.Skip(Math.Min(window.Items, MassDeletion.MinimumItems) / 2).Any();
    }

    // A restore opens no window. So the later tombstones beyond those that later windows count may be items whose repair was undone.
    private IEnumerable<long> FindRemovedByRestores(StoredDeletionWindow window, long after, ItemIndex items)
    {
        var hasAllLater = _windows.Count < Maximum || _windows.Exists(other => other.MarkedSequence == 0 && other.BeforeSequence <= window.BeforeSequence);
        if (!hasAllLater || Reported.Count(other => IsLater(other, window.BeforeSequence + 1)) >= MaximumReopened)
            return [];
        var counted = _windows.Where(other => IsLater(other, after) && HasTombstone(other.BeforeSequence + 1)).Sum(other => other.Items);
        return items.Tombstones.Values.Where(sequence => sequence > after).Skip(counted);

        // A window whose first deletion has come back was probably repaired, and then explains no tombstones.
        bool HasTombstone(long sequence) =>
            items.ChangedSince(sequence - 1).TakeWhile(change => change.Sequence == sequence).Any(change => items.Tombstones.ContainsKey(change.Name));

        bool IsLater(StoredDeletionWindow other, long before) => other.BeforeSequence >= before && other.Key.Equals(window.Key);
    }

    // Small windows count together when one device began them within the same period, as when it empties many small folders.
    private List<StoredDeletionWindow> FindReported()
    {
        var bursts = _windows.Where(window => window.Items <= MassDeletion.MinimumItems).GroupBy(window => window.Device).Where(IsMany)
            .SelectMany(small => small.Select(first => small.Where(window => Covers(first, window.FirstUnixMs))).Where(IsMany))
            .SelectMany(burst => burst).ToHashSet<StoredDeletionWindow>(ReferenceEqualityComparer.Instance);
        return [.. _windows.Where(window => window.Items > MassDeletion.MinimumItems || bursts.Contains(window))];

        static bool IsMany(IEnumerable<StoredDeletionWindow> windows) => windows.Sum(window => window.Items) > MassDeletion.MinimumItems;
    }

    private static bool HasEndedUnmarked(StoredDeletionWindow window, long unixMilliseconds) => window.MarkedSequence == 0 && !Covers(window, unixMilliseconds);

    /// <summary>Drops the oldest window that has ended unmarked, or else the oldest of the largest group.</summary>
    /// <remarks>
    /// A group is the marked or the unmarked windows of one kind of collection. So a cleanup of many folders displaces neither a wipe of contacts, nor a
    /// window that has only begun to count. An entry without the marker drops the oldest unmarked window, or else the oldest of all, as in every version.
    /// </remarks>
    private static ImmutableList<StoredDeletionWindow> Trim(ImmutableList<StoredDeletionWindow> windows, EntryStamp stamp)
    {
        if (windows.Count <= Maximum)
            return windows;
        if (!stamp.KeepsNewWindows)
            return windows.RemoveAt(Math.Max(windows.FindIndex(window => window.MarkedSequence == 0), 0));

        var ended = windows.FindIndex(window => HasEndedUnmarked(window, stamp.UnixMilliseconds));
        if (ended >= 0)
            return windows.RemoveAt(ended);
        var groups = windows.Index().GroupBy(one => (one.Item.Key.Kind, IsMarked: one.Item.MarkedSequence > 0));
        var largest = groups.MaxBy(group => group.Count())!;
        return windows.RemoveAt(largest.First().Index);
    }
}
