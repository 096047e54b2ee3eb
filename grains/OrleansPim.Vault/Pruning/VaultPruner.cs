using System.Globalization;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Rehearsing;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Pruning;

/// <summary>Deletes packs that are older than everything to which somebody may go back.</summary>
/// <remarks>
/// What is still needed of them is written anew first, and read back: for each subscriber the state after the last entry in them, and its photos. The last new pack names
/// those that it replaces, so a pruning that broke off goes on, and nobody misses them. Whose history is disputed or has gaps keeps all packs. A vault that is written
/// meanwhile comes to no harm.
/// </remarks>
/// <param name="vault">The vault, with the right to delete.</param>
/// <param name="time">The clock.</param>
/// <param name="retention">How far back every moment is kept.</param>
internal sealed class VaultPruner(IPrunableVault vault, TimeProvider time, TimeSpan retention)
{
    /// <summary>It waits for so much, since each pruning writes everybody's state who changed something in it.</summary>
    public static readonly TimeSpan Batch = TimeSpan.FromDays(30);

    /// <summary>Prunes.</summary>
    /// <param name="isDryRun">Whether it is only told what would be deleted.</param>
    /// <param name="cancellationToken">Stops it; it may be begun again.</param>
    /// <exception cref="VaultRefusedException">A pack is damaged, and others may be needed in its place; or the clock is wrong.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed; begin it again.</exception>
    public async Task<PruningResult> RunAsync(bool isDryRun, CancellationToken cancellationToken)
    {
        // Refused before anything is deleted, if a recovery key is missing.
        var (now, keys) = (time.GetUtcNow(), new KeyRing(vault));
        await VaultSeals.ReadAsync(vault, cancellationToken);
        await vault.ListAsync(KeySheet.Folder, cancellationToken);
        await keys.RefreshAsync(cancellationToken);
        var index = await VaultIndex.ReadAsync(vault, cancellationToken);
        await PruningClock.CheckAsync(vault, index, now, cancellationToken);
        if (index.Damaged.FirstOrDefault(damage => index.Names(damage.Pack)) is { } damaged)
        {
            throw new VaultRefusedException(
                $"Nothing was deleted: {damaged.Message} Other packs may be needed in its place. "
                + "Run 'pim vault status' for details, and delete the damaged pack once it is certain that it cannot be restored.");
        }

        // What is written has to count, also if no release that seals has kept the vault yet.
        if (!isDryRun)
            await keys.SealAsync(now, cancellationToken);

        // Nobody replaces what is young.
        var horizon = now - retention;
        var replaced = index.Packs.Where(pack => pack.Name.Time < horizon && index.Replaced.Contains(pack.Name.ToString())).ToList();
        var (expired, written) = ((IReadOnlyList<Pack>)FindExpired(index, horizon), 0L);
        if (!isDryRun && expired.Count > 0)
        {
            keys.Forget(index.EndedKeys);
            var replacement = new PackReplacement(vault, index, expired, keys);
            (expired, written) = (await replacement.RunAsync(now, cancellationToken), replacement.Length);
        }

        var result = await DeleteAsync([.. replaced, .. expired], new PruningResult(horizon, 0, 0, written, 0), isDryRun, cancellationToken);
        var sheets = await new SheetExpiry(vault, keys.Seals, index).RunAsync(now, isDryRun, cancellationToken);
        if (!isDryRun)
            await HintExpiry.RunAsync(vault, index, hasPruned: result.Packs > 0, time.GetUtcNow(), cancellationToken);
        return result with { Sheets = sheets };
    }

    private static List<Pack> FindExpired(VaultIndex index, DateTimeOffset horizon)
    {
        var disputed = index.Packs.SelectMany(pack => pack.Footer.Pieces)
            .Where(piece => piece.Kind is PieceKind.Fork or PieceKind.Accepted).Select(piece => piece.Subscriber)
            .Concat(index.Subscribers.Values.Where(HasGaps).Select(history => history.Subscriber.Value)).ToHashSet(StringComparer.Ordinal);
        var old = index.Packs.Where(pack => pack.Name.Time < horizon && pack != index.Newest && !index.Replaced.Contains(pack.Name.ToString()))
            .Where(pack => !pack.Subscribers.Any(disputed.Contains)).ToList();
        return old.Count == 0 || old[0].Name.Time > horizon - Batch ? [] : old;
    }

