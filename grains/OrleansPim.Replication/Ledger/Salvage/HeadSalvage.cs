using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Replication.Ledger.Salvage;

/// <summary>Finds the newest verifiable state of a ledger whose head is lost in every region.</summary>
/// <remarks>
/// Snapshots and segments contain only committed entries, state their sequences, and are chained by hash. So a listing suffices to find the newest intact
/// snapshot and the entries after it. Entries that were only in the head's tail are lost; in a small ledger, that is all of them.
/// </remarks>
internal static class HeadSalvage
{
    /// <summary>How many of the longest histories an operator can choose from.</summary>
    private const int MaximumChoices = 5;

    /// <summary>Finds the newest state that is left.</summary>
    /// <param name="settings">What all ledgers share.</param>
    /// <param name="id">Which ledger.</param>
    /// <param name="name">The history that an operator chose; <see langword="null"/> for the longest that is identical in a quorum of regions.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The state and its last entry; <see langword="null"/> if nothing is left.</returns>
    /// <exception cref="CorruptReplicasException">There is no such history: an operator has to choose another.</exception>
    /// <exception cref="QuorumUnavailableException">A region cannot be listed now, or has no vote: the head may be there.</exception>
    public static async Task<(EntryChain Chain, TState State)?> FindAsync<TState>(
        LedgerSettings settings, LedgerId id, string? name, CancellationToken cancellationToken)
        where TState : class, ILedgerState<TState>
    {
        var blobs = NewBlobs(settings, id);
        var left = await LeftBlobs.ReadAsync(settings, blobs, cancellationToken);
        while (left.FindHistories() is { Count: > 0 } histories)
        {
            var chosen = histories.FirstOrDefault(history => name is null ? history.IsShared : history.Name == name) ?? throw new CorruptReplicasException(
                name is null ? "No history of this ledger is identical in a quorum of regions." : $"This ledger has no history named {name}.");
            if (await TryAddUpAsync<TState>(blobs, left, chosen, cancellationToken) is { } state)
                return (chosen.End, state);
        }

        return null;
    }

    /// <summary>Lists the longest histories, and the longest of those that are identical in a quorum, for an operator to choose from.</summary>
    /// <inheritdoc cref="FindAsync"/>
    public static async Task<IReadOnlyList<(LeftHistory History, TState State)>> ListAsync<TState>(
        LedgerSettings settings, LedgerId id, CancellationToken cancellationToken)
        where TState : class, ILedgerState<TState>
    {
        var blobs = NewBlobs(settings, id);
        var left = await LeftBlobs.ReadAsync(settings, blobs, cancellationToken);
        while (true)
        {
            var histories = left.FindHistories();
            var choices = new List<(LeftHistory, TState)>();
            foreach (var history in histories.Take(MaximumChoices).Union(histories.Where(history => history.IsShared).Take(MaximumChoices)))
            {
                if (await TryAddUpAsync<TState>(blobs, left, history, cancellationToken) is not { } state)
                    break;
                choices.Add((history, state));
            }

            if (choices.Count >= Math.Min(histories.Count, MaximumChoices))
                return choices;
        }
    }

    /// <summary>Finds how far the remaining histories reach in a quorum of regions, such as those that a forced recovery has merged.</summary>
    /// <returns>The highest sequence; 0 if nothing is left.</returns>
    /// <exception cref="QuorumUnavailableException">Too few regions can be listed.</exception>
    public static async Task<long> FindEndAsync(LedgerSettings settings, LedgerId id, CancellationToken cancellationToken)
    {
        var listing = await LedgerListing.ReadQuorumAsync(settings, id, cancellationToken);
        var left = await LeftBlobs.ReadAsync(settings, NewBlobs(settings, id), listing, cancellationToken);
        return left.FindHistories() is [var longest, ..] ? longest.End.Sequence : 0;
    }

    /// <summary>Creates a head at the end of the remaining history. Its own history is one entry that changes nothing.</summary>
    public static async Task<LedgerHead> WriteAsync(LedgerSettings settings, LedgerBlobs blobs, EntryChain chain, CancellationToken cancellationToken)
    {
        var draft = new EntryDraft(settings.Time.GetUtcNow(), string.Empty, settings.Ids.NextId(), default);
        var entry = Entry.Create(draft, chain.Sequence, chain.Hash, settings.WriterRelease);
        return LedgerHead.After(blobs.Keys.Id, index: null, [await blobs.WriteSegmentAsync([], [entry.Bytes], entry.Chain, cancellationToken)]);
    }

    // Read repair is off: it would copy a blob that only one region has, and the next search would then find that blob on a quorum.
    private static LedgerBlobs NewBlobs(LedgerSettings settings, LedgerId id) =>
        new(id, new ImmutableBlobs(settings.Regions, settings.Options, settings.Time, settings.Logger) { FillsHoles = false });

    private static async Task<TState?> TryAddUpAsync<TState>(LedgerBlobs blobs, LeftBlobs left, LeftHistory history, CancellationToken cancellationToken)
        where TState : class, ILedgerState<TState>
    {
        var (sequence, state) = (0L, TState.Empty);
        if (history.Start is { } snapshot)
        {
            try
            {
                (sequence, state) = (snapshot.Sequence, await SnapshotReader.ReadAsync<TState>(blobs, snapshot, cancellationToken));
            }
            catch (CorruptReplicasException exception) when (!exception.IsTooNew)
            {
                // A chunk of this snapshot is lost too, so try an older snapshot.
                left.Remove(snapshot);
                return null;
            }
        }

        foreach (var segment in history.Segments)
        {
            foreach (var entry in (await LeftBlobs.ReadEntriesAsync(blobs, segment, cancellationToken)).Where(entry => entry.Sequence > sequence))
                (sequence, state) = (entry.Sequence, state.Apply(entry));
        }

        return sequence == history.End.Sequence ? state : throw new CorruptReplicasException("Part of the remaining history was lost while it was being read.");
    }
}
