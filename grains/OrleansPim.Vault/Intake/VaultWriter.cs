using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Checkpoints;
using OrleansPim.Vault.Forks;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Notes;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Pruning;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Rehearsing;
using OrleansPim.Vault.Reporting;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;
using OrleansPim.Vault.Verifying;

namespace OrleansPim.Vault.Intake;

/// <summary>Brings a vault up to date with the regions, which it only reads.</summary>
/// <remarks>Other writers may add <see cref="ForeignPacks"/>. Calls must be sequential and on one scheduler, such as a grain's.</remarks>
internal sealed class VaultWriter : IAsyncDisposable
{
    /// <summary>How often the vault is checked for files that the backup process did not write.</summary>
    private static readonly TimeSpan LookInterval = TimeSpan.FromDays(1);

    /// <summary>The most packs that are examined because they are newer than the process. A clock that was set back makes that true of any number.</summary>
    private const int MaximumEarlyPacks = 64;

    private readonly LedgerSettings _settings;
    private readonly IVaultStore _store;
    private readonly KeyRing _keys;
    private readonly TipsCache _cache;
    private readonly PackRound _round;
    private readonly RehearsalRound _rehearsals;
    private readonly LedgerBackups _ledgers;
    private readonly PruningMarks _prunings;
    private readonly ForeignPacks _foreign;
    private readonly SideTask<VerificationNote> _verification;
    private readonly SideTask<DailyListing> _listing;
    private DateTimeOffset _lookedAt = DateTimeOffset.MinValue;

    // The round's damaged packs that the index excludes.
    private HashSet<string> _excluded;

    // The packs that the index excludes as unreadable, and that can be read again.
    private readonly HashSet<string> _readable = [];

    // Whether the daily listing lacked a pack of the index.
    private bool _lacksPacks;

    // Whether the write of a pack failed, and may have taken effect.
    private bool _isWriteUncertain;

    private VaultWriter(
        LedgerSettings settings, IVaultStore store, KeyRing keys, TipsCache cache, VaultIndex index, PackRound round, PruningMarks prunings,
        BackupProgress progress)
    {
        (_settings, _store, _keys, _cache, Index, _round, _excluded) = (settings, store, keys, cache, index, round, NamesOf(round));
        (_rehearsals, _prunings) = (new RehearsalRound(store, () => keys.Seals, cache.Scratch, settings.Time), prunings);
        Progress = progress;
        _ledgers = new LedgerBackups(settings.Time, progress);
        _foreign = new ForeignPacks(store, settings.Time);
        _verification = new SideTask<VerificationNote>(settings.Time);
        _listing = new SideTask<DailyListing>(settings.Time);
        if (_excluded.Count > 0 || index.Missing.Count > 0 || index.Damaged.Any(damage => index.Names(damage.Pack)))
            _ledgers.CheckAll();
    }

    /// <summary>The usable packs, and the <see cref="VaultIndex.Tips"/> of all subscribers.</summary>
    public VaultIndex Index { get; private set; }

    /// <summary>Whether a lock keeps other writers out, so that no run has to look for their packs.</summary>
    public bool IsExclusive { get; set; }

    /// <summary>When the process started. The packs between then and the opening are another writer's. The first run resets it.</summary>
    public DateTimeOffset? StartedAt { get; set; }

    /// <summary>How fast <see cref="VerifyAsync"/> reads the packs.</summary>
    public VerificationPace Pace { get; set; } = new(TimeSpan.FromDays(1), TimeSpan.FromMinutes(5));

    /// <summary>How long <see cref="RunAsync"/> copies photos.</summary>
    public BacklogPace Photos { get; set; } = BacklogPace.Unlimited;

    /// <summary>How long <see cref="RunAsync"/> examines ledgers that are not known to have changed.</summary>
    public BacklogPace CatchUp { get; set; } = BacklogPace.Unlimited;

    /// <summary>How long a call waits for a verification, or for a listing of all packs. After that they continue beside the backups.</summary>
    public TimeSpan Patience { get; set; } = Timeout.InfiniteTimeSpan;

    /// <summary>Whether the last run has left ledgers or earlier content to be checked by the next ones. Restore tests wait for these checks.</summary>
    public bool IsChecking { get; private set; }

