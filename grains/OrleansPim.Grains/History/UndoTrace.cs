using OrleansPim.Contracts.History;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using static OrleansPim.Grains.History.StoredVersion;

namespace OrleansPim.Grains.History;

/// <summary>Tracks the chosen changes through the history, and plans their undo. Pure.</summary>
/// <remarks>
/// For each place (an item's name or a collection), a note holds the versions before and after the chosen changes. A place is restored only if it still has the
/// latter version, so other changes are never undone unless the request allows overwriting. Not thread-safe.
/// </remarks>
internal sealed class UndoTrace(UndoRequest request)
{
    private readonly ReplayBudget _budget = new(ReplayBudget.ForUndo);
    private readonly ReplayBudget _returnsBudget = new(ReplayBudget.ForUndo);
    private readonly MoveTrace _moves = new();
    private readonly HashSet<ChangeId>? _only = request.Only?.ToHashSet();
    private readonly Dictionary<RestoreDifference, (StoredVersion? Before, StoredVersion? After, DateTimeOffset At)> _notes = [];

    // The collections of changed items and their parent folders, as they were before the change. They may have been deleted since.
    private readonly Dictionary<CollectionId, StoredCollection> _homes = [];

    // The original version of the item that the chosen changes left in each place. A moved item's is from another place; a created item has none.
    private readonly Dictionary<RestoreDifference, StoredVersion> _origins = [];

    // The original versions of items that another author changed between two chosen changes, or stored again after a recipient deleted them.
    private readonly HashSet<StoredVersion> _overtaken = new(ReferenceEqualityComparer.Instance);

    // The photos that the chosen entries added and removed.
    private readonly PhotoBalance _photos = new();

    // The names that a chosen change took from a photo, and the deleted photos whose notes were replaced by those of later ones with their names.
    private readonly HashSet<RestoreDifference> _vacated = [];
    private readonly List<StoredVersion> _buried = [];

    // The photos that the chosen entries deleted, and that the request does not ask for.
    private readonly List<StoredVersion> _unchosen = [];

    // Where the noted items were, by UID, and photos by their bytes: a deleted item may come back under another name.
    private readonly Dictionary<(CollectionId Collection, string Uid), RestoreDifference> _placesByUid = [];

    // The notes of a mass deletion's items that have come back, and the noted place of each that was moved since.
    private readonly Dictionary<RestoreDifference, (StoredVersion? Before, StoredVersion? After, DateTimeOffset At)> _returned = [];
    private readonly Dictionary<RestoreDifference, RestoreDifference> _movedReturns = [];

    /// <summary>What became of the added and the restored photos. It also needs the later entries if <see cref="NeedsTrail"/>.</summary>
    public PhotoTrail Trail { get; } = new();

    private IEnumerable<KeyValuePair<RestoreDifference, StoredVersion>> Moved => _origins.Where(origin => origin.Key != origin.Value.Place);

    // Going back in time covers all later entries, and the repair of a mass deletion has FollowReturns.
    private bool UsesTrail => request is { GoesBackInTime: false, Deletions: null };

    private IEnumerable<StoredVersion> AddedPhotos =>
        _notes.Values.Where(note => note is { Before: null, After.Item: { } item } && _photos.HasAdded(item)).Select(note => note.After!);

    private IEnumerable<StoredVersion> DeletedPhotos => _notes.Values.Where(note => note is { Before.Kind: ItemKind.Photo, After: null })
        .Select(note => note.Before!).Concat(_buried).Where(photo => _photos.HasRemoved(photo.Item!));

    /// <summary>Whether the plan depends on what became of photos after the chosen changes.</summary>
    public bool NeedsTrail(SubscriberState now) => UsesTrail && (DeletedPhotos.Any() || AddedPhotos.Any(photo => At(now, photo.Place) is null));

