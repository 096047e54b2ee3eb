using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.History;

/// <summary>Decides one entry of a restore: the mutations for as many differences from <see cref="RestoreComparison"/> as fit. Pure.</summary>
/// <remarks>
/// Each difference is decided against the latest state, so a restore can continue after an interruption or a concurrent change by a device.
/// Dead properties that an item has gained since the restore point are kept, except for a photo's metadata.
/// </remarks>
internal sealed class RestoreDecider(SubscriberState state, SubscriberState past, RestoreScope scope, EntryStamp stamp)
{
    /// <summary>The size of the mutations at which an entry counts as full. It leaves space for one more item with the longest inline body.</summary>
    public const int MaximumBytes = 24 * 1024;

    /// <summary>More than the deletion of an item with the longest path takes.</summary>
    private const int LongestDeletionBytes = 4 * 1024;

    private readonly List<Mutation> _mutations = [];
    private SubscriberState _state = state;
    private int _bytes;
    private int _restored;
    private int _removed;
    private int _numbered;

    // Whether the current difference did not fit completely, so that the next entry must continue with it.
    private bool _isCut;

    /// <summary>Decides the next entry.</summary>
    /// <param name="state">The current state, including pending entries.</param>
    /// <param name="past">The state to restore.</param>
    /// <param name="scope">Limits what the restore may change.</param>
    /// <param name="stamp">The entry's sequence and time.</param>
    /// <param name="differences">The differences to process, in order.</param>
    /// <param name="first">The index to start at: 0, or <see cref="RestoreStep.Next"/> of the previous step.</param>
    public static RestoreStep Decide(
        SubscriberState state, SubscriberState past, RestoreScope scope, EntryStamp stamp, IReadOnlyList<RestoreDifference> differences, int first)
    {
        scope = scope with { Deciding = stamp.Sequence };
        var decider = new RestoreDecider(state, past, scope, stamp);
        var next = first;
        while (next < differences.Count && !decider.IsFull)
        {
            decider.Settle(differences[next]);
            next += decider._isCut ? 0 : 1;
        }

        // Differences that need no change are skipped now. They produce no further entry, so a finished restore would otherwise look interrupted.
        while (next < differences.Count && !decider._isCut && !new RestoreDecider(decider._state, past, scope, stamp).HasToChange(differences[next]))
            next++;
        return new RestoreStep(decider._mutations, decider._restored, decider._removed, next, next == differences.Count) { Numbered = decider._numbered };
    }

    private bool HasToChange(RestoreDifference difference)
    {
        Settle(difference);
        return _mutations.Count > 0;
    }

    private bool IsFull => _isCut || _bytes >= MaximumBytes;

    private void Settle(RestoreDifference difference)
    {
        if (difference.Item is not null)
        {
            // A move frees its source, which may be the destination of another one.
            var next = SettleItem(difference);
            while (next is { } freed && !IsFull)
                next = SettleItem(freed);
        }
        else if (past.FindCollection(difference.Collection) is { } then)
        {
            Restore(then);
        }

        // A folder may already have been deleted with its parent.
        else if (_state.FindCollection(difference.Collection) is { } now && !IsOfOthers(now) && !HasItemThatStays(now))
        {
            Remove(now);
        }
    }

    /// <returns>The place that a move has freed, if any.</returns>
    private RestoreDifference? SettleItem(RestoreDifference place)
    {
        // An item is skipped if another writer has deleted its collection since the comparison.
        var (then, now, name) = (past.FindCollection(place.Collection), _state.FindCollection(place.Collection), place.Item!);
        if (then is null || now is null || scope.Expired.Contains(place))
            return null;
        if (IsAboutToMove(place) && !BeginsCycle(place))
            return null;
        if (then.Items.Find(name) is not { } item)
        {
            if (now.Items.Find(name) is { } present && !scope.IsNewer(now, name) && scope.MayRemove(_state, now.Id, present))
                Remove(then.Id, name);
            return null;
        }

        if (scope.Moves.SourceOf(place) is { } source)
            return Move(source, then, item);
        Restore(then, item);
        return null;
    }

    /// <summary>Stores an item and removes it from its source in one entry, unless another writer has changed either place.</summary>
    /// <returns>The source, if it was freed.</returns>
    private RestoreDifference? Move(RestoreDifference source, CollectionState then, StoredItem item)
    {
        var destination = new RestoreDifference(then.Id, item.Name);
        if (_state.FindCollection(source.Collection) is null || IsNewer(source) || IsNewer(destination))
            return null;
        Restore(then, item);
        var hasArrived = StoredVersion.At(_state, destination)?.Item is { } stored && RestoreComparison.IsSameVersion(stored, item);
        if (!hasArrived || !IsAboutToMove(source))
            return null;

        // An item that fills the entry is in both places until the next one.
        if (_bytes > ItemReturn.MaximumBytes - LongestDeletionBytes)
        {
            _isCut = true;
            return null;
        }

        Remove(source.Collection, source.Item!);
        return source;
    }