    /// <summary>The average number of vault reads a day that <see cref="RehearseAsync"/> may use.</summary>
    public double RestoreTestReadsPerDay { get; set; } = double.PositiveInfinity;

    /// <summary>Keeps the key history in each run; <see langword="null"/> for none.</summary>
    public KeyHistoryKeeper? KeyHistory { get; set; }

    /// <summary>The restore tests.</summary>
    public RehearsalRound Rehearsals => _rehearsals;

    /// <summary>The time since which every pack has been verified or written.</summary>
    public DateTimeOffset VerifiedSince => _round.FindVerifiedSince(Index.Packs);

    /// <summary>The paths of files without a valid MAC, which the backup process did not write. They are not trusted.</summary>
    public IReadOnlyList<string> Unsealed { get; private set; } = [];

    /// <summary>The subscribers whose ledgers do not continue the vault's history.</summary>
    public IReadOnlyCollection<string> Forked => _ledgers.Forked;

    /// <summary>How far the backups have come. After a failed run, it is out of date until the next.</summary>
    public BackupProgress Progress { get; }

    /// <summary>Opens a deployment's vault, or creates one if none exists.</summary>
    /// <exception cref="VaultRefusedException">It belongs to another deployment, or cannot be read by this release.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static Task<VaultWriter> OpenAsync(LedgerSettings settings, IVaultStore store, Guid deployment, CancellationToken cancellationToken) =>
        OpenAsync(settings, store, deployment, ScratchSpace.In(), cancellationToken);

    /// <summary>Opens or creates the vault, with a scratch space for the names of packs and chunks and for the sorting in restore tests.</summary>
    /// <inheritdoc cref="OpenAsync(LedgerSettings, IVaultStore, Guid, CancellationToken)"/>
    public static Task<VaultWriter> OpenAsync(
        LedgerSettings settings, IVaultStore store, Guid deployment, ScratchSpace scratch, CancellationToken cancellationToken) =>
        OpenAsync(settings, store, deployment, scratch, new BackupProgress(settings.Time), cancellationToken);

    /// <summary>The same, for a caller that shows the <see cref="Progress"/> while the vault is being opened.</summary>
    /// <inheritdoc cref="OpenAsync(LedgerSettings, IVaultStore, Guid, CancellationToken)"/>
    public static async Task<VaultWriter> OpenAsync(
        LedgerSettings settings, IVaultStore store, Guid deployment, ScratchSpace scratch, BackupProgress progress, CancellationToken cancellationToken)
    {
        var identity = await VaultIdentity.ReadAsync(store, cancellationToken)
            ?? await VaultIdentity.CreateAsync(store, deployment, settings.Time.GetUtcNow(), cancellationToken);
        if (identity.Deployment != deployment)
        {
            throw new VaultRefusedException(
                $"The vault {store.Place} belongs to another deployment (created on {identity.CreatedAt:yyyy-MM-dd}), so no backups are written to it. "
                + "It may be that deployment's only backup. Set Pim:Vault:Path to another folder.");
        }

        var keys = new KeyRing(store);
        await keys.SealAsync(settings.Time.GetUtcNow(), VaultSealing.ListTrusted(scratch), cancellationToken);
        var round = await PackRound.OpenAsync(store, keys.Seals, settings.Time, cancellationToken);
        var cache = new TipsCache(store, keys, scratch, settings.Time) { Progress = progress.Run };
        var prunings = new PruningMarks(store);
        await prunings.HasNewAsync(keys.Seals, cancellationToken);
        var index = await cache.OpenAsync(round.Damaged, cancellationToken);
        keys.Forget(index.Tips.EndedKeys);
        var writer = new VaultWriter(settings, store, keys, cache, index, round, prunings, progress);
        try
        {
            var isUnchecked = await prunings.IsUncheckedAsync(index.ReplacedAt, keys.Seals, settings.Time.GetUtcNow(), cancellationToken);
            if (isUnchecked || PendingContent.MayBeMissing(identity, settings.Regions, settings.Time.GetUtcNow()))
                writer._ledgers.CheckAll();
            return writer;
        }
        catch
        {
            await writer.DisposeAsync();
            throw;
        }
    }

    /// <summary>Whether the vault still exists where it was opened. Its disk may be gone, or its folder deleted.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<bool> IsThereAsync(CancellationToken cancellationToken) =>
        (await VaultIdentity.ReadAsync(_store, cancellationToken))?.Deployment == Index.Identity.Deployment
        && (Index.Newest is not { } newest || await ExistsAsync(newest, cancellationToken));

