using System.Runtime.CompilerServices;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Checkpoints;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Notes;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Restoring;

/// <summary>A full restore's findings about the vault as a whole: how recent it is, and whether packs are missing, damaged or forged.</summary>
/// <param name="AsOf">The time of the newest usable backup from before the restore; <see langword="null"/> if there is none.</param>
/// <param name="Gaps">A sentence for each sign that the vault once had more than can be restored.</param>
/// <param name="Unsealed">The files that were skipped because the vault process did not write them.</param>
internal sealed record VaultAudit(DateTimeOffset? AsOf, IReadOnlyList<string> Gaps, IReadOnlyList<string> Unsealed)
{
    /// <summary>This many unauthenticated packs are compared with what is restored.</summary>
    private const int MaximumCompared = 20;

    /// <summary>How recent the restored data is; <see langword="null"/> without an <see cref="AsOf"/>.</summary>
    public BackupTime? Time { get; init; }

    /// <summary>How recent the usable packs before the first unusable one are; <see langword="null"/> if there is no such pack.</summary>
    public BackupTime? BeforeGaps { get; init; }

    /// <summary>The <see cref="Gaps"/>, and the period that they concern. An account whose newest changes were in a lost pack shows no gap itself.</summary>
    public IEnumerable<string> Sentences => BeforeGaps is { } time ? Gaps.Append(DescribePeriod(time)) : Gaps;

    /// <summary>Examines a vault.</summary>
    /// <param name="store">The vault.</param>
    /// <param name="vault">Its reader, which nothing else uses meanwhile.</param>
    /// <param name="scope">The subscribers that the reader can read.</param>
    /// <param name="startedAt">When the restore began. Later packs are backups of the restored regions.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<VaultAudit> RunAsync(IVaultStore store, VaultReader vault, IdRange scope, DateTimeOffset startedAt, CancellationToken cancellationToken)
    {
        await vault.OpenAllAsync(cancellationToken);
        var findings = vault.Findings;
        var missing = await findings.FindMissingAsync(vault.View.Listing, cancellationToken);
        List<string> gaps = [.. findings.Damaged.Select(damage => damage.Message), .. missing.Select(name => $"Pack {name} is missing.")];
        foreach (var pack in findings.Unsealed.TakeLast(MaximumCompared))
        {
            if (await ClaimsMoreAsync(vault, pack.Claims!, scope, cancellationToken))
                gaps.Add($"Pack {pack.Pack} was skipped because it is not authenticated (no seal). It claims to have newer changes than those restored.");
        }

        var newest = await ListBackwardsAsync(vault, startedAt, cancellationToken).FirstOrDefaultAsync(cancellationToken);
        var newer = await FindNewerAsync(vault.View, findings.Newest, DateTimeOffset.MaxValue, cancellationToken);

        // A backup of the restored regions names the newest pack that was left, and would hide the loss of those after it.
        if (newer is null && findings.Newest?.Time > startedAt)
            newer = await FindNewerAsync(vault.View, newest?.Name, startedAt, cancellationToken);
        if (newer is not null)
            gaps.Add(newer);
        var unsealed = await VaultInventory.FindUnsealedAsync(store, vault.View.Seals, findings.Unsealed.Select(pack => pack.Pack), cancellationToken);
        var (backedUpAt, completeAt) = await FindNewestBackupAsync(vault, startedAt, cancellationToken);
        var asOf = backedUpAt ?? (newest?.Name ?? findings.Newest)?.Time;

        // The newest footer is damaged, or the clock is behind all packs.
        completeAt ??= (await ReadTimeAsync(vault, asOf ?? startedAt, cancellationToken))?.CompleteAt;
        var lost = findings.Unusable.Concat(missing.Select(name => $"{name}"));
        var time = asOf is { } newestAt ? new BackupTime(newestAt, completeAt ?? BackupTime.Never) : null;
        var audit = new VaultAudit(asOf, gaps, unsealed) { Time = time };
        if (gaps.Count == 0)
            return audit;
        var beforeGaps = await FindLastBeforeAsync(vault, lost, cancellationToken);
        return audit with { BeforeGaps = beforeGaps };
    }