    /// <exception cref="InvalidException">The chosen entries exceed the <see cref="ReplayBudget"/>.</exception>
    public void Follow(EntryChanges entry)
    {
        if (UsesTrail)
            Trail.Follow(entry.Entry);
        if (request.Deletions is not null)
            _moves.Follow(entry.Before, entry.After);
        if (request.Deletions is not null && _notes.Count + _returned.Count > 0 && _returnsBudget.TrySpend(entry))
            FollowReturns(entry);
        if (entry.Entry.Time > request.Until || !request.Spans.Any(span => span.Contains(entry.Entry.Sequence, entry.Author)))
            return;

        // An account's deletion and its return cancel out. An undo of only the return would remove all items.
        if (entry.Before.IsDeleted)
            return;
        if (request.Deletions?.Any(deletion => IsDuring(deletion, entry)) == false || (request.SkipsMerges && entry.Batch is { IsMerge: true }))
            return;
        Spend(entry);
        var listed = entry.List();
        _photos.Add(listed);
        var deletions = listed.Where(change => change is { Before.Kind: ItemKind.Photo, After: null });
        _unchosen.AddRange(deletions.Where(change => !IsChosen(change)).Select(change => change.Before!));
        var changes = listed.Concat(entry.ListImportLog());
        foreach (var change in changes.Where(change => IsChosen(change) && (request.Deletions?.Any(one => IsPartOf(one, entry, change)) ?? true)))
        {
            Trail.Start(change);
            var isMove = change.Kind == ChangeKind.Moved;
            if (change.Before is { Place: var from })
            {
                Note(from, change.Before, isMove ? null : change.After, change.At);
                if (change is { Kind: not ChangeKind.Changed, Before.Kind: ItemKind.Photo })
                    _vacated.Add(from);
                foreach (var home in FolderTree.Above(from.Collection).Append(from.Collection).Select(entry.Before.FindCollection).OfType<CollectionState>())
                    _homes[home.Id] = home.Stored;
            }

            if (change.After is { } after && (isMove || change.Before is null))
                Note(after.Place, null, after, change.At);
            if (change.Kind is ChangeKind.Moved or ChangeKind.Removed && _origins.Remove(change.Before!.Place, out var origin) && isMove)
                _origins[change.After!.Place] = origin;
        }
    }

    /// <summary>Follows an entry that a share's recipient did not make. A deleted item that it stores again stays deleted, whatever becomes of it.</summary>
    /// <remarks>The owner may have stored it as private, and then moved it away. The empty place would look as the recipient left it.</remarks>
    /// <inheritdoc cref="Follow"/>
    public void FollowOther(EntryChanges entry)
    {
        if (_notes.Count == 0)
            return;
        Spend(entry);
        foreach (var after in entry.List().Select(change => change.After).Where(version => version?.Item is not null))
        {
            foreach (var place in (RestoreDifference[])[after!.Place, _placesByUid.GetValueOrDefault((after.Place.Collection, after.Item!.Uid))])
            {
                if (_notes.GetValueOrDefault(place) is { Before: { } deleted, After: null })
                    _overtaken.Add(deleted);
            }
        }
    }

