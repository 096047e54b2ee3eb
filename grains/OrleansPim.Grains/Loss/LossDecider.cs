using OrleansPim.Grains.Access;
using OrleansPim.Grains.Holds;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Grains.Loss;

/// <summary>Decides that a ledger goes on without entries that were seen and are lost. Pure.</summary>
internal static class LossDecider
{
    /// <summary>Gives them up, in a new epoch of the ledger.</summary>
    /// <param name="state">What is left.</param>
    /// <param name="left">The newest entry that was left when the loss was looked at.</param>
    /// <param name="witnessed">The epoch that was seen; <see langword="null"/> if nobody told.</param>
    /// <param name="epoch">The new epoch.</param>
    /// <param name="recovery">The recovery that is under way; <see langword="null"/> if none is.</param>
    /// <param name="time">Now.</param>
    /// <param name="lastCommon">The last entry before the first that is lost; <see langword="null"/> if none before <paramref name="left"/> is.</param>
    /// <param name="lastCommonTime">The time of the last entry before the loss; <see langword="null"/> if it is unknown.</param>
    /// <exception cref="ConflictException">Something was written meanwhile.</exception>
    public static Decision<bool> Decide(
        SubscriberState state, long? left, Guid? witnessed, Guid epoch, ClusterRecovery? recovery, DateTimeOffset time,
        long? lastCommon = null, DateTimeOffset? lastCommonTime = null)
    {
        if (state.Sequence != left)
            throw new ConflictException($"The ledger has moved from entry {left} to entry {state.Sequence}. Check the subscriber again.");
        var subscriber = state.Stored.Clone();
        subscriber.Epoch = FormerEpochs.ToBytes(epoch);
        subscriber.FormerLives.Add(new StoredFormerLife { Epoch = state.Stored.Epoch, Sequence = lastCommon ?? state.Sequence });
        if (witnessed is { } other && other != state.Epoch)
            subscriber.FormerLives.Add(new StoredFormerLife { Epoch = FormerEpochs.ToBytes(other) });
        RecoveryRelease.Note(subscriber, recovery);

        // Each sign-out and each used code replaces the record, so the lost ones are newer than it is, unless the history has a gap.
        var since = lastCommonTime ?? StateViews.ToTime(lastCommon < state.Sequence ? state.BornUnixMs : state.Stored.CreatedUnixMs);
        subscriber.Rollback = RollbackNotice.Begin(state, since, time);
        return Decision<bool>.Commit(AccountRecord.ToEntry(subscriber), _ => true);
    }
}
