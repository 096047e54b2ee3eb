namespace OrleansPim.Contracts.Feeds;

/// <summary>A change to a subscriber's secret calendar URLs or feeds.</summary>
[GenerateSerializer, Immutable, Alias("pim.FeedChange")]
public abstract record FeedChange;