    /// <summary>Plans the undo against a state. Changes committed after that state are kept.</summary>
    public UndoPlan Plan(SubscriberState now)
    {
        KeepLaterRecords(now);
        var returned = ForgetReturnedPhotos(now);
        var open = _notes.Where(note => !Holds(note.Key, note.Value.Before)).ToList();
        var steps = open.Where(note => request.Overwrites || Holds(note.Key, note.Value.After))
            .ToDictionary(note => note.Key, note => note.Value.Before);
        LeaveOutRivals(now, steps);
        var moved = _moves.FindMoved(now, steps.Values.Select(past => past?.Item).OfType<StoredItem>());
        open.RemoveAll(note => note.Value.Before?.Item is { } item && moved.Contains(item) && steps.Remove(note.Key));
        var (settled, keptPhotos, numbered) = PlanPhotos(now, steps, [.. open.Select(note => note.Key)]);
        var left = open.Select(note => note.Key).Where(place => place.Item is not null && !steps.ContainsKey(place))
            .Where(place => place.Collection != CollectionId.ImportLog && !settled.Contains(place)).ToHashSet();

        // A moved item that stays at its destination counts once. Its empty source does not count.
        left.ExceptWith([.. Moved.Where(move => left.Contains(move.Key) && At(now, move.Value.Place) is null).Select(move => move.Value.Place)]);
        if (!request.GoesBackInTime)
            left.UnionWith(FindRenamed(now).Concat(returned));
        if (request.Except is { Count: > 0 } deselected)
            LeaveOutDeselected(now, steps, [.. deselected]);
        LeaveOutCollectionsInUse(now, steps);
        var filled = steps.Where(step => step.Value is not null).Select(step => step.Key.Collection);
        foreach (var home in filled.SelectMany(id => FolderTree.Above(id).Append(id)).Distinct().ToList())
        {
            if (now.FindCollection(home) is null && _homes.TryGetValue(home, out var stored))
                steps.TryAdd(new RestoreDifference(home, Item: null), new StoredVersion(stored, null));
        }

        var since = steps.Keys.Concat(settled).Where(place => place.Item is not null && _notes.ContainsKey(place))
            .Min(place => (DateTimeOffset?)_notes[place].At);
        return new UndoPlan(now, steps) { LeftOut = left, KeptPhotos = keptPhotos, Since = since, Numbered = numbered.FindAll(steps.ContainsKey) };

        bool Holds(RestoreDifference place, StoredVersion? version) => AreSameFor(_notes[place].Before, _notes[place].After, At(now, place), version);
    }

    /// <summary>Compares two versions for the undo of a change. Later replies count only if the change is a reply too, whose undo must keep them.</summary>
    private static bool AreSameFor(StoredVersion? before, StoredVersion? after, StoredVersion? one, StoredVersion? other) => AreSame(one, other)
        && !(RestoreComparison.DifferInAnswers(before?.Item, after?.Item) && RestoreComparison.DifferInAnswers(one?.Item, other?.Item));

    private static bool AreSame(StoredVersion? one, StoredVersion? other) => one is { Item: null } && other is not null
        ? PropertyList.ToDictionary(one.Collection.Properties).ToHashSet().SetEquals(PropertyList.ToDictionary(other.Collection.Properties))
        : (one is null) == (other is null) && StoredVersion.AreSame(one?.Item, other?.Item);

    // A noted place has its own step, or is left out already.
    private IEnumerable<RestoreDifference> FindRenamed(SubscriberState now)
    {
        var added = AddedPhotos.ToList();
        return RenamedPhotos.Find(now, added).Union(Trail.FindMoved(now, added)).Where(place => !_notes.ContainsKey(place));
    }

    /// <summary>Drops the notes of deleted photos that were restored and then renamed, moved or edited, so that they do not return twice.</summary>
    /// <returns>Their present places.</returns>
    private List<RestoreDifference> ForgetReturnedPhotos(SubscriberState now)
    {
        if (request.Overwrites)
            return [];

        // If the chosen changes put something into the present place, their undo may remove it.
        var returned = Trail.FindReturned(DeletedPhotos.Where(photo => !IsRecognized(photo)), DeletedPhotos.Concat(_unchosen))
            .Where(found => _notes.GetValueOrDefault(found.Place).After is null).ToList();
        var photos = new HashSet<StoredVersion>(returned.Select(found => found.Photo), ReferenceEqualityComparer.Instance);
        _buried.RemoveAll(photos.Contains);
        foreach (var photo in photos.Where(photo => ReferenceEquals(_notes.GetValueOrDefault(photo.Place).Before, photo)))
        {
            _notes.Remove(photo.Place);
            _origins.Remove(photo.Place);
        }

        return returned.ConvertAll(found => found.Place);

        // The plan finds a photo in its own place, or beside the one that has its name.
        bool IsRecognized(StoredVersion photo) => At(now, photo.Place) is not null
            && PhotoNames.FindCopy(now.FindCollection(photo.Place.Collection)!.Items, photo.Item!.Name, ItemTag.Of(photo.Item)) is not null;
    }

