using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Pruning;

/// <summary>The key files and secrets that newer files have superseded for long enough (P6). The keys of erased accounts go with them.</summary>
/// <param name="KeyFiles">The key files to delete.</param>
/// <param name="SecretFiles">The copies of the service's secrets to delete.</param>
/// <param name="EndedKeys">For each readable key file, the ids of its keys that belong to permanently deleted (ended) accounts.</param>
internal sealed record SheetExpiry(IReadOnlyList<string> KeyFiles, IReadOnlyList<string> SecretFiles, IReadOnlyDictionary<string, string[]> EndedKeys)
{
    /// <summary>How long a file stays after a newer one superseded it.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromDays(35);

    /// <summary>The ids of the former recovery keys that lock key files which this pruning cannot open. Any ended key may be in those.</summary>
    public IReadOnlyList<string> MissingRecoveryKeys { get; private init; } = [];

    /// <summary>Takes the former recovery keys from the key history, so that the files which they lock are checked and deleted like all others.</summary>
    /// <exception cref="VaultRefusedException">The newest recovery key is missing.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task OpenFormerFilesAsync(IVaultStore vault, VaultSeals seals, CancellationToken cancellationToken)
    {
        if (vault is not LockedVault { Key: not null } locked)
            return;
        var history = (await KeyHistoryFiles.ReadAsync(vault, seals, cancellationToken)).History;
        locked.AddFormer(history.All(KeyKinds.Recovery).Select(RecoveryKey.TryParse).OfType<RecoveryKey>());
    }

    /// <summary>Chooses the files.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<SheetExpiry> PlanAsync(
        IVaultStore vault, VaultSeals seals, IReadOnlySet<string> endedKeys, DateTimeOffset now, CancellationToken cancellationToken)
    {
        // Only the ids are kept, since each renewed file has the keys of all subscribers.
        var (needed, ended) = (new Dictionary<string, ulong[]>(StringComparer.Ordinal), new Dictionary<string, string[]>(StringComparer.Ordinal));
        var (superseded, outdated) = (new HashSet<string>(StringComparer.Ordinal), new Dictionary<string, DateTimeOffset>(StringComparer.Ordinal));
        var renewedAt = DateTimeOffset.MinValue;
        foreach (var file in await vault.ListAsync(KeySheet.Folder, cancellationToken))
        {
            if (await KeySheet.TryReadAsync(vault, file, seals, cancellationToken) is not ({ } sheet, var isSealed))
                continue;
            var ids = sheet.Keys.Values.SelectMany(secrets => secrets).Select(secret => new SubscriberKey(secret).Id).ToLookup(endedKeys.Contains);
            ended.Add(file.Name, [.. ids[true]]);
            if (!isSealed)
                continue;
            needed.Add(file.Name, [.. ids[false].Select(id => Convert.ToUInt64(id, fromBase: 16))]);
            superseded.UnionWith(sheet.WrittenAt + Patience <= now ? sheet.Includes ?? [] : []);
            if (LockedVault.IsFileOutdated(vault, file.Name))
                outdated.Add(file.Name, sheet.WrittenAt);
            else if (sheet.Includes is not null && sheet.WrittenAt + Patience <= now && sheet.WrittenAt > renewedAt)
                renewedAt = sheet.WrittenAt;
        }

        // Files under a former recovery key are superseded by date: a process without that key cannot name them, and a file that did may be pruned already.
        superseded.UnionWith(outdated.Where(file => file.Value <= renewedAt).Select(file => file.Key));

        // The claim of a newer file is not enough: each key must be in an intact file that stays.
        var kept = needed.Where(file => !superseded.Contains(file.Key)).SelectMany(file => file.Value).ToHashSet();
        var keyFiles = needed.Where(file => superseded.Contains(file.Key) && file.Value.All(kept.Contains)).Select(file => file.Key);
        var closed = vault is LockedVault locked ? await locked.FindOthersAsync(KeySheet.Folder, cancellationToken) : [];
        return new SheetExpiry([.. keyFiles], await FindSecretsAsync(vault, seals, now, cancellationToken), ended)
        {
            MissingRecoveryKeys = [.. closed.Where(file => seals.Lists(file.Name)).Select(file => file.KeyId).Distinct(StringComparer.Ordinal)],
        };
    }

    /// <summary>The ended keys that still exist once some files are gone.</summary>
    public IReadOnlySet<string> EndedKeysWithout(IReadOnlyCollection<string> gone) =>
        EndedKeys.Where(file => !gone.Contains(file.Key)).SelectMany(file => file.Value).ToHashSet(StringComparer.Ordinal);

    // Only the newest secrets are used, and earlier ones may not be locked by the recovery key.
    private static async Task<IReadOnlyList<string>> FindSecretsAsync(
        IVaultStore vault, VaultSeals seals, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var files = await ServiceSecrets.ListAsync(vault, seals, cancellationToken);
        var replaced = files.Select((file, index) => (file.Secrets, index)).LastOrDefault(file => file.Secrets.WrittenAt <= now - Patience).index;
        var history = await KeyHistoryFiles.ReadAsync(vault, seals, cancellationToken);
        return [.. files.Take(replaced).Select(file => file.Name), .. history.FindSuperseded(now - Patience)];
    }
}
