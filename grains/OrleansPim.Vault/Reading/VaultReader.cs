using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using OrleansPim.Replication;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reporting;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Reading;

/// <summary>Reads the subscribers of a vault by range, in bounded memory, for restores of every kind, restore tests, forks and pruning.</summary>
/// <remarks>
/// Invariant: each usable pack of a day that a read needs is in exactly one source, the day's run or the scratch sort. A day is listed and opened only
/// when a read needs it. A run or base that turns out to be unusable is dropped, and the read is repeated from an older base or from the packs, so the
/// result never depends on them. Thread-safe: reads take turns.
/// </remarks>
internal sealed class VaultReader : IAsyncDisposable
{
    private const int ReadConcurrency = 32;

    /// <summary>The manifests of this many days are in memory together.</summary>
    private const int OpenedDays = 16;

    private readonly AsyncLock _turn = new();
    private readonly Dictionary<PackDay, (string Name, SortedFiles Files)?> _days = [];

    // The sorted packs that a run skips. If the run is dropped, they must not be sorted again.
    private readonly HashSet<PackName> _sorted = [];
    private readonly List<Pack> _added = [];
    private readonly CheckedReads _caches;
    private readonly IdRange _scope;
    private readonly (IReadOnlySet<string> Ids, PackLists? Lists)? _few;
    private readonly HashSet<PackId> _excluded = [];
    private readonly WorkProgress? _progress;
    private PackListing _listing;
    private ExternalSort _sort;
    private PackScan _scan;
    private int _addedSorted;
    private string? _failure;
    private volatile IReadOnlyList<string> _skipped = [];

    private VaultReader(
        VaultView view, KeyRing keys, ScratchSpace scratch, IdRange scope, (IReadOnlySet<string>, PackLists?)? few = null, WorkProgress? progress = null)
    {
        _progress = progress;
        (View, Keys, Scratch, Packs) = (view, keys, scratch, new PackReader(view.Store, keys));
        (_scope, _few, _listing, _caches) = (scope, few, view.Listing, new CheckedReads(view.Store, int.MaxValue));
        Begin();
    }

    /// <summary>The vault's files, as they were listed.</summary>
    public VaultView View { get; }

    public KeyRing Keys { get; }

    public PackReader Packs { get; }

    public ScratchSpace Scratch { get; }

    /// <summary>What the days that were opened say about the packs. Use it only between reads.</summary>
    public PackFindings Findings { get; private set; }

    /// <summary>The names of the damaged packs without which the reads so far were answered. Any thread may read this.</summary>
    public IReadOnlyList<string> SkippedPacks => _skipped;

    /// <summary>The number of packs that were read because no run has them. Any thread may read this.</summary>
    public int SortedPacks => _scan.Count;

    /// <summary>What <see cref="SortedPacks"/> will be once the days that are needed so far are open. Any thread may read this.</summary>
    public int PacksToSort { get; private set; }

    private bool OwnsView { get; init; }

    /// <summary>Lists the days of a vault that follow the bases. No pack, run or base is read yet.</summary>
    /// <param name="store">The vault.</param>
    /// <param name="scratch">Temporary storage for sorting the packs that have no sorted run.</param>
    /// <param name="scope">The only subscribers that will be read.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="VaultRefusedException">There is no vault, or this version cannot read it.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<VaultReader> OpenAsync(IVaultStore store, ScratchSpace scratch, IdRange scope, CancellationToken cancellationToken) =>
        new(await VaultView.ReadAsync(store, store, scratch, scope, cancellationToken), new KeyRing(store), scratch, scope) { OwnsView = true };

    /// <summary>Opens a vault for the whole histories of a few subscribers. It needs no disk, and reads only the footers of the packs without a run.</summary>
    /// <exception cref="VaultRefusedException">There is no vault, or this version cannot read it.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static Task<VaultReader> OpenAsync(IVaultStore store, IEnumerable<string> subscribers, CancellationToken cancellationToken) =>
        OpenAsync(store, subscribers, progress: null, cancellationToken);