    /// <summary>Restates a change as one of the present version, if later changes were only to other <see cref="ItemRecords"/> or albums.</summary>
    private void KeepLaterRecords(SubscriberState now)
    {
        foreach (var (place, note) in _notes.Where(note => note.Key.Collection.Kind != CollectionKind.AddressBook).ToList())
        {
            if (note is not { Before: { } before, After: { } after } || At(now, place) is not { } present || AreSame(present, after)
                || RestoreComparison.DifferInAnswers(before.Item, after.Item)
                || (place.Item is not null && !ReferenceEquals(_origins.GetValueOrDefault(place), before))
                || PropertyReversal.Apply(before, after, present, request.Overwrites) is not { } reversed)
            {
                continue;
            }

            _notes[place] = (reversed, present, note.At);
            if (place.Item is not null)
                _origins[place] = reversed;
        }
    }

    private void Spend(EntryChanges entry)
    {
        if (!_budget.TrySpend(entry))
        {
            throw new InvalidException(
                InvalidReason.Limit,
                $"These changes copy, move or delete collections with over {ReplayBudget.ForUndo} items in total. Undo fewer at once, or restore to a time.");
        }
    }

    /// <summary>
    /// Drops conflicting steps. A UID is unique in a collection: an item that has it under another name stays, and of two old versions with one UID the newer
    /// is restored. A moved item that cannot move back stays. An item that was changed or removed at its destination is not restored at its source.
    /// </summary>
    private void LeaveOutRivals(SubscriberState now, Dictionary<RestoreDifference, StoredVersion?> steps)
    {
        var rivals = steps.Where(step => step.Value?.Item is { Uid.Length: > 0 }).GroupBy(step => (step.Key.Collection, step.Value!.Item!.Uid)).ToList();
        foreach (var older in rivals.SelectMany(same => same.OrderByDescending(step => step.Value!.Item!.Sequence).Skip(1)))
            steps.Remove(older.Key);

        var destinations = new Dictionary<StoredVersion, RestoreDifference>(
            Moved.Select(move => KeyValuePair.Create(move.Value, move.Key)), ReferenceEqualityComparer.Instance);

        // Repeat, because an item that stays may in turn block another step with its UID.
        while (steps.Where(step => IsTaken(step) || HasNoWayBack(step.Key) || HasGoneOn(step.Value)).Select(step => step.Key).ToList() is { Count: > 0 } taken)
            taken.ForEach(place => steps.Remove(place));

        bool HasNoWayBack(RestoreDifference place) =>
            _origins.TryGetValue(place, out var origin) && !AreSame(steps.TryGetValue(origin.Place, out var past) ? past : At(now, origin.Place), origin);

        bool HasGoneOn(StoredVersion? past) => !request.Overwrites && past is not null
            && (_overtaken.Contains(past) || (destinations.TryGetValue(past, out var place) && !steps.ContainsKey(place) && !NeedsNoStep(place)));

        // The item that was moved there equals the item that it replaced.
        bool NeedsNoStep(RestoreDifference place) => AreSame(At(now, place), _notes[place].After) && AreSame(At(now, place), _notes[place].Before);

        bool IsTaken(KeyValuePair<RestoreDifference, StoredVersion?> step) => step.Value?.Item is { Uid.Length: > 0 } item
            && now.FindCollection(step.Key.Collection)?.Items.FindByUid(item.Uid) is { } holder && !steps.ContainsKey(step.Key with { Item = holder });
    }

