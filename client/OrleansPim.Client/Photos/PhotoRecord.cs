using System.Globalization;
using OrleansPim.Contracts.Photos;
using OrleansPim.Formats.Media;

namespace OrleansPim.Client.Photos;

/// <summary>What the service knows about a photo or video beside its bytes. <see cref="PhotoEdit"/> changes it.</summary>
/// <param name="Date">The date, in the format of <see cref="ItemInfo.TakenAt"/>.</param>
/// <param name="DateSource">Where the date comes from.</param>
/// <param name="Caption">The caption, or <see langword="null"/>.</param>
/// <param name="IsFavorite">Whether the photo is a favorite.</param>
/// <param name="IsHidden">Whether pages show the photo only among the hidden ones. File listings still include it.</param>
/// <param name="Albums">The photo's albums, including deleted ones, which an undo may restore.</param>
public sealed record PhotoRecord(string Date, PhotoDateSource DateSource, string? Caption, bool IsFavorite, bool IsHidden, IReadOnlyList<AlbumId> Albums)
{
    /// <summary>The maximum length of a caption, in characters.</summary>
    public const int MaximumCaptionLength = 2_000;

    private const int LocalLength = 19;

    /// <summary>Reads the record of an item in a photo folder. It needs no call, and ignores malformed properties.</summary>
    public static PhotoRecord Of(ItemInfo photo)
    {
        var (properties, (date, source)) = (photo.Properties, DateOf(photo));
        return properties.Count == 0 ? new PhotoRecord(date, source, Caption: null, IsFavorite: false, IsHidden: false, []) : new PhotoRecord(
            date,
            source,
            PhotoText.Decode(properties.GetValueOrDefault(PhotoPropertyNames.Caption, ""), MaximumCaptionLength) is { Length: > 0 } caption ? caption : null,
            properties.ContainsKey(PhotoPropertyNames.Favorite),
            properties.ContainsKey(PhotoPropertyNames.Hidden),
            [.. properties.Keys.Order(StringComparer.Ordinal).Select(name => AlbumId.After(PhotoPropertyNames.InAlbum, name)).OfType<AlbumId>()]);
    }

    /// <summary>Returns the clock time in <see cref="Date"/>, without its offset. The kind is UTC only if the local offset is unknown.</summary>
    public DateTime ToDateTime() => DateTime.SpecifyKind(
        DateTime.ParseExact(Date.AsSpan(0, LocalLength), TakenTime.Format, CultureInfo.InvariantCulture),
        Date.EndsWith(TakenTime.UnknownOffset, StringComparison.Ordinal) ? DateTimeKind.Utc : DateTimeKind.Unspecified);

    /// <summary>Whether a text has the format of <see cref="Date"/>, and a year that every time zone can represent.</summary>
    internal static bool IsDate(string? text) => text is { Length: >= LocalLength }
        && DateTime.TryParseExact(text.AsSpan(0, LocalLength), TakenTime.Format, CultureInfo.InvariantCulture, DateTimeStyles.None, out var time)
        && time.Year is > 1 and < 9999
        && text.AsSpan(LocalLength) is [] or ['+' or '-', >= '0' and <= '2', >= '0' and <= '9', ':', >= '0' and <= '5', >= '0' and <= '9'];

    private static (string Date, PhotoDateSource Source) DateOf(ItemInfo photo)
    {
        // Apps send 0 for a file whose time they do not know.
        return Valid(photo.Properties.GetValueOrDefault(PhotoPropertyNames.EditedDate), PhotoDateSource.Edited)
            ?? Valid(photo.Properties.GetValueOrDefault(PhotoPropertyNames.SidecarDate), PhotoDateSource.Sidecar)
            ?? Valid(photo.TakenAt, PhotoDateSource.Exif)
            ?? Valid(NameDate.Find(photo.Name.Value), PhotoDateSource.FileName)
            ?? Valid(photo.FileModifiedAt is { } time && time > DateTimeOffset.UnixEpoch ? Format(time) : null, PhotoDateSource.FileTime)
            ?? (Format(photo.UploadedAt ?? photo.CreatedAt), PhotoDateSource.Upload);

        static (string, PhotoDateSource)? Valid(string? date, PhotoDateSource source) => IsDate(date) ? (date!, source) : null;

        static string Format(DateTimeOffset moment) => moment.UtcDateTime.ToString(TakenTime.Format, CultureInfo.InvariantCulture) + TakenTime.UnknownOffset;
    }
}
