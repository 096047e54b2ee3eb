namespace OrleansPim.Contracts.Feeds;

/// <summary>The calendar behind a secret calendar URL.</summary>
/// <param name="Calendar">The calendar, in the state against which the URL was validated.</param>
/// <param name="ShowsDetails">Whether the URL shows event details, or only times.</param>
[GenerateSerializer, Immutable, Alias("pim.LinkedCalendar")]
public sealed record LinkedCalendar([property: Id(0)] CollectionInfo Calendar, [property: Id(1)] bool ShowsDetails);