    /// <summary>The same, and reports how many of those footers it has read.</summary>
    /// <inheritdoc cref="OpenAsync(IVaultStore, IEnumerable{string}, CancellationToken)"/>
    public static async Task<VaultReader> OpenAsync(
        IVaultStore store, IEnumerable<string> subscribers, WorkProgress? progress, CancellationToken cancellationToken)
    {
        progress?.Begin("Listing the vault", total: 0);
        var (ids, scratch) = (subscribers.ToHashSet(StringComparer.Ordinal), ScratchSpace.None());
        var view = await VaultView.ReadAsync(store, store, scratch, based: null, cancellationToken);
        var lists = view.Runs.Files.Count > 0 && view.Listing.Days.SkipLast(2).All(day => view.Runs.CandidatesOf(day).Any())
            ? null
            : await PackLists.OpenAsync(new CheckedReads(store), view.Seals, ids, cancellationToken);
        var reader = new VaultReader(view, new KeyRing(store), scratch, IdRange.All, (ids, lists), progress);
        progress?.Begin("Reading the newest packs", view.Listing.Days.Sum(reader.CountUnmerged));
        await reader.OpenAllAsync(cancellationToken);
        progress?.End();
        return reader;
    }

    /// <summary>Reads all subscribers of a vault that has been listed, and disposes the view at its end.</summary>
    public static VaultReader Of(VaultView view, KeyRing keys, ScratchSpace scratch) => new(view, keys, scratch, IdRange.All) { OwnsView = true };

    /// <summary>Creates a reader of the same files for other subscribers. The two must not read at the same time.</summary>
    public VaultReader For(IdRange scope) => new(View, Keys, Scratch, scope);

    /// <summary>Includes a pack that was written after the listing. Call it only between reads, and only if all days are listed.</summary>
    public void Add(Pack pack) => _added.Add(View.Listing.Add(pack));

    /// <summary>Leaves out the pieces of packs that are known to be damaged. Call it only between reads.</summary>
    public void Exclude(IEnumerable<DamagedPackException> damaged) =>
        _excluded.UnionWith(damaged.Select(damage => PackName.TryParse(damage.Pack, out var name) ? PackId.Of(name) : default));

    /// <summary>Reads a range in parts that fit into memory.</summary>
    /// <exception cref="VaultRefusedException">A newer version wrote a pack.</exception>
    /// <exception cref="VaultUnavailableException">The vault or the scratch space failed.</exception>
    public IAsyncEnumerable<BackupRange> ReadAsync(IdRange range, ReadDepth depth, CancellationToken cancellationToken) =>
        ReadAsync(range, depth, DateOnly.MaxValue, cancellationToken);

    /// <summary>The same, but it reads no run and sorts no pack after a day. Later pieces that are sorted already may be returned too.</summary>
    /// <inheritdoc cref="ReadAsync(IdRange, ReadDepth, CancellationToken)"/>
    public async IAsyncEnumerable<BackupRange> ReadAsync(
        IdRange range, ReadDepth depth, DateOnly lastDay, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (range.From < range.To)
        {
            BackupRange? part = null;
            await TakeTurnAsync(async () => part = await TryReadAsync(range, depth, lastDay, cancellationToken), cancellationToken);
            if (part is null)
                continue;
            range = range with { From = part.Range.To };
            yield return part;
        }
    }

    /// <summary>Reads one subscriber.</summary>
    /// <returns><see langword="null"/> if the vault does not know the subscriber.</returns>
    /// <inheritdoc cref="ReadAsync(IdRange, ReadDepth, CancellationToken)"/>
    public async Task<SubscriberBackup?> FindAsync(LedgerId subscriber, ReadDepth depth, CancellationToken cancellationToken) =>
        (await ReadAsync(IdRange.Of(subscriber.Value), depth, cancellationToken).ToListAsync(cancellationToken))[0].Subscribers
            .FirstOrDefault(backup => backup.Subscriber == subscriber);

    /// <summary>Reads all pieces of one subscriber, without a base.</summary>
    /// <inheritdoc cref="ReadAsync(IdRange, ReadDepth, CancellationToken)"/>
    public async Task<VaultHistory> ReadWholeAsync(LedgerId subscriber, CancellationToken cancellationToken) =>
        (await FindAsync(subscriber, ReadDepth.Whole, cancellationToken))?.TryLoad() ?? new VaultHistory(subscriber);

