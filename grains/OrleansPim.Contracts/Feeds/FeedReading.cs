namespace OrleansPim.Contracts.Feeds;

/// <summary>
/// Identifies the contents of an external calendar at one fetch. A gateway uses it to detect that its own copy is older than one that devices may have seen.
/// </summary>
/// <param name="Tag">A hash of all events.</param>
/// <param name="At">The time of the fetch.</param>
[GenerateSerializer, Immutable, Alias("pim.FeedReading")]
public sealed record FeedReading([property: Id(0)] Guid Tag, [property: Id(1)] DateTimeOffset At);
