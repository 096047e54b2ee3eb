namespace OrleansPim.Contracts.Sharing;

/// <summary>Permanently revokes a grant in the owner's ledger, if the grant exists.</summary>
/// <param name="Collection">The shared collection.</param>
/// <param name="With">The recipient.</param>
[GenerateSerializer, Immutable, Alias("pim.EndShare")]
public sealed record EndShare([property: Id(0)] CollectionId Collection, [property: Id(1)] SubscriberId With) : ShareChange;
