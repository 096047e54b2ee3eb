namespace OrleansPim.Contracts.Sharing;

/// <summary>Hides a notification: of an answer in the owner's ledger, of an invitation in the other person's. The share stays as it is.</summary>
/// <param name="Id">To which share.</param>
[GenerateSerializer, Immutable, Alias("pim.DismissAnswer")]
public sealed record DismissAnswer([property: Id(0)] ShareId Id) : ShareChange;
