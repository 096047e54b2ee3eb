using OrleansPim.Replication.Blobs;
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

    /// <summary>Lists the trusted files. The names of the packs are in memory unless a scratch space is given.</summary>
    public static TrustedFiles ListTrusted(ScratchSpace? scratch = null, int volumeSize = InventoryVolumes.Size) =>
        (store, writeAsync, cancellationToken) => ListTrustedAsync(store, scratch ?? ScratchSpace.None(), volumeSize, writeAsync, cancellationToken);

    private static async Task<IReadOnlyDictionary<string, string>> ListTrustedAsync(
        IVaultStore store, ScratchSpace scratch, int volumeSize, Func<IReadOnlyDictionary<string, string>, Task> writeVolumeAsync,
        CancellationToken cancellationToken)
    {
        var (usable, seals) = (new Dictionary<PackName, string>(), await VaultSeals.ReadAsync(store, cancellationToken));
        using var packs = new ScratchList<TrustedPack>(scratch);
        var scope = new IndexScope { Scratch = scratch, OnPack = pack => usable[pack.Name] = pack.Footer.Check, OnDay = EndDayAsync };
        using var index = await VaultIndex.ReadAsync(store, [], scope, cancellationToken);

        // A damaged or unreadable pack may still be restored from a copy. If the vault process has named it, the hash in that name identifies it.
        var files = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var path in index.Damaged.Select(damage => damage.Pack).Where(index.IsPredecessor).Select(pack => $"{PackName.Folder}/{pack}"))
            files[path] = await seals.FindAsync(path, cancellationToken) ?? string.Empty;
        await VaultInventory.AddOthersAsync(store, store, index.Seals, [], files, cancellationToken);

        // Volumes are written only after all reads: a lasting failure would add new ones in every attempt, and nothing deletes them.
        foreach (var group in packs.Select(pack => pack.ToEntry()).Chunk(volumeSize))
        {
            if (group.Length == volumeSize)
                await writeVolumeAsync(group.ToDictionary(StringComparer.Ordinal));
            else
                Array.ForEach(group, entry => files[entry.Key] = entry.Value);
        }

        return files;

        async Task EndDayAsync(IReadOnlyList<Pack> day)
        {
            // An unusable pack that was trusted before stays trusted, which is every pack until there are seals.
            foreach (var name in day.Select(pack => pack.Name))
            {
                if ((usable.GetValueOrDefault(name) ?? (seals.AreThere ? await seals.FindAsync(name.Path, cancellationToken) : string.Empty)) is { } check)
                    packs.Add(new TrustedPack(name.Time.UtcTicks, name.Sha256, BlobHash.TryParse(check, out var hash) ? hash : default));
            }

            usable.Clear();
        }
    }

    // The default checksum stands for none.
    private readonly record struct TrustedPack(long Ticks, BlobHash Hash, BlobHash Check)
    {
        public KeyValuePair<string, string> ToEntry() =>
            new(new PackName(new DateTimeOffset(Ticks, TimeSpan.Zero), Hash).Path, Check == default ? string.Empty : $"{Check}");
    }
}
