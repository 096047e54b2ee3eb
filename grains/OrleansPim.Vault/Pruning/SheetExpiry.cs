using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Pruning;

/// <summary>Deletes key sheets and secrets in whose place newer ones have been for long enough: with them go the keys of accounts that have ended.</summary>
internal sealed class SheetExpiry(IPrunableVault vault, VaultSeals seals, IReadOnlySet<string> endedKeys)
{
    /// <summary>How long a sheet stays after a newer one had all that is still wanted of it.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromDays(35);

    /// <summary>Deletes.</summary>
    /// <returns>How many are gone, or would be. Those that the storage still protects go later.</returns>
    /// <exception cref="VaultUnavailableException">The storage failed; begin it again.</exception>
    public async Task<int> RunAsync(DateTimeOffset now, bool isDryRun, CancellationToken cancellationToken)
    {
        // Only the ids are kept, since each renewed sheet has the keys of all subscribers.
        var (sheets, replaced) = (new Dictionary<string, ulong[]>(StringComparer.Ordinal), new HashSet<string>(StringComparer.Ordinal));
        foreach (var file in await vault.ListAsync(KeySheet.Folder, cancellationToken))
        {
            if (await KeySheet.TryReadAsync(vault, file, seals, cancellationToken) is not ({ } sheet, IsSealed: true))
                continue;
            sheets.Add(file.Name, [.. IdsOf(sheet).Where(id => !endedKeys.Contains(id)).Select(id => Convert.ToUInt64(id, fromBase: 16))]);
            replaced.UnionWith(sheet.WrittenAt + Patience <= now ? sheet.Includes ?? [] : []);
        }

        var kept = sheets.Where(sheet => !replaced.Contains(sheet.Key)).SelectMany(sheet => sheet.Value).ToHashSet();
        var gone = 0;

        // Whatever a newer sheet says of itself: a key that is on no other one stays, unless its account has ended.
        foreach (var (name, _) in sheets.Where(sheet => replaced.Contains(sheet.Key) && sheet.Value.All(kept.Contains)))
        {
            if (isDryRun || await vault.TryDeleteAsync(name, cancellationToken))
                gone++;
        }

        return gone + await ForgetSecretsAsync(now, isDryRun, cancellationToken);
    }

    // The newest secrets count, and those before them may lie there unlocked.
    private async Task<int> ForgetSecretsAsync(DateTimeOffset now, bool isDryRun, CancellationToken cancellationToken)
    {
        var files = await ServiceSecrets.ListAsync(vault, seals, cancellationToken);
        var replaced = files.Select((file, index) => (file.Secrets, index)).LastOrDefault(file => file.Secrets.WrittenAt <= now - Patience).index;
        var gone = 0;
        foreach (var (name, _) in files.Take(replaced))
            gone += isDryRun || await vault.TryDeleteAsync(name, cancellationToken) ? 1 : 0;
        return gone;
    }

    private static IEnumerable<string> IdsOf(KeySheet sheet) => sheet.Keys.Values.SelectMany(secrets => secrets).Select(secret => new SubscriberKey(secret).Id);
}