    /// <summary>Opens all days, so that <see cref="Findings"/> covers the whole vault.</summary>
    /// <inheritdoc cref="ReadAsync(IdRange, ReadDepth, CancellationToken)"/>
    public Task OpenAllAsync(CancellationToken cancellationToken) => TakeTurnAsync(
        async () =>
        {
            await View.ListFromAsync(DateOnly.MinValue, cancellationToken);
            await OpenAsync(View.Listing.Days, cancellationToken);
        },
        cancellationToken);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _sort.DisposeAsync();
        if (OwnsView)
            await View.DisposeAsync();
    }

    [MemberNotNull(nameof(Findings), nameof(_sort), nameof(_scan))]
    private void Begin()
    {
        _days.Clear();
        _sorted.Clear();
        (Findings, _sort, PacksToSort, _addedSorted) = (new PackFindings(View.Seals), PackScan.NewSort(Scratch), 0, 0);
        _scan = new PackScan(Packs, View.Seals, View.Identity.Deployment, Findings)
        {
            Selects = piece => _few?.Ids.Contains(piece.Subscriber) ?? (_scope == IdRange.All || _scope.Contains(IdRange.PositionOf(piece.Subscriber))),
            MaximumCopy = _few is null ? PackScan.CopyLength : 0,
            WholeLength = _few is null ? PackScan.ShortLength : 0,
            Lists = _few?.Lists,
            Progress = _progress,
        };
    }

    private async Task TakeTurnAsync(Func<Task> act, CancellationToken cancellationToken)
    {
        await _turn.TakeAsync(cancellationToken);
        try
        {
            await act();
        }
        finally
        {
            _turn.Release();
        }
    }

    // Returns null if the caller must try again, because an unusable run or base was dropped, or more days were listed.
    private async Task<BackupRange?> TryReadAsync(IdRange range, ReadDepth depth, DateOnly lastDay, CancellationToken cancellationToken)
    {
        await (depth == ReadDepth.Current ? View.ListAfterBasesAsync(_scope, cancellationToken) : View.ListFromAsync(DateOnly.MinValue, cancellationToken));
        var bases = depth == ReadDepth.Whole ? new SortedFiles(_caches, []) : View.Bases.Newest;
        if (depth != ReadDepth.Whole)
            range = View.Bases.TakeUniform(range).Take(Scratch.RangeLength, bases.Estimate);
        var through = (depth == ReadDepth.Whole ? null : View.Bases.OldestIn(range)) ?? DateTimeOffset.MinValue;
        if (PackFiles.DayOf(through) < View.Listing.From)
            throw new ArgumentOutOfRangeException(nameof(range), "The range is outside the reader's scope.");
        var days = View.Listing.Days.Where(day => day.End >= through && day.Date <= lastDay).ToList();
        await OpenAsync(days, cancellationToken);
        var runs = days.Where(day => _days[day] is not null).Select(day => (Day: day, _days[day]!.Value.Files)).ToList();

        // Scratch files count twice: a smaller range costs no requests there, and a range of few long histories may be twice its estimate.
        range = range.Take(Scratch.RangeLength, part => bases.Estimate(part) + (2 * _sort.Estimate(part)) + runs.Sum(run => run.Files.Estimate(part)));
        var reading = TryReadBasesAsync(bases, range, cancellationToken);
        var pieces = TryReadRunsAsync(runs, range, cancellationToken);
        await Task.WhenAll(reading, pieces);
        if (await reading is not { } records || await pieces is not { } parts)
            return null;

        parts.AddRange(await _sort.ReadAsync(range, cancellationToken));

        // A base of version 0.4.0 does not have the whole names of its packs.
        var named = PieceCodec.PacksOf(parts.Concat(records.Values.Select(record => record.Part)).Select(part => part.Payload)).ToHashSet();
        if (named.Any(pack => !pack.HasName && PackId.DayOf(pack.Id.UnixMilliseconds) < View.Listing.From))
        {
            await View.ListFromAsync(DateOnly.MinValue, cancellationToken);
            return null;
        }

        var packs = await View.Listing.FindAsync(named.Select(pack => pack.Id).Except(_excluded), cancellationToken);
        parts.AddRange(records.Values.Select(record => record.Part with { Payload = default }));
        return new BackupRange(range, [.. SortedPart.Group(parts).Select(group =>
            new SubscriberBackup(new LedgerId(group.Key.Subscriber), group.Key.Position, [.. group], packs)
            {
                Base = records.TryGetValue(group.Key.Subscriber, out var record) ? (record.Part.Payload, record.Through) : null,
            })]);
    }

    private async Task<Dictionary<string, (SortedPart Part, DateTimeOffset Through)>?> TryReadBasesAsync(
        SortedFiles bases, IdRange range, CancellationToken cancellationToken)
    {
        var records = new Dictionary<string, (SortedPart, DateTimeOffset)>(StringComparer.Ordinal);
        foreach (var file in bases.Within(range))
        {
            try
            {
                foreach (var part in await bases.ReadAsync(file, range, cancellationToken))
                    records.Add(part.Subscriber, (part, View.Bases.ThroughOf(file)));
            }
            catch (InvalidDataException)
            {
                View.Bases.Reject(file);
                return null;
            }
        }

        return records;
    }

    private async Task<List<SortedPart>?> TryReadRunsAsync(List<(PackDay Day, SortedFiles Files)> runs, IdRange range, CancellationToken cancellationToken)
    {
        var (parts, isWhole) = (new List<SortedPart>(), true);
        foreach (var group in runs.Chunk(ReadConcurrency))
        {
            foreach (var (run, read) in group.Zip(await Task.WhenAll(group.Select(run => TryAsync(run.Files)))))
            {
                parts.AddRange(read ?? []);
                if (read is not null)
                    continue;
                View.Runs.Reject(_days[run.Day]!.Value.Name);
                _days.Remove(run.Day);
                isWhole = false;
            }
        }

        return isWhole ? parts : null;

        async Task<List<SortedPart>?> TryAsync(SortedFiles files)
        {
            try
            {
                return await files.ReadAsync(range, cancellationToken);
            }
            catch (InvalidDataException)
            {
                return null;
            }
        }
    }

    private async Task OpenAsync(IReadOnlyList<PackDay> days, CancellationToken cancellationToken)
    {
        if (_failure is not null)
            throw new VaultUnavailableException(_failure);

        // A day cannot be removed from the sort, so the sort starts again if a new listing has other packs for a day that is open.
        if (_listing != View.Listing && _days.Keys.Except(View.Listing.Days).Any())
        {
            await _sort.DisposeAsync();
            Begin();
        }

        _listing = View.Listing;
        var (closed, added) = (days.Where(day => !_days.ContainsKey(day)).ToList(), _added[_addedSorted..]);
        if (closed.Count + added.Count == 0)
            return;
        PacksToSort = SortedPacks + added.Count + closed.Sum(CountUnmerged);
        foreach (var some in closed.Chunk(OpenedDays))
            await OpenRunsAsync(await View.Runs.FindAsync(some, cancellationToken), cancellationToken);
        await SortAsync(added, [], cancellationToken);
        _addedSorted += added.Count;
        _failure = "The reader of the vault was interrupted while it read the names of replaced packs.";
        await Findings.ResolveAsync(Packs, toleratesDeletion: false, cancellationToken);
        _failure = null;

        // Only after the scan, because a later pack may replace a damaged one. A pack that a second sort could read stays named.
        _skipped = [.. _skipped.Union(Findings.Damaged.Select(damage => damage.Pack), StringComparer.Ordinal)];
    }

    private int CountUnmerged(PackDay day) => View.Runs.CandidatesOf(day).Any() ? 0 : day.Count;

    private async Task OpenRunsAsync(IReadOnlyList<DayRun> runs, CancellationToken cancellationToken)
    {
        PacksToSort += runs.Sum(run => run.Uncovered - CountUnmerged(run.Day));
        var skipped = runs.SelectMany(run => run.Manifest?.Skipped ?? []).ToHashSet(StringComparer.Ordinal);
        _failure = "The reader of the vault was interrupted while it sorted packs.";
        await foreach (var (packs, all) in PackScan.FindUncoveredAsync(_listing, runs, cancellationToken))
        {
            PacksToSort -= packs.RemoveAll(pack => _sorted.Contains(pack.Name));
            _sorted.UnionWith(packs.Select(pack => pack.Name).Where(name => skipped.Count > 0 && skipped.Contains(name.ToString())));
            await SortAsync(packs, all, cancellationToken);
        }

        foreach (var run in runs)
        {
            run.Manifest?.AddTo(Findings);
            _days[run.Day] = run.Manifest is { } manifest ? (run.Name!, new SortedFiles(_caches, manifest.Pieces)) : null;
        }

        _failure = null;
    }

    private async Task SortAsync(List<Pack> packs, List<Pack> days, CancellationToken cancellationToken)
    {
        try
        {
            await _scan.RunAsync(packs, days, _sort, cancellationToken);
        }
        catch (Exception exception)
        {
            // A sort that lacks some of its packs must never answer.
            _failure = exception.Message;
            throw;
        }
    }
}
