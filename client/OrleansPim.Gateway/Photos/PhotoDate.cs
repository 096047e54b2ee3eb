using OrleansPim.Client.Photos;

namespace OrleansPim.Gateway.Photos;

/// <summary>When a photo was taken, as listings tell it.</summary>
internal static class PhotoDate
{
    /// <summary>The date of the photo's record; <see langword="null"/> if that is only the time of its file or of its upload.</summary>
    public static string? Of(ItemInfo item) => item.Collection.Kind != CollectionKind.Photos ? item.TakenAt
        : PhotoRecord.Of(item) is { DateSource: < PhotoDateSource.FileTime } record ? record.Date
        : null;
}
