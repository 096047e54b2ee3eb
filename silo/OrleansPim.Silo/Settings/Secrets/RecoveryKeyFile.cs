using System.Text;
using OrleansPim.Silo.Runtime;
using OrleansPim.Stores.Files;
using OrleansPim.Vault.Recovery;

namespace OrleansPim.Silo.Settings.Secrets;

/// <summary>Loads the vault's recovery keys from the settings, and from a file in the data folder that only the node's user can read.</summary>
internal static class RecoveryKeyFile
{
    /// <summary>Reads the keys. The first one is used for encryption.</summary>
    /// <returns>An empty list if no recovery key has been created.</returns>
    /// <exception cref="StartRefusedException">The file is damaged.</exception>
    public static IReadOnlyList<RecoveryKey> Read(NodeSettings settings)
    {
        var path = NodeFiles.RecoveryKeys(settings.Node);

        // A restore that is given the key replaces a damaged file.
        var mayBeDamaged = settings.Vault.RecoveryKeys.Count > 0 && settings.Node.Role is NodeRole.Keys or NodeRole.Restore;
        var keys = settings.Vault.RecoveryKeys.Concat(SecretFile.ReadLines(path)).Select(RecoveryKey.TryParse).ToList();
        return mayBeDamaged || !keys.Contains(null) ? [.. keys.OfType<RecoveryKey>().Distinct()] : throw new StartRefusedException(
            NodeExitCode.WrongSetting,
            $"{path} contains something other than recovery keys. Nothing was changed. Restore it from your saved key, with your --data and --vault:"
            + $"{Environment.NewLine}  pim vault restore --keys --recovery-key -");
    }

    /// <summary>Writes them into the data folder, in place of those that are there.</summary>
    public static void Write(NodeOptions options, IReadOnlyList<RecoveryKey> keys) =>
        AtomicFile.Replace(NodeFiles.RecoveryKeys(options), Encoding.ASCII.GetBytes(string.Concat(keys.Select(key => $"{key.Text}\n"))), isSecret: true);
}
