using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Grains.Holds;

/// <summary>Who is served while the whole deployment recovers. Pure.</summary>
/// <remarks>
/// A sync token that agrees with the ledger proves nothing: another device may have changed more since. What a node noted down itself does, if it is not
/// the node's own memory that is in doubt.
/// </remarks>
internal static class RecoveryRelease
{
    /// <summary>Whether somebody has released the subscriber, or it is proven that the ledger lacks nothing.</summary>
    /// <param name="state">The ledger.</param>
    /// <param name="recovery">The recovery that is under way.</param>
    /// <param name="witnessed">The furthest that this node has noted down apart from the regions; <see langword="null"/> if nothing.</param>
    public static bool IsServed(SubscriberState state, ClusterRecovery recovery, LedgerSighting? witnessed)
    {
        // A ledger without an entry was never promised to anybody.
        if (state.Sequence == 0 || state.Stored.Recovery == FormerEpochs.ToBytes(recovery.Id))
            return true;
        return recovery.Cause != RecoveryCause.Declared && witnessed == new LedgerSighting(state.Epoch, state.Sequence);
    }

    /// <summary>Has the ledger say that the subscriber is served.</summary>
    /// <param name="subscriber">What the ledger is to say.</param>
    /// <param name="recovery">The recovery that is under way; <see langword="null"/> if none is.</param>
    public static void Note(StoredSubscriber subscriber, ClusterRecovery? recovery)
    {
        if (recovery is not null)
            subscriber.Recovery = FormerEpochs.ToBytes(recovery.Id);
    }
}