    /// <summary>Runs one backup: copies the committed data that the vault lacks, as far as <see cref="CatchUp"/> and <see cref="Photos"/> allow.</summary>
    /// <param name="secrets">The service's own files that a restore needs, by name.</param>
    /// <param name="cancellationToken">Stops it; what was written stays.</param>
    /// <exception cref="QuorumUnavailableException">Too few regions answer to know what changed.</exception>
    /// <exception cref="VaultUnavailableException">The vault cannot be written; the next run retries all these ledgers.</exception>
    public async Task<VaultRun> RunAsync(IReadOnlyDictionary<string, byte[]> secrets, CancellationToken cancellationToken)
    {
        var startedAt = _settings.Time.GetUtcNow();
        var timestamp = _settings.Time.GetTimestamp();
        await _keys.SealAsync(startedAt, VaultSealing.ListTrusted(_cache.Scratch), cancellationToken);
        await (KeyHistory?.KeepAsync(_store, _keys.Seals, startedAt, cancellationToken) ?? Task.CompletedTask);
        await ServiceSecrets.KeepAsync(_store, _keys.Seals, secrets, startedAt, cancellationToken);
        await _keys.RefreshAsync(cancellationToken);
        await LookForOtherWritersAsync(cancellationToken);

        // Tips become inexact when new packs close a gap. A pruning that was interrupted, or ran in an older version, leaves no mark.
        if (await _prunings.HasNewAsync(_keys.Seals, cancellationToken) || !Index.Tips.IsExact || Index.IsBroken || await IsOldestGoneAsync(cancellationToken)
            || _foreign.IsIndexOutdated)
        {
            await RecheckAndRenewAsync(cancellationToken);
        }

        var (regions, sink) = (ReadOnlyRegions.Of(_settings), NewSink());
        var target = new BackupTarget(regions, Index.Tips, sink);
        var limits = new RunLimits(() => CatchUp.Start(_settings.Time, timestamp), () => Photos.Start(_settings.Time, timestamp), CatchUp.Pause);
        var run = await _ledgers.RunAsync(target, startedAt, limits, cancellationToken);
        IsChecking = run is { HasMore: true, Unchecked: > 0 } or { Unexamined: > 0 };
        var needsRenewal = await _keys.NeedsRenewalAsync(startedAt, cancellationToken);
        if (needsRenewal || Index.Tips.Subscribers.Values.Any(tip => tip.IsRepeated))
            await new AccountEnding(regions, Index.Tips, _keys, sink).RunAsync(onlyRepeated: !needsRenewal, cancellationToken);
        if (needsRenewal)
            await _keys.RenewAsync(startedAt, cancellationToken);
        await _cache.SaveAsync(Index, cancellationToken);
        if (_listing.IsStarted || (startedAt - _lookedAt).Duration() >= LookInterval)
            await LookAroundAsync(startedAt, cancellationToken);
        return run with { Packs = sink.Written };
    }

    /// <summary>Returns the marks of the ledgers that the runs have found behind the vault, and whose loss nobody has accepted.</summary>
    /// <exception cref="VaultUnavailableException">The vault cannot be read.</exception>
    public Task<IReadOnlyList<VaultMark>> FindMarksAsync(CancellationToken cancellationToken) => _ledgers.Divergences.FindMarksAsync(
        ReadOnlyRegions.Of(_settings), _foreign.Contradicted, ids => OpenReaderAsync(ids, cancellationToken), cancellationToken);

    /// <summary>Has each run place its holds before it stores a new fork or copies photos, and also if the vault cannot be written.</summary>
    public void HoldWith(Func<IReadOnlyList<VaultMark>, CancellationToken, Task> holdAsync) =>
        _ledgers.BeforeNewForks = async stop => await holdAsync(await FindMarksAsync(stop), stop);

