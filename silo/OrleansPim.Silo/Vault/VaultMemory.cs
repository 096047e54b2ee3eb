using System.Text;
using OrleansPim.Replication.Seals;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Settings.Secrets;
using OrleansPim.Stores.Files;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Vault;

/// <summary>Restores the integrity key of a node that is about to start.</summary>
internal sealed class VaultMemory(NodeSettings settings, TimeProvider time)
{
    /// <summary>Brings the record key back that has sealed the regions, where its file is gone.</summary>
    /// <param name="key">Which key: another one is of no use.</param>
    /// <param name="file">Where it belongs.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>What was done, and what to do next.</returns>
    public async Task<string> BringBackAsync(RecordKeyId key, RecordKeyFile file, CancellationToken cancellationToken)
    {
        var missing = $"{file.Path} is missing. It contained integrity key (record key) {key}, which authenticates the regions' data. No new key was created.";
        var vault = VaultPlace.Open(settings, time);
        using var connection = vault;
        try
        {
            if (await ServiceSecrets.ReadAsync(vault, cancellationToken) is { } secrets
                && secrets.Files.TryGetValue(Path.GetFileName(file.Path), out var content) && IsKey(content, key))
            {
                AtomicFile.CreateSecretIfAbsent(file.Path, content);
                return $"{missing} The key was restored from the vault {vault.Place}. Start again with the same command.";
            }
        }
        catch (Exception exception) when (exception is VaultUnavailableException or VaultRefusedException)
        {
            missing = $"{missing} The vault may have the key, but cannot be read: {exception.Message}";
        }

        return $"{missing} Put a copy of the key there, readable by its owner only, and start "
            + $"again:{Lines($"install -m 600 COPY {RestoreAllCommandLine.Quote(file.Path)}")}"
            + $"Only if no copy exists: set Pim:Replication:LostRecordKeys:0 to {key} (docs/disaster-recovery.md, \"Lost integrity key\").";
    }

    private static bool IsKey(byte[] content, RecordKeyId key)
    {
        var text = Encoding.ASCII.GetString(content).Trim();
        return text.Length >= RecordKey.MinimumLength && new RecordKey(text).Id == key;
    }

    private static string Lines(string command) => $"{Environment.NewLine}  {command}{Environment.NewLine}";
}
