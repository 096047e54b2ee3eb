using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansPim.Replication.Blobs;
using OrleansPim.Vault.Files;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Notes;

/// <summary>Records when the packs were last verified. A <i>round</i> reads all packs once, oldest first. Immutable.</summary>
/// <param name="Format">The version of the format.</param>
/// <param name="WrittenAt">When the note was stored.</param>
/// <param name="RoundBegan">When the current round began.</param>
/// <param name="Current">The packs that the current round has read, oldest first.</param>
/// <param name="Previous">The packs that the previous round read.</param>
/// <param name="Damaged">The names of the packs that were found damaged.</param>
internal sealed record VerificationNote(
    int Format,
    DateTimeOffset WrittenAt,
    DateTimeOffset RoundBegan,
    IReadOnlyList<VerifiedSpan> Current,
    IReadOnlyList<VerifiedSpan> Previous,
    IReadOnlyList<string> Damaged)
{
    /// <summary>The folder of all notes.</summary>
    public const string Folder = "verifications";

    private const int CurrentFormat = 1;
    private const int MaximumLength = 16 * 1024 * 1024;

    /// <summary>The time in the name of the last pack that the current round has read.</summary>
    [JsonIgnore]
    public DateTimeOffset Reached => Current is [.., var last] ? last.Through : DateTimeOffset.MinValue;

    /// <summary>Creates a note that vouches for no pack.</summary>
    public static VerificationNote Begin(DateTimeOffset now) => new(CurrentFormat, now, now, [], [], []);

    /// <summary>Reads the newest note that is intact, has a valid MAC, and is not dated in the future.</summary>
    /// <returns>The note and its file name, or <see langword="null"/> if there is none.</returns>
    /// <exception cref="VaultUnavailableException">The folder cannot be listed.</exception>
    public static async Task<(VerificationNote Note, string Name)?> ReadAsync(
        IVaultStore store, VaultSeals seals, DateTimeOffset now, CancellationToken cancellationToken)
    {
        foreach (var file in (await store.ListAsync(Folder, cancellationToken)).Reverse())
        {
            try
            {
                if (await store.ReadAsync(file.Name, 0, (int)Math.Min(file.Length, MaximumLength), cancellationToken) is { } bytes
                    && seals.HasSealed(file.Name, bytes)
                    && VaultJson.TryRead<VerificationNote>(bytes) is { Format: CurrentFormat } note && note.WrittenAt <= now)
                {
                    return (note, file.Name);
                }
            }
            catch (VaultUnavailableException)
            {
                // An unreadable note must not stop backups. An older one only makes the round read some packs again.
            }
        }

        return null;
    }

    /// <summary>A lower bound for the time of a pack's last verification; the time when it was written if no round has read it.</summary>
    public DateTimeOffset VerifiedAt(Pack pack) => Current.Concat(Previous).FirstOrDefault(span => span.Through >= pack.Name.Time)?.At ?? pack.Name.Time;

    /// <summary>Whether the clock has gone back since the note last changed.</summary>
    public bool IsAhead(DateTimeOffset now) => RoundBegan > now || (Current is [.., var last] && last.At > now);

    /// <summary>Records that the round has read the packs up to a time in their names.</summary>
    /// <param name="through">That time.</param>
    /// <param name="now">The current time.</param>
    /// <param name="resolution">Packs that are read within this time share one span.</param>
    public VerificationNote Reach(DateTimeOffset through, DateTimeOffset now, TimeSpan resolution) => this with
    {
        Current = Current is [.., var last] && now - last.At < resolution
            ? [.. Current.SkipLast(1), last with { Through = through }]
            : [.. Current, new VerifiedSpan(through, now)],
    };

    /// <summary>Begins the next round. The current one must have reached the newest pack.</summary>
    public VerificationNote NextRound(DateTimeOffset now) => this with { RoundBegan = now, Current = [], Previous = Current };

    /// <summary>Adds the note to the vault.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task WriteAsync(IVaultStore store, VaultSeals seals, CancellationToken cancellationToken)
    {
        var place = $"{Folder}/{PackName.TextOf(WrittenAt)}";
        var bytes = seals.Seal(place, JsonSerializer.SerializeToUtf8Bytes(this, VaultJson.Options));
        await store.TryCreateAsync($"{place}-{BlobHash.Of(bytes)}.json", [bytes], cancellationToken);
    }
}

/// <summary>Consecutive packs that were verified at about the same time.</summary>
/// <param name="Through">The time in the name of the last one. The span begins after the previous span.</param>
/// <param name="At">When the first one was read.</param>
internal sealed record VerifiedSpan(DateTimeOffset Through, DateTimeOffset At);
