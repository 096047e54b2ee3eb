namespace OrleansPim.Contracts.Photos;

/// <summary>Names the properties that store a photo's record, and those of the root photo folder that store the albums.</summary>
/// <remarks>
/// Each fact has its own property, so concurrent edits of different facts never overwrite each other. The history lists and undoes the changes of these
/// properties, unlike those of other item properties. Use the client library's <c>PhotoRecord</c> and <c>PhotoEdit</c> to read and write them.
/// </remarks>
public static class PhotoPropertyNames
{
    /// <summary>The start of all these names.</summary>
    public const string Prefix = "{urn:orleanspim:photo}";

    /// <summary>The date that a person entered, in the format of <see cref="ItemInfo.TakenAt"/>.</summary>
    public const string EditedDate = Prefix + "edited-date";

    /// <summary>The date from the metadata of an imported archive, in the same format.</summary>
    public const string SidecarDate = Prefix + "sidecar-date";

    /// <summary>The caption, as <see cref="PhotoText.Encode"/> returns it.</summary>
    public const string Caption = Prefix + "caption";

    /// <summary>Present if the photo is a favorite.</summary>
    public const string Favorite = Prefix + "favorite";

    /// <summary>Present if the photo is hidden. It can be set only after the upgrade to version 0.6.0 is finalized.</summary>
    public const string Hidden = Prefix + "hidden";

    /// <summary>Followed by an <see cref="AlbumId"/>: present if the photo is in that album.</summary>
    public const string InAlbum = Prefix + "in-";

    /// <summary>Followed by an <see cref="AlbumId"/>, on the root folder: the album's title, as <see cref="PhotoText.Encode"/> returns it.</summary>
    public const string AlbumTitle = Prefix + "album-";

    /// <summary>Followed by an <see cref="AlbumId"/>, on the root folder: the <see cref="ETag"/> of the album's cover.</summary>
    public const string AlbumCover = Prefix + "cover-";

    /// <summary>The maximum number of these properties of one photo. They do not count towards <see cref="PutCollectionProperties.MaximumCount"/>.</summary>
    public const int MaximumPerPhoto = 256;

    /// <summary>The maximum number of these properties of the root folder: one for each album, and one for each chosen cover.</summary>
    public const int MaximumForAlbums = 5_000;

    /// <summary>Determines whether a property belongs to a photo's record or to an album.</summary>
    public static bool Contains(string name) => name.StartsWith(Prefix, StringComparison.Ordinal);
}
