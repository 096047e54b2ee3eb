using OrleansPim.Grains.State;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;

namespace OrleansPim.Vault.Restoring;

/// <summary>Chooses the replay of the vault's history that a recovery writes. It writes nothing itself.</summary>
/// <remarks>
/// A recovered ledger keeps the vault's epoch, so it needs the state that devices were served: the one that follows from a <see cref="GapState"/>. The
/// exception is a continued head from before that state with data that the vault lacks. That state would remove the only copy.
/// </remarks>
/// <param name="packs">Reads the packs.</param>
/// <param name="history">All pieces of the subscriber.</param>
/// <param name="newborn">The initial state to use if the first entries are lost.</param>
internal sealed class CatchUpReplays(PackReader packs, VaultHistory history, SubscriberState newborn)
{
    private const long AllGapStates = long.MaxValue;
    private const long NoGapStates = 0;

    /// <summary>Replays the vault's history. It prefers entries to a state that repeats them, to keep the history.</summary>
    /// <param name="known">The state that the history continues; <see langword="null"/> to replay all of it.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async Task<HistoryReplay> RunAsync(LedgerMemory<SubscriberState>? known, CancellationToken cancellationToken)
    {
        var replay = NewReplay(known, skipsSpareStates: true, known is null ? AllGapStates : NoGapStates);
        await replay.RunAsync(cancellationToken);
        if (replay.Lost.Count > 0)
        {
            replay = NewReplay(known, skipsSpareStates: false, AllGapStates);
            await replay.RunAsync(cancellationToken);
            return replay;
        }

        if (known is null)
            return replay;
        var crossesLoss = FormerEpochs.FindNewestLoss(replay.State) >= known.Chain.Sequence;
        if (!crossesLoss)
            return replay;
        return await TryReplayServedAsync(known, cancellationToken) ?? replay;
    }

    /// <summary>Returns a replay that has not begun, and that reads the same pieces as a finished one.</summary>
    public HistoryReplay Repeat(HistoryReplay replay) => NewReplay(replay.Known, replay.SkipsSpareStates, replay.UsesGapStatesBefore);

    // Whether the replay reaches a sequence by entries, instead of beginning with a state at or after it.
    private static bool HasEntriesOf(HistoryReplay replay, long sequence) => replay.Beginning is not { } beginning || beginning.Chain.Sequence < sequence;

    private HistoryReplay NewReplay(LedgerMemory<SubscriberState>? known, bool skipsSpareStates, long usesGapStatesBefore) =>
        new(packs, history, newborn)
        {
            Known = known,
            SkipsSpareStates = skipsSpareStates,
            UsesGapStatesBefore = usesGapStatesBefore,
        };

    // Returns null if no gap state follows the head, or if the vault could not restore all that the head has.
    private async Task<HistoryReplay?> TryReplayServedAsync(LedgerMemory<SubscriberState> known, CancellationToken cancellationToken)
    {
        var head = known.Chain.Sequence;
        var served = NewReplay(known: null, skipsSpareStates: true, AllGapStates);
        await served.RunAsync(cancellationToken);
        if (served.Lost.Count > 0 || HasEntriesOf(served, head))
            return null;

        var whole = NewReplay(known: null, skipsSpareStates: true, usesGapStatesBefore: head);
        await whole.RunAsync(cancellationToken);
        if (whole.Lost.Count > 0 || !HasEntriesOf(whole, head))
            return null;

        var removed = known.State.Chunks().Except(served.State.Chunks());
        return await AreReadableAsync(removed, cancellationToken) ? served : null;
    }

    private async Task<bool> AreReadableAsync(IEnumerable<BlobHash> chunks, CancellationToken cancellationToken)
    {
        foreach (var chunk in chunks)
        {
            if (!history.Content.TryGetValue(chunk, out var stored))
                return false;
            try
            {
                await packs.ReadChunkAsync(history, stored, cancellationToken);
            }
            catch (DamagedPackException)
            {
                return false;
            }
        }

        return true;
    }
}
