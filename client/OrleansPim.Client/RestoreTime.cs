using System.Globalization;

namespace OrleansPim.Client;

/// <summary>Parses and validates the target time of a restore.</summary>
public static class RestoreTime
{
    /// <summary>The maximum amount by which the caller's clock may be ahead.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(5);

    private const int YearLength = 4;

    /// <summary>Parses a year-first time such as <c>2026-03-01T12:00:00Z</c>. A time without an offset is UTC.</summary>
    /// <remarks>Other formats are ambiguous: 11/12 can be a day in November or in December, and 12.5 is most likely a mistyped sequence number.</remarks>
    /// <returns>The time, or <see langword="null"/> if the text is not a valid time.</returns>
    public static DateTimeOffset? Read(string text) => Read(text, TimeZoneInfo.Utc);

    /// <summary>Parses a year-first time, treating a time without an offset as local time in the given time zone.</summary>
    /// <inheritdoc cref="Read(string)"/>
    public static DateTimeOffset? Read(string text, TimeZoneInfo zone)
    {
        if (text.IndexOf('-', StringComparison.Ordinal) != YearLength || text.AsSpan(0, YearLength).IndexOfAnyExceptInRange('0', '9') >= 0
            || !DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time))
        {
            return null;
        }

        var isLocal = DateTime.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.RoundtripKind, out var shown) && shown.Kind == DateTimeKind.Unspecified;
        return isLocal ? new DateTimeOffset(shown, zone.GetUtcOffset(shown)) : time;
    }

    /// <summary>Checks that a restore time is not in the future. A future time usually means that the offset was omitted.</summary>
    /// <returns>An error message, or <see langword="null"/> if the time is at most <see cref="Tolerance"/> in the future.</returns>
    public static string? Refuse(DateTimeOffset time, DateTimeOffset now) => time <= now + Tolerance
        ? null
        : string.Create(
            CultureInfo.InvariantCulture,
            $"{time.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC is in the future: it is now {now.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC.");
}
