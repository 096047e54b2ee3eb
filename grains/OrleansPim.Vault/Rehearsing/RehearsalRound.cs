using System.Globalization;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Files;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Notes;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Rehearsing;

/// <summary>Tests the restore of all subscribers in turn, in the order of their positions, and keeps their bases recent.</summary>
/// <remarks>A read budget bounds the cost by making the round longer, never a test shorter. Not thread-safe.</remarks>
/// <param name="store">The vault. The tests read it only through an <see cref="IndependentReader"/>.</param>
/// <param name="seals">Returns the writer's seals, which authenticate the notes.</param>
/// <param name="scratch">Temporary space for sorting.</param>
/// <param name="time">The clock.</param>
internal sealed class RehearsalRound(IVaultStore store, Func<VaultSeals> seals, ScratchSpace scratch, TimeProvider time) : IAsyncDisposable
{
    /// <summary>A range gets a new base once this many days with packs follow its base: in every second round.</summary>
    public const int BaseDays = 20;

    /// <summary>The most subscribers that are read together, and that share a base file.</summary>
    private const int BatchSize = 32;

    /// <summary>A batch without a base ends earlier once it has this many pieces, which take some 600 bytes each.</summary>
    private const int BatchPieces = 40_000;

    /// <summary>The number of failed subscribers that each step tests again.</summary>
    private const int TriedAgain = 8;

    /// <summary>With more days and bytes of packs that lack a run, tests wait for the runs instead of sorting the same packs themselves.</summary>
    private const int MaximumUnmergedDays = 3, MaximumUnmergedLength = 256 * 1024 * 1024;

    /// <summary>Marks a position in the note. It sorts before every id, so an older version repeats the round and skips no subscriber.</summary>
    private const char PositionMark = '#';

    /// <summary>How long a round takes if the budget allows. A subscriber who is added during a round may be tested only in the next.</summary>
    public static readonly TimeSpan Length = TimeSpan.FromDays(14);

    private static readonly TimeSpan NoteAge = TimeSpan.FromDays(1);
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromHours(1);

    private readonly ReadBudget _budget = new((store as LockedVault)?.Storage ?? store);
    private readonly RestoreEstimate _estimate = new();
    private readonly Queue<(long Position, SubscriberTip Tip)> _left = new();
    private readonly RecentBackups _recent = new();
    private string _retried = string.Empty;
    private RehearsalNote? _note;
    private DateTimeOffset _writtenAt;

    /// <summary>Receives the manifest of each run whose files a test found unusable.</summary>
    public Action<string>? OnUnusableRun { get; set; }

    /// <summary>How long a step waits for a listing of all packs. If it takes longer, the tests continue in a later step.</summary>
    public TimeSpan Patience { get; set; } = Timeout.InfiniteTimeSpan;

    private IndependentReader Reader => field ??= new IndependentReader(store, _budget, scratch, time);

    /// <summary>Estimates the work of a full restore of the vault as it is now; <see langword="null"/> before the first step.</summary>
    public RestoreWork? EstimateRestore(VaultIndex vault) => _estimate.Of(SizeOf(vault));

    /// <summary>Registers a newly written pack.</summary>
    public void Add(Pack pack)
    {
        Reader.Announce(pack.Name);
        _recent.Add(pack);
    }

    /// <summary>Discards the cached listing, so that the next test lists the vault again.</summary>
    public void Forget() => Reader.Forget();

    /// <summary>Tests the subscribers whose turn it is.</summary>
    /// <param name="regions">What all ledgers share; only read.</param>
    /// <param name="vault">The backup process's index of the vault.</param>
    /// <param name="postponed">The subscribers whose last backup was postponed.</param>
    /// <param name="interval">The time until the next call; at most half of it is used.</param>
    /// <param name="readsPerDay">The average number of vault reads that the tests may use.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <returns>How far the round has come, and what this step found; no step if none was possible.</returns>
    /// <exception cref="VaultUnavailableException">The vault cannot be read or written.</exception>
    public async Task<(RehearsalNote Note, RangeRehearsal? Step)> GoOnAsync(
        LedgerSettings regions, VaultIndex vault, IReadOnlySet<string> postponed, TimeSpan interval, double readsPerDay, CancellationToken cancellationToken)
    {
        // A note from a clock that was ahead would stay the newest: every start would resume from it, and overstate the coverage.
        var now = time.GetUtcNow();
        if (_note?.RoundBegan > now + ClockTolerance)
        {
            _note = null;
            _left.Clear();
        }

        _note ??= await RehearsalNote.ReadAsync(store, seals(), now + ClockTolerance, cancellationToken)
            ?? new RehearsalNote(VaultJson.PlainFormat, now, now);
        var before = _note.Differing;
        _budget.Grant(readsPerDay * interval.TotalDays);

        // A new recovery key opens the vault only after the next backup run.
        var step = _budget.HasReads && !seals().AreOutdated(store) ? await TryStepAsync(regions, vault, postponed, interval, cancellationToken) : null;
        if ((now - _writtenAt).Duration() > NoteAge || !before.Keys.SequenceEqual(_note.Differing.Keys))
        {
            _note = _note with { WrittenAt = now };
            await _note.WriteAsync(store, seals(), cancellationToken);
            _writtenAt = now;
        }

        return (_note, step);
    }

