using System.Globalization;
using NodaTime;
using OrleansPim.Gateway.Photos;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Photos;

/// <summary>One photo, or any other file among the photos.</summary>
/// <param name="Collection">Its folder.</param>
/// <param name="Name">Its name there.</param>
/// <param name="Version">Its tag.</param>
/// <param name="Length">In bytes.</param>
/// <param name="Time">When it was taken, by the clock of its camera; otherwise when it came.</param>
/// <param name="IsPicture">Whether a thumbnail is made of its kind. Nothing else is ever shown: an SVG may hold a script.</param>
internal sealed record PhotoDigest(CollectionId Collection, ItemName Name, ETag Version, long Length, EventTime Time, bool IsPicture) : ItemDigest(Collection, Name)
{
    public static PhotoDigest Of(ItemInfo item)
    {
        const string Format = "yyyy-MM-dd'T'HH:mm:ss";
        const int FormatLength = 19;
        var time = item.TakenAt is { Length: >= FormatLength } text && DateTime.TryParseExact(text[..FormatLength], Format, CultureInfo.InvariantCulture, DateTimeStyles.None, out var taken)
            ? new EventTime(taken, IsMoment: false, IsDay: false)
            : new EventTime(item.CreatedAt.UtcDateTime, IsMoment: true, IsDay: false);
        var isPicture = item.Length <= ThumbnailLimits.PhotoBytes && item.ContentType.ToLowerInvariant() is "image/jpeg" or "image/png" or "image/gif" or "image/webp" or "image/bmp";
        return new(item.Collection, item.Name, item.ETag, item.Length, time, isPicture);
    }

    public string Address => ItemAddress.Of(Collection, Name);

    public string File => ItemAddress.OfFile(Collection, Name);

    public LocalDate DayIn(DateTimeZone zone) => Time.In(zone).Date;
}

/// <summary>All photos of a subscriber, the newest first.</summary>
internal sealed class PhotoList(IReadOnlyList<PhotoDigest> all) : IDigestList<PhotoList>
{
    public static CollectionKind Kind => CollectionKind.Photos;

    public IReadOnlyList<PhotoDigest> All => all;

    public static ItemDigest Digest(ItemInfo item, ReadOnlyMemory<byte> body) => PhotoDigest.Of(item);

    public static PhotoList Arrange(IEnumerable<ItemDigest> digests) => new([.. digests.Cast<PhotoDigest>().OrderByDescending(photo => photo.Time.Value).ThenBy(photo => photo.Name)]);
}
