using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using OrleansPim.Vault.Files;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Checkpoints;

/// <summary>Stores how far each subscriber's backup reaches (<see cref="VaultTips"/>) as of one pack, so that a start reads only newer packs.</summary>
/// <remarks>
/// It is a cache, keyed by the digest of the covered packs' names and lengths. If a pack was lost, pruned, found damaged or added among them, the digest
/// differs and the checkpoint is ignored. The list of packs never comes from a checkpoint, and restores never read one.
/// </remarks>
internal sealed class Checkpoint
{
    /// <summary>The folder of all checkpoints.</summary>
    public const string Folder = "checkpoints";

    private const string Suffix = ".checkpoint";
    private const string VolumeSuffix = ".volume";

    /// <summary>A checkpoint that needs further files (volumes) has the second format, so that older versions ignore it.</summary>
    private const int SingleFormat = 1, VolumesFormat = 2;

    /// <summary>The number of parts in one file, which is in memory as a whole: about 12 MB.</summary>
    private const int VolumeParts = 32;

    /// <summary>The number of subscribers plus content chunks in one part. Only one part is uncompressed at a time.</summary>
    private const int PartSize = 10_000;

    private readonly VaultFile _file;
    private readonly Table _table;

    private Checkpoint(VaultFile file, Table table) => (_file, _table) = (file, table);

    /// <summary>The file's path in the vault.</summary>
    public string Name => _file.Name;

    /// <summary>The paths of the further files of a large checkpoint.</summary>
    public IEnumerable<string> Volumes => (_table.Volumes ?? []).Select(volume => volume.File.Name);

    /// <summary>When it was written.</summary>
    public DateTimeOffset WrittenAt => _table.WrittenAt;

    /// <summary>The path of the newest pack that it covers.</summary>
    public string Through => _table.Through;

    /// <summary>Finds the newest checkpoint whose table is intact, has a valid MAC, and is not dated in the future.</summary>
    /// <returns><see langword="null"/> if there is none.</returns>
    /// <exception cref="VaultUnavailableException">The folder cannot be listed.</exception>
    public static async Task<Checkpoint?> FindAsync(IVaultStore store, VaultSeals seals, DateTimeOffset now, CancellationToken cancellationToken)
    {
        foreach (var file in (await store.ListAsync(Folder, cancellationToken)).Where(file => file.Name.Contains(Suffix, StringComparison.Ordinal)).Reverse())
        {
            try
            {
                if (await TableFile.TryReadTableAsync(store, file, Suffix, cancellationToken) is { } bytes && seals.HasSealed(file.Name, bytes)
                    && VaultJson.TryRead<Table>(bytes) is { Format: SingleFormat or VolumesFormat } table && table.WrittenAt <= now)
                {
                    return new Checkpoint(file, table);
                }
            }
            catch (VaultUnavailableException)
            {
                // An unreadable checkpoint must not stop backups: the packs have the same information.
            }
        }

        return null;
    }

    /// <summary>Writes a checkpoint of an index that has at least one pack and exact tips.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task WriteAsync(IVaultStore store, VaultSeals seals, VaultIndex index, DateTimeOffset now, CancellationToken cancellationToken)
    {
        if (!index.Tips.IsExact)
            throw new InvalidOperationException("Inexact tips must not be stored.");
        var (place, volumes) = ($"{Folder}/{PackName.TextOf(now)}", new List<Volume>());
        var (file, part, size) = (new TableFile(), new List<SavedTip>(), 0);
        foreach (var tip in index.Tips.Subscribers.Values)
        {
            part.Add(tip.Save());
            size += 1 + tip.Chunks;
            if (size < PartSize)
                continue;
            file.Add(part);
            (part, size) = ([], 0);
            if (file.Parts.Count < VolumeParts)
                continue;
            var parts = JsonSerializer.SerializeToUtf8Bytes(file.Parts, VaultJson.Options);
            volumes.Add(new Volume(await file.WriteAsync(store, place, VolumeSuffix, parts, cancellationToken), file.Parts));
            file = new TableFile();
        }

        file.Add(part);
        var table = new Table(volumes.Count > 0 ? VolumesFormat : SingleFormat, now, index.Newest!.Name.Path, DigestOf(index.Packs), file.Parts)
        {
            Volumes = volumes.Count > 0 ? volumes : null,
        };
        await file.WriteAsync(store, place, Suffix, seals.Seal(place, JsonSerializer.SerializeToUtf8Bytes(table, VaultJson.Options)), cancellationToken);
    }

    /// <summary>Whether the usable packs up to <see cref="Through"/> are exactly those from which it was computed.</summary>
    public bool Matches(IReadOnlyList<Pack> packs) => DigestOf(packs.Where(pack => string.CompareOrdinal(pack.Name.Path, Through) <= 0)) == _table.Packs;

    /// <summary>The same for a listing that is too long for memory.</summary>
    public async Task<bool> MatchesAsync(IAsyncEnumerable<Pack> packs, CancellationToken cancellationToken)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        await foreach (var pack in packs.TakeWhile(pack => string.CompareOrdinal(pack.Name.Path, Through) <= 0).WithCancellation(cancellationToken))
            hash.AppendData(LineOf(pack));
        return Convert.ToHexStringLower(hash.GetHashAndReset()) == _table.Packs;
    }

    /// <summary>Reads the tips. They are valid only if the checkpoint <see cref="Matches"/> the packs.</summary>
    /// <returns><see langword="null"/> if a part is damaged or unreadable.</returns>
    public async Task<VaultTips?> TryLoadAsync(IVaultStore store, ScratchSpace scratch, CancellationToken cancellationToken)
    {
        var tips = new VaultTips(scratch: scratch);
        try
        {
            foreach (var (file, parts) in (_table.Volumes ?? []).Append(new Volume(_file, _table.Parts)))
            {
                foreach (var part in parts)
                    (await TableFile.ReadPartAsync<SavedTip>(store, file, part, cancellationToken)).ForEach(tips.Load);
            }

            return tips;
        }
        catch (Exception exception) when (exception is InvalidDataException or JsonException or VaultUnavailableException)
        {
            tips.Dispose();
            return null;
        }
    }

    // A pack's name contains the hash of its content.
    private static string DigestOf(IEnumerable<Pack> packs)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var pack in packs)
            hash.AppendData(LineOf(pack));
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    private static byte[] LineOf(Pack pack) => Encoding.ASCII.GetBytes(FormattableString.Invariant($"{pack.Name} {pack.Length}\n"));

    private sealed record Table(int Format, DateTimeOffset WrittenAt, string Through, string Packs, IReadOnlyList<TablePart> Parts)
    {
        public IReadOnlyList<Volume>? Volumes { get; init; }
    }

    private sealed record Volume(VaultFile File, IReadOnlyList<TablePart> Parts);
}
