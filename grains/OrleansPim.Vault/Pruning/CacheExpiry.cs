using OrleansPim.Vault.Bases;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Pruning;

/// <summary>Deletes the runs whose packs have changed, and the bases that newer ones cover. Files that the storage protects are deleted later.</summary>
internal static class CacheExpiry
{
    private const int DeleteConcurrency = 16;

    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task RunAsync(IPrunableVault vault, VaultSeals seals, CancellationToken cancellationToken)
    {
        // Before the packs, so that no run is newer than their listing. Manifests go first, so that none names a deleted file.
        List<VaultFile> runs = [.. await vault.ListAsync(RunManifest.Folder, cancellationToken), .. await vault.ListAsync(RunManifest.FileFolder, cancellationToken)];
        var listing = await PackListing.ReadAsync(vault, cancellationToken);
        var keys = listing.Days.Select(day => day.Key).ToHashSet(StringComparer.Ordinal);
        var stale = runs.Select(file => file.Name).Where(name => !keys.Contains(RunManifest.KeyOf(name)));
        foreach (var names in stale.Concat(await FindCoveredAsync(vault, seals, listing, cancellationToken)).Chunk(DeleteConcurrency))
            await Task.WhenAll(names.Select(name => vault.TryDeleteAsync(name, cancellationToken)));
    }

    private static async Task<IEnumerable<string>> FindCoveredAsync(IVaultStore vault, VaultSeals seals, PackListing listing, CancellationToken cancellationToken)
    {
        var (bases, authentic) = (await BaseCatalog.ReadAsync(vault, seals, listing, cancellationToken), new HashSet<string>(StringComparer.Ordinal));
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

        // A base that is newer than the listing may be in use, or show that packs were lost.
        var newest = listing.Days is [.., var last] ? last.Packs[^1].Name.Time : DateTimeOffset.MinValue;
        return bases.Files.Where(file => !authentic.Contains(file.File.Name) && file.Through <= newest).Select(file => file.File.Name);
    }
}
