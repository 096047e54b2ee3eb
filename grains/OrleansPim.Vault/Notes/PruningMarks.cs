using System.Text.Json;
using OrleansPim.Replication.Blobs;
using OrleansPim.Vault.Files;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Notes;

/// <summary>Tells the vault process that a pruning has deleted packs, so that it stops counting on their content. Not thread-safe.</summary>
internal sealed class PruningMarks(IVaultStore store)
{
    /// <summary>The folder of all marks.</summary>
    public const string Folder = "prunings";

    private const int MaximumLength = 4096;

    /// <summary>A backup that ends this long after a pruning is taken to have begun after it.</summary>
    private static readonly TimeSpan LongestRun = TimeSpan.FromHours(1);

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
                hasNew |= await new CheckedReads(store).ReadAsync(file.Name, 0, MaximumLength, cancellationToken) is not { } bytes
                    || seals.HasSealed(file.Name, bytes);
            }
            catch (InvalidDataException)
            {
                hasNew = true;
            }
        }

        _seen = [.. files.Select(file => file.Name)];
        return hasNew;
    }

    /// <summary>Whether the search for content that the last pruning deleted may still be outstanding. Call it after <see cref="HasNewAsync"/>.</summary>
    /// <remarks>A restore test follows a complete backup, so a test's note from well after the pruning shows that a vault process has searched.</remarks>
    /// <param name="replacedAt">When packs were last replaced. A pruning that was killed leaves no mark.</param>
    /// <param name="seals">The vault's seals.</param>
    /// <param name="now">The current time.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<bool> IsUncheckedAsync(DateTimeOffset? replacedAt, VaultSeals seals, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var marked = _seen.Select(name => PackName.TryParseTime(name[(Folder.Length + 1)..].Split('-')[0], out var time) && time <= now ? time : default);
        if (marked.Append(replacedAt ?? default).Max() is var prunedAt && prunedAt == default)
            return false;
        try
        {
            var note = await RehearsalNote.ReadAsync(new CheckedReads(store), seals, now, cancellationToken);
            return note is null || note.WrittenAt <= prunedAt + LongestRun;
        }
        catch (InvalidDataException)
        {
            return true;
        }
    }

    private sealed record Mark(int Format, DateTimeOffset WrittenAt, int Packs);
}