    /// <summary>Verifies the packs that are due. The next run backs up the data of damaged or missing packs again.</summary>
    /// <returns>Whether the next run should follow at once.</returns>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<bool> VerifyAsync(CancellationToken cancellationToken)
    {
        await RecheckAsync(cancellationToken);
        var continuesStep = _verification.IsStarted;
        var progress = await _verification.AdvanceAsync(StepAsync, Patience, cancellationToken);
        if (continuesStep && progress is not null)
            await _verification.AdvanceAsync(StepAsync, Patience, cancellationToken);

        // A pack that is readable again may contradict the data that was backed up without it.
        var (intact, hasMore) = await _round.RetryAsync(Index.Damaged.Where(damage => !_readable.Contains(damage.Pack)), Pace, cancellationToken);
        _readable.UnionWith(intact);
        _excluded.ExceptWith(intact);
        var isOutdated = !_excluded.IsSupersetOf(NamesOf(_round)) || _lacksPacks || (_readable.Count > 0 && !hasMore);
        if (isOutdated)
            await RenewAsync(cancellationToken);
        await _round.SaveAsync(Index, _keys.Seals, Pace, cancellationToken);
        return isOutdated;

        Task<VerificationNote> StepAsync(CancellationToken stop) => _round.GoOnAsync(Index, Pace, stop);
    }

    /// <summary>Runs restore tests: restores the next subscribers into memory from the vault alone, and compares them with the regions.</summary>
    /// <param name="interval">The time until the next call.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <exception cref="VaultUnavailableException">The vault cannot be read or written.</exception>
    /// <remarks>The next run, or the one that follows the next <see cref="VerifyAsync"/>, backs up again what a test finds missing.</remarks>
    public async Task<RehearsalNote> RehearseAsync(TimeSpan interval, CancellationToken cancellationToken)
    {
        // A full scratch disk stops no backup, so it is reported here.
        Index.Flush();
        _rehearsals.Patience = Patience;
        var regions = ReadOnlyRegions.Of(_settings);
        var (note, step) = await _rehearsals.GoOnAsync(regions, Index, _ledgers.Unfinished, interval, RestoreTestReadsPerDay, cancellationToken);
        foreach (var pack in step?.Suspects ?? [])
            await _round.VerifyAsync(pack, cancellationToken);

        // A missing pack would explain the finding, so the next run lists the vault.
        if (_ledgers.AddFindings(step?.Missing ?? [], note.Differing))
            _lookedAt = DateTimeOffset.MinValue;
        return note;
    }

    /// <inheritdoc cref="RehearsalRound.EstimateRestore"/>
    public RestoreWork? EstimateRestore() => _rehearsals.EstimateRestore(Index);

    /// <inheritdoc cref="PruningStatus.ReadAsync"/>
    public Task<PruningStatus> ReadPruningAsync(CancellationToken cancellationToken) =>
        PruningStatus.ReadAsync(_store, _keys.Seals, Index, _settings.Time.GetUtcNow(), cancellationToken);

    /// <summary>Records the configured retention, or keeps the recorded one if there is none, and returns it.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public Task<TimeSpan> RecordRetentionAsync(TimeSpan? setting, CancellationToken cancellationToken)
    {
        var oldestPackAge = _settings.Time.GetUtcNow() - Index.Packs.Oldest?.Name.Time;
        return VaultRetention.RecordAsync(_store, _keys.Seals, setting, oldestPackAge ?? TimeSpan.Zero, cancellationToken);
    }

    /// <summary>Stops the verification and the daily listing, and discards their failures. Later calls start them again.</summary>
    public async Task StopSideTasksAsync()
    {
        await _verification.DisposeAsync();
        await _listing.DisposeAsync();
    }

    /// <summary>Stops the work beside the backups, and deletes the scratch files.</summary>
    public async ValueTask DisposeAsync()
    {
        await StopSideTasksAsync();
        Index.Dispose();
        await _rehearsals.DisposeAsync();
    }

    /// <summary>Whether the ledger's head shows that the vault has exactly its history, so that it has no fork. It may be called during a run.</summary>
    /// <returns><see langword="false"/> also if the head cannot be read.</returns>
    public async Task<bool> IsBackedUpAsync(LedgerId ledger, CancellationToken cancellationToken)
    {
        if (HasFork(ledger) || !Index.Tips.Subscribers.TryGetValue(ledger.Value, out var tip))
            return false;
        try
        {
            return await new LedgerIntake(ReadOnlyRegions.Of(_settings), tip, NewSink()).IsBackedUpAsync(cancellationToken);
        }
        catch (ReplicationException)
        {
            return false;
        }
    }

