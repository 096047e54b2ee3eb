namespace OrleansPim.Contracts.Subscribers;

/// <summary>Lets a refused identity link the account again. It needs a finalized upgrade to 0.8.0.</summary>
/// <param name="Key">The <see cref="Access.RefusedIdentity.Key"/>.</param>
[GenerateSerializer, Immutable, Alias("pim.AdmitIdentity")]
public sealed record AdmitIdentity([property: Id(0)] long Key) : AccountChange;
