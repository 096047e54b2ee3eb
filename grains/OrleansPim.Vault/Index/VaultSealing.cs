using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Index;

/// <summary>Opens a vault's seals for writing. New seals list the files that were trusted before, which takes the index of all packs.</summary>
internal static class VaultSealing
{
    /// <inheritdoc cref="KeyRing.SealAsync"/>
    public static Task SealAsync(this KeyRing keys, DateTimeOffset now, CancellationToken cancellationToken) =>
        keys.SealAsync(now, ListTrusted(), cancellationToken);

    /// <inheritdoc cref="TrustedFiles"/>
    public static TrustedFiles ListTrusted(int volumeSize = InventoryVolumes.Size) =>
        (store, writeVolumeAsync, cancellationToken) => ListTrustedAsync(store, volumeSize, writeVolumeAsync, cancellationToken);

    private static async Task<IReadOnlyDictionary<string, string>> ListTrustedAsync(
        IVaultStore store, int volumeSize, Func<IReadOnlyDictionary<string, string>, Task> writeVolumeAsync, CancellationToken cancellationToken)
    {
        var (files, seals) = (new SortedDictionary<string, string>(StringComparer.Ordinal), await VaultSeals.ReadAsync(store, cancellationToken));
        using var scratch = ScratchSpace.In();
        var scope = new IndexScope { Scratch = scratch, OnPack = pack => files[pack.Name.Path] = pack.Footer.Check, OnDay = EndDayAsync };
        using var index = await VaultIndex.ReadAsync(store, [], scope, cancellationToken);

        // A damaged or unreadable pack may still be restored from a copy. If the vault process has named it, no other file can take its name.
        foreach (var path in index.Damaged.Select(damage => damage.Pack).Where(index.IsPredecessor).Select(pack => $"{PackName.Folder}/{pack}"))
            files.TryAdd(path, await seals.FindAsync(path, cancellationToken) ?? string.Empty);
        await VaultInventory.AddOthersAsync(store, store, index.Seals, [], files, cancellationToken);
        return files;

        async Task EndDayAsync(IReadOnlyList<Pack> day)
        {
            // So may a pack that was trusted before, which is every pack until there are seals.
            foreach (var path in day.Select(pack => pack.Name.Path).Where(path => !files.ContainsKey(path)).ToList())
            {
                if ((seals.AreThere ? await seals.FindAsync(path, cancellationToken) : string.Empty) is { } check)
                    files[path] = check;
            }

            while (files.Count >= volumeSize)
            {
                var volume = files.Take(volumeSize).ToDictionary(StringComparer.Ordinal);
                await writeVolumeAsync(volume);
                foreach (var path in volume.Keys)
                    files.Remove(path);
            }
        }
    }
}
