using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Intake;

/// <summary>What a listing of the whole vault shows. It only reads, so it can run beside the backups.</summary>
/// <param name="Seals">The seals with which it began.</param>
/// <param name="UnsealedPacks">The names of the intact packs without a valid MAC.</param>
/// <param name="Proven">Those of them that the regions prove to be genuine, as inventory entries.</param>
/// <param name="LacksPacks">Whether a pack of the index is gone. A round of verification may take a month to notice that.</param>
internal sealed record DailyListing(VaultSeals Seals, IReadOnlyList<string> UnsealedPacks, IReadOnlyDictionary<string, string> Proven, bool LacksPacks)
{
    /// <summary>Lists the vault, and compares it with the packs that the index has now.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<DailyListing> ReadAsync(
        LedgerSettings regions, IVaultStore store, KeyRing keys, VaultIndex index, ScratchSpace scratch, CancellationToken cancellationToken)
    {
        var known = index.Packs.Count;
        using var listed = await VaultIndex.ReadAsync(store, index.Damaged, IndexScope.Names with { Scratch = scratch }, cancellationToken);
        var proven = await new PackAdoption(regions, store, index.Identity.Deployment, keys).FindAsync(listed.Unsealed, cancellationToken);
        var hasAll = await index.Packs.IsWithinAsync(known, listed.Packs.ToAsyncEnumerable(), cancellationToken);
        return new DailyListing(listed.Seals, listed.Unsealed, proven, LacksPacks: !hasAll);
    }
}
