using System.Collections.Immutable;

namespace OrleansPim.Grains.State;

/// <summary>Navigates photo folders, which are nested by their path names. Other collections are not nested. Pure.</summary>
internal static class FolderTree
{
    /// <summary>Whether a collection is another one or a folder below it.</summary>
    public static bool Contains(CollectionId top, CollectionId id) => id == top
        || (top.Kind == CollectionKind.Photos && id.Kind == top.Kind
            && (top.Name.Length == 0 || id.Name.StartsWith(top.Name + '/', StringComparison.Ordinal)));

    /// <summary>Returns a collection and, for a photo folder, all its descendants.</summary>
    public static IEnumerable<CollectionState> Of(SubscriberState state, CollectionId top)
    {
        var below = Below(state, top);
        return state.FindCollection(top) is { } own ? below.Prepend(own) : below;
    }

    /// <summary>Finds a collection and its descendants among ids in <see cref="CollectionOrder"/>, without a visit of the others.</summary>
    public static IEnumerable<CollectionId> Among(ImmutableSortedSet<CollectionId> ids, CollectionId top)
    {
        if (ids.Contains(top))
            yield return top;
        var found = ids.IndexOf(FirstBelow(top));
        for (var index = found < 0 ? ~found : found; index < ids.Count && Contains(top, ids[index]); index++)
            yield return ids[index];
    }

    /// <summary>Returns the address books, the calendars and the root folder.</summary>
    public static IEnumerable<CollectionState> TopLevel(SubscriberState state) => state.Collections.Between(first: null, Next(CollectionId.Photos));

    /// <summary>Adds up the folders that a state has below the root, without the import log.</summary>
    public static CollectionTotals TotalsOfSubfolders(SubscriberState state) =>
        state.Collections.TotalsBetween(Next(CollectionId.Photos), CollectionId.ImportLog)
        + state.Collections.TotalsBetween(Next(CollectionId.ImportLog), end: null);

    /// <summary>Counts the items of a collection and of its descendants, without a visit of those.</summary>
    public static int CountItems(SubscriberState state, CollectionState collection)
    {
        if (!MayHaveDescendants(state, collection.Id))
            return collection.ItemCount;
        return collection.ItemCount + state.Collections.TotalsBetween(FirstBelow(collection.Id), EndBelow(collection.Id)).Items;
    }

    /// <summary>Returns the direct subfolders of a folder. It skips their descendants without a visit.</summary>
    public static IEnumerable<CollectionState> ChildrenOf(SubscriberState state, CollectionId parent)
    {
        if (!MayHaveDescendants(state, parent))
            yield break;
        var start = PrefixOf(parent).Length;
        var end = EndBelow(parent);
        for (CollectionId? next = FirstBelow(parent); next is { } first;)
        {
            next = null;
            foreach (var folder in state.Collections.Between(first, end))
            {
                var slash = folder.Id.Name.IndexOf('/', start);
                if (slash >= 0)
                {
                    next = EndBelow(parent with { Name = folder.Id.Name[..slash] });
                    break;
                }

                yield return folder;
            }
        }
    }

    /// <summary>Returns the id of a subfolder.</summary>
    public static CollectionId ChildOf(CollectionId parent, string name) => parent with { Name = PrefixOf(parent) + name };

    /// <summary>Returns a folder's parent; <see langword="null"/> for the root folder and for other collections.</summary>
    public static CollectionId? ParentOf(CollectionId id)
    {
        if (id is not { Kind: CollectionKind.Photos, Name.Length: > 0 })
            return null;
        var slash = id.Name.LastIndexOf('/');
        return id with { Name = slash < 0 ? string.Empty : id.Name[..slash] };
    }

    /// <summary>Returns the last segment of a folder's path.</summary>
    public static string LeafOf(CollectionId id) => id.Name[(id.Name.LastIndexOf('/') + 1)..];

