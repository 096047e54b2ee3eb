namespace OrleansPim.Client.Queries;

/// <summary>A request for the events and tasks of one calendar that touch a range of time, by the rules of RFC 4791 section 9.9.</summary>
/// <param name="Calendar">The calendar or task list.</param>
/// <param name="Start">The start of the range, inclusive.</param>
/// <param name="End">The end of the range, exclusive.</param>
public sealed record OccurrenceQuery(CollectionId Calendar, DateTimeOffset Start, DateTimeOffset End)
{
    /// <summary>The maximum and the default of <see cref="Limit"/>.</summary>
    public const int MaximumLimit = 1_000;

    /// <summary>Gets the IANA zone for whole days and times without a zone. The default is the calendar's zone, else the profile's, else UTC.</summary>
    public string? TimeZone { get; init; }

    /// <summary>Gets the <see cref="OccurrencePage.Next"/> of the previous page.</summary>
    public string? From { get; init; }

    /// <summary>Gets the most occurrences of a page. A page also ends after about <see cref="ListRequest.MaximumPageBytes"/> of text.</summary>
    public int Limit { get; init; } = MaximumLimit;
}
