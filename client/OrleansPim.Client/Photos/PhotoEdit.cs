using OrleansPim.Contracts.Photos;

namespace OrleansPim.Client.Photos;

/// <summary>A change of a <see cref="PhotoRecord"/>. A <see langword="null"/> property keeps the value, and an empty string removes it.</summary>
/// <remarks>It changes neither the photo's bytes, nor its ETag, nor its modification time, so no app downloads the file again.</remarks>
public sealed record PhotoEdit
{
    /// <summary>The maximum number of albums that one edit adds and removes.</summary>
    public const int MaximumAlbums = 50;

    /// <summary>Gets the date that a person entered, in the format of <see cref="ItemInfo.TakenAt"/>.</summary>
    public string? Date { get; init; }

    /// <summary>Gets the date from the metadata of an imported archive, in the same format. It overrides the date in the file.</summary>
    public string? SidecarDate { get; init; }

    /// <summary>Gets the caption, at most <see cref="PhotoRecord.MaximumCaptionLength"/> characters.</summary>
    public string? Caption { get; init; }

    /// <summary>Gets a value indicating whether the photo is a favorite.</summary>
    public bool? IsFavorite { get; init; }

    /// <summary>Gets whether the photo is hidden. Hiding needs a finalized upgrade (<see cref="InvalidReason.UpgradeNotFinalized"/>).</summary>
    public bool? IsHidden { get; init; }

    /// <summary>Gets the albums to add the photo to.</summary>
    public IReadOnlyList<AlbumId> AddTo { get; init; } = [];

    /// <summary>Gets the albums to remove the photo from.</summary>
    public IReadOnlyList<AlbumId> RemoveFrom { get; init; } = [];

    /// <summary>Returns the edit for <see cref="PutItemProperties.Properties"/>, or for <see cref="PutItem.Properties"/> together with a body.</summary>
    /// <exception cref="InvalidException">A date or an album id is malformed, the caption is too long, or there are too many albums.</exception>
    public IReadOnlyDictionary<string, string?> ToProperties()
    {
        if (AddTo.Count + RemoveFrom.Count > MaximumAlbums || AddTo.Intersect(RemoveFrom).Any())
            throw new InvalidException(InvalidReason.Argument, $"An edit can name at most {MaximumAlbums} albums, and cannot both add and remove one.");
        var properties = new Dictionary<string, string?>(StringComparer.Ordinal);
        if (Date is not null)
            properties[PhotoPropertyNames.EditedDate] = Check(Date);
        if (SidecarDate is not null)
            properties[PhotoPropertyNames.SidecarDate] = Check(SidecarDate);
        if (Caption is not null)
            properties[PhotoPropertyNames.Caption] = PhotoText.Encode(Caption, PhotoRecord.MaximumCaptionLength);
        SetFlag(PhotoPropertyNames.Favorite, IsFavorite);
        SetFlag(PhotoPropertyNames.Hidden, IsHidden);
        foreach (var album in AddTo.Concat(RemoveFrom))
            SetFlag(PhotoPropertyNames.InAlbum + AlbumId.Parse(album.Value).Value, AddTo.Contains(album));
        return properties;

        void SetFlag(string name, bool? flag)
        {
            if (flag is { } isSet)
                properties[name] = isSet ? "1" : null;
        }
    }

    private static string? Check(string date) => date.Length == 0 ? null : PhotoRecord.IsDate(date) ? date : throw new InvalidException(
        InvalidReason.Argument, "A photo's date must be a time in whole seconds, such as 1979-06-16T12:00:00, with or without an offset such as +02:00.");
}
