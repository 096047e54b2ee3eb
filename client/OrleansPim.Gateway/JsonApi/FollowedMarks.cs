using OrleansPim.Contracts.Push;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>The marks that an event stream has seen. It takes answers that omit the unchanged photo folders, at the cost of those that they list.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class FollowedMarks
{
    private Dictionary<CollectionId, long> _folders;

    /// <param name="first">An answer that omits nothing.</param>
    public FollowedMarks(ChangeMarks first)
    {
        Last = WithoutFolders(first);
        _folders = FoldersOf(first);
    }

    /// <summary>The newest answer, without the photo folders below the root.</summary>
    public ChangeMarks Last { get; private set; }

    /// <summary>Whether an answer shows all that has changed since <see cref="Last"/>. Otherwise the caller needs one that omits nothing.</summary>
    /// <remarks>Every new folder is listed. So the account has fewer folders than the known and the new ones exactly if one was removed.</remarks>
    public bool CanTake(ChangeMarks marks)
    {
        if (marks.FolderCount is not { } count)
            return true;
        var added = marks.Collections.Keys.Count(id => IsFolder(id) && !_folders.ContainsKey(id));
        return marks.Epoch == Last.Epoch && count == _folders.Count + added;
    }

    /// <summary>Takes an answer that <see cref="CanTake"/> has accepted.</summary>
    /// <returns>The collections that were changed, added or removed.</returns>
    public List<CollectionId> Take(ChangeMarks marks)
    {
        var others = WithoutFolders(marks);
        var folders = FoldersOf(marks);
        var changed = others.ChangedSince(Last).ToList();
        changed.AddRange(folders.Where(folder => _folders.GetValueOrDefault(folder.Key, -1) != folder.Value).Select(folder => folder.Key));
        Last = others;
        if (marks.FolderCount is null)
        {
            changed.AddRange(_folders.Keys.Where(id => !folders.ContainsKey(id)));
            _folders = folders;
            return changed;
        }

        foreach (var (id, mark) in folders)
            _folders[id] = mark;
        return changed;
    }

    private static bool IsFolder(CollectionId id) => id is { Kind: CollectionKind.Photos, Name.Length: > 0 };

    private static Dictionary<CollectionId, long> FoldersOf(ChangeMarks marks) => marks.Collections.Where(mark => IsFolder(mark.Key)).ToDictionary();

    private static ChangeMarks WithoutFolders(ChangeMarks marks) =>
        marks with { Collections = marks.Collections.Where(mark => !IsFolder(mark.Key)).ToDictionary() };
}
