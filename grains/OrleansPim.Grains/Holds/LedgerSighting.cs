namespace OrleansPim.Grains.Subscribers;

/// <summary>A position that a ledger is known to have reached.</summary>
/// <param name="Epoch">The epoch of the ledger.</param>
/// <param name="Sequence">The sequence number of the newest entry that was stored on a quorum of regions.</param>
public readonly record struct LedgerSighting(Guid Epoch, long Sequence)
{
    /// <summary>Gets a value indicating whether the account was deleted at that position. Its ledger may then have been erased.</summary>
    public bool IsDeleted { get; init; }
}
