using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Reporting;

namespace OrleansPim.Vault.Intake;

/// <summary>Decides which ledgers each run backs up, and in which order, so that nobody's contacts wait for another subscriber's photos.</summary>
/// <remarks>
/// A run has three phases, and writes its packs after each. The two <see cref="ChangePhases"/> back up the changed ledgers as far as their first new photo.
/// The third works on the <see cref="PhotoBacklog"/> until its time is up. Not thread-safe.
/// </remarks>
internal sealed class LedgerBackups(TimeProvider time, BackupProgress progress)
{
    /// <summary>The chunks of a ledger's first turn in the backlog, which are enough for the photos of an ordinary day.</summary>
    private const int FirstTurnChunks = 64;

    private const string PhotosLabel = "Subscribers whose photos are done";

    /// <summary>The least time between two checks of all ledgers that restore tests cause.</summary>
    private static readonly TimeSpan SearchInterval = TimeSpan.FromDays(1);

    private readonly SortedSet<string> _forked = new(StringComparer.Ordinal);
    private readonly PendingContent _pending = new();
    private readonly PhotoBacklog _backlog = new();
    private readonly HeadWatch _heads = new() { OnListed = heads => progress.Run.Add(heads) };

    // The subscribers for which a restore test found data missing. The value is true until a run has backed that data up again.
    private readonly Dictionary<LedgerId, bool> _missing = [];
    private bool _checksAll;
    private bool _hasSoughtUnlisted;
    private DateTimeOffset _searchedAt = DateTimeOffset.MinValue;

    // The ledgers outside the backlog are complete up to this time.
    private DateTimeOffset? _completeAt;

    // Whether the newest pack was written before its run was known to be complete.
    private bool _isRecordedTimeBehind;

    /// <summary>The subscribers whose ledgers do not continue the vault's history.</summary>
    public IReadOnlySet<string> Forked => _forked;

    /// <summary>The ledgers that the vault may be ahead of.</summary>
    public Divergences Divergences { get; } = new();

    /// <summary>Called after the first two phases, even if they fail. If it is set, a new fork waits for its next successful call.</summary>
    /// <remarks>A stored fork is no news to the next process, so its hold must be stored first.</remarks>
    public Func<CancellationToken, Task>? BeforeNewForks { get; set; }

    /// <summary>The subscribers whose backup the last run did not finish: they were postponed or not reached, or wait for their photos.</summary>
    public IReadOnlySet<string> Unfinished { get; private set; } = new HashSet<string>();

    /// <summary>Makes the next runs examine all ledgers, and check their earlier content too.</summary>
    public void CheckAll()
    {
        _heads.ReopenAll();
        _checksAll = true;
        _hasSoughtUnlisted = false;
    }

    /// <inheritdoc cref="HeadWatch.ExpediteIfOpen"/>
    public bool ExpediteIfUnexamined(LedgerId ledger) => _heads.ExpediteIfOpen(ledger);

    /// <summary>Backs up the changed ledgers, and then the backlog.</summary>
    /// <param name="target">The regions, and the vault.</param>
    /// <param name="startedAt">The run's start.</param>
    /// <param name="limits">The times for the second and third phase.</param>
    /// <param name="cancellationToken">Stops it; what was written stays.</param>
    /// <exception cref="QuorumUnavailableException">Too few regions answer to know what changed.</exception>
    /// <exception cref="Storage.VaultUnavailableException">The vault cannot be written; the next run retries all these ledgers.</exception>
    public async Task<VaultRun> RunAsync(BackupTarget target, DateTimeOffset startedAt, RunLimits limits, CancellationToken cancellationToken)
    {
        var postponed = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var ledger in _pending.FindDue(target.Regions.Regions, startedAt))
            _heads.Expedite(ledger);
        var changes = await ListAsync(target, cancellationToken);
        AddDueChecks(changes);
        AddUnlisted(target);
        var (unexamined, hasMetOutage) = await TakeChangesAsync(target, changes, startedAt, limits, postponed, cancellationToken);
        progress.Photos.Continue(PhotosLabel, _backlog.Count);