    /// <summary>Adds the gaps that only another process of the restore has seen.</summary>
    public VaultAudit With(RestoreState state)
    {
        var unnamed = (state.SkippedPacks ?? []).Where(pack => !Gaps.Any(gap => gap.Contains(pack, StringComparison.Ordinal)));
        List<string> gaps = [.. Gaps, .. unnamed.Select(pack => $"Pack {pack} could not be used by an earlier process of this restore.")];
        if (state.VaultEnds is var (earliest, latest) && earliest < latest)
        {
            gaps.Add(FormattableString.Invariant($"The first phase used a vault that ends at {latest:u}, and a copy that ends at {earliest:u}. ")
                + "Subscribers and changes from between these times may be missing. Keep the newer vault: pim vault repair --all names the missing subscribers "
                + "from it, and after the next backup into it, pim vault status lists those that lack changes as forked.");
        }

        return this with { Gaps = gaps };
    }

    private static string DescribePeriod(BackupTime time)
    {
        var period = FormattableString.Invariant($"Any account may lack changes since {time.AsOf:u}, or from the backup run of that time.");
        return time.CompleteAt == BackupTime.Never ? $"{period} That may be the first run, which copies changes of any age." : period;
    }

    private static async Task<BackupTime?> FindLastBeforeAsync(VaultReader vault, IEnumerable<string> packs, CancellationToken cancellationToken)
    {
        var first = packs.Min(pack => PackName.TryParse(pack, out var name) ? name.Time : (DateTimeOffset?)null);
        if (first is not { } time)
            return null;
        return await ReadTimeAsync(vault, time, cancellationToken);
    }

    // Returns null if there is no usable pack up to that time.
    private static async Task<BackupTime?> ReadTimeAsync(VaultReader vault, DateTimeOffset until, CancellationToken cancellationToken)
    {
        var packs = await ListBackwardsAsync(vault, until, cancellationToken).Take(BackupTime.MaximumFooters).ToListAsync(cancellationToken);
        if (packs is not [var newest, ..])
            return null;
        var intact = await BackupTime.OpenNewestAsync(vault.Packs, vault.View.Seals, packs, cancellationToken);
        return new BackupTime(newest.Name.Time, BackupTime.CompleteAtOf(intact));
    }

    // The usable packs up to a time, newest first.
    private static async IAsyncEnumerable<Pack> ListBackwardsAsync(
        VaultReader vault, DateTimeOffset until, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (listing, unusable) = (vault.View.Listing, vault.Findings.Unusable.ToHashSet(StringComparer.Ordinal));
        foreach (var day in listing.Days.Reverse().Where(day => day.Date <= PackFiles.DayOf(until)))
        {
            var packs = await listing.ReadAsync(day, cancellationToken);
            foreach (var pack in packs.Reverse().Where(pack => pack.Name.Time <= until && !unusable.Contains(pack.Name.ToString())))
                yield return pack;
        }
    }

    // A pruning's packs are no backups. Only its last pack says so; those before it have no entries, and only states that are old.
    private static async Task<(DateTimeOffset? BackedUpAt, DateTimeOffset? CompleteAt)> FindNewestBackupAsync(
        VaultReader vault, DateTimeOffset until, CancellationToken cancellationToken)
    {
        DateTimeOffset? completeAt = null;
        var (isOfPruning, newestState) = (false, (DateTimeOffset?)null);
        await foreach (var pack in ListBackwardsAsync(vault, until, cancellationToken))
        {
            try
            {
                var opened = await vault.Packs.OpenAsync(new VaultFile(pack.Name.Path, pack.Length), vault.View.Seals, cancellationToken);
                var footer = opened.Footer;
                completeAt ??= BackupTime.CompleteAtOf(opened);
                isOfPruning = footer.Replaces is not null || (isOfPruning && !footer.Pieces.Any(piece => IsBackup(piece, pack.Name.Time)));
                newestState = footer.Pieces.Select(piece => piece.LastTime).Append(newestState).Max();
            }
            catch (DamagedPackException)
            {
                // The pack is damaged, but still usable, because its day's sorted run has its pieces.
            }

            if (!isOfPruning)
                return (pack.Name.Time, completeAt);
        }

        return (newestState, completeAt);

        static bool IsBackup(PackPiece piece, DateTimeOffset writtenAt) =>
            piece.Kind is PieceKind.Entries or PieceKind.Fork || (piece.LastTime is { } time && time > writtenAt.AddDays(-1));
    }