    // Whether a place still has the item that the restore is to store elsewhere.
    private bool IsAboutToMove(RestoreDifference place) => scope.Moves.IsSource(place)
        && StoredVersion.At(_state, place)?.Item is { Sequence: var sequence } && sequence != stamp.Sequence && !scope.Own.Contains(sequence);

    // In a cycle of moves, one item is overwritten before it arrives. So the cycle begins an entry, in which it can be completed.
    private bool BeginsCycle(RestoreDifference place)
    {
        if (!scope.Moves.StartsCycle(place) || !CanArrive(place))
            return false;
        _isCut = _mutations.Count > 0;
        return !_isCut;
    }

    private bool CanArrive(RestoreDifference source) => !scope.Moves.After(source).Any(place => IsNewer(place) || scope.Expired.Contains(place));

    private bool IsNewer(RestoreDifference place) => _state.FindCollection(place.Collection) is { } now && scope.IsNewer(now, place.Item!);

    private bool HasItemThatStays(CollectionState collection) => FolderTree.Of(_state, collection.Id).Any(one => one.Items.Items.Any(
        item => IsAboutToMove(new RestoreDifference(one.Id, item.Name)) || !scope.MayRemove(_state, one.Id, item)));

    private void Restore(CollectionState then)
    {
        if (!scope.MayRepair(then.Id))
            return;

        // A folder is unreachable while one of its ancestors is missing.
        foreach (var above in FolderTree.Above(then.Id))
            Ensure(past.FindCollection(above));

        // A calendar's supported components are fixed at creation, so restoring them means recreating the calendar.
        if (scope.Removes && _state.FindCollection(then.Id) is { } other && !other.Stored.Components.Equals(then.Stored.Components)
            && !IsOfOthers(other))
            Remove(other);
        Ensure(then);
        if (scope.Overwrites || (_state.FindCollection(then.Id) is { } made && scope.Own.Contains(made.Stored.CreatedSequence)))
            RestoreProperties(then);
    }

    private void Ensure(CollectionState? then)
    {
        if (then is null || _state.FindCollection(then.Id) is not null)
            return;

        // A newer photo may have the folder's name.
        if (scope.Keeps(then.Id) && FolderTree.ParentOf(then.Id) is { } above && _state.FindCollection(above) is { } parent)
            MoveAside(past.FindCollection(above) ?? parent, FolderTree.LeafOf(then.Id), photo: null);

        // Large properties are set one by one after the creation. Otherwise the mutation might fit in no entry, and the collection could never be restored.
        var isShort = PropertyList.LengthOf(then.Stored.Properties) <= MaximumBytes / 2;
        var stored = new StoredCollection { Key = then.Stored.Key, Properties = isShort ? then.Stored.Properties : null };
        (stored.OriginSequence, stored.ReturnedSequence) = (StoredShares.OriginOf(then.Stored), stamp.Sequence);
        stored.Components.AddRange(then.Stored.Components);
        Do(new Mutation { CollectionCreated = new CollectionCreated { Collection = stored } });
        if (!isShort)
            RestoreProperties(then);
    }

    /// <summary>Restores a collection's properties, such as its name and colour.</summary>
    private void RestoreProperties(CollectionState then)
    {
        var present = _state.FindCollection(then.Id)!.Stored.Properties;
        var changes = Differences(present, then.Stored.Properties, scope.Removes);

        // Each property has its own mutation, because properties that several requests have set may not fit in one entry.
        foreach (var change in then.Id == CollectionId.Photos ? scope.NewerAlbums?.LeaveOut(changes, present) ?? changes : changes)
        {
            if (_isCut |= IsFull)
                return;
            var mutation = new CollectionPropertiesSet { Key = then.Stored.Key };
            mutation.Changes.Add(change);
            Do(new Mutation { CollectionPropertiesSet = mutation });
        }
    }

    private void Restore(CollectionState then, StoredItem item)
    {
        var now = _state.FindCollection(then.Id)!;
        if (!RestoreComparison.IsToComeBack(now, item, scope))
            return;
        var placed = PhotoScope.Includes(then.Id) ? new PhotoReturns(_state, then, scope).Place(item) : item;
        if (placed is not null)
            Put(now, then, placed);
    }

