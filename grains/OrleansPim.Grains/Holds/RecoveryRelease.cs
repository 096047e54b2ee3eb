using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Grains.Holds;

/// <summary>Decides which subscribers are served during a recovery of the whole deployment. Pure.</summary>
/// <remarks>
/// A subscriber is released in three cases:
/// (1) the ledger has no entry, so nothing was acknowledged;
/// (2) the ledger names this recovery, because it was provisioned, restored or released by an operator during the recovery;
/// (3) the node's own mark equals the ledger's position. A declared recovery excludes this case, because the node's marks are then in doubt too.
/// A matching sync token releases no subscriber: another device may have committed later changes.
/// </remarks>
internal static class RecoveryRelease
{
    /// <summary>Whether the subscriber may be served.</summary>
    /// <param name="state">The ledger's state.</param>
    /// <param name="recovery">The recovery that is in progress.</param>
    /// <param name="nodeMark">The mark in the node's <see cref="ILedgerWitness"/>; <see langword="null"/> if there is none.</param>
    public static bool IsReleased(SubscriberState state, ClusterRecovery recovery, LedgerSighting? nodeMark)
    {
        if (state.Sequence == 0 || state.Stored.Recovery == FormerEpochs.ToBytes(recovery.Id))
            return true;
        return recovery.Cause != RecoveryCause.Declared && (nodeMark?.Epoch, nodeMark?.Sequence) == (state.Epoch, state.Sequence);
    }

    /// <summary>Writes the recovery's id into an account record, which releases the subscriber once it is committed (case 2).</summary>
    /// <param name="subscriber">The account record to change.</param>
    /// <param name="recovery">The recovery that is in progress; <see langword="null"/> if there is none.</param>
    public static void Record(StoredSubscriber subscriber, ClusterRecovery? recovery)
    {
        if (recovery is not null)
            subscriber.Recovery = FormerEpochs.ToBytes(recovery.Id);
    }
}
