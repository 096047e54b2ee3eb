namespace OrleansPim.Contracts.Subscribers;

/// <summary>Unlinks the account, and refuses its identity from now on. It signs nobody out, and needs a finalized upgrade to 0.8.0.</summary>
[GenerateSerializer, Immutable, Alias("pim.RefuseIdentity")]
public sealed record RefuseIdentity : AccountChange;
