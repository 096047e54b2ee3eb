using System.Globalization;
using NodaTime;
using OrleansPim.Formats.Media;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Photos;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Photos;

/// <summary>One photo, or any other file among the photos.</summary>
/// <param name="Collection">Its folder.</param>
/// <param name="Name">Its name there.</param>
/// <param name="Version">Its tag.</param>
/// <param name="Length">In bytes.</param>
/// <param name="Time">When it was taken, by the clock of its camera or in UTC; otherwise when it came.</param>
/// <param name="IsPicture">Whether a thumbnail is made of its kind. No stored picture is ever shown: an SVG may hold a script.</param>
internal sealed record PhotoDigest(CollectionId Collection, ItemName Name, ETag Version, long Length, EventTime Time, bool IsPicture) : ItemDigest(Collection, Name)
{
    public bool IsVideo { get; init; }

    /// <summary>Whether its thumbnail needs libheif.</summary>
    public bool IsHeif { get; init; }

    /// <summary>The video of a Live Photo, which the list does not have as a photo of its own.</summary>
    public PhotoDigest? Motion { get; init; }

    public static PhotoDigest Of(ItemInfo item)
    {
        const int FormatLength = 19;
        var time = PhotoDate.Of(item) is { Length: >= FormatLength } text
            && DateTime.TryParseExact(text[..FormatLength], TakenTime.Format, CultureInfo.InvariantCulture, DateTimeStyles.None, out var taken)
            && taken.Year is > 1 and < 9999
            ? new EventTime(taken, IsMoment: text.EndsWith(TakenTime.UnknownOffset, StringComparison.Ordinal), IsDay: false)
            : new EventTime(item.CreatedAt.UtcDateTime, IsMoment: true, IsDay: false);

        // The name counts too, because clients make up types such as image/jpg, and earlier versions stored even text/plain as it came.
        var stored = item.ContentType.ToLowerInvariant();
        var type = MediaFormat.HasThumbnail(stored) || IsVideoType(stored) ? stored : UploadReader.PhotoType(null, item.Name);
        var isPicture = item.Length <= ThumbnailLimits.PhotoBytes && MediaFormat.HasThumbnail(type);
        return new(item.Collection, item.Name, item.ETag, item.Length, time, isPicture) { IsVideo = IsVideoType(type), IsHeif = MediaFormat.IsHeif(type) };

        static bool IsVideoType(string type) => type.StartsWith("video/", StringComparison.Ordinal);
    }

    public string File => ItemAddress.OfFile(Collection, Name);

    public PhotoPath Path => new(Collection, Name);

    public ChosenPhoto Choice => new(Version, Path);

    /// <summary>The address of a picture that always loads: the thumbnail, or else a tile with the name.</summary>
    public string Thumbnail(int size) => $"{File}?size={size}&{PhotoFiles.TileParameter}=name";

    /// <summary>The address of the viewer, which leafs through a folder that contains this photo at any depth.</summary>
    public string AddressIn(CollectionId folder) => $"{ItemAddress.OfFolder(folder)}?photo={Uri.EscapeDataString(Choice.Path.From(folder))}";

    public LocalDate DayIn(DateTimeZone zone) => Time.In(zone).Date;
}

/// <summary>All photos of a subscriber, the newest first.</summary>
internal sealed class PhotoList(IReadOnlyList<PhotoDigest> all) : IDigestList<PhotoList>
{
    // The photos whose content is stored more than once, as in two albums, by tag. The oldest comes first, because an undated copy has the time of its upload.
    private readonly Dictionary<ETag, PhotoDigest[]> _copies =
        all.GroupBy(photo => photo.Version).Where(same => same.Skip(1).Any())
            .ToDictionary(same => same.Key, same => same.OrderBy(photo => photo.Time.Value).ToArray());

    public static CollectionKind Kind => CollectionKind.Photos;

    public IReadOnlyList<PhotoDigest> All => all;

    public static ItemDigest Digest(ItemInfo item, ReadOnlyMemory<byte> body) => PhotoDigest.Of(item);

    public static PhotoList Arrange(IEnumerable<ItemDigest> digests) => new(
    [
        .. LivePhotos.Join(digests.Cast<PhotoDigest>().OrderByDescending(photo => photo.Time.Value).ThenBy(photo => photo.Name)
            .ThenBy(photo => photo.Collection.Name, StringComparer.Ordinal)),
    ]);

    /// <summary>The photos in and below a folder, equal content once, the newest first.</summary>
    public IEnumerable<PhotoDigest> DistinctIn(CollectionId folder)
    {
        var shown = _copies.ToDictionary(same => same.Key, same => CopiesIn(folder, same.Key).FirstOrDefault());
        return all.Where(photo =>
            shown.TryGetValue(photo.Version, out var first) ? ReferenceEquals(photo, first) : PhotoPath.Contains(folder, photo.Collection));
    }

    /// <summary>The same, ordered by the reader's clock.</summary>
    public List<PhotoDigest> TimelineOf(CollectionId folder, DateTimeZone zone) => [.. DistinctIn(folder).OrderByDescending(photo => photo.Time.In(zone))];

    /// <summary>The photos in and below a folder that a timeline hides behind the chosen ones.</summary>
    public IEnumerable<PhotoDigest> HiddenCopiesOf(CollectionId folder, IReadOnlyList<ChosenPhoto> chosen) =>
        chosen.Select(photo => photo.Version).Distinct().SelectMany(version => CopiesIn(folder, version)).ExceptBy(chosen, copy => copy.Choice);

    private IEnumerable<PhotoDigest> CopiesIn(CollectionId folder, ETag version) =>
        _copies.GetValueOrDefault(version, []).Where(copy => PhotoPath.Contains(folder, copy.Collection));
}
