using OrleansPim.Gateway.Requests;

namespace OrleansPim.Portal.Photos;

/// <summary>Where a photo is. Forms and addresses name it relative to the folder of their page: <c>Summer/lake.jpg</c>.</summary>
internal readonly record struct PhotoPath(CollectionId Folder, ItemName Name)
{
    /// <summary>Whether a folder is another one, or above it.</summary>
    public static bool Contains(CollectionId outer, CollectionId inner) => outer.Name.Length == 0
        || (inner.Name.StartsWith(outer.Name, StringComparison.Ordinal) && (inner.Name.Length == outer.Name.Length || inner.Name[outer.Name.Length] == '/'));

    /// <returns><see langword="null"/> if no photo can have that path.</returns>
    public static PhotoPath? Read(CollectionId from, string relative)
    {
        var path = from.Name.Length == 0 ? relative : $"{from.Name}/{relative}";
        var slash = path.LastIndexOf('/');
        var (folder, name) = (new CollectionId(CollectionKind.Photos, path[..Math.Max(slash, 0)]), path[(slash + 1)..]);
        return NameRefusal.Of(folder) is null && ItemName.IsValid(name) ? new PhotoPath(folder, new ItemName(name)) : null;
    }

    /// <summary>The path from a folder that contains the photo.</summary>
    public string From(CollectionId outer) => $"{Folder.Name[outer.Name.Length..]}/{Name}".TrimStart('/');
}

/// <summary>A photo as a form names it: its tag, a slash, its path.</summary>
internal sealed record ChosenPhoto(ETag Version, PhotoPath Path)
{
    /// <returns><see langword="null"/> if the value names no photo.</returns>
    public static ChosenPhoto? Read(CollectionId folder, string? value) =>
        value?.Split('/', 2) is [var tag, var relative] && PhotoPath.Read(folder, relative) is { } path ? new ChosenPhoto(new ETag(tag), path) : null;

    public string ValueIn(CollectionId folder) => $"{Version}/{Path.From(folder)}";
}
