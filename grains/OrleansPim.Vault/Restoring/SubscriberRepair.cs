using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Packs;

namespace OrleansPim.Vault.Restoring;

/// <summary>Copies from a vault what one subscriber's ledger names and the regions lack, while the subscriber is served.</summary>
/// <remarks>
/// The ledger decides what is needed. A chunk is named by its hash, and a history must lead to the hash that the ledger names, so any vault is a safe
/// source. The repair adds no entry and gives nothing up: repeating it is harmless, and what it cannot find stays missing. Thread-safe.
/// </remarks>
/// <param name="settings">The regions.</param>
/// <param name="packs">Reads the vault.</param>
internal sealed class SubscriberRepair(LedgerSettings settings, PackReader packs)
{
    /// <inheritdoc cref="MissingDataSearch.ReadsContent"/>
    public bool ReadsContent { get; init; }

    /// <summary>See <see cref="MissingDataSearch.HistoryLimit"/>. It only limits what is reported, so that a wrong value leaves nothing uncopied.</summary>
    public long? HistoryLimit { get; init; }

    /// <summary>Repairs one subscriber.</summary>
    /// <param name="history">What the vault has, which may be nothing. For the past it must be read without a base.</param>
    /// <param name="includesPast">Whether the history and the content of earlier states are repaired too.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <returns><see langword="null"/> if the regions have no such ledger.</returns>
    /// <exception cref="ReplicationException">The regions failed; run it again.</exception>
    /// <exception cref="Storage.VaultUnavailableException">The vault cannot be read.</exception>
    public async Task<RepairResult?> RunAsync(VaultHistory history, bool includesPast, CancellationToken cancellationToken)
    {
        var (id, search) = (history.Subscriber, new MissingDataSearch(settings) { ReadsContent = ReadsContent });
        var hasAddedHistory = includesPast && await TryAddHistoryAsync(history, cancellationToken);
        if (await search.FindAsync(id, includesPast, cancellationToken) is not { } missing)
            return null;

        // The vault also erases a deleted account whose retention is over, so its pending history would never arrive, and is dropped.
        if (missing is { HistoryThrough: not null, State: { } state }
            && LostHistory.IsErasable(state, settings.Time.GetUtcNow() - SubscriberGarbage.DefaultRetention))
        {
            await LostHistory.DropPendingAsync(settings, id, cancellationToken);
            missing = missing with { HistoryThrough = null };
        }

        var (copied, damaged) = (0, new List<DamagedPackException>());
        foreach (var chunks in new[] { missing.Current, missing.Past })
        {
            var copies = chunks.Where(history.Content.ContainsKey).Select(hash => history.Content[hash]).ToList();
            damaged.AddRange(await ContentCopy.RunAsync(settings, packs, history, copies, cancellationToken));
            copied += copies.Count;
        }

        // If anything is left, the search is repeated: garbage collection may have removed what the first search took for missing.
        copied -= damaged.Count;
        var rest = copied == missing.Current.Count + missing.Past.Count && missing.Damage is null
            ? missing with { Current = [], Past = [] }
            : await new MissingDataSearch(settings) { ReadsContent = ReadsContent, HistoryLimit = HistoryLimit }.FindAsync(id, includesPast, cancellationToken)
                ?? missing;
        return new RepairResult(rest, copied, hasAddedHistory, damaged.FirstOrDefault()?.Message);
    }

    private async Task<bool> TryAddHistoryAsync(VaultHistory history, CancellationToken cancellationToken)
    {
        try
        {
            return await new HistoryWriteBack(settings, packs).RunAsync(history, cancellationToken);
        }
        catch (ReplicationException exception) when (exception.IsAbsence())
        {
            // The search that follows reports the damaged ledger.
            return false;
        }
    }
}

/// <summary>What the repair of one subscriber did.</summary>
/// <param name="Missing">What is still missing.</param>
/// <param name="Chunks">The number of content chunks that were copied.</param>
/// <param name="HasAddedHistory">Whether a pending history was written.</param>
/// <param name="Cause">Why the vault's copy of a chunk could not be used; <see langword="null"/> if every copy could.</param>
internal sealed record RepairResult(MissingData Missing, int Chunks, bool HasAddedHistory, string? Cause)
{
    /// <summary>A sentence about what is still missing; <see langword="null"/> if nothing is.</summary>
    public string? Describe(LedgerId id) => Missing.IsAny ? $"{id.Value} is missing {Missing.Describe()}.{(Cause is null ? null : $" {Cause}")}" : null;
}