    /// <summary>Explains why the runs so far cannot tell whether a ledger diverges, and has the next run examine it first.</summary>
    /// <returns><see langword="null"/> if they can tell.</returns>
    /// <exception cref="ReplicationException">The ledger cannot be read now.</exception>
    public async Task<string?> FindDoubtAsync(LedgerId ledger, CancellationToken cancellationToken)
    {
        var known = Index.Tips.Subscribers.GetValueOrDefault(ledger.Value);
        if (_ledgers.Forked.Contains(ledger.Value) || known is null or { IsEnded: true } or { Tip.Sequence: 0, Farthest: null })
            return null;
        var intake = new LedgerIntake(ReadOnlyRegions.Of(_settings), known, NewSink());
        if (await intake.ReadNewestAsync(cancellationToken) is not { } newest)
            return $"The vault has subscriber {ledger.Value}, but no region has. So there is no history to compare with the vault's.";
        if (newest == known.Tip && known.Farthest is null)
            return null;

        // A ledger that is not ahead of the vault has diverged since its last backup.
        var isUnexamined = _ledgers.ExpediteIfUnexamined(ledger);
        if (!isUnexamined && newest.Sequence > known.Tip.Sequence)
            return null;
        return $"Subscriber {ledger.Value} has not been compared with the vault yet, so it is unknown whether there is a fork. "
            + "Try again after the next backup run. If this lasts, 'pim vault status' has the cause.";
    }

    /// <summary>Finds where a subscriber's histories in the regions and in the vault diverge.</summary>
    /// <returns><see langword="null"/> if the subscriber has no fork, neither in the regions nor in the vault.</returns>
    /// <exception cref="ReplicationException">The regions cannot be read now.</exception>
    /// <exception cref="VaultUnavailableException">The vault cannot be read.</exception>
    public async Task<ForkFindings?> InspectAsync(LedgerId ledger, CancellationToken cancellationToken)
    {
        if (!HasFork(ledger))
            return null;
        await using var reader = await OpenReaderAsync([ledger.Value], cancellationToken);
        var diverges = _ledgers.Forked.Contains(ledger.Value);
        var inspection = new ForkInspection(ReadOnlyRegions.Of(_settings), new PackReader(_store, _keys)) { RegionsDiverge = diverges };
        return await inspection.RunAsync(await reader.ReadWholeAsync(ledger, cancellationToken), cancellationToken);
    }

    /// <summary>Accepts a subscriber's ledger in the regions as the valid history. The vault's earlier history is not deleted.</summary>
    /// <param name="ledger">The subscriber's ledger.</param>
    /// <param name="reason">The operator's reason.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns><see langword="false"/> if the subscriber has no fork, and nothing had to be done.</returns>
    /// <exception cref="ReplicationException">The regions cannot be read now.</exception>
    /// <exception cref="VaultUnavailableException">The vault cannot be written.</exception>
    public async Task<bool> AcceptAsync(LedgerId ledger, string reason, CancellationToken cancellationToken)
    {
        if (!HasFork(ledger))
            return false;
        var target = new BackupTarget(ReadOnlyRegions.Of(_settings), Index.Tips, NewSink());
        await _ledgers.AcceptAsync(target, ledger, reason, retakesContent: Index.Damaged.Count > 0, cancellationToken);
        _rehearsals.Forget();
        return true;
    }

    /// <summary>Adds files without a MAC to the vault's inventory, so that they are trusted.</summary>
    /// <param name="files">Names from <see cref="Unsealed"/> that an older version is known to have written.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="VaultUnavailableException">The vault cannot be written.</exception>
    public async Task AdoptAsync(IReadOnlyList<string> files, CancellationToken cancellationToken)
    {
        if (files.Count == 0)
            return;
        await _keys.AdoptAsync(files.ToDictionary(name => name, _ => string.Empty, StringComparer.Ordinal), _settings.Time.GetUtcNow(), cancellationToken);
        Unsealed = [.. Unsealed.Except(files, StringComparer.Ordinal)];
    }

    private async Task LookAroundAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        _listing.Pause = Pace.Pause;
        var listing = await _listing.AdvanceAsync(stop => DailyListing.ReadAsync(_store, Index, _cache.Scratch, stop), Patience, cancellationToken);

        // A new recovery key brings new seals, and a listing that began before it does not trust the newer packs.
        if (listing is null || listing.Seals.Id != _keys.Seals.Id)
            return;