    /// <summary>Leaves a moved file of a Live Photo where it is if the other one cannot move back. An upload that took its name is still removed.</summary>
    private void KeepPairs(SubscriberState now, Dictionary<RestoreDifference, StoredVersion?> steps, Func<RestoreDifference, bool> isNamed)
    {
        foreach (var (place, origin) in Moved.Where(move => PhotoScope.Includes(move.Key.Collection)))
        {
            var movesBack = steps.TryGetValue(place, out var past) && past is null && ReferenceEquals(steps.GetValueOrDefault(origin.Place), origin);
            if (!movesBack || At(now, place)?.Item is not { } file || ItemTag.Of(file) != ItemTag.Of(origin.Item!))
                continue;
            if (PhotoNames.FindCompanion(now.FindCollection(place.Collection)!.Items, file) is not { } companion)
                continue;
            var beside = place with { Item = companion.Name };
            if (steps.ContainsKey(beside) || !_origins.TryGetValue(beside, out var other) || other.Place == beside)
                continue;
            var wasPair = other.Place.Collection == origin.Place.Collection && PhotoNames.ArePair(origin.Item!, other.Item!);
            var isFree = At(now, origin.Place) is null;
            if (!wasPair || !(isFree || isNamed(origin.Place)))
                continue;
            steps.Remove(place);
            if (isFree)
                steps.Remove(origin.Place);
            else
                steps[origin.Place] = null;
        }
    }

    /// <summary>Applies <see cref="UndoPhotos"/>.</summary>
    /// <returns>The open places that have no step and are not left out, how many newer photos stay when going back in time, and the numbered names.</returns>
    private (HashSet<RestoreDifference> Settled, int? KeptPhotos, List<RestoreDifference> Numbered) PlanPhotos(
        SubscriberState now, Dictionary<RestoreDifference, StoredVersion?> steps, List<RestoreDifference> open)
    {
        var photos = new UndoPhotos(now, steps, IsNamed);
        var movedAside = request.GoesBackInTime ? photos.MoveAside(HasReplaced) : 0;
        while (photos.Spare())
        {
            if (!request.GoesBackInTime)
                LeaveOutRivals(now, steps);
        }

        KeepPairs(now, steps, IsNamed);
        var elsewhere = new HashSet<StoredVersion>(Moved.Select(move => move.Value).Concat(_overtaken), ReferenceEqualityComparer.Instance);
        var homeless = open.Where(IsTaken).Select(place => _notes[place].Before!).Concat(_buried);
        var settled = photos.Return([.. homeless.Where(photo => !elsewhere.Contains(photo))]);
        if (!request.GoesBackInTime)
            return (settled, null, photos.Numbered);
        settled.UnionWith(photos.Spared);
        return (settled, movedAside + photos.Spared.Count(place => _photos.HasAdded(At(now, place)!.Item!)), photos.Numbered);

        bool IsNamed(RestoreDifference place)
        {
            if (request.GoesBackInTime || _notes.GetValueOrDefault(place).After?.Item is not { } left || At(now, place)?.Item is not { } present)
                return false;
            return _photos.HasAdded(left) && IsSamePhoto(present, left);
        }

        bool HasReplaced(RestoreDifference place) => !_vacated.Contains(place) && PhotoReturns.HasReplaced(At(now, place)!.Item!, steps[place]!.Item!);

        // Whether the chosen changes removed the photo of a place, and another one has its name now.
        bool IsTaken(RestoreDifference place)
        {
            var (before, after, _) = _notes[place];
            if (!PhotoScope.Includes(place.Collection) || steps.ContainsKey(place) || before?.Item is not { Length: > 0 } photo)
                return false;
            if (At(now, place)?.Item is not { } present || ItemTag.Of(present) == ItemTag.Of(photo))
                return false;
            if (after?.Item is not { } left)
                return true;
            var wasEdited = !_vacated.Contains(place) && PhotoReturns.HasReplaced(left, photo);
            return ItemTag.Of(left) != ItemTag.Of(photo) && (!wasEdited || request.Overwrites || request.GoesBackInTime);
        }
    }

