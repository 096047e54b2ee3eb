using System.Globalization;
using System.Text.Json;
using OrleansPim.Replication.Blobs;
using OrleansPim.Vault.Files;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Seals;

/// <summary>Reads the unencrypted seal sheets, and writes all seal sheets. Each is written twice, because all trust in the vault depends on them.</summary>
/// <param name="store">The vault's underlying storage, without encryption by a recovery key.</param>
internal sealed class SealFiles(IVaultStore store)
{
    private const string First = $"{SealSheet.Folder}/first.json";
    private const string FirstCopy = $"{SealSheet.Folder}/first.copy.json";
    private const string TimeFormat = "yyyyMMdd'T'HHmmssfff'Z'";

    /// <summary>Returns a file's path up to the hash in its name.</summary>
    public static string PlaceOf(string name) => name[..name.LastIndexOfAny(['-', '/'])];

    /// <summary>Creates <c>first.json</c> and its copy; does nothing if it exists.</summary>
    /// <exception cref="VaultUnavailableException">The sheet may or may not have been written.</exception>
    public static async Task WriteFirstAsync(IVaultStore store, SealSheet sheet, SealKey key, CancellationToken cancellationToken)
    {
        var bytes = key.Seal(SealSheet.Folder, JsonSerializer.SerializeToUtf8Bytes(sheet, VaultJson.Options));
        if (await store.TryCreateAsync(First, [bytes], cancellationToken))
            await store.TryCreateAsync(FirstCopy, [bytes], cancellationToken);
    }

    /// <summary>Writes a further sheet, named by its time and hash.</summary>
    /// <exception cref="VaultUnavailableException">The sheet may or may not have been written.</exception>
    public static Task WriteAsync(IVaultStore store, SealSheet sheet, SealKey key, CancellationToken cancellationToken) =>
        WriteAsync(store, $"{SealSheet.Folder}/{TextOf(sheet.WrittenAt)}", sheet, key, cancellationToken);

    /// <summary>Writes a sheet that has only packs as an <see cref="InventoryVolume"/>. To older versions it is an ordinary sheet.</summary>
    /// <exception cref="VaultUnavailableException">The sheet may or may not have been written.</exception>
    public static Task WriteVolumeAsync(IVaultStore store, SealSheet sheet, SealKey key, CancellationToken cancellationToken)
    {
        var times = sheet.Files.Keys.Select(InventoryVolume.TimeOf).Order(StringComparer.Ordinal).ToList();
        return WriteAsync(store, $"{SealSheet.Folder}/{TextOf(sheet.WrittenAt)}-{times[0]}-{times[^1]}", sheet, key, cancellationToken);
    }

    /// <summary>Formats a time as in a sheet's name.</summary>
    public static string TextOf(DateTimeOffset time) => time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);

    /// <summary>Reads <c>first.json</c>, or else its copy.</summary>
    /// <returns><see langword="null"/> if there is none.</returns>
    /// <exception cref="VaultRefusedException">It is damaged, and so is its copy; or a newer release wrote it.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<SealSheet?> ReadFirstAsync(CancellationToken cancellationToken)
    {
        var files = (await store.ListAsync(SealSheet.Folder, cancellationToken)).Where(file => file.Name is First or FirstCopy).OrderByDescending(file => file.Name == First).ToList();
        var failures = new Dictionary<string, VaultUnavailableException>(StringComparer.Ordinal);
        foreach (var file in files)
        {
            if (await TryReadAsync(file, failures, cancellationToken) is { } bytes && SealSheet.TryRead(file.Name, bytes) is { Secret: { } secret } sheet
                && new SealKey(secret).HasSealed(SealSheet.Folder, bytes))
            {
                return sheet;
            }
        }

        if (failures.Values.FirstOrDefault() is { } failure)
            throw failure;
        return files.Count == 0 ? null : throw new VaultRefusedException(
            $"{First} and {FirstCopy} in the vault {store.Place} are damaged, so forged files cannot be detected. "
            + "Restore one of them from a copy of the vault. "
            + "If there is none, copy the vault without these two files, and use that copy: all files in it are then trusted.");
    }

    /// <summary>Reads the sheets that any of the given secrets authenticates, and lists all volumes without reading them.</summary>
    /// <exception cref="VaultRefusedException">A newer release wrote one.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<(List<SealSheet> Sheets, List<InventoryVolume> Volumes)> ReadMoreAsync(IReadOnlyList<string> secrets, CancellationToken cancellationToken)
    {
        var (sheets, volumes) = (new List<SealSheet>(), new List<InventoryVolume>());
        var files = (await store.ListAsync(SealSheet.Folder, cancellationToken))
            .Where(file => VaultFileNames.IsOwn(file.Name) && file.Name is not (First or FirstCopy) && file.Name.EndsWith(".json", StringComparison.Ordinal));
        foreach (var copies in files.GroupBy(StemOf))
        {
            if (InventoryVolume.TryParse([.. copies]) is { } volume)
                volumes.Add(volume);
            else if (await ReadAsync(copies, secrets, cancellationToken) is { } sheet)
                sheets.Add(sheet);
        }

        return (sheets, volumes);
    }

    /// <summary>Reads a sheet from its first copy that any of the given secrets authenticates; <see langword="null"/> if there is none.</summary>
    /// <inheritdoc cref="ReadMoreAsync"/>
    public async Task<SealSheet?> ReadAsync(IEnumerable<VaultFile> copies, IReadOnlyList<string> secrets, CancellationToken cancellationToken)
    {
        var failures = new Dictionary<string, VaultUnavailableException>(StringComparer.Ordinal);
        foreach (var file in copies)
        {
            if (await TryReadAsync(file, failures, cancellationToken) is { } bytes
                && secrets.Any(secret => new SealKey(secret).HasSealed(PlaceOf(file.Name), bytes))
                && SealSheet.TryRead(file.Name, bytes) is { Secret: null } sheet)
            {
                return sheet;
            }
        }

        return failures.Values.FirstOrDefault() is { } failure ? throw failure : null;
    }

    private static string StemOf(VaultFile file) => file.Name.Split('.')[0];

    private static async Task WriteAsync(IVaultStore store, string place, SealSheet sheet, SealKey key, CancellationToken cancellationToken)
    {
        var bytes = key.Seal(place, JsonSerializer.SerializeToUtf8Bytes(sheet, VaultJson.Options));
        await store.TryCreateAsync($"{place}-{BlobHash.Of(bytes)}.json", [bytes], cancellationToken);
        await store.TryCreateAsync($"{place}-{BlobHash.Of(bytes)}.copy.json", [bytes], cancellationToken);
    }

    // A failure counts only if the other copy does not give the sheet either.
    private async Task<byte[]?> TryReadAsync(VaultFile file, Dictionary<string, VaultUnavailableException> failures, CancellationToken cancellationToken)
    {
        try
        {
            return file.Length <= Array.MaxLength ? await store.ReadAsync(file.Name, 0, (int)file.Length, cancellationToken) : null;
        }
        catch (VaultUnavailableException exception) when (failures.TryAdd(StemOf(file), exception))
        {
            return null;
        }
    }
}
