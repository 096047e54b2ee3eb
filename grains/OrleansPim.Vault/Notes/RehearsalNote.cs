using System.Text.Json;
using OrleansPim.Replication.Blobs;
using OrleansPim.Vault.Files;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Notes;

/// <summary>The progress of the restore tests (rehearsals). Immutable. It is stored in the vault, so that another process can continue.</summary>
/// <param name="Format">The version of the format.</param>
/// <param name="WrittenAt">The time of writing. The newest note is the valid one.</param>
/// <param name="RoundBegan">The start of the current round.</param>
internal sealed record RehearsalNote(int Format, DateTimeOffset WrittenAt, DateTimeOffset RoundBegan)
{
    /// <summary>The folder of all notes.</summary>
    public const string Folder = "rehearsals";

    private const string TimeFormat = "yyyyMMdd'T'HHmmssfff'Z'";
    private const int MaximumLength = 16 * 1024 * 1024;

    /// <summary>The last subscriber that passed a test; <see langword="null"/> before the first.</summary>
    public string? Last { get; init; }

    /// <summary>The time of that test.</summary>
    public DateTimeOffset? LastAt { get; init; }

    /// <summary>Where this round continues: <c>#</c> and a position in hexadecimal. Before version 0.4.0 it was an id.</summary>
    public string? Reached { get; init; }

    /// <summary>
    /// The start of the last complete round. All subscribers that the vault had then were tested since. <see langword="null"/> until a round ends.
    /// </summary>
    public DateTimeOffset? CompleteSince { get; init; }

    /// <summary>The subscribers that failed their test, each with the problem as the rest of a sentence.</summary>
    public IReadOnlyDictionary<string, string> Differing { get; init; } = new SortedDictionary<string, string>(StringComparer.Ordinal);

    /// <summary>Reads the newest note that is intact, authentic, and dated no later than <paramref name="latest"/>.</summary>
    /// <returns><see langword="null"/> if there is none.</returns>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<RehearsalNote?> ReadAsync(IVaultStore store, VaultSeals seals, DateTimeOffset latest, CancellationToken cancellationToken)
    {
        var files = await store.ListAsync(Folder, cancellationToken);
        foreach (var file in files.Reverse())
        {
            if (await store.ReadAsync(file.Name, 0, MaximumLength, cancellationToken) is { } bytes
                && file.Name.EndsWith($"-{BlobHash.Of(bytes)}.json", StringComparison.Ordinal)
                && seals.Prove(file.Name, bytes)
                && VaultJson.TryRead<RehearsalNote>(bytes) is { Format: VaultJson.PlainFormat } note && note.WrittenAt <= latest)
            {
                return note;
            }
        }

        return null;
    }

    /// <summary>Writes this note to the vault.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task WriteAsync(IVaultStore store, VaultSeals seals, CancellationToken cancellationToken)
    {
        var place = $"{Folder}/{WrittenAt.UtcDateTime.ToString(TimeFormat, System.Globalization.CultureInfo.InvariantCulture)}";
        var bytes = seals.Seal(place, JsonSerializer.SerializeToUtf8Bytes(this, VaultJson.Options));
        await store.TryCreateAsync($"{place}-{BlobHash.Of(bytes)}.json", [bytes], cancellationToken);
    }
}
