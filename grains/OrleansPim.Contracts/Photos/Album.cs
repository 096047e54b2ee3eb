namespace OrleansPim.Contracts.Photos;

/// <summary>An album. It has no list of photos: each photo's record names its albums, so they follow the photo when it is moved or restored.</summary>
/// <param name="Id">The id.</param>
/// <param name="Title">The title: 1 to <see cref="MaximumTitleLength"/> characters. Titles need not be unique.</param>
/// <param name="Cover">The ETag of the photo that was chosen as the cover, or <see langword="null"/>. That photo may be hidden or gone by now.</param>
[GenerateSerializer, Immutable, Alias("pim.Album")]
public sealed record Album([property: Id(0)] AlbumId Id, [property: Id(1)] string Title, [property: Id(2)] ETag? Cover = null)
{
    /// <summary>The maximum length of a title, in characters.</summary>
    public const int MaximumTitleLength = 255;

    /// <summary>Returns the albums among a subscriber's collections, ordered by title.</summary>
    public static IReadOnlyList<Album> ListOf(IEnumerable<CollectionInfo> collections) =>
        [.. collections.Where(collection => collection.Id == CollectionId.Photos).SelectMany(root => Read(root.Properties))];

    /// <summary>Returns the albums in the properties of the root photo folder, ordered by title.</summary>
    public static IEnumerable<Album> Read(IReadOnlyDictionary<string, string> properties) => properties
        .Select(property => AlbumId.After(PhotoPropertyNames.AlbumTitle, property.Key) is { } id
            ? new Album(
                id, PhotoText.Decode(property.Value, MaximumTitleLength),
                ETag.TryParse(properties.GetValueOrDefault(PhotoPropertyNames.AlbumCover + id.Value), out var cover) ? cover : null)
            : null)
        .OfType<Album>().OrderBy(album => album.Title, StringComparer.OrdinalIgnoreCase).ThenBy(album => album.Id.Value, StringComparer.Ordinal);

    /// <summary>Returns the change that creates an album or renames it.</summary>
    /// <exception cref="InvalidException">The id is malformed, or the title is empty or too long.</exception>
    public static PutCollectionProperties SetTitle(AlbumId id, string title) => Set(
        id,
        PhotoText.Encode(title.ReplaceLineEndings(" "), MaximumTitleLength) ?? throw new InvalidException(InvalidReason.Argument, "An album needs a title."),
        PhotoPropertyNames.AlbumTitle);

    /// <summary>Returns the change that chooses an album's cover, or with <see langword="null"/> leaves the choice to the reader.</summary>
    /// <exception cref="InvalidException">The id or the ETag is malformed.</exception>
    public static PutCollectionProperties SetCover(AlbumId id, ETag? cover) =>
        Set(id, cover is { } tag ? ETag.Parse(tag.Value).Value : null, PhotoPropertyNames.AlbumCover);

    /// <summary>Returns the change that deletes an album. Its photos stay, and still name it, so that an undo restores the whole album.</summary>
    /// <exception cref="InvalidException">The id is malformed.</exception>
    public static PutCollectionProperties Delete(AlbumId id) => Set(id, null, PhotoPropertyNames.AlbumTitle, PhotoPropertyNames.AlbumCover);

    private static PutCollectionProperties Set(AlbumId id, string? value, params string[] prefixes) => new()
    {
        Collection = CollectionId.Photos,
        Properties = prefixes.ToDictionary(prefix => prefix + AlbumId.Parse(id.Value).Value, _ => value, StringComparer.Ordinal),
    };
}
