using System.Globalization;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Packs;

namespace OrleansPim.Vault.Forks;

/// <summary>One branch of a subscriber's history that was backed up as a fork, and has changes that the valid history lacks.</summary>
/// <param name="Pieces">Its pieces, oldest first. Each continues the one before.</param>
/// <param name="Common">The sequence of the newest entry that it shares with the valid history. If none is known, of the entry before its first piece.</param>
/// <param name="Changes">Its changes after that entry, without those that a newer fork has too.</param>
internal sealed record VaultFork(IReadOnlyList<StoredPiece> Pieces, long Common, ForkSide Changes)
{
    /// <summary>Whether it may have diverged before its first piece, because the regions no longer had their older entries when it was backed up.</summary>
    public bool LacksBeginning { get; init; }

    /// <summary>Its newest entry.</summary>
    public EntryChain Tip => new(Pieces[^1].Piece.Last, Pieces[^1].Piece.LastHash ?? default);

    /// <summary>Names the changes of some forks and the command that recovers them, as the end of a sentence.</summary>
    /// <returns><see langword="null"/> if there is no fork.</returns>
    public static string? Describe(LedgerId subscriber, IReadOnlyList<VaultFork> forks)
    {
        if (forks.Count == 0)
            return null;
        var changes = ForkSide.Sum([.. forks.Reverse().Select(fork => fork.Changes)]);
        var where = forks.Count == 1 ? "a fork that was" : string.Create(CultureInfo.InvariantCulture, $"{forks.Count} forks that were");
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{changes.Entries:N0} {(changes.Entries == 1 ? "change" : "changes")} from {changes.First:u} to {changes.Last:u} in {where} not accepted. "
            + $"Recover the items with 'pim vault restore {subscriber.Value} --from-fork'");
    }

    /// <summary>The forks whose newest entry the subscriber's ledger in the regions does not have, or cannot show.</summary>
    /// <exception cref="ReplicationException">The regions cannot be read now.</exception>
    public static async Task<IReadOnlyList<VaultFork>> ExceptLiveAsync(
        LedgerSettings regions, LedgerId subscriber, IReadOnlyList<VaultFork> forks, CancellationToken cancellationToken)
    {
        var others = new List<VaultFork>();
        foreach (var fork in forks)
        {
            try
            {
                if (await regions.ReadHeadAsync(subscriber, cancellationToken) is { } head
                    && await regions.NewBlobs(subscriber).ContainsAsync(head, fork.Tip, cancellationToken))
                {
                    continue;
                }
            }
            catch (ReplicationException exception) when (exception is CorruptReplicasException { IsTooNew: false } || exception.IsAbsence())
            {
                // That part of the ledger is truncated, pending or damaged.
            }

            others.Add(fork);
        }

        return others;
    }
}