    /// <summary>Deletes the scratch files.</summary>
    public ValueTask DisposeAsync() => Reader.DisposeAsync();

    private static IEnumerable<SubscriberTip> LivingOf(VaultIndex vault) => vault.Tips.Subscribers.Values.Where(tip => tip is { Tip.Sequence: > 0, IsEnded: false });

    private static VaultSize SizeOf(VaultIndex vault) => new(
        vault.Packs.Count, LivingOf(vault).Count(), LivingOf(vault).Sum(tip => (long)tip.Pieces - tip.Chunks), LivingOf(vault).Sum(tip => tip.EntryBytes));

    private static bool WaitsForRuns(VaultView view) =>
        view.Listing.Days.Where(day => !view.Runs.CandidatesOf(day).Any()).ToList() is { Count: > MaximumUnmergedDays } days
        && days.Sum(day => day.Length) > MaximumUnmergedLength;

    // The first base is due early, because replaying an import costs more than a month of changes.
    private static bool IsBaseDue(VaultView view, IdRange range) =>
        view.Bases.OldestIn(range) is { } oldest ? view.Listing.Days.Count(day => day.End >= oldest) > BaseDays : view.Listing.Days.Count > 1;

    private bool IsFirstBaseNext(VaultView view) =>
        IdRange.At(_left.TryPeek(out var next) ? next.Position : 0) is var range && view.Bases.OldestIn(range) is null && IsBaseDue(view, range);

    private async Task<RangeRehearsal?> TryStepAsync(
        LedgerSettings regions, VaultIndex vault, IReadOnlySet<string> postponed, TimeSpan interval, CancellationToken cancellationToken)
    {
        try
        {
            var reader = await Reader.OpenAsync(seals().Id, Patience, cancellationToken);
            if (reader is null)
                return null;
            return await TryStepAsync(regions, reader, vault, postponed, interval, cancellationToken);
        }
        catch (VaultRefusedException refusal) when (LivingOf(vault).Any())
        {
            // The refusal concerns all subscribers. One stands for them, and is tested again in each step.
            var differing = new SortedDictionary<string, string>(_note!.Differing.ToDictionary(), StringComparer.Ordinal);
            differing[differing.Keys.FirstOrDefault() ?? LivingOf(vault).First().Subscriber.Value] = $"cannot be restored: {refusal.Message}";
            _note = _note with { Differing = differing };
            return null;
        }
    }

    private async Task<RangeRehearsal?> TryStepAsync(
        LedgerSettings regions, VaultReader reader, VaultIndex vault, IReadOnlySet<string> postponed, TimeSpan interval, CancellationToken cancellationToken)
    {
        var (view, isDone) = (reader.View, false);
        try
        {
            if (WaitsForRuns(view))
                return null;
            var step = new RangeRehearsal(regions, reader, vault) { Postponed = postponed };
            await StepAsync(step, view, vault, interval, cancellationToken);
            isDone = step.Suspects.Count == 0;
            return step;
        }
        finally
        {
            _estimate.Observe(view, Reader.Added, SizeOf(vault));
            foreach (var manifest in view.Runs.Rejected)
                OnUnusableRun?.Invoke(manifest);
            // A pack may have been pruned meanwhile, or have failed only once.
            if (!isDone)
                Forget();
        }
    }

