using System.Globalization;
using System.Text.Json;
using OrleansPim.Replication.Blobs;
using OrleansPim.Vault.Files;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Keys;

/// <summary>A vault file with subscribers' keys. Readers use the union of all sheets, so no writer can remove another writer's keys.</summary>
/// <param name="Format">The version of the format.</param>
/// <param name="WrittenAt">The time of writing.</param>
/// <param name="Keys">The secrets of each subscriber.</param>
internal sealed record KeySheet(int Format, DateTimeOffset WrittenAt, IReadOnlyDictionary<string, IReadOnlyList<string>> Keys)
{
    /// <summary>The folder of all sheets.</summary>
    public const string Folder = LockedFolders.Keys;

    /// <summary>The format that this release writes.</summary>
    public const int CurrentFormat = 1;

    private const string TimeFormat = "yyyyMMdd'T'HHmmssfff'Z'";
    private const string Suffix = ".json";
    private const string CopySuffix = ".copy.json";
    private const int MaximumNames = 8;

    /// <summary>The sheets that this one supersedes, because it has all their needed keys; <see langword="null"/> if it only adds keys.</summary>
    public IReadOnlyList<string>? Includes { get; init; }

    /// <summary>Whether a file is the redundant copy of a sheet.</summary>
    public static bool IsCopy(VaultFile file) => file.Name.EndsWith(CopySuffix, StringComparison.Ordinal);

    /// <summary>Reads a sheet.</summary>
    /// <returns>The sheet, or <see langword="null"/> if it is missing or damaged; and whether it is authenticated.</returns>
    /// <exception cref="VaultRefusedException">A newer release wrote it.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<(KeySheet? Sheet, bool IsSealed)> TryReadAsync(IVaultStore store, VaultFile file, VaultSeals seals, CancellationToken cancellationToken)
    {
        if (file.Length > Array.MaxLength || await store.ReadAsync(file.Name, 0, (int)file.Length, cancellationToken) is not { } bytes
            || !file.Name.EndsWith($"-{BlobHash.Of(bytes)}{(IsCopy(file) ? CopySuffix : Suffix)}", StringComparison.Ordinal))
        {
            return (null, false);
        }

        var isSealed = seals.Prove(file.Name, bytes);
        if (isSealed)
            NewerFormat.Refuse(file.Name, bytes, CurrentFormat);
        return VaultJson.TryRead<KeySheet>(bytes) is { Format: CurrentFormat } sheet
            && sheet.Keys.Values.All(secrets => secrets is not null && secrets.All(secret => secret is not null)) ? (sheet, isSealed) : (null, isSealed);
    }

    /// <summary>Writes this sheet to two files, so that no backup depends on a single file that may become damaged.</summary>
    /// <returns>The names of both files, which are durable.</returns>
    /// <exception cref="VaultUnavailableException">The storage failed. Either file may or may not exist.</exception>
    public async Task<IReadOnlyList<string>> WriteAsync(IVaultStore store, VaultSeals seals, CancellationToken cancellationToken)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(this, VaultJson.Options);
        for (var attempt = 0; attempt < MaximumNames; attempt++)
        {
            // A damaged file may already have this name, so each attempt uses another time.
            var place = $"{Folder}/{WrittenAt.UtcDateTime.AddMilliseconds(attempt).ToString(TimeFormat, CultureInfo.InvariantCulture)}";
            var bytes = seals.Seal(place, json);
            var name = $"{place}-{BlobHash.Of(bytes)}";
            if (await store.TryCreateAsync(name + Suffix, [bytes], cancellationToken) && await store.TryCreateAsync(name + CopySuffix, [bytes], cancellationToken))
                return [name + Suffix, name + CopySuffix];
        }

        throw new VaultUnavailableException(
            $"Cannot write a new key sheet to the vault {store.Place}: the storage reports that every name tried already exists.");
    }
}
