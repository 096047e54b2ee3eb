namespace OrleansPim.Contracts.Access;

/// <summary>An identity at the provider that may be a thief's, and cannot link the account again.</summary>
/// <param name="Key">A hash of the identity.</param>
/// <param name="LinkedAt">Its first sign-in; <see langword="null"/> if the time is unknown.</param>
[GenerateSerializer, Immutable, Alias("pim.RefusedIdentity")]
public sealed record RefusedIdentity([property: Id(0)] long Key, [property: Id(1)] DateTimeOffset? LinkedAt);
