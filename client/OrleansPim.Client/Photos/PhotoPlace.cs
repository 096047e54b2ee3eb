namespace OrleansPim.Client.Photos;

/// <summary>Where a photo is.</summary>
/// <param name="Folder">Its folder.</param>
/// <param name="Name">Its name in that folder.</param>
public readonly record struct PhotoPlace(CollectionId Folder, ItemName Name)
{
    /// <summary>Returns the place of an item.</summary>
    public static PhotoPlace Of(ItemInfo photo) => new(photo.Collection, photo.Name);

    /// <summary>Parses the text that <see cref="ToString"/> returns.</summary>
    /// <exception cref="InvalidException">The text is malformed.</exception>
    public static PhotoPlace Parse(string path)
    {
        var slash = path.LastIndexOf('/');
        var folder = new CollectionId(CollectionKind.Photos, path[..Math.Max(slash, 0)]);
        return slash != 0 && folder.IsValid && ItemName.TryParse(path[(slash + 1)..], out var name)
            ? new PhotoPlace(folder, name)
            : throw new InvalidException(InvalidReason.Argument, "A photo's path must be its folders and its name, such as 2026/july/lake.jpg.");
    }

    /// <summary>Returns the path from the root folder, such as <c>2026/july/lake.jpg</c>.</summary>
    public override string ToString() => string.IsNullOrEmpty(Folder.Name) ? $"{Name}" : $"{Folder.Name}/{Name}";
}