    private static bool HasGaps(VaultHistory history) => history.Detached.Count > 0;

    private async Task<PruningResult> DeleteAsync(IReadOnlyList<Pack> packs, PruningResult result, bool isDryRun, CancellationToken cancellationToken)
    {
        foreach (var pack in packs)
        {
            result = isDryRun || await vault.TryDeleteAsync(pack.Name.Path, cancellationToken)
                ? result with { Packs = result.Packs + 1, Bytes = result.Bytes + pack.Length }
                : result with { Protected = result.Protected + 1 };
        }

        return result;
    }
}

/// <summary>What a pruning did, or would do.</summary>
/// <param name="Horizon">Everybody can still go back to every moment since.</param>
/// <param name="Packs">How many packs were deleted.</param>
/// <param name="Bytes">Their bytes.</param>
/// <param name="Written">The bytes of the packs that were written in their place.</param>
/// <param name="Protected">How many more are to go, and are protected by the storage still.</param>
internal sealed record PruningResult(DateTimeOffset Horizon, int Packs, long Bytes, long Written, int Protected)
{
    /// <summary>How many key sheets were deleted.</summary>
    public int Sheets { get; init; }
}

/// <summary>Compares the clock of who prunes with what the vault's own process wrote last: one that is ahead would have last week's history deleted as an old one.</summary>
internal static class PruningClock
{
    /// <summary>A vault that is kept gets a new key sheet every week, and a note of its rehearsals every day.</summary>
    public static readonly TimeSpan MaximumSilence = TimeSpan.FromDays(14);

    private static readonly TimeSpan Tolerance = TimeSpan.FromDays(1);

    /// <summary>Checks it.</summary>
    /// <exception cref="VaultRefusedException">It is far ahead or behind, or nobody keeps the vault.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task CheckAsync(IVaultStore vault, VaultIndex index, DateTimeOffset now, CancellationToken cancellationToken)
    {
        if (index.Newest is not { } newest)
            return;
        if (newest.Footer.WrittenAt > now + Tolerance)
            throw Refuse(now, newest.Name.Path, newest.Footer.WrittenAt, "The clock is behind. Correct it, and prune again.");
        var (name, writtenAt) = (newest.Name.Path, newest.Footer.WrittenAt);
        var note = await RehearsalNote.ReadAsync(vault, index.Seals, now + Tolerance, cancellationToken);
        if (note is not null && note.WrittenAt > writtenAt)
            (name, writtenAt) = (RehearsalNote.Folder, note.WrittenAt);
        foreach (var file in (await vault.ListAsync(KeySheet.Folder, cancellationToken)).Reverse())
        {
            if (now - writtenAt <= MaximumSilence)
                return;
            if (await KeySheet.TryReadAsync(vault, file, index.Seals, cancellationToken) is ({ } sheet, IsSealed: true) && sheet.WrittenAt > writtenAt && sheet.WrittenAt <= now + Tolerance)
                (name, writtenAt) = (file.Name, sheet.WrittenAt);
        }

        if (now - writtenAt > MaximumSilence)
            throw Refuse(now, name, writtenAt,
                "If the clock is ahead, correct it and prune again. Otherwise no backup has run since then: update the vault first with 'pim vault run'.");
    }

    private static VaultRefusedException Refuse(DateTimeOffset now, string file, DateTimeOffset writtenAt, string advice) => new(string.Create(
        CultureInfo.InvariantCulture,
        $"Nothing was deleted: this machine's clock shows {now.UtcDateTime:yyyy-MM-dd HH:mm} UTC, and the newest file in the vault, {file}, "
        + $"is dated {writtenAt.UtcDateTime:yyyy-MM-dd HH:mm} UTC. {advice}"));
}
