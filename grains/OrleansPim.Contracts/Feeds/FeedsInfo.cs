namespace OrleansPim.Contracts.Feeds;

/// <summary>A subscriber's secret calendar URLs and feeds, each oldest first.</summary>
/// <param name="Links">The secret calendar URLs that have not been revoked.</param>
/// <param name="Calendars">The external calendars, and the birthday calendar if it was ever enabled.</param>
[GenerateSerializer, Immutable, Alias("pim.FeedsInfo")]
public sealed record FeedsInfo([property: Id(0)] IReadOnlyList<CalendarLink> Links, [property: Id(1)] IReadOnlyList<Feed> Calendars)
{
    /// <summary>Gets an instance with no URLs and no feeds.</summary>
    public static FeedsInfo None { get; } = new([], []);
}