    /// <summary>Returns a folder's new id after the top of its tree is renamed.</summary>
    public static CollectionId Renamed(CollectionId id, CollectionId top, CollectionId newTop) => newTop with { Name = newTop.Name + id.Name[top.Name.Length..] };

    /// <summary>The newest entry that changed or resynced a collection or, for a folder of photos, anything below it.</summary>
    public static long SequenceOf(SubscriberState state, CollectionState collection)
    {
        var newest = Resyncs.SequenceOf(state, collection);
        if (collection.Id == CollectionId.Photos && state.OmittedFolders is { } omitted)
        {
            var ofImportLog = state.FindCollection(CollectionId.ImportLog)?.Stored.Sequence ?? 0;
            return Math.Max(newest, Math.Max(omitted.Sequence, ofImportLog));
        }

        if (!MayHaveDescendants(state, collection.Id))
            return newest;
        return Math.Max(newest, state.Collections.TotalsBetween(FirstBelow(collection.Id), EndBelow(collection.Id)).Sequence);
    }

    /// <summary><see cref="SequenceOf"/> of all collections at once.</summary>
    public static Dictionary<CollectionId, long> Sequences(SubscriberState state)
    {
        var sequences = new Dictionary<CollectionId, long>(state.Collections.Count);

        // A folder sorts before its descendants, so the reverse order visits them first.
        foreach (var collection in state.Collections.Values.Reverse())
        {
            var newest = Math.Max(Resyncs.SequenceOf(state, collection), sequences.GetValueOrDefault(collection.Id));
            sequences[collection.Id] = newest;
            if (ParentOf(collection.Id) is { } parent)
                sequences[parent] = Math.Max(newest, sequences.GetValueOrDefault(parent));
        }

        return sequences;
    }

    /// <summary>Returns a collection and all folders that contain it, innermost first.</summary>
    public static IEnumerable<CollectionId> PathOf(CollectionId id)
    {
        for (CollectionId? next = id; next is { } one; next = ParentOf(one))
            yield return one;
    }

    /// <summary>Returns a folder's ancestors without the root, outermost first.</summary>
    public static IEnumerable<CollectionId> Above(CollectionId id)
    {
        for (var slash = id.Name.IndexOf('/', StringComparison.Ordinal); slash >= 0 && id.Kind == CollectionKind.Photos;)
        {
            yield return id with { Name = id.Name[..slash] };
            slash = id.Name.IndexOf('/', slash + 1);
        }
    }

    // The descendants of a folder are adjacent in the order, because they begin with its prefix. Other names may lie between the folder and them.
    private static IEnumerable<CollectionState> Below(SubscriberState state, CollectionId top)
    {
        if (!MayHaveDescendants(state, top))
            return [];
        var prefix = PrefixOf(top);
        return state.Collections.Between(top with { Name = prefix }, end: null)
            .SkipWhile(folder => folder.Id == top)
            .TakeWhile(folder => folder.Id.Kind == top.Kind && folder.Id.Name.StartsWith(prefix, StringComparison.Ordinal));
    }

    // Folders that a summary has omitted must never look absent.
    private static bool MayHaveDescendants(SubscriberState state, CollectionId id)
    {
        if (id.Kind != CollectionKind.Photos)
            return false;
        if (state.OmittedFolders is not null)
            throw SubscriberState.NotLoaded();
        return true;
    }

    // The lowest id above another one.
    private static CollectionId Next(CollectionId id) => id with { Name = id.Name + '\0' };

    private static CollectionId FirstBelow(CollectionId folder) => folder.Name.Length == 0 ? Next(folder) : folder with { Name = folder.Name + '/' };

    // The character after the slash is the digit 0. Photos are the last kind, so the root's descendants have no end.
    private static CollectionId? EndBelow(CollectionId folder) => folder.Name.Length == 0 ? null : folder with { Name = folder.Name + '0' };

    private static string PrefixOf(CollectionId folder) => folder.Name.Length == 0 ? string.Empty : folder.Name + '/';
}
