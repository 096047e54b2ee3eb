using System.Text.Json;
using OrleansPim.Replication.Blobs;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Pruning;

/// <summary>Tells the vault process that a pruning has deleted packs, so that it stops counting on their content. Not thread-safe.</summary>
internal sealed class PruningMarks(IVaultStore store)
{
    /// <summary>The folder of all marks.</summary>
    public const string Folder = "prunings";

    private const int MaximumLength = 4096;

    private HashSet<string> _seen = [];

    /// <summary>Adds a mark, and deletes the earlier ones.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task WriteAsync(IPrunableVault vault, VaultSeals seals, DateTimeOffset now, int packs, CancellationToken cancellationToken)
    {
        var (earlier, place) = (await vault.ListAsync(Folder, cancellationToken), $"{Folder}/{PackName.TextOf(now)}");
        var bytes = seals.Seal(place, JsonSerializer.SerializeToUtf8Bytes(new Mark(VaultJson.PlainFormat, now, packs), VaultJson.Options));
        var name = $"{place}-{BlobHash.Of(bytes)}.json";
        await vault.TryCreateAsync(name, [bytes], cancellationToken);
        foreach (var file in earlier.Where(file => file.Name != name))
            await vault.TryDeleteAsync(file.Name, cancellationToken);
    }

    /// <summary>Whether a mark has appeared since the last call, and is not known to be forged.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<bool> HasNewAsync(VaultSeals seals, CancellationToken cancellationToken)
    {
        var (files, hasNew) = (await store.ListAsync(Folder, cancellationToken), false);
        foreach (var file in files.Where(file => !_seen.Contains(file.Name)))
        {
            try
            {
                hasNew |= await new CheckedReads(store).ReadAsync(file.Name, 0, MaximumLength, cancellationToken) is not { } bytes || seals.HasSealed(file.Name, bytes);
            }
            catch (InvalidDataException)
            {
                hasNew = true;
            }
        }

        _seen = [.. files.Select(file => file.Name)];
        return hasNew;
    }

    private sealed record Mark(int Format, DateTimeOffset WrittenAt, int Packs);
}
