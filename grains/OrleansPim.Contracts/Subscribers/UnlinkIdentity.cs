namespace OrleansPim.Contracts.Subscribers;

/// <summary>Lets the next person whose token names the account link it, and signs out the browsers that use the identity provider.</summary>
[GenerateSerializer, Immutable, Alias("pim.UnlinkIdentity")]
public sealed record UnlinkIdentity : AccountChange;
