namespace OrleansPim.Contracts.Subscribers;

/// <summary>The progress of a running restore. A restore continues whether or not a caller waits for it.</summary>
/// <param name="Since">The time when the restore began, or resumed after a silo stopped.</param>
/// <param name="Done">The number of items and collections that have been processed.</param>
/// <param name="Total">The number of items and collections that may need restoring, or 0 while the history is being read.</param>
[GenerateSerializer, Immutable, Alias("pim.RestoreUnderWay")]
public sealed record RestoreUnderWay([property: Id(0)] DateTimeOffset Since, [property: Id(1)] int Done, [property: Id(2)] int Total);