    private static async Task<bool> ClaimsMoreAsync(VaultReader vault, PackFooter claims, IdRange scope, CancellationToken cancellationToken)
    {
        foreach (var piece in claims.Pieces.Where(piece => piece.Kind is PieceKind.Entries or PieceKind.State && scope.Contains(IdRange.PositionOf(piece.Subscriber))))
        {
            if (piece.Last > (await vault.ReadWholeAsync(new LedgerId(piece.Subscriber), cancellationToken)).Tip.Sequence)
                return true;
        }

        return false;
    }

    // Each pack names its predecessor, which reveals every loss except that of the newest packs. Runs, lists, checkpoints, notes and bases reveal that.
    private static async Task<string?> FindNewerAsync(VaultView view, PackName? newest, DateTimeOffset until, CancellationToken cancellationToken)
    {
        var store = new CheckedReads(view.Store, maximumUnreadable: int.MaxValue);
        var reached = newest?.Time ?? DateTimeOffset.MinValue;
        var named = new List<(string File, DateTimeOffset Time)>();
        if (await view.Runs.FindNewerAsync(newest, until, cancellationToken) is var (manifest, pack))
            named.Add((manifest, pack.Time));
        if (await PackLists.FindNewestAsync(store, view.Seals, until, cancellationToken) is var (list, listed))
            named.Add((list, listed.Time));
        if (await Checkpoint.FindAsync(view.Store, view.Seals, until, cancellationToken) is { } checkpoint
            && PackName.TryParse(checkpoint.Through[(PackName.Folder.Length + 1)..], out var through))
        {
            named.Add((checkpoint.Name, through.Time));
        }

        // A note has the clock's full precision, and a pack's name only milliseconds.
        if (await VerificationNote.ReadAsync(view.Store, view.Seals, until, cancellationToken) is var (note, name))
        {
            named.AddRange(note.Current.Concat(note.Previous)
                .Select(span => (name, span.Through.AddTicks(-(span.Through.Ticks % TimeSpan.TicksPerMillisecond)))));
        }

        foreach (var file in view.Bases.Files.Reverse().SkipWhile(file => file.Through > until).TakeWhile(file => file.Through > reached))
        {
            if (!await view.Bases.IsAuthenticAsync(file.File, cancellationToken))
                continue;
            named.Add((file.File.Name, file.Through));
            break;
        }

        named.RemoveAll(one => one.Time > until);
        return named.Count > 0 && named.MaxBy(one => one.Time) is var last && last.Time > reached && !await HasArrivedAsync(view, last.Time, cancellationToken)
            ? FormattableString.Invariant($"The newest packs are missing or unusable: {last.File} names one of {last.Time:u}, and the newest usable one is ")
                + FormattableString.Invariant($"of {newest?.Time:u}. If this vault is a copy, complete the copy.")
            : null;
    }

    // The vault process may have continued since the packs were listed.
    private static async Task<bool> HasArrivedAsync(VaultView view, DateTimeOffset time, CancellationToken cancellationToken)
    {
        var listed = await view.Listing.FindAtAsync([time], cancellationToken);
        return await PackFiles.ListAsync(view.Store, PackFiles.DayOf(time), cancellationToken).TakeWhile(pack => pack.Name.Time <= time)
            .AnyAsync(pack => pack.Name.Time == time && !listed.Exists(known => known.Name == pack.Name), cancellationToken);
    }
}