    private static bool IsSamePhoto(StoredItem? later, StoredItem? earlier)
    {
        if (later is null || earlier is null)
            return later is null && earlier is null;
        return ItemTag.Of(later) == ItemTag.Of(earlier) || PhotoReturns.IsEdit(later, earlier);
    }

    // A photo has no UID, and its name may pass to another one.
    private static string IdentityOf(StoredVersion version) => version.Kind == ItemKind.Photo ? ItemTag.Of(version.Item!).ToETag().Value : version.Item!.Uid;

    /// <summary>Drops the removal of a created collection if any member stays in it or is restored into it.</summary>
    private static void LeaveOutCollectionsInUse(SubscriberState now, Dictionary<RestoreDifference, StoredVersion?> steps)
    {
        var made = steps.Where(step => step is { Key.Item: null, Value: null }).Select(step => step.Key).ToList();
        var filled = steps.Where(step => step.Value is not null).Select(step => step.Key.Collection).Distinct();
        var inUse = filled.SelectMany(FolderTree.PathOf).ToHashSet();
        made.Where(place => inUse.Contains(place.Collection) || !FolderTree.Of(now, place.Collection).All(Goes))
            .ToList().ForEach(place => steps.Remove(place));

        bool Goes(CollectionState collection) => collection.Items.Items.Select(item => (string?)item.Name).Prepend(null)
            .All(name => steps.TryGetValue(new RestoreDifference(collection.Id, name), out var before) && before is null);
    }

    /// <summary>Drops the steps that the user deselected, and every step that would remove an item which one of those was to put elsewhere.</summary>
    private void LeaveOutDeselected(SubscriberState now, Dictionary<RestoreDifference, StoredVersion?> steps, HashSet<UndoPart> deselected)
    {
        var all = steps.ToList();
        foreach (var change in UndoPlan.ChangesOf(now, steps))
        {
            var (collection, name) = change.Newest.Place;
            var part = new UndoPart(collection, change.Newest.Kind, change.Kind, name is null ? null : new ItemName(name));
            if (!deselected.Contains(part) && !deselected.Contains(part with { Item = null }))
                continue;
            steps.Remove(change.Newest.Place);
            steps.Remove((change.Before ?? change.Newest).Place);
        }

        for (var count = -1; count != steps.Count;)
        {
            count = steps.Count;
            LeaveOutRivals(now, steps);
            var stranded = all.Where(step => !steps.ContainsKey(step.Key)).SelectMany(step => KeysOf(step.Value).Except(KeysOf(At(now, step.Key)))).ToHashSet();
            foreach (var step in all.Where(step => KeysOf(At(now, step.Key)).Except(KeysOf(step.Value)).Any(stranded.Contains)))
                steps.Remove(step.Key);
        }

        // An item is recognized by its body, and by its UID if it has one.
        static object[] KeysOf(StoredVersion? version) =>
            version?.Item is not { } item ? [] : item.Uid.Length > 0 ? [ItemTag.Of(item), item.Uid] : [ItemTag.Of(item)];
    }

    /// <summary>
    /// An item that came back after a mass deletion is no longer part of it, even if a device deletes it later. If a restore or an undo removes it, the
    /// repair is undone, and the item counts again.
    /// </summary>
    private void FollowReturns(EntryChanges entry)
    {
        // Removals come first: the same entry may store an item under another name.
        foreach (var change in entry.List().OrderBy(change => change.After is not null))
        {
            var left = change.Before is { } before ? NotedPlacesOf(before).Where(_returned.ContainsKey).ToList() : [];
            if (change.Kind is ChangeKind.Removed or ChangeKind.Moved)
                _movedReturns.Remove(change.Before!.Place);
            if (change.After is not { } after)
            {
                foreach (var place in entry.IsRestore ? left : [])
                    Transfer(place, _returned, _notes);
                continue;
            }

            if (change.Kind == ChangeKind.Moved && left is [var origin, ..])
                _movedReturns[after.Place] = origin;
            foreach (var place in NotedPlacesOf(after))
            {
                Transfer(place, _notes, _returned);
                _origins.Remove(place);
            }
        }

        static void Transfer<TNote>(RestoreDifference place, Dictionary<RestoreDifference, TNote> from, Dictionary<RestoreDifference, TNote> to)
        {
            if (from.Remove(place, out var note))
                to[place] = note;
        }
    }

