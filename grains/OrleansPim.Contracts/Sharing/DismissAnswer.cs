namespace OrleansPim.Contracts.Sharing;

/// <summary>Hides the notification of an answer in the owner's ledger, or of an invitation in the recipient's. The share does not change.</summary>
/// <param name="Id">The id of the share.</param>
[GenerateSerializer, Immutable, Alias("pim.DismissAnswer")]
public sealed record DismissAnswer([property: Id(0)] ShareId Id) : ShareChange;
