using OrleansPim.Vault.Index;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Intake;

/// <summary>What a listing of the whole vault shows. It only reads, so it can run beside the backups.</summary>
/// <param name="Seals">The seals with which it began.</param>
/// <param name="UnsealedPacks">The names of the intact packs without a valid MAC.</param>
/// <param name="LacksPacks">Whether a pack of the index is gone. A round of verification may take a month to notice that.</param>
internal sealed record DailyListing(VaultSeals Seals, IReadOnlyList<string> UnsealedPacks, bool LacksPacks)
{
    /// <summary>Lists the vault, and compares it with the packs that the index has now.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<DailyListing> ReadAsync(IVaultStore store, VaultIndex index, ScratchSpace scratch, CancellationToken cancellationToken)
    {
        var known = index.Packs.Count;
        using var listed = await VaultIndex.ReadAsync(store, index.Damaged, IndexScope.Names with { Scratch = scratch }, cancellationToken);
        var hasAll = await index.Packs.IsWithinAsync(known, listed.Packs.ToAsyncEnumerable(), cancellationToken);
        return new DailyListing(listed.Seals, listed.Unsealed, LacksPacks: !hasAll);
    }
}
