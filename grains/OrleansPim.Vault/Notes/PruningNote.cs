using System.Text.Json;
using OrleansPim.Replication.Blobs;
using OrleansPim.Vault.Files;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Notes;

/// <summary>Records a successful pruning, even one that deleted nothing, so that the vault process can report it. No restore depends on it.</summary>
/// <param name="Format">The version of the format.</param>
/// <param name="StartedAt">When the pruning began.</param>
/// <param name="KeptKeys">The keys of ended accounts that the pruning had to keep. Keys that only the storage's lock keeps are not among them.</param>
internal sealed record PruningNote(int Format, DateTimeOffset StartedAt, IReadOnlyList<string> KeptKeys)
{
    /// <summary>The folder of all notes.</summary>
    public const string Folder = "pruning-notes";

    /// <summary>The format that this version writes.</summary>
    public const int CurrentFormat = 1;

    /// <summary>The format of the note of a pruning that a check has stopped. Versions before 0.6.0 ignore it.</summary>
    public const int FailedCheckFormat = 2;

    private const int MaximumLength = 64 * 1024 * 1024;

    /// <summary>By how much the pruner's clock may be ahead.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromDays(1);

    /// <summary>The former recovery keys whose key files the pruning could not open, if any account has ended. All ended keys then count as kept.</summary>
    public IReadOnlyList<string>? MissingRecoveryKeys { get; init; }

    /// <summary>Reads the newest note of a success that has a valid MAC, and is not dated in the future.</summary>
    /// <returns>The note, or <see langword="null"/> if there is none; and whether a check has stopped a later pruning.</returns>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<(PruningNote? Success, bool HasFailedCheck)> ReadAsync(
        IVaultStore store, VaultSeals seals, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var hasFailedCheck = false;
        foreach (var file in (await store.ListAsync(Folder, cancellationToken)).Reverse())
        {
            if (await store.ReadAsync(file.Name, 0, (int)Math.Min(file.Length, MaximumLength), cancellationToken) is { } bytes
                && seals.HasSealed(file.Name, bytes)
                && VaultJson.TryRead<PruningNote>(bytes) is { } note && note.StartedAt <= now + Tolerance)
            {
                if (note.Format == CurrentFormat)
                    return (note, hasFailedCheck);
                hasFailedCheck |= note.Format == FailedCheckFormat;
            }
        }

        return (null, hasFailedCheck);
    }

    /// <summary>Adds the note to the vault. The note of a success deletes the earlier ones.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task WriteAsync(IPrunableVault vault, CancellationToken cancellationToken)
    {
        var (earlier, place) = (await vault.ListAsync(Folder, cancellationToken), $"{Folder}/{PackName.TextOf(StartedAt)}");
        var bytes = (await VaultSeals.ReadAsync(vault, cancellationToken)).Seal(place, JsonSerializer.SerializeToUtf8Bytes(this, VaultJson.Options));
        var name = $"{place}-{BlobHash.Of(bytes)}.json";
        await vault.TryCreateAsync(name, [bytes], cancellationToken);
        foreach (var file in earlier.Where(file => file.Name != name && Format == CurrentFormat))
            await vault.TryDeleteAsync(file.Name, cancellationToken);
    }
}
