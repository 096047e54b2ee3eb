using System.Text.Json;
using OrleansPim.Replication.Blobs;
using OrleansPim.Vault.Files;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Runs;

/// <summary>Describes a <em>run</em>: the pieces of one day's packs, sorted by subscriber. It is written after the run's files.</summary>
/// <param name="Format">The version of the format.</param>
/// <param name="Pieces">The files with all pieces, and copies of the short ones.</param>
/// <param name="Milestones">The files with only the <see cref="PackScan.IsMilestone">milestones</see>; none if the day has none.</param>
/// <param name="Skipped">The packs that were unusable. A reader tries them itself.</param>
/// <param name="Named">See <see cref="PackFindings.Named"/>.</param>
/// <param name="Replaced">The packs that <see cref="Replacing"/> replace; none if they are too many.</param>
internal sealed record RunManifest(
    int Format,
    IReadOnlyList<SortedFile> Pieces,
    IReadOnlyList<SortedFile> Milestones,
    IReadOnlyList<string> Skipped,
    IReadOnlyList<string> Named,
    IReadOnlyList<string> Replaced)
{
    /// <summary>The folder of all manifests.</summary>
    public const string Folder = "runs";

    /// <summary>The folder of the files that manifests name.</summary>
    public const string FileFolder = "run-files";

    public const int CurrentFormat = 1;

    /// <summary>The format if <see cref="Replaced"/> is left out. Version 0.4.0 skips such a manifest, and so does not report those packs as missing.</summary>
    public const int ShortenedFormat = 2;

    private const int MaximumLength = 16 * 1024 * 1024;

    /// <summary>The name of the day's newest usable pack; <see langword="null"/> if it has none.</summary>
    public string? Newest { get; init; }

    /// <summary>The packs that replace others; <see langword="null"/> if there are none, and in a run of version 0.4.0.</summary>
    public IReadOnlyList<ReplacingPack>? Replacing { get; init; }

    /// <summary>The <see cref="PackDay.Key"/> in the name of a manifest or of a run's file.</summary>
    public static string KeyOf(string name) => string.Join('-', name[(name.IndexOf('/') + 1)..].Split('-').Take(2));

    /// <summary>Reads a manifest. Its seal covers its name, and with it the packs for which it is valid.</summary>
    /// <returns><see langword="null"/> if it is missing, unreadable, damaged, unauthenticated or of a newer format.</returns>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<RunManifest?> TryReadAsync(CheckedReads store, VaultFile file, VaultSeals seals, CancellationToken cancellationToken)
    {
        try
        {
            return await store.ReadAsync(file.Name, 0, (int)Math.Min(file.Length, MaximumLength), cancellationToken) is { } bytes
                && seals.HasSealed(file.Name, bytes)
                && VaultJson.TryRead<RunManifest>(bytes) is { Format: CurrentFormat or ShortenedFormat } manifest ? manifest : null;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>Adds it to the vault, and returns its name.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<string> WriteAsync(IVaultStore store, VaultSeals seals, string stem, CancellationToken cancellationToken)
    {
        var bytes = seals.Seal($"{Folder}/{stem}", JsonSerializer.SerializeToUtf8Bytes(this, VaultJson.Options));
        var name = $"{Folder}/{stem}-{BlobHash.Of(bytes)}.json";
        await store.TryCreateAsync(name, [bytes], cancellationToken);
        return name;
    }

    /// <summary>Adds the findings that the manifest recorded from the footers of the day's packs.</summary>
    public void AddTo(PackFindings findings)
    {
        findings.Add(PackName.TryParse(Newest, out var name) ? name : null, Named);
        findings.Replaced.Add(Replaced, Replacing);
    }
}
