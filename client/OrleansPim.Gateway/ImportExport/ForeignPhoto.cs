namespace OrleansPim.Gateway.ImportExport;

/// <summary>Finds the place of a photo that another service exported: the folder that it lies in there, without those into which the service packs everything.</summary>
internal static class ForeignPhoto
{
    /// <returns><see langword="null"/> if its folders or its name cannot be kept.</returns>
    public static (CollectionId Folder, ItemName Name)? Find(string path)
    {
        var parts = path.Split('/', StringSplitOptions.RemoveEmptyEntries);
        if (parts.Length == 0 || parts.Contains(".."))
            return null;
        ReadOnlySpan<string> folders = parts.AsSpan(0, parts.Length - 1);

        // Google's second folder is the name of the product, in the language of the owner.
        if (TakeoutLayout.FoldersOf(path) is { } ofGoogle)
            folders = ofGoogle.AsSpan(Math.Min(1, ofGoogle.Length));
        var folder = new CollectionId(CollectionKind.Photos, string.Join('/', folders.ToArray()));
        return folder.IsValid && ItemName.IsValidForNew(parts[^1]) ? (folder, new ItemName(parts[^1])) : null;
    }

    /// <summary>The next name to try where another photo has it: cameras begin to count anew.</summary>
    public static ItemName Rename(ItemName name, int number) =>
        new($"{Path.GetFileNameWithoutExtension(name.Value)} ({number}){Path.GetExtension(name.Value)}");
}
