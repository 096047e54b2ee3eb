namespace OrleansPim.Contracts.Sharing;

/// <summary>Sets and removes the recipient's own properties of a shared collection, in the recipient's ledger.</summary>
/// <param name="Id">The id of the share.</param>
/// <param name="Properties">As in <see cref="PutCollectionProperties.Properties"/>.</param>
[GenerateSerializer, Immutable, Alias("pim.PutLinkProperties")]
public sealed record PutLinkProperties([property: Id(0)] ShareId Id, [property: Id(1)] IReadOnlyDictionary<string, string?> Properties) : ShareChange;
