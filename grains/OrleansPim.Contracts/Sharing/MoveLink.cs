namespace OrleansPim.Contracts.Sharing;

/// <summary>Accepts, declines or leaves a share in the recipient's ledger.</summary>
/// <param name="Id">The id of the share.</param>
/// <param name="State">The new state, or <see langword="null"/> to remove the share mount because its grant was revoked.</param>
[GenerateSerializer, Immutable, Alias("pim.MoveLink")]
public sealed record MoveLink([property: Id(0)] ShareId Id, [property: Id(1)] ShareState? State) : ShareChange;
