using OrleansPim.Vault.Bases;
using OrleansPim.Vault.Checkpoints;
using OrleansPim.Vault.Notes;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Pruning;

/// <summary>Deletes the caches and notes that no reader uses any more (P7). Files that the storage protects are deleted later.</summary>
internal static class CacheExpiry
{
    private const int DeleteConcurrency = 16;

    /// <summary>Deletes the runs whose packs have changed, the bases that newer ones cover, and all but the newest checkpoint and verification note.</summary>
    /// <param name="vault">The vault.</param>
    /// <param name="seals">Its seals.</param>
    /// <param name="isUsable">Whether a pack is usable.</param>
    /// <param name="hasPruned">Whether packs were deleted. The checkpoint is then deleted too, because it repeats their ids and hashes.</param>
    /// <param name="now">The current time.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task RunAsync(
        IPrunableVault vault, VaultSeals seals, Func<Pack, bool> isUsable, bool hasPruned, DateTimeOffset now, CancellationToken cancellationToken)
    {
        // Each folder is listed before the file that stays is chosen, so that no file is deleted that was written meanwhile.
        var hints = await ListAsync(vault, Checkpoint.Folder, VerificationNote.Folder, cancellationToken);
        hints.Remove((await VerificationNote.ReadAsync(vault, seals, now, cancellationToken))?.Name ?? string.Empty);
        if (!hasPruned && await Checkpoint.FindAsync(vault, seals, now, cancellationToken) is { } checkpoint
            && await checkpoint.MatchesAsync(PackFiles.ListAsync(vault, DateOnly.MinValue, cancellationToken).Where(isUsable), cancellationToken))
        {
            hints.RemoveAll(checkpoint.Volumes.Append(checkpoint.Name).Contains);
        }

        // Manifests go first, so that none names a deleted file.
        var runs = await ListAsync(vault, RunManifest.Folder, RunManifest.FileFolder, cancellationToken);
        var bases = (await BaseCatalog.ReadAsync(vault, seals, cancellationToken)).Files;
        var (keys, times, lastPacks) = (new HashSet<string>(StringComparer.Ordinal), bases.Select(file => file.Through).ToHashSet(), new List<Pack>());
        var newest = DateTimeOffset.MinValue;
        await foreach (var day in PackFiles.ListDaysAsync(vault, DateOnly.MinValue, cancellationToken))
        {
            keys.Add(PackDay.Of(day).Key);
            newest = day[^1].Name.Time;
            lastPacks.AddRange(day.Where(pack => times.Contains(pack.Name.Time)));
        }

        // A base that is newer than the newest pack is kept, because it is evidence that packs were lost.
        var used = await FindUsedAsync(vault, seals, lastPacks, cancellationToken);
        var covered = bases.Where(file => !used.Contains(file.File.Name) && file.Through <= newest).Select(file => file.File.Name);
        foreach (var names in hints.Concat(runs.Where(name => !keys.Contains(RunManifest.KeyOf(name)))).Concat(covered).Chunk(DeleteConcurrency))
            await Task.WhenAll(names.Select(name => vault.TryDeleteAsync(name, cancellationToken)));
    }

    private static async Task<List<string>> ListAsync(IVaultStore vault, string first, string second, CancellationToken cancellationToken) =>
        [.. (await vault.ListAsync(first, cancellationToken)).Concat(await vault.ListAsync(second, cancellationToken)).Select(file => file.Name)];

    // Returns the names of the newest authentic base file for each range of subscribers.
    private static async Task<HashSet<string>> FindUsedAsync(IVaultStore vault, VaultSeals seals, List<Pack> lastPacks, CancellationToken cancellationToken)
    {
        var (bases, authentic) = (await BaseCatalog.ReadAsync(vault, seals, cancellationToken), new HashSet<string>(StringComparer.Ordinal));
        bases.Check(lastPacks, DateOnly.MinValue);
        while (bases.Newest.Files.Where(file => !authentic.Contains(file.Name)).ToList() is { Count: > 0 } chosen)
        {
            foreach (var files in chosen.Chunk(DeleteConcurrency))
            {
                foreach (var (file, isAuthentic) in files.Zip(await Task.WhenAll(files.Select(file => bases.IsAuthenticAsync(file, cancellationToken)))))
                {
                    if (isAuthentic)
                        authentic.Add(file.Name);
                    else
                        bases.Reject(file);
                }
            }
        }

        return authentic;
    }
}
