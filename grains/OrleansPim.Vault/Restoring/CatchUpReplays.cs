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
/// exception is a head that the vault's entries continue without that state, and that has data which the vault lacks: it may be the only copy.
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
    public async Task<ChosenReplay> RunAsync(LedgerMemory<SubscriberState>? known, CancellationToken cancellationToken)
    {
        var replay = NewReplay(known, skipsSpareStates: true, known is null ? AllGapStates : NoGapStates);
        await replay.RunAsync(cancellationToken);
        if (replay.Lost.Count > 0)
        {
            replay = NewReplay(known, skipsSpareStates: false, AllGapStates);
            await replay.RunAsync(cancellationToken);
            return new ChosenReplay(replay, OmitsItems: false);
        }

        if (known is null || !FormerEpochs.HasGapStateSince(replay.State, known.Chain.Sequence))
            return new ChosenReplay(replay, OmitsItems: false);
        if (await TryReplayServedAsync(known, cancellationToken) is not { } served)
            return new ChosenReplay(replay, OmitsItems: false);
        return new ChosenReplay(served, OmitsItems: LacksItems(served.State, replay.State));
    }

    /// <summary>Returns a replay that has not begun, and that reads the same pieces as a finished one.</summary>
    public HistoryReplay Repeat(HistoryReplay replay) => NewReplay(replay.Known, replay.SkipsSpareStates, replay.UsesGapStatesBefore);

    // A restore of missing items adds nothing to a deleted account, and no item whose UID has another name now.
    private static bool LacksItems(SubscriberState served, SubscriberState complete) =>
        !served.IsDeleted && complete.Collections.Values.Any(collection => LacksItems(served.FindCollection(collection.Id), collection));

    private static bool LacksItems(CollectionState? served, CollectionState complete)
    {
        foreach (var item in complete.Items.Items)
        {
            var hasName = served?.Items.Find(item.Name) is not null;
            var hasUid = item.Uid.Length > 0 && served?.Items.FindByUid(item.Uid) is not null;
            if (!hasName && !hasUid)
                return true;
        }

        return false;
    }

    private HistoryReplay NewReplay(LedgerMemory<SubscriberState>? known, bool skipsSpareStates, long usesGapStatesBefore, HistoryMoment moment = default) =>
        new(packs, history, newborn, moment)
        {
            Known = known,
            SkipsSpareStates = skipsSpareStates,
            UsesGapStatesBefore = usesGapStatesBefore,
        };

    // Returns null if no gap state follows the head, or if the vault could not restore all that the head has.
    private async Task<HistoryReplay?> TryReplayServedAsync(LedgerMemory<SubscriberState> known, CancellationToken cancellationToken)
    {
        var served = NewReplay(known: null, skipsSpareStates: true, AllGapStates);
        await served.RunAsync(cancellationToken);
        var replacesHead = served.Beginning?.Chain.Sequence >= known.Chain.Sequence;
        if (!replacesHead || served.Lost.Count > 0)
            return null;
        if (!await CanRestoreAsync(known, cancellationToken))
            return null;

        // The new head lacks the old one's history too, which may name any chunk of the vault.
        var named = known.State.Chunks().Concat(history.Content.Keys);
        var removed = named.Except(served.State.Chunks());
        return await AreReadableAsync(removed, cancellationToken) ? served : null;
    }

    private async Task<bool> CanRestoreAsync(LedgerMemory<SubscriberState> known, CancellationToken cancellationToken)
    {
        var head = known.Chain.Sequence;
        var replay = NewReplay(known: null, skipsSpareStates: true, usesGapStatesBefore: head, new HistoryMoment(head, Time: null));
        await replay.RunAsync(cancellationToken);
        if (replay is not { Lost.Count: 0, Past: { } restored })
            return false;
        return RecordHashes.AreEqual(restored, known.State);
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

/// <summary>The finished replay that a recovery writes.</summary>
/// <param name="Replay">The replay.</param>
/// <param name="OmitsItems">Whether it replaces a head, and lacks items that the vault's entries would have given that head.</param>
internal sealed record ChosenReplay(HistoryReplay Replay, bool OmitsItems);
