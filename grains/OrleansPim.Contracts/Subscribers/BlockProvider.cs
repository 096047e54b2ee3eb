namespace OrleansPim.Contracts.Subscribers;

/// <summary>Refuses or allows every sign-in through the identity provider. It signs nobody out, and needs a finalized upgrade to 0.8.0.</summary>
/// <param name="IsBlocked">Whether sign-ins are refused.</param>
[GenerateSerializer, Immutable, Alias("pim.BlockProvider")]
public sealed record BlockProvider([property: Id(0)] bool IsBlocked) : AccountChange;
