namespace OrleansPim.Contracts.Sync;

/// <summary>An item that changed.</summary>
/// <param name="Name">The name of the item.</param>
/// <param name="Info">The current state of the item, or <see langword="null"/> if it is deleted (the ledger has its tombstone).</param>
/// <param name="Sequence">The sequence number of the change.</param>
[GenerateSerializer, Immutable, Alias("pim.ItemChange")]
public sealed record ItemChange([property: Id(0)] ItemName Name, [property: Id(1)] ItemInfo? Info, [property: Id(2)] long Sequence);