    private async Task StepAsync(RangeRehearsal step, VaultView view, VaultIndex vault, TimeSpan interval, CancellationToken cancellationToken)
    {
        var (startedAt, known) = (time.GetTimestamp(), LivingOf(vault).Count());
        await RunOutOfTurnAsync(step, vault, cancellationToken);

        var count = Math.Min(known, Math.Max(1, (int)Math.Ceiling(known * (interval / Length))));
        // Until a subscriber has a base, its restore takes ten times as long. So only the budget and the interval limit the first bases.
        var mayHurry = known > 0;
        while ((count > 0 || (mayHurry && IsFirstBaseNext(view))) && time.GetElapsedTime(startedAt) < interval / 2)
        {
            var from = Refill(vault);
            var (range, batch) = Choose(view, from, Math.Clamp(count, 1, BatchSize));
            var isBaseDue = IsBaseDue(view, range);
            if (isBaseDue)
                (range, batch) = Choose(view, from, BatchSize);
            await RunAsync(step, range, batch, isBaseDue, cancellationToken);
            mayHurry &= view.Bases.OldestIn(range) is not null;
            // Unreadable regions must not make a round skip a batch.
            if (!step.AreRegionsReadable && batch.Count > 1)
                break;
            batch.ForEach(_ => _left.Dequeue());
            (_note, count) = (_note! with { Reached = string.Create(CultureInfo.InvariantCulture, $"{PositionMark}{range.To:x9}") }, count - batch.Count);
            // The budget is checked after the test, so that the retries above cannot stall the round.
            if (!step.AreRegionsReadable || !_budget.HasReads)
                break;
        }
    }

    // The subscribers that differed take turns, so that lasting differences do not keep a repaired subscriber listed.
    private async Task RunOutOfTurnAsync(RangeRehearsal step, VaultIndex vault, CancellationToken cancellationToken)
    {
        var again = _note!.Differing.Keys.OrderBy(subscriber => string.CompareOrdinal(subscriber, _retried) <= 0).Take(TriedAgain).ToList();
        foreach (var subscriber in again)
            await RunAsync(step, IdRange.Of(_retried = subscriber), [subscriber], writesBase: false, cancellationToken);

        // The sample says nothing about the round's progress, and waits while the regions cannot be read.
        var (last, lastAt) = (_note.Last, _note.LastAt);
        foreach (var subscriber in _recent.Subscribers.TakeWhile(_ => step.AreRegionsReadable))
        {
            if (!again.Contains(subscriber) && vault.Tips.Subscribers.GetValueOrDefault(subscriber) is { Tip.Sequence: > 0 } tip)
                await RunAsync(step, IdRange.Of(subscriber), tip.IsEnded ? [] : [subscriber], writesBase: false, cancellationToken);
            _recent.Remove(subscriber);
        }

        _note = _note with { Last = last, LastAt = lastAt };
    }

    private async Task RunAsync(RangeRehearsal step, IdRange range, List<string> expected, bool writesBase, CancellationToken cancellationToken)
    {
        step.Tested.Clear();
        await step.RunAsync(range, expected, writesBase, cancellationToken);
        var differing = new SortedDictionary<string, string>(_note!.Differing.ToDictionary(), StringComparer.Ordinal);
        foreach (var subscriber in step.AreRegionsReadable ? expected : [])
            differing.Remove(subscriber);
        foreach (var (subscriber, difference) in step.Tested)
        {
            differing.Remove(subscriber);
            if (difference is null)
                _note = _note with { Last = subscriber, LastAt = time.GetUtcNow() };
            else
                differing.Add(subscriber, difference);
        }

        _note = _note with { Differing = differing };
    }

    // A range ends where the next subscriber begins, so the ranges of a round leave no position out.
    private (IdRange Range, List<string> Batch) Choose(VaultView view, long from, int size)
    {
        var (batch, pieces, last) = (new List<string>(), 0L, -1L);
        foreach (var (position, tip) in _left)
        {
            if (position != last && (batch.Count >= size || pieces >= BatchPieces))
                return (new IdRange(from, position), batch);
            batch.Add(tip.Subscriber.Value);
            (pieces, last) = (pieces + (view.Bases.OldestIn(IdRange.At(position)) is null ? tip.Pieces : tip.Chunks), position);
        }

        return (new IdRange(from, IdRange.Positions), batch);
    }

    // Returns the position at which the round continues.
    private long Refill(VaultIndex vault)
    {
        var reached = _note!.Reached is [PositionMark, .. var digits] && long.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var parsed)
            ? parsed
            : 0;
        if (_left.Count == 0)
            Fill(vault, reached);
        if (_left.Count > 0)
            return reached;
        _note = _note with { CompleteSince = _note.RoundBegan, RoundBegan = time.GetUtcNow(), Reached = null };
        Fill(vault, 0);
        return 0;
    }

    private void Fill(VaultIndex vault, long from)
    {
        var all = LivingOf(vault).Select(tip => (Position: IdRange.PositionOf(tip.Subscriber.Value), Tip: tip));
        foreach (var one in all.Where(one => one.Position >= from).OrderBy(one => one.Position))
            _left.Enqueue(one);
    }
}
