using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Pruning;

/// <summary>Checks the recovery key of a pruning.</summary>
/// <remarks>Every writer locks the vault with its first key. After a pruning with a wrong one, no backup or restore would work without that key.</remarks>
internal static class PruningKey
{
    /// <summary>Requires that the first key, if there is one, already locks the vault.</summary>
    /// <param name="vault">The vault, whose key files were listed before.</param>
    /// <param name="seals">Its seals. A vault of an older version has none, so its key files decide.</param>
    /// <exception cref="VaultRefusedException">The first key is another one.</exception>
    public static void Check(IVaultStore vault, VaultSeals seals)
    {
        if (vault is not LockedVault { Key: { } given })
            return;
        var isWrong = seals.AreThere ? seals.AreOutdated(vault) : LockedVault.IsOutdated(vault, KeySheet.Folder);
        if (!isWrong)
            return;
        var remedy = seals switch
        {
            { RecoveryKeyId: { } newest } => $"Its newest key is {newest}: give that one first.",
            { AreThere: true } => "The vault has no recovery key: give none.",
            _ => "Give its newest key first, or none if it has none.",
        };
        throw new VaultRefusedException(
            $"The recovery key {given.Id} is not the current key of the vault {vault.Place}. Nothing was changed. {remedy} "
            + "If you are changing the key, prune after the first backup with the new one.");
    }
}
