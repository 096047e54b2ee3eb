namespace OrleansPim.Contracts.Sharing;

/// <summary>Identifies the recipient and the share in a call to the owner's grain.</summary>
/// <param name="Id">The share.</param>
/// <param name="Holder">The authenticated recipient.</param>
/// <param name="Epoch">The epoch of the owner's ledger in which the grant was seen.</param>
/// <param name="Sequence">The entry in which the grant was seen. A ledger that lacks this entry cannot conclude that the grant was revoked.</param>
[GenerateSerializer, Immutable, Alias("pim.SharePass")]
public sealed record SharePass(
    [property: Id(0)] ShareId Id, [property: Id(1)] SubscriberId Holder, [property: Id(2)] Guid Epoch, [property: Id(3)] long Sequence);
