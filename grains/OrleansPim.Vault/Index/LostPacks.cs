using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Index;

/// <summary>Detects a vault that has lost all its packs: it has none, but still has subscribers' keys or pack lists.</summary>
internal static class LostPacks
{
    private const int MaximumNamed = 20;

    /// <summary>Checks the vault for this loss.</summary>
    /// <returns>A message with the loss and its remedy; <see langword="null"/> if there is a pack, or the vault never had a subscriber.</returns>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<string?> FindAsync(IVaultStore vault, CancellationToken cancellationToken)
    {
        if (await PackFiles.AnyAsync(vault, cancellationToken))
            return null;
        IReadOnlyList<string> known = [];
        try
        {
            if ((await vault.ListAsync(KeySheet.Folder, cancellationToken)).Count + (await vault.ListAsync(PackLists.Folder, cancellationToken)).Count == 0)
                return null;
            known = await new KeyRing(vault).ListAsync(cancellationToken);
        }
        catch (VaultRefusedException)
        {
            // Without the recovery key the subscribers' ids are unreadable, but the files still show that subscribers existed.
        }

        return $"The vault {vault.Place} has lost all of its packs, and with them the backups of {Describe(known)}. "
            + $"Restore its folder {PackName.Folder} from where it was moved, or from a copy of the vault.";
    }

    private static string Describe(IReadOnlyList<string> known) =>
        known.Count == 0 ? "its subscribers"
        : $"{string.Join(", ", known.Take(MaximumNamed))}{(known.Count > MaximumNamed ? $" and {known.Count - MaximumNamed} more" : string.Empty)}";
}
