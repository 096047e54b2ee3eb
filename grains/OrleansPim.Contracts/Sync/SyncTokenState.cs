namespace OrleansPim.Contracts.Sync;

/// <summary>Specifies the state of a sync token.</summary>
[GenerateSerializer, Alias("pim.SyncTokenState")]
public enum SyncTokenState
{
    /// <summary>The token refers to a point in this collection's history.</summary>
    Valid = 1,

    /// <summary>The token is older than the collection or its retained tombstones. The client must sync from the beginning.</summary>
    TooOld = 2,

    /// <summary>
    /// The token is ahead of the ledger or from another epoch, even after a linearizable read. This is evidence of data loss, so the subscriber is put on hold.
    /// </summary>
    Ahead = 3,
}
