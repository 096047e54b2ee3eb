using OrleansPim.Replication.Blobs;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Notes;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Index;

/// <summary>Tells the files that the vault process wrote from those that it did not write.</summary>
internal static class VaultInventory
{
    private const int ReadLength = 16 * 1024 * 1024;

    private static readonly string[] Folders = [KeySheet.Folder, ServiceSecrets.Folder, LockedVault.Orders, RehearsalNote.Folder, PackLists.Folder];

    /// <summary>Finds the intact files without a seal, given the names of such packs. Pack lists are left out, because nothing depends on them.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static Task<IReadOnlyList<string>> FindUnsealedAsync(IVaultStore store, VaultSeals seals, IEnumerable<string> packs,
        CancellationToken cancellationToken) =>
        AddOthersAsync(store, new CheckedReads(store), seals, packs, new SortedDictionary<string, string>(StringComparer.Ordinal), cancellationToken);

    /// <summary>Adds the trusted files other than packs to an inventory, and returns all unsealed ones.</summary>
    /// <remarks>Only a caller that merely reports may skip an unreadable file. An inventory for new seals would omit it, and so end the trust in it.</remarks>
    public static async Task<IReadOnlyList<string>> AddOthersAsync(
        IVaultStore store, IVaultStore reads, VaultSeals seals, IEnumerable<string> packs, SortedDictionary<string, string> files,
        CancellationToken cancellationToken)
    {
        var unsealed = packs.Select(name => $"{PackName.Folder}/{name}").ToList();
        foreach (var folder in Folders)
        {
            var listing = await store.ListAsync(folder, cancellationToken);
            foreach (var other in store is LockedVault vault ? await vault.FindOthersAsync(folder, cancellationToken) : [])
            {
                // The inventory names the files of a former recovery key. They are obsolete once the current key locks the folder.
                if (seals.Lists(other.Name))
                    files[other.Name] = string.Empty;
                if (!seals.Lists(other.Name) || LockedVault.IsOutdated(store, folder))
                    unsealed.Add($"{other}");
            }

            foreach (var group in VaultFile.InGroups(listing, ReadLength))
            {
                foreach (var (file, counts) in group.Zip(await Task.WhenAll(group.Select(file => TryProveAsync(reads, seals, file, cancellationToken)))))
                {
                    if (counts == true)
                        files[file.Name] = string.Empty;
                    else if (counts == false && folder != PackLists.Folder)
                        unsealed.Add(file.Name);
                }
            }
        }

        // An unsealed note that precedes a trusted one is harmless: an older version may have written it during an upgrade.
        var note = files.Keys.LastOrDefault(name => name.StartsWith($"{RehearsalNote.Folder}/", StringComparison.Ordinal));
        unsealed.RemoveAll(name => name.StartsWith($"{RehearsalNote.Folder}/", StringComparison.Ordinal) && string.CompareOrdinal(name, note) < 0);
        return unsealed;
    }

    // Returns null for a damaged file, whose writer is unknown.
    private static async Task<bool?> TryProveAsync(IVaultStore store, VaultSeals seals, VaultFile file, CancellationToken cancellationToken)
    {
        if (!seals.AreThere)
            return true;
        try
        {
            var bytes = file.Name.StartsWith($"{PackLists.Folder}/", StringComparison.Ordinal)
                ? await PackLists.TryReadTableAsync(store, file, cancellationToken)
                : file.Length <= Array.MaxLength ? await store.ReadAsync(file.Name, 0, (int)file.Length, cancellationToken) : null;
            return bytes is not null && file.Name.Contains($"{BlobHash.Of(bytes)}", StringComparison.Ordinal) ? seals.Prove(file.Name, bytes) : null;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }
}
