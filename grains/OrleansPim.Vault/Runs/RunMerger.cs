using System.Collections.Concurrent;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Runs;

/// <summary>Writes a run (a day's pieces, sorted by subscriber) for each past day that has none. It needs no subscriber's key, and only adds files.</summary>
/// <remarks>It runs beside the backups. Two mergers at once write a day twice, which is harmless. One <see cref="RunAsync"/> at a time.</remarks>
internal sealed class RunMerger(IVaultStore store, ScratchSpace scratch, TimeProvider time)
{
    /// <summary>The most bytes of one subscriber's pieces that are copied into one run. The rest is read from the packs.</summary>
    private const int MaximumCopied = 128 * 1024;

    /// <summary>A day is merged this long after its end. A pack that arrives later still counts: its day is merged again.</summary>
    private static readonly TimeSpan Delay = TimeSpan.FromMinutes(30);

    /// <summary>All packs are listed only this often, and after a rejection. In between, only the days that may have ended since are listed.</summary>
    private static readonly TimeSpan WholeInterval = TimeSpan.FromDays(1);

    private readonly HashSet<string> _authentic = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _rejected = new(StringComparer.Ordinal);
    private string? _sealsId;
    private DateTimeOffset _wholeAt;
    private int _wholeRejected;

    /// <summary>Has the day of a run merged again, because a reader found one of its files unusable. Thread-safe.</summary>
    public void Reject(string manifest) => _rejected[manifest] = true;

    /// <summary>Merges the days that lack a run, newest first, since restores need those soonest.</summary>
    /// <returns>The number of runs written.</returns>
    /// <exception cref="VaultRefusedException">There is no vault, or this version cannot read it.</exception>
    /// <exception cref="VaultUnavailableException">The vault or the scratch space failed. The runs written so far stay.</exception>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        var seals = await VaultSeals.ReadAsync(store, cancellationToken);
        if (!seals.AreThere)
            return 0;
        // A new recovery key brings a new secret, under which the former runs are not authentic.
        if (seals.Id != _sealsId)
        {
            _authentic.Clear();
            _wholeAt = default;
        }

        _sealsId = seals.Id;

        var (identity, now) = (await VaultIdentity.RequireAsync(store, cancellationToken), time.GetUtcNow());
        var isWhole = (now - _wholeAt).Duration() >= WholeInterval || _rejected.Count != _wholeRejected;
        var (from, rejected) = (isWhole ? DateOnly.MinValue : PackFiles.DayOf(now - WholeInterval - Delay), _rejected.Count);
        await using var listing = await PackListing.ReadAsync(store, scratch, from, cancellationToken);
        var catalog = await RunCatalog.ReadAsync(store, seals, cancellationToken);
        foreach (var name in _rejected.Keys)
            catalog.Reject(name);
        var due = listing.Days.Where(day => day.End <= time.GetUtcNow() - Delay && !catalog.CandidatesOf(day).Any(file => _authentic.Contains(file.Name)));
        var written = 0;
        foreach (var run in await catalog.FindAsync(due.Reverse(), cancellationToken))
        {
            _authentic.Add(run.Name ?? await MergeAsync(run.Day, listing, seals, identity.Deployment, cancellationToken));
            written += run.Name is null ? 1 : 0;
        }

        if (isWhole)
            (_wholeAt, _wholeRejected) = (now, rejected);
        return written;
    }

    private async Task<string> MergeAsync(PackDay day, PackListing listing, VaultSeals seals, Guid deployment, CancellationToken cancellationToken)
    {
        await using var pieces = PackScan.NewSort(scratch);
        await using var milestones = PackScan.NewSort(scratch);
        var (packs, findings, hasMilestones) = (await listing.ReadAsync(day, cancellationToken), new PackFindings(seals), false);
        await new PackScan(new PackReader(store), seals, deployment, findings).RunAsync(packs, packs, TakeAsync, cancellationToken);

        var stem = $"{day.Key}-{PackName.TextOf(time.GetUtcNow())}";
        var isShortened = findings.Replaced.Unread.Count > 0;
        var manifest = new RunManifest(
            isShortened ? RunManifest.ShortenedFormat : RunManifest.CurrentFormat,
            await WriteAsync(pieces, ".pieces"), hasMilestones ? await WriteAsync(milestones, ".milestones") : [],
            [.. findings.Unusable], [.. findings.Named], isShortened ? [] : [.. findings.Replaced.Names])
        {
            Newest = findings.Newest?.ToString(),
            Replacing = findings.Replaced.Sources.Count > 0 ? [.. findings.Replaced.Sources] : null,
        };
        return await manifest.WriteAsync(store, seals, stem, cancellationToken);

        async Task TakeAsync(IReadOnlyList<StoredPiece> pack)
        {
            foreach (var part in PackScan.ToParts(pack))
                await pieces.AddAsync(part, cancellationToken);
            foreach (var part in PackScan.ToParts(pack.Where(stored => PackScan.IsMilestone(stored.Piece)).Select(stored => stored with { Copy = default })))
            {
                await milestones.AddAsync(part, cancellationToken);
                hasMilestones = true;
            }
        }

        Task<IReadOnlyList<SortedFile>> WriteAsync(ExternalSort sort, string suffix) => sort.CopyToAsync(
            new SortedFileWriter(store, seals, $"{RunManifest.FileFolder}/{stem}", suffix, from: 0),
            static payloads => PieceCodec.Join(payloads, MaximumCopied),
            cancellationToken);
    }
}