        // The backlog may hold every ledger, and an outage would postpone each of them.
        var hasMorePhotos = false;
        var othersCompleteAt = postponed.Count == 0 && unexamined.Count == 0 ? startedAt : _completeAt;
        if (!hasMetOutage)
            hasMorePhotos = await TakeBacklogAsync(target, limits.StartPhotos(), othersCompleteAt, postponed, cancellationToken);
        progress.Photos.Continue(PhotosLabel, _backlog.Count);

        if (postponed.Count == 0 && unexamined.Count == 0)
            _completeAt = startedAt;
        await RecordEndAsync(target.Sink, startedAt, cancellationToken);
        var waiting = _backlog.Waiting.ToList();
        Unfinished = postponed.Keys.Concat(waiting).Concat(unexamined.Select(ledger => ledger.Value)).ToHashSet(StringComparer.Ordinal);
        return new VaultRun(startedAt, changes.Count, target.Sink.Written, postponed)
        {
            HasMore = !hasMetOutage && (hasMorePhotos || unexamined.Count > 0),
            Unexamined = unexamined.Count,
            Waiting = waiting.Count,
            Unchecked = _backlog.Unchecked,
            CompleteAt = _backlog.FindCompleteAt(_completeAt),
        };
    }

    /// <inheritdoc cref="LedgerIntake.AcceptAsync"/>
    public async Task AcceptAsync(BackupTarget target, LedgerId ledger, string reason, bool retakesContent, CancellationToken cancellationToken)
    {
        var intake = new LedgerIntake(target.Regions, target.Tips.Of(ledger), target.Sink) { RetakesContent = retakesContent };
        await intake.AcceptAsync(reason, cancellationToken);
        if (intake.HasPendingContent)
            _pending.Add(ledger);
        await target.Sink.FlushAsync(cancellationToken);
        _forked.Remove(ledger.Value);
        Divergences.Remove(ledger);
    }

    /// <summary>Has the data that restore tests found missing backed up again.</summary>
    /// <param name="missing">The subscribers for which the last tests found data missing.</param>
    /// <param name="differing">All subscribers whose last test failed.</param>
    /// <returns>Whether one of the findings is new.</returns>
    public bool AddFindings(IEnumerable<LedgerId> missing, IReadOnlyDictionary<string, string> differing)
    {
        var now = time.GetUtcNow();
        foreach (var healed in _missing.Keys.Where(ledger => !differing.ContainsKey(ledger.Value)).ToList())
        {
            // The tests are a sample. A backup that left out this subscriber's data may have left out anybody's.
            _missing.Remove(healed, out var isWaiting);
            if (isWaiting || (now - _searchedAt).Duration() < SearchInterval)
                continue;
            CheckAll();
            _searchedAt = now;
        }

        // Once for each finding: data that the regions lack too stays missing.
        List<LedgerId> found = [.. missing.Where(ledger => differing.ContainsKey(ledger.Value) && _missing.TryAdd(ledger, true))];
        found.ForEach(_heads.Expedite);
        return found.Count > 0;
    }

    // The ledgers that are examined last may need no pack. A restore would then report a lag until the next change.
    private async Task RecordEndAsync(PackSink sink, DateTimeOffset startedAt, CancellationToken cancellationToken)
    {
        if (sink.Written > 0)
            _isRecordedTimeBehind = sink.CompleteAt != startedAt;
        var isComplete = _backlog.FindEntriesCompleteAt(_completeAt, finished: []) == startedAt;
        if (!_isRecordedTimeBehind || !isComplete)
            return;
        await sink.MarkCompleteAsync(startedAt, cancellationToken);
        _isRecordedTimeBehind = false;
    }

    private async Task<IReadOnlyList<HeadChange>> ListAsync(BackupTarget target, CancellationToken cancellationToken)
    {
        var copies = (long)target.Tips.Subscribers.Count * target.Regions.Regions.Regions.Count(region => region.Standing.HasVote);
        progress.Run.Begin("Listing the ledgers in all regions", copies);
        var changes = await _heads.FindAsync(target.Regions, cancellationToken);
        progress.Run.End();
        return changes;
    }

    // No listing has an account that is newer than a copy of the regions. A recovery may still write it.
    private void AddUnlisted(BackupTarget target)
    {
        if (_hasSoughtUnlisted || target.Regions.Regions.Recovery is not null)
            return;
        _hasSoughtUnlisted = true;
        var accounts = target.Tips.Subscribers.Values.Where(tip => tip is { Tip.Sequence: > 0, IsEnded: false });
        foreach (var tip in accounts.Where(tip => !_heads.WasListed(tip.Subscriber)))
            Divergences.Add(tip.Subscriber);
    }

    // From here on the backlog remembers the checks, whatever becomes of this run.
    private void AddDueChecks(IReadOnlyList<HeadChange> changes)
    {
        foreach (var ledger in changes.Select(change => change.Ledger))
        {
            if (_checksAll || _missing.GetValueOrDefault(ledger) || _pending.IsDue(ledger))
                _backlog.AddCheck(ledger, _completeAt);
        }

        _checksAll = false;
        _pending.ClearDue();
    }

    // Runs the first two phases.
    private async Task<(List<LedgerId> Unexamined, bool HasMetOutage)> TakeChangesAsync(
        BackupTarget target, IReadOnlyList<HeadChange> changes, DateTimeOffset startedAt, RunLimits limits, SortedDictionary<string, string> postponed,
        CancellationToken cancellationToken)
    {
        var phases = new ChangePhases(target, _heads, postponed, progress)
        {
            TakeAsync = TakeAsync,
            OnBackedUp = ledger => _forked.Remove(ledger.Value),
            FindCompleteAt = hasReadAll => _backlog.FindEntriesCompleteAt(hasReadAll ? startedAt : _completeAt, finished: []),
        };
        try
        {
            var unexamined = await phases.RunAsync(changes, limits, cancellationToken);
            return (unexamined, phases.HasMetOutage);
        }
        finally
        {
            await HoldNewForksAsync(target, postponed, cancellationToken);
        }

        async Task TakeAsync(LedgerId ledger, CancellationToken stop)
        {
            var intake = new LedgerIntake(target.Regions, target.Tips.Of(ledger), target.Sink)
            {
                DefersPhotos = true,
                DefersNewFork = BeforeNewForks is not null,
            };
            var failure = await TryTakeAsync(intake, ledger, isThorough: false, stop);
            if (failure is not null)
                postponed.Add(ledger.Value, failure);
            else if (intake.IsCut)
                AddWaiting(ledger, intake);
        }
    }

    private void AddWaiting(LedgerId ledger, LedgerIntake intake)
    {
        _backlog.AddWaiting(ledger, _completeAt);
        if (intake.HasDeferredFork)
            _backlog.DeferFork(ledger);
    }

    // A stored fork is no longer evidence of a loss, so it waits for its hold. The other subscribers' backups do not.
    private async Task HoldNewForksAsync(BackupTarget target, SortedDictionary<string, string> postponed, CancellationToken cancellationToken)
    {
        if (BeforeNewForks is null)
            return;
        string? failure = null;
        try
        {
            await BeforeNewForks(cancellationToken);
        }
        catch (Exception exception) when (exception is ReplicationException or Storage.VaultUnavailableException)
        {
            failure = exception.Message;
        }

        // A recovery holds everybody.
        var areAllHeld = target.Regions.Regions.Recovery is not null;
        foreach (var ledger in _backlog.Ledgers.ToList())
        {
            var lacksHold = failure is not null && Divergences.HasMark(ledger);
            var mayNeedHold = lacksHold || Divergences.IsUnexamined(ledger);
            if (mayNeedHold && !areAllHeld)
                postponed.TryAdd(ledger.Value, failure ?? "Its ledger has diverged, and could not be compared with the vault.");
            else
                _backlog.AllowFork(ledger);
        }
    }

    // Returns whether the time was too short.
    private async Task<bool> TakeBacklogAsync(
        BackupTarget target, Func<bool> isTimeUp, DateTimeOffset? othersCompleteAt, SortedDictionary<string, string> postponed,
        CancellationToken cancellationToken)
    {
        for (var pass = 0; _backlog.Ledgers.Any(ledger => !postponed.ContainsKey(ledger.Value)); pass++)
        {
            if (pass > 0 && isTimeUp())
                return true;
            await GiveTurnsAsync(target, isTimeUp, othersCompleteAt, postponed, cancellationToken);
        }

        return false;
    }

    // First turns are short, and further turns run beside them. So neither a video nor a stream of single photos can starve the other.
    private async Task GiveTurnsAsync(
        BackupTarget target, Func<bool> isTimeUp, DateTimeOffset? othersCompleteAt, SortedDictionary<string, string> postponed,
        CancellationToken cancellationToken)
    {
        var (first, further) = (FindDue(hadTurn: false), FindDue(hadTurn: true));
        var finished = new List<LedgerId>();
        await Task.WhenAll(
            LedgerLoop.BackUpEachAsync(first, (ledger, stop) => TakeAsync(ledger, FirstTurnChunks, stop), cancellationToken),
            LedgerLoop.BackUpEachAsync(further, (ledger, stop) => TakeAsync(ledger, int.MaxValue, stop), cancellationToken));
        var completeAt = _backlog.FindEntriesCompleteAt(othersCompleteAt, finished);
        await target.Sink.FlushAsync(completeAt, cancellationToken);
        foreach (var ledger in finished)
        {
            if (_backlog.NeedsCheck(ledger) && _missing.ContainsKey(ledger))
                _missing[ledger] = false;
            _backlog.Remove(ledger);
        }

        // The first ledger of each queue always gets its turn, so that every run makes progress.
        IEnumerable<LedgerId> FindDue(bool hadTurn) =>
            _backlog.Plan(hadTurn).Where(ledger => !postponed.ContainsKey(ledger.Value)).TakeWhile((_, index) => index == 0 || !isTimeUp());

        async ValueTask TakeAsync(LedgerId ledger, int chunks, CancellationToken stop)
        {
            var intake = new LedgerIntake(target.Regions, target.Tips.Of(ledger), target.Sink)
            {
                IsTimeUp = isTimeUp,
                MaximumChunks = chunks,
                DefersNewFork = BeforeNewForks is not null && !_backlog.MayFork(ledger),
            };
            var failure = await TryTakeAsync(intake, ledger, _backlog.NeedsCheck(ledger), stop);
            if (intake.HasDeferredFork)
            {
                AddWaiting(ledger, intake);
                failure ??= "Its ledger has just diverged from the vault. The next backup stores the fork.";
            }

            if (failure is not null)
                postponed.Add(ledger.Value, failure);
            if (failure is null && !intake.IsCut)
            {
                finished.Add(ledger);
                progress.Photos.Add(1);
            }
            else
            {
                _backlog.Requeue(ledger);
            }
        }
    }

    // Returns why the ledger is postponed, or null.
    private async Task<string?> TryTakeAsync(LedgerIntake intake, LedgerId ledger, bool isThorough, CancellationToken cancellationToken)
    {
        try
        {
            if (await intake.RunAsync(isThorough, cancellationToken))
                _forked.Remove(ledger.Value);
            else
                _forked.Add(ledger.Value);
            return null;
        }
        catch (ReplicationException exception)
        {
            return exception.Message;
        }
        finally
        {
            if (intake.HasPendingContent)
                _pending.Add(ledger);
            if (intake.HasDiverged)
                Divergences.Add(ledger);
        }
    }
}

/// <summary>The time limits of a run. Each function starts a time, and returns a function that tells whether it is over.</summary>
/// <param name="StartCatchUp">The time for the changed ledgers that are not urgent.</param>
/// <param name="StartPhotos">The time for the <see cref="PhotoBacklog"/>.</param>
/// <param name="Pause">Ends even a catch-up that has no time limit: the process is stopping.</param>
internal sealed record RunLimits(Func<Func<bool>> StartCatchUp, Func<Func<bool>> StartPhotos, CancellationToken Pause);

/// <summary>What one backup reads and writes.</summary>
/// <param name="Regions">What all ledgers share; only read.</param>
/// <param name="Tips">How far each subscriber's backup reaches.</param>
/// <param name="Sink">Writes into the vault.</param>
internal sealed record BackupTarget(LedgerSettings Regions, VaultTips Tips, PackSink Sink);