    private IEnumerable<RestoreDifference> NotedPlacesOf(StoredVersion version)
    {
        var isPhoto = version.Kind == ItemKind.Photo;
        var noted = _notes.GetValueOrDefault(version.Place).Before ?? _returned.GetValueOrDefault(version.Place).Before;
        var isOwnPlace = !isPhoto || IsSamePhoto(version.Item, noted?.Item);
        if (isOwnPlace)
            yield return version.Place;
        var mayBeRenamed = version.Item is not null && !(isPhoto && isOwnPlace);
        if (mayBeRenamed && _placesByUid.TryGetValue((version.Place.Collection, IdentityOf(version)), out var former) && IsStillNoted(former, version))
            yield return former;
        if (_movedReturns.TryGetValue(version.Place, out var origin))
            yield return origin;
    }

    // The note of a photo's place may since have passed to another photo.
    private bool IsStillNoted(RestoreDifference place, StoredVersion version)
    {
        var noted = _notes.GetValueOrDefault(place).Before ?? _returned.GetValueOrDefault(place).Before;
        return version.Kind != ItemKind.Photo || (noted?.Item is not null && IdentityOf(noted) == IdentityOf(version));
    }

    private static bool IsDuring(MassDeletion deletion, EntryChanges entry) =>
        entry.Author == deletion.Device && entry.Entry.Sequence > deletion.Before && entry.Entry.Time <= deletion.At + MassDeletion.Window;

    private static bool IsPartOf(MassDeletion deletion, EntryChanges entry, StoredChange change)
    {
        if (!IsDuring(deletion, entry))
            return false;

        // The folders below a folder count only when they were deleted with it.
        var (top, collection) = (deletion.Collection, (change.Before ?? change.Newest).Place.Collection);
        return collection == top || (FolderTree.Contains(top, collection)
            && entry.Before.FindCollection(top)?.Stored.CreatedSequence != entry.After.FindCollection(top)?.Stored.CreatedSequence);
    }

    private bool IsChosen(StoredChange change) => (_only?.Contains(change.Id) ?? true) && (!request.OnlyRemovals || change.Kind == ChangeKind.Removed)
        && (request.Collection is not { } only || ((StoredVersion?[])[change.Before, change.After])
            .Any(version => version is not null && FolderTree.Contains(only, version.Place.Collection)));

    // The oldest version stays noted as long as each chosen change started from the result of the previous one.
    private void Note(RestoreDifference place, StoredVersion? before, StoredVersion? after, DateTimeOffset at)
    {
        var isNoted = _notes.TryGetValue(place, out var noted);
        var hasOtherPhoto = isNoted && PhotoScope.Includes(place.Collection) && !IsSamePhoto(before?.Item, noted.After?.Item);
        var goesOn = isNoted && !hasOtherPhoto && (request.Overwrites || AreSameFor(noted.Before, noted.After, noted.After, before));
        if (hasOtherPhoto && noted is { Before.Item.Length: > 0, After: null } && !IsSamePhoto(before?.Item, noted.Before.Item))
            _buried.Add(noted.Before);
        _notes[place] = (goesOn ? noted.Before : before, after, at);
        _returned.Remove(place);
        if (before?.Item is not null && IdentityOf(before) is { Length: > 0 } identity)
            _placesByUid[(place.Collection, identity)] = place;
        if (goesOn)
            return;
        if (_origins.Remove(place, out var origin))
            _overtaken.Add(origin);
        if (before is { Item: not null })
            _origins[place] = before;
    }
}
