using System.Runtime.CompilerServices;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Vault.Forks;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Restoring;

/// <summary>Compares the vault's newest entries with the regions before a node serves, at a cost that does not grow with the subscribers (rule F5).</summary>
/// <remarks>
/// A copy of one instant that lacks any entry of the vault lacks the newest. No entry is newer than its pack, so the search ends at the first pack that is
/// older than the newest entry so far. The backups compare all other ledgers later.
/// </remarks>
internal sealed class NewestEntries(LedgerSettings regions, IVaultStore store)
{
    /// <summary>The footers that are read in any case, because the newest entry may be no evidence, like that of an erased account.</summary>
    private const int MinimumFooters = 16;

    private const int MaximumFooters = 256;
    private const int MaximumSubscribers = 32;

    /// <summary>The factor by which each listing reaches further back than the one before.</summary>
    private const int ListingGrowth = 8;

    /// <summary>Finds the subscribers whose ledgers lack one of the newest entries. Each is evidence, even if a later one cannot be read.</summary>
    /// <param name="since">The packs up to this time are known to have been compared.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="ReplicationException">The regions cannot be read now.</exception>
    /// <exception cref="VaultUnavailableException">The vault cannot be read.</exception>
    /// <exception cref="VaultRefusedException">This version cannot read the vault.</exception>
    public async IAsyncEnumerable<LedgerId> FindLackingAsync(DateTimeOffset since, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var piece in await ReadPiecesAsync(since, cancellationToken))
        {
            var ledger = new LedgerId(piece.Subscriber);
            if (await LacksAsync(ledger, new EntryChain(piece.Last, piece.LastHash!.Value), cancellationToken))
                yield return ledger;
        }
    }

    /// <summary>Finds the marks that these ledgers fail. A fork that a backup has stored is no news, and is left out.</summary>
    /// <inheritdoc cref="FindLackingAsync" path="/exception"/>
    public async Task<IReadOnlyList<VaultMark>> FindMarksAsync(IReadOnlyList<LedgerId> ledgers, CancellationToken cancellationToken)
    {
        if (ledgers.Count == 0)
            return [];
        await using var reader = await VaultReader.OpenAsync(store, ledgers.Select(ledger => ledger.Value), cancellationToken);
        var marks = new List<VaultMark>();
        foreach (var ledger in ledgers)
        {
            if (await FindMarkAsync(reader, ledger, cancellationToken) is { } mark)
                marks.Add(mark);
        }

        return marks;
    }

    private async Task<VaultMark?> FindMarkAsync(VaultReader reader, LedgerId ledger, CancellationToken cancellationToken)
    {
        var history = await reader.ReadWholeAsync(ledger, cancellationToken);
        try
        {
            var head = await regions.ReadHeadAsync(ledger, cancellationToken);
            if (await history.IsKnownDisputeAsync(regions.NewBlobs(ledger), head, cancellationToken))
                return null;
            return await VaultMarkSearch.FindFailedAsync(regions, reader, history, cancellationToken);
        }
        catch (CorruptReplicasException)
        {
            // The damage holds this subscriber, and must not refuse every start.
            return null;
        }
    }

    // A lost head or a damaged ledger is on hold anyway (rules L3 and D1), and says nothing about the other subscribers.
    private async Task<bool> LacksAsync(LedgerId ledger, EntryChain entry, CancellationToken cancellationToken)
    {
        try
        {
            if (await regions.ReadHeadAsync(ledger, cancellationToken) is { } head)
                return await LedgerRuns.LacksAsync(regions.NewBlobs(ledger), head, entry, cancellationToken);
            return await new LedgerExistence(regions, ledger).ReadAsync(cancellationToken) != ExistenceStage.Active;
        }
        catch (CorruptReplicasException)
        {
            return false;
        }
    }

    private async Task<IEnumerable<PackPiece>> ReadPiecesAsync(DateTimeOffset since, CancellationToken cancellationToken)
    {
        var reader = new PackReader(store);
        var pieces = new List<PackPiece>();
        VaultSeals? seals = null;
        await foreach (var (index, listed) in ListNewestFirstAsync(since, cancellationToken).Take(MaximumFooters).Index())
        {
            if (index >= MinimumFooters && listed.Name.Time < pieces.FirstOrDefault()?.LastTime)
                break;
            seals ??= await VaultSeals.ReadAsync(store, cancellationToken);
            var pack = await reader.TryOpenAsync(listed, seals, cancellationToken);
            var history = pack?.Footer.Pieces.Where(piece => piece is { Kind: PieceKind.Entries or PieceKind.State or PieceKind.Accepted, LastHash: not null });
            var newestFirst = pieces.Concat(history ?? []).OrderByDescending(piece => (piece.LastTime, piece.Last));
            pieces = [.. newestFirst.DistinctBy(piece => piece.Subscriber, StringComparer.Ordinal).Take(MaximumSubscribers)];
        }

        return pieces;
    }

    // A storage lists only forwards, and the whole vault may take thousands of requests.
    private async IAsyncEnumerable<Pack> ListNewestFirstAsync(DateTimeOffset since, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var now = regions.Time.GetUtcNow();
        var end = DateTimeOffset.MaxValue;
        for (var reach = TimeSpan.FromDays(1); end > since; reach *= ListingGrowth)
        {
            var start = now - since > reach ? now - reach : since;
            var packs = await PackFiles.ListAfterAsync(store, start, cancellationToken)
                .TakeWhile(pack => pack.Name.Time <= end).TakeLast(MaximumFooters).Reverse().ToListAsync(cancellationToken);
            foreach (var pack in packs)
                yield return pack;
            end = start;
        }
    }
}
