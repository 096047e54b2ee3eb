using OrleansPim.Grains.Accounts;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;

namespace OrleansPim.Vault.Forks;

/// <summary>Computes the state of a fork (a history that contradicts the vault's), and the state from which it diverged, to show what it changed.</summary>
/// <remarks>
/// If the fork's beginning or one of its pieces is missing, its remaining entries are applied to the nearest valid state. An entry that stores an item
/// contains the whole item, so it needs no earlier entry. Not thread-safe.
/// </remarks>
/// <param name="packs">Reads the packs.</param>
/// <param name="history">All pieces of the subscriber, without a base.</param>
/// <param name="fork">The fork.</param>
/// <param name="moment">The newest entry that counts.</param>
internal sealed class ForkReplay(PackReader packs, VaultHistory history, VaultFork fork, HistoryMoment moment)
{
    /// <summary>The state before the fork's own changes.</summary>
    public SubscriberState Before { get; private set; } = SubscriberState.Empty;

    /// <summary>The state at the moment; <see langword="null"/> if the fork has no readable change that old.</summary>
    public SubscriberState? After { get; private set; }

    /// <summary>The number of the fork's own changes that are damaged, or that store an item and cannot be applied.</summary>
    public long Unusable { get; private set; }

    /// <summary>Reads the fork.</summary>
    /// <exception cref="CorruptReplicasException">A newer version wrote it.</exception>
    /// <exception cref="Storage.VaultUnavailableException">The vault cannot be read.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var (state, applied) = await FindStartAsync(cancellationToken);
        Before = state;
        foreach (var stored in fork.Pieces.Where(stored => stored.Piece.Last > applied))
        {
            if (await PieceEntries.TryReadAsync(packs, stored, cancellationToken) is not { } entries)
            {
                Unusable += Math.Max(0, stored.Piece.Last - Math.Max(stored.Piece.First - 1, fork.Common));
                continue;
            }

            foreach (var entry in entries.Where(entry => entry.Sequence > applied))
            {
                state = Apply(state, entry);
                if (entry.Sequence <= fork.Common)
                    Before = state;
                else if (moment.Includes(entry.Sequence, entry.Time))
                    After = state;
            }
        }
    }

    // Returns a state, and the sequence up to which the fork's entries are in it.
    private async Task<(SubscriberState State, long Applied)> FindStartAsync(CancellationToken cancellationToken)
    {
        var valid = await ReplayValidAsync(fork.Common, cancellationToken);
        var isExact = valid.Past?.Sequence == fork.Common && valid.LastCommon >= fork.Common;
        if (!isExact && fork.Pieces[0].Piece.First == 1)
            return (SubscriberState.Empty, 0);
        return valid.Past is { } past
            ? (past, past.Sequence)
            : ((await ReplayValidAsync(long.MaxValue, cancellationToken)).Past ?? AccountDecider.Bare, 0);
    }

    private async Task<HistoryReplay> ReplayValidAsync(long sequence, CancellationToken cancellationToken)
    {
        var replay = new HistoryReplay(packs, history, AccountDecider.Bare, new HistoryMoment(sequence, null));
        await foreach (var _ in replay.ReadAsync(cancellationToken))
        {
            if (replay.Chain.Sequence >= sequence)
                break;
        }

        return replay;
    }

    private SubscriberState Apply(SubscriberState state, Entry entry)
    {
        try
        {
            return state.Apply(entry);
        }
        catch (CorruptReplicasException exception) when (!exception.IsTooNew)
        {
            // The entry depends on a missing one, so each of its mutations is tried alone.
            var (stamp, isUsable) = (new EntryStamp(entry.Sequence, entry.Time.ToUnixTimeMilliseconds()), true);
            foreach (var mutation in EntryContent.Parser.ParseFrom(entry.Content).Mutations)
            {
                var next = TryApply(state, mutation, stamp);
                (state, isUsable) = (next ?? state, isUsable && (next is not null || mutation.ItemPut is null));
            }

            Unusable += isUsable || entry.Sequence <= fork.Common ? 0 : 1;
            return state with { Sequence = entry.Sequence };
        }
    }

    private static SubscriberState? TryApply(SubscriberState state, Mutation mutation, EntryStamp stamp)
    {
        try
        {
            if (mutation.ItemPut?.Key is { } key && state.FindCollection(StoredShape.Check(key).ToId()) is null)
            {
                foreach (var id in FolderTree.Above(key.ToId()).Append(key.ToId()).Where(id => state.FindCollection(id) is null))
                    state = CollectionTransition.Create(state, new CollectionCreated { Collection = new StoredCollection { Key = id.ToKey() } }, stamp);
            }

            return EntryTransition.Apply(state, mutation, stamp);
        }
        catch (CorruptReplicasException exception) when (!exception.IsTooNew)
        {
            return null;
        }
    }
}
