using Google.Protobuf;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Errors;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Pruning;

/// <summary>Checks the states and ends that a pruning is about to write (P8). Once written, they count for every restore and pruning.</summary>
/// <remarks>A state that the entries do not lead to is left to <see cref="TrialRestore"/>.</remarks>
internal static class PlanCheck
{
    /// <exception cref="VaultRefusedException">The check failed.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task RunAsync(IReadOnlyList<SubscriberPlan> plans, PackReader packs, CancellationToken cancellationToken)
    {
        foreach (var plan in plans)
        {
            var history = plan.Subscriber.History;
            if (plan.Ends.Count > 0 && !history.IsEnded)
                throw DeletionGuard.Fail($"ended subscriber {history.Subscriber}, whose account has not ended");
            if (plan.State is { } planned && await TryReplayAsync(packs, plan.Subscriber.AtHorizon, planned, cancellationToken) is { } replayed
                && !(TryRead(planned) is { } read && replayed.CompareWith(read).All(isEqual => isEqual)))
            {
                throw DeletionGuard.Fail($"written a state of subscriber {history.Subscriber} that differs from its entries up to {planned.At.Sequence}");
            }
        }
    }

    private static SubscriberState? TryRead(PlannedState planned)
    {
        try
        {
            return HistoryReplay.ReadState(planned.Records.ToByteArray());
        }
        catch (Exception exception) when (exception is CorruptReplicasException or InvalidProtocolBufferException)
        {
            return null;
        }
    }

    // The plan may rest on a wrong state that a stopped pruning has left, so the entries take precedence.
    private static async Task<SubscriberState?> TryReplayAsync(
        PackReader packs, VaultHistory history, PlannedState planned, CancellationToken cancellationToken)
    {
        var replay = new HistoryReplay(packs, history, SubscriberState.Empty, new HistoryMoment(planned.At.Sequence, null))
        {
            SkipsSpareStates = true,
            UsesGapStatesBefore = long.MaxValue,
        };
        try
        {
            var isReached = await replay.ReadAsync(cancellationToken).AnyAsync(run => run.Any(entry => entry.Chain == planned.At), cancellationToken);
            return (isReached || replay.Beginning?.Chain == planned.At) && replay.LastCommon >= planned.At.Sequence ? replay.Past : null;
        }
        catch (CorruptReplicasException)
        {
            // This version cannot apply an entry that the plan did not need.
            return null;
        }
    }
}