        // No other file is known to be genuine, so this adopts only the key sheets that have nothing but trusted keys.
        var hasAdopted = await _keys.AdoptAsync(new Dictionary<string, string>(), now, cancellationToken);
        _lacksPacks = listing.LacksPacks;
        Unsealed = await VaultInventory.FindUnsealedAsync(_store, hasAdopted ? _keys.Seals : listing.Seals, listing.UnsealedPacks, cancellationToken);
        await AdoptAsync(await ServiceSecrets.FindKnownAsync(_store, _keys.Seals, Unsealed, cancellationToken), cancellationToken);
        _lookedAt = now;
    }

    private bool HasFork(LedgerId ledger) =>
        _ledgers.Forked.Contains(ledger.Value) || Index.Tips.Subscribers.GetValueOrDefault(ledger.Value)?.ForkTip is not null;

    private PackSink NewSink() => new(_store, Index, _keys, _settings.Time, _rehearsals.Add) { OnFailure = () => _isWriteUncertain = true };

    private async Task<VaultReader> OpenReaderAsync(IEnumerable<string> subscribers, CancellationToken cancellationToken)
    {
        var reader = await VaultReader.OpenAsync(_store, subscribers, Progress.Run, cancellationToken);
        reader.Exclude(Index.Damaged);
        return reader;
    }

    // It precedes the backup. Entries that contradict another writer's are then stored as a fork, and not as a second history.
    private async Task LookForOtherWritersAsync(CancellationToken cancellationToken)
    {
        if (IsExclusive && !_isWriteUncertain)
            return;
        var regions = ReadOnlyRegions.Of(_settings);
        if (StartedAt is { } start && !IsExclusive)
            await _foreign.ExamineIndexedAsync(regions, [.. Index.Packs.After(start).TakeLast(MaximumEarlyPacks)], _keys.Seals, cancellationToken);
        StartedAt = null;
        var hasUnseenPack = await _foreign.LookAsync(regions, Index, _keys.Seals, cancellationToken);

        // The index must have the writer's own packs, because a later rollback would otherwise be stored as history.
        _foreign.IsIndexOutdated |= hasUnseenPack && _isWriteUncertain;
        _isWriteUncertain = false;
    }

    private async Task<bool> IsOldestGoneAsync(CancellationToken cancellationToken) =>
        Index.Packs.Oldest is { } oldest && !await ExistsAsync(oldest, cancellationToken);

    // An unreadable pack exists, and must not stop the backups.
    private async Task<bool> ExistsAsync(Pack pack, CancellationToken cancellationToken)
    {
        try
        {
            return await new CheckedReads(_store).ReadAsync(pack.Name.Path, 0, 1, cancellationToken) is not null;
        }
        catch (InvalidDataException)
        {
            return true;
        }
    }

    // An earlier failure to read a pack may be over. Excluding an intact pack would move the tips back, and a fork behind them would be stored as history.
    // A pause of the verification does not skip this, because the exclusion follows even then.
    private Task RecheckAsync(CancellationToken cancellationToken) => _round.RecheckAsync(except: _excluded, cancellationToken);

    private async Task RecheckAndRenewAsync(CancellationToken cancellationToken)
    {
        await RecheckAsync(cancellationToken);
        await RenewAsync(cancellationToken);
    }

    // Rebuilds the index. The next runs check all ledgers, and back up again any data that the new index lacks.
    private async Task RenewAsync(CancellationToken cancellationToken)
    {
        await StopSideTasksAsync();
        var known = Index.Damaged.Where(damage => !_readable.Contains(damage.Pack))
            .UnionBy(_round.Damaged.Where(damage => !_excluded.Contains(damage.Pack)), damage => damage.Pack, StringComparer.Ordinal);
        var renewed = await _cache.ReadAsync([.. known], cancellationToken);
        Index.Dispose();
        Index = renewed;
        _readable.Clear();
        _keys.Forget(Index.Tips.EndedKeys);
        _rehearsals.Forget();
        _ledgers.CheckAll();
        _excluded = NamesOf(_round);
        _lacksPacks = false;
        _foreign.IsIndexOutdated = false;
    }

    private static HashSet<string> NamesOf(PackRound round) => [.. round.Damaged.Select(damage => damage.Pack)];
}
