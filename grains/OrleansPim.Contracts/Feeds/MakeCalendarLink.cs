namespace OrleansPim.Contracts.Feeds;

/// <summary>Creates a secret calendar URL on behalf of a signed-in device.</summary>
/// <param name="Hash">See <see cref="CalendarLink.Hash"/>.</param>
/// <param name="Calendar">One of the subscriber's own calendars.</param>
/// <param name="Comment">A note on who the URL is for.</param>
/// <param name="ShowsDetails">Whether the URL shows event details, or only times.</param>
[GenerateSerializer, Immutable, Alias("pim.MakeCalendarLink")]
public sealed record MakeCalendarLink(
    [property: Id(0)] string Hash, [property: Id(1)] CollectionId Calendar, [property: Id(2)] string Comment, [property: Id(3)] bool ShowsDetails) : FeedChange;
