namespace OrleansPim.Vault.Storage;

/// <summary>Lists a folder in the order of names, which a file system does not.</summary>
/// <remarks>
/// A pruning writes a replacement before it deletes a pack, and a listing must have one of the two. One unordered pass may miss both. So a second pass
/// adds what is new: if the first one missed a pack, that pack's replacement existed before the second began.
/// </remarks>
internal static class FolderListing
{
    /// <summary>Reads the first files whose paths sort after a text. Files that arrive meanwhile may exceed the limit.</summary>
    /// <exception cref="IOException">The folder does not exist, or cannot be read.</exception>
    public static VaultPage Read(string root, string folder, string after, int limit)
    {
        var files = new SortedDictionary<string, VaultFile>(StringComparer.Ordinal);
        for (var last = (string?)after; last is not null;)
        {
            (after, last) = (last, ReadFirst(Enumerate(root, folder, last), limit, files));
            AddExisting(Enumerate(root, folder, after).Where(file => last is null || string.CompareOrdinal(file.Name, last) <= 0), files);
            if (files.Count > 0)
                return new VaultPage([.. files.Values], HasMore: last is not null);
        }

        return new VaultPage([], HasMore: false);
    }

    private static IEnumerable<(string Name, FileInfo File)> Enumerate(string root, string folder, string after) =>
        new DirectoryInfo(Path.Combine(root, folder)).EnumerateFiles().Select(file => (Name: $"{folder}/{file.Name}", file))
            .Where(file => !file.Name.EndsWith(VaultFolder.DraftSuffix, StringComparison.Ordinal) && string.CompareOrdinal(file.Name, after) > 0);

    // Returns the last name that it took if more follow, and otherwise null.
    private static string? ReadFirst(IEnumerable<(string Name, FileInfo File)> all, int limit, SortedDictionary<string, VaultFile> files)
    {
        // The greatest name leaves the queue first, so the smallest ones stay.
        var first = new PriorityQueue<FileInfo, string>(Comparer<string>.Create((one, other) => string.CompareOrdinal(other, one)));
        var hasMore = false;
        foreach (var (name, file) in all)
        {
            hasMore |= first.Count == limit;
            if (hasMore)
                first.EnqueueDequeue(file, name);
            else
                first.Enqueue(file, name);
        }

        AddExisting(first.UnorderedItems.Select(item => (item.Priority, item.Element)), files);
        return hasMore && first.TryPeek(out _, out var last) ? last : null;
    }

    private static void AddExisting(IEnumerable<(string Name, FileInfo File)> found, SortedDictionary<string, VaultFile> files)
    {
        foreach (var (name, file) in found)
        {
            if (!files.ContainsKey(name) && SymbolicLinks.LengthOf(file) is { } length)
                files[name] = new VaultFile(name, length);
        }
    }
}
