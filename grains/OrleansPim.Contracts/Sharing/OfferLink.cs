namespace OrleansPim.Contracts.Sharing;

/// <summary>Records an invitation, or an update to an accepted share, in the recipient's ledger. It is silently dropped if the limit is reached.</summary>
/// <param name="Link">The share mount, as created by the owner's grain.</param>
[GenerateSerializer, Immutable, Alias("pim.OfferLink")]
public sealed record OfferLink([property: Id(0)] ShareLink Link) : ShareChange;
