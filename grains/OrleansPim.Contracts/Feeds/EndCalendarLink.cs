namespace OrleansPim.Contracts.Feeds;

/// <summary>Permanently revokes a secret calendar URL.</summary>
/// <param name="Hash">See <see cref="CalendarLink.Hash"/>.</param>
[GenerateSerializer, Immutable, Alias("pim.EndCalendarLink")]
public sealed record EndCalendarLink([property: Id(0)] string Hash) : FeedChange;
