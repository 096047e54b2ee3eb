namespace OrleansPim.Contracts.Feeds;

/// <summary>Removes a feed with its source and settings.</summary>
/// <param name="Id">See <see cref="Feed.Id"/>.</param>
[GenerateSerializer, Immutable, Alias("pim.RemoveFeed")]
public sealed record RemoveFeed([property: Id(0)] CollectionId Id) : FeedChange;
