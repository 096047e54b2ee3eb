using System.Globalization;
using System.Text.RegularExpressions;

namespace OrleansPim.Formats.Media;

/// <summary>Finds when a MOV or MP4 video was recorded. Pure; any bytes are allowed.</summary>
internal static partial class VideoDate
{
    private const string AppleKey = "com.apple.quicktime.creationdate";
    private const string Day = "\u00A9day";
    private const int MaximumTextLength = 64;

    /// <summary>The seconds from 1904, where the clock of a movie begins, to 1970; and from 1970 to 2000.</summary>
    private const long UnixEpoch = 2_082_844_800, Year2000 = 946_684_800;

    /// <summary>Prefers a date that the camera wrote as text: it has the local time, and survives the editing that renews the movie header.</summary>
    /// <param name="movie">The <c>moov</c> box.</param>
    public static string? Find(MediaBox movie)
    {
        var user = movie.Child("udta");
        return InMetadata(movie.Child("meta")) ?? InMetadata(user?.Child("meta")) ?? Parse(user?.Child(Day)?.Text(4, MaximumTextLength))
            ?? InHeader(movie.Child("mvhd"));
    }

    /// <summary>The type of an entry in the list is the number of its key, counted from 1, or else a name of four characters.</summary>
    private static string? InMetadata(MediaBox? metadata)
    {
        var number = metadata?.Child("keys")?.Children(skipped: 8).ToList().FindIndex(key => key.Text(0, MaximumTextLength) == AppleKey) + 1;
        var type = number is > 0 and var found ? $"\0\0{(char)(found >> 8)}{(char)(found & 0xFF)}" : Day;
        return Parse(metadata?.Child("ilst")?.Child(type)?.Child("data")?.Text(8, MaximumTextLength));
    }

    private static string? InHeader(MediaBox? header) =>
        header?.File.Number(header.Start + MediaBox.VersionLength, header.Version == 1 ? 8 : 4) switch
        {
            > UnixEpoch and var seconds => TakenTime.OfUnixSeconds(seconds - UnixEpoch),

            // Some encoders count from 1970 by mistake. Smaller numbers come from a clock that was never set.
            > Year2000 and < UnixEpoch and var seconds => TakenTime.OfUnixSeconds(seconds),
            _ => null,
        };

    private static string? Parse(string? text)
    {
        if (DateText().Match(text ?? string.Empty) is not { Success: true, Groups: var parts })
            return null;
        var offset = parts["utc"].Success ? TakenTime.UnknownOffset : parts["hours"].Success ? $"{parts["hours"]}:{parts["minutes"]}" : string.Empty;
        var date = string.Create(CultureInfo.InvariantCulture, $"{parts["day"]}T{parts["time"]}{offset}");
        return TakenTime.IsValid(date) ? date : null;
    }

    [GeneratedRegex(@"^(?<day>\d{4}-\d\d-\d\d)[T ](?<time>\d\d:\d\d:\d\d)(?:\.\d+)?(?:(?<utc>Z)|(?<hours>[+-]\d\d):?(?<minutes>\d\d))?")]
    private static partial Regex DateText();
}