    private void Put(CollectionState now, CollectionState then, StoredItem item)
    {
        var existing = now.Items.Find(item.Name);

        // A put would change the file's modification time, and so make apps download it again.
        if (existing is not null && RestoreComparison.IsSameVersion(existing, item) && !ItemRecords.AreSame(existing, item)
            && !scope.TakesBackAnswers(existing, item))
        {
            RestoreProperties(then, item, ItemRecords.Contains);
            _restored += _isCut ? 0 : 1;
            return;
        }

        if (RestoreAudience.WouldExpose(_state, now, then, item, scope))
        {
            // The subscriber's record may fill a whole entry. The item follows in the next one.
            _isCut = true;
            if (_mutations.Count == 0)
                Do(RestoreAudience.Close(_state, now.Id));
            return;
        }

        // A restore of only missing items writes each item once. So a large item starts a new entry, where it can fit with all its properties.
        var length = item.CalculateSize();
        if (length > ItemReturn.MaximumBytes - MaximumBytes && _mutations.Count > 0)
        {
            _isCut = true;
            return;
        }

        if (item.Uid.Length > 0 && now.Items.FindByUid(item.Uid) is { } holder && holder != item.Name)
        {
            if (scope.Removes && !scope.IsNewer(now, holder) && MayTakeUidFrom(now, holder))
                Remove(then.Id, holder);
            else if (!IsAboutToLoseIt(now, holder, then, item.Uid))
                return;
        }

        if (PhotoScope.Includes(then.Id) && MoveAside(then, item.Name, item))
            existing = null;

        // Properties that are too large for any entry are set one by one afterwards.
        var isWhole = ItemReturn.IsWhole(item);
        if (isWhole || existing is null || !RestoreComparison.IsSameVersion(existing, item) || scope.TakesBackAnswers(existing, item))
        {
            _restored += Counted(then.Id, 1);

            // Only PhotoReturns gives an item a name that the past state lacks.
            _numbered += then.Items.Find(item.Name) is null ? 1 : 0;
            var put = item.Clone();
            put.Properties = isWhole ? put.Properties : null;
            Do(new Mutation { ItemPut = new ItemPut { Key = then.Stored.Key, Item = put } });
        }

        // A put without properties keeps the present ones.
        if (!isWhole || (item.Properties is null && existing?.Properties is not null))
            RestoreProperties(then, item, name => !isWhole || ItemRecords.Contains(name));
    }

    private void RestoreProperties(CollectionState then, StoredItem item, Func<string, bool> includes)
    {
        var now = _state.FindCollection(then.Id)!.Items.Find(item.Name)!;
        foreach (var change in Differences(now.Properties, item.Properties, removes: true).Where(change => includes(change.Name)))
        {
            if (_isCut |= IsFull)
                return;
            var mutation = new ItemPropertiesSet { Key = then.Stored.Key, Name = item.Name };
            mutation.Changes.Add(change);
            Do(new Mutation { ItemPropertiesSet = mutation });
        }
    }

    private static IEnumerable<PropertyChange> Differences(StoredProperties? present, StoredProperties? past, bool removes)
    {
        var (now, before) = (PropertyList.ToDictionary(present), PropertyList.ToDictionary(past));
        var strange = removes ? now.Keys.Except(before.Keys) : [];
        var changes = strange.ToDictionary(name => name, _ => (string?)null, StringComparer.Ordinal);
        foreach (var (name, value) in before.Where(property => now.GetValueOrDefault(property.Key) != property.Value))
            changes.Add(name, value);
        return PropertyList.ToChanges(changes);
    }

    // Whether another writer has changed the collection. Its newest sequence alone cannot show that, because this restore may have written to it since.
    private bool IsOfOthers(CollectionState collection) => FolderTree.Of(_state, collection.Id).Any(one =>
        scope.IsOfOthers(one.Stored.Sequence) || scope.IsOfOthers(one.Stored.CreatedSequence) || one.Items.Items.Any(item => scope.IsOfOthers(item.Sequence)));

    // An item with the UID under another name counts as the restored item, unless this restore will give it back a different UID.
    private bool IsAboutToLoseIt(CollectionState now, string holder, CollectionState then, string uid) =>
        scope.Overwrites && then.Items.Find(holder) is { } own && own.Uid != uid && !scope.IsNewer(now, holder)
        && CanArrive(new RestoreDifference(now.Id, holder));

    private bool MayTakeUidFrom(CollectionState now, string holder) =>
        CanArrive(new RestoreDifference(now.Id, holder)) && scope.MayRemove(_state, now.Id, now.Items.Find(holder)!);

    private bool MoveAside(CollectionState then, string name, StoredItem? photo)
    {
        if (new PhotoReturns(_state, then, scope).FindMoveAside(name, photo) is not { } move)
            return false;
        _numbered++;
        Do(move);
        return true;
    }

    private void Remove(CollectionId id, string name)
    {
        var step = ItemDecider.Decide(_state.FindCollection(id)!, new DeleteItem { Collection = id, Name = new ItemName(name) });
        _removed += Counted(id, 1);
        foreach (var mutation in step.Mutations)
            Do(mutation);
    }

    private void Remove(CollectionState collection)
    {
        var photos = PhotoScope.Includes(collection.Id) ? FolderTree.CountItems(_state, collection) : 0;
        _removed += Math.Max(photos, Counted(collection.Id, collection.Items.Items.Count));
        foreach (var mutation in CollectionDecider.Remove(_state, collection))
            Do(mutation);
    }

    private static int Counted(CollectionId id, int items) => id == CollectionId.ImportLog ? 0 : items;

    private void Do(Mutation mutation)
    {
        _mutations.Add(mutation);
        _bytes += mutation.CalculateSize();
        _state = EntryTransition.Apply(_state, mutation, stamp);
    }
}
