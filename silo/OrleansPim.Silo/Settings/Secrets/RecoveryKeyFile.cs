using System.Text;
using OrleansPim.Silo.Runtime;
using OrleansPim.Stores.Files;
using OrleansPim.Vault.Recovery;

namespace OrleansPim.Silo.Settings.Secrets;

/// <summary>The recovery keys of a vault, as its keeper needs them at hand: in the settings, or in a file of the data folder that only the node's user can read.</summary>
internal static class RecoveryKeyFile
{
    /// <summary>Reads them; the first one locks.</summary>
    /// <returns>None while nobody has asked for one.</returns>
    /// <exception cref="StartRefusedException">The file is damaged.</exception>
    public static IReadOnlyList<RecoveryKey> Read(NodeSettings settings)
    {
        var path = NodeFiles.RecoveryKeys(settings.Node);
        var lines = settings.Vault.RecoveryKeys.Concat(File.Exists(path) ? File.ReadAllLines(path) : []);
        return [.. lines.Where(line => line.Length > 0).Select(line => RecoveryKey.TryParse(line) ?? throw new StartRefusedException(
            NodeExitCode.WrongSetting, $"{path} contains something other than recovery keys. Write your saved key into it, or move the file away: "
                + "'pim vault key' creates a new one.")).Distinct()];
    }

    /// <summary>Writes them into the data folder, in place of those that are there.</summary>
    public static void Write(NodeOptions options, IReadOnlyList<RecoveryKey> keys) =>
        AtomicFile.Replace(NodeFiles.RecoveryKeys(options), Encoding.ASCII.GetBytes(string.Concat(keys.Select(key => $"{key.Text}\n"))), isSecret: true);
}
