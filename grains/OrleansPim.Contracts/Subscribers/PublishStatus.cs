namespace OrleansPim.Contracts.Subscribers;

/// <summary>Changes nothing in the account, but updates the list of suspended accounts, in case an interrupted change did not.</summary>
[GenerateSerializer, Immutable, Alias("pim.PublishStatus")]
public sealed record PublishStatus : AccountChange;
