using OrleansPim.Contracts.Errors;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Settings.Secrets;
using OrleansPim.Vault.Recovery;

namespace OrleansPim.Silo.Vault;

/// <summary>Which recovery key locks the keys and secrets in the vault of this node.</summary>
internal sealed class VaultLock(LockedVault vault, VaultKeeper keeper, NodeSettings settings)
{
    /// <summary>Whether another key can be set here.</summary>
    public bool CanChange => settings.Node.Role == NodeRole.All && settings.Vault.RecoveryKeys.Count == 0;

    /// <summary>Refuses where the settings say which key it is.</summary>
    /// <exception cref="InvalidException">They do.</exception>
    public void Check()
    {
        if (!CanChange)
        {
            throw new InvalidException(
                InvalidReason.Limit,
                "Nothing was changed: the settings of this process determine the recovery key. "
                + "Set the new one as Pim:Vault:RecoveryKeys:0 and the previous one, if any, as Pim:Vault:RecoveryKeys:1, and restart the process.");
        }
    }

    /// <summary>Locks them with another key from now on, and all that there are at once.</summary>
    /// <returns>How the vault is now; a failure is in it, and the next run tries again.</returns>
    /// <exception cref="InvalidException">The settings say which key it is.</exception>
    public Task<VaultState> ChangeAsync(RecoveryKey key)
    {
        Check();

        // Known here before anything is locked with it, and the former one until then and after.
        RecoveryKeyFile.Write(settings.Node, [key, .. RecoveryKeyFile.Read(settings)]);
        vault.Use(RecoveryKeyFile.Read(settings));
        return keeper.RunAsync();
    }
}
