using System.Text;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Vault;

/// <summary>Collects the service's secrets for the backup: from a single node's data folder, or from the vault process's settings.</summary>
internal static class KeptSecrets
{
    /// <summary>Reads the secrets.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="isLocked">Whether a recovery key encrypts the secrets. A cluster's secrets are never backed up in plaintext.</param>
    /// <returns>The content of each file, by its name in the data folder.</returns>
    public static IReadOnlyDictionary<string, byte[]> Read(NodeSettings settings, bool isLocked)
    {
        var node = settings.Node;
        if (node.Role != NodeRole.Vault)
        {
            var files = new[] { NodeFiles.RecordKey(node), NodeFiles.FormerKeys(node), NodeFiles.SyncTokenKey(node), NodeFiles.AdministrationToken(node) }
                .Where(File.Exists).ToDictionary(path => Path.GetFileName(path), File.ReadAllBytes);

            // After a rotation in the settings, the file has the retired key, under which a full restore would encrypt everything.
            var name = Path.GetFileName(NodeFiles.RecordKey(node));
            if (settings.Replication.RecordKeys is [var first, ..] && (isLocked || files.ContainsKey(name)))
                files[name] = Encoding.UTF8.GetBytes($"{first}\n");
            return files;
        }

        return new[] { (Path: NodeFiles.RecordKey(node), Text: settings.Replication.RecordKeys.FirstOrDefault()), (Path: NodeFiles.SyncTokenKey(node), Text: settings.Gateway.SyncTokenKey) }
            .Where(secret => isLocked && !string.IsNullOrEmpty(secret.Text))
            .ToDictionary(secret => Path.GetFileName(secret.Path), secret => Encoding.ASCII.GetBytes($"{secret.Text}\n"));
    }
}
