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
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;
using OrleansPim.Vault.Verifying;

namespace OrleansPim.Vault.Intake;

/// <summary>Brings a vault up to date with the regions, which it only reads.</summary>
/// <remarks>The caller ensures that only one instance runs across all processes. Calls must be sequential and on one scheduler, such as a grain's.</remarks>
internal sealed class VaultWriter : IAsyncDisposable
{
    private const int Concurrency = 8;

    /// <summary>How often the vault is checked for files that the backup process did not write.</summary>
    private static readonly TimeSpan LookInterval = TimeSpan.FromDays(1);

    private readonly LedgerSettings _settings;
    private readonly IVaultStore _store;
    private readonly KeyRing _keys;
    private readonly TipsCache _cache;
    private readonly PackRound _round;
    private readonly RehearsalRound _rehearsals;
    private HeadWatch _heads = new();
    private readonly SortedSet<string> _forked = new(StringComparer.Ordinal);
    private readonly PruningMarks _prunings;
    private readonly PendingContent _pending = new();
    private HashSet<string> _postponed = [];

    // The subscribers for which a restore test found data missing. The value is true until a run has backed that data up again.
    private readonly Dictionary<LedgerId, bool> _missing = [];
    private bool _isThorough;
    private DateTimeOffset _lookedAt = DateTimeOffset.MinValue, _searchedAt = DateTimeOffset.MinValue;

    // The round's damaged packs that the index excludes.
    private HashSet<string> _excluded;

    // The packs that the index excludes as unreadable, and that can be read again.
    private readonly HashSet<string> _readable = [];

    // Whether the daily listing lacked a pack of the index.
    private bool _lacksPacks;

    // Whether the write of a pack failed, and may have taken effect.
    private bool _isWriteUncertain;

    private VaultWriter(LedgerSettings settings, IVaultStore store, KeyRing keys, TipsCache cache, VaultIndex index, PackRound round, PruningMarks prunings)
    {
        (_settings, _store, _keys, _cache, Index, _round, _excluded) = (settings, store, keys, cache, index, round, NamesOf(round));
        (_rehearsals, _prunings) = (new RehearsalRound(store, () => keys.Seals, cache.Scratch, settings.Time), prunings);
        _isThorough = _excluded.Count > 0 || index.Missing.Count > 0 || index.Damaged.Any(damage => index.Names(damage.Pack));
    }

    /// <summary>The usable packs, and the <see cref="VaultIndex.Tips"/> of all subscribers.</summary>
    public VaultIndex Index { get; private set; }

    /// <summary>How fast <see cref="VerifyAsync"/> reads the packs.</summary>
    public VerificationPace Pace { get; set; } = new(TimeSpan.FromDays(1), TimeSpan.FromMinutes(5));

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
    public IReadOnlyCollection<string> Forked => _forked;

    /// <summary>Opens a deployment's vault, or creates one if none exists.</summary>
    /// <exception cref="VaultRefusedException">It belongs to another deployment, or cannot be read by this release.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static Task<VaultWriter> OpenAsync(LedgerSettings settings, IVaultStore store, Guid deployment, CancellationToken cancellationToken) =>
        OpenAsync(settings, store, deployment, ScratchSpace.In(), cancellationToken);

    /// <summary>Opens or creates the vault, with a scratch space for the names of packs and chunks and for the sorting in restore tests.</summary>
    /// <inheritdoc cref="OpenAsync(LedgerSettings, IVaultStore, Guid, CancellationToken)"/>
    public static async Task<VaultWriter> OpenAsync(
        LedgerSettings settings, IVaultStore store, Guid deployment, ScratchSpace scratch, CancellationToken cancellationToken)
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
        var (cache, prunings) = (new TipsCache(store, keys, scratch, settings.Time), new PruningMarks(store));
        await prunings.HasNewAsync(keys.Seals, cancellationToken);
        var index = await cache.OpenAsync(round.Damaged, cancellationToken);
        keys.Forget(index.Tips.EndedKeys);
        var writer = new VaultWriter(settings, store, keys, cache, index, round, prunings);
        try
        {
            writer._isThorough |= await prunings.IsUncheckedAsync(index.ReplacedAt, keys.Seals, settings.Time.GetUtcNow(), cancellationToken);
            writer._isThorough |= PendingContent.MayBeMissing(identity, settings.Regions, settings.Time.GetUtcNow());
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

    /// <summary>Runs one backup: copies all committed data that the vault does not have yet.</summary>
    /// <param name="secrets">The service's own files that a restore needs, by name.</param>
    /// <param name="cancellationToken">Stops it; what was written stays.</param>
    /// <exception cref="QuorumUnavailableException">Too few regions answer to know what changed.</exception>
    /// <exception cref="VaultUnavailableException">The vault cannot be written; the next run retries all these ledgers.</exception>
    public async Task<VaultRun> RunAsync(IReadOnlyDictionary<string, byte[]> secrets, CancellationToken cancellationToken)
    {
        var startedAt = _settings.Time.GetUtcNow();
        await _keys.SealAsync(startedAt, VaultSealing.ListTrusted(_cache.Scratch), cancellationToken);
        await (KeyHistory?.KeepAsync(_store, _keys.Seals, startedAt, cancellationToken) ?? Task.CompletedTask);
        await ServiceSecrets.KeepAsync(_store, _keys.Seals, secrets, startedAt, cancellationToken);
        await _keys.RefreshAsync(cancellationToken);

        // Tips become inexact when new packs close a gap. A pruning that was interrupted, or ran in an older version, leaves no mark.
        if (await _prunings.HasNewAsync(_keys.Seals, cancellationToken) || !Index.Tips.IsExact || Index.IsBroken || await IsOldestGoneAsync(cancellationToken)
            || (_isWriteUncertain && await HasUnseenPackAsync(cancellationToken)))
        {
            await RecheckAndRenewAsync(cancellationToken);
        }

        _isWriteUncertain = false;
        var (regions, sink) = (ReadOnlyRegions.Of(_settings), NewSink());
        var postponed = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var ledger in _pending.FindDue(regions.Regions, startedAt))
            _heads.Forget(ledger);
        var changes = await _heads.FindAsync(regions, cancellationToken);
        var options = new ParallelOptions { MaxDegreeOfParallelism = Concurrency, CancellationToken = cancellationToken, TaskScheduler = TaskScheduler.Current };
        await Parallel.ForEachAsync(changes, options, async (change, stop) =>
        {
            if (await TryTakeAsync(new LedgerIntake(regions, Index.Tips.Of(change.Ledger), sink), change.Ledger, stop) is { } reason)
                postponed.Add(change.Ledger.Value, reason);
        });
        await sink.FlushAsync(cancellationToken);
        var needsRenewal = await _keys.NeedsRenewalAsync(startedAt, cancellationToken);
        if (needsRenewal || Index.Tips.Subscribers.Values.Any(tip => tip.IsRepeated))
            await new AccountEnding(regions, Index.Tips, _keys, sink).RunAsync(onlyRepeated: !needsRenewal, cancellationToken);
        if (needsRenewal)
            await _keys.RenewAsync(startedAt, cancellationToken);

        // The changes count as backed up only now that their packs are written.
        foreach (var change in changes.Where(change => !postponed.ContainsKey(change.Ledger.Value)))
            _heads.Take(change);
        _isThorough &= postponed.Count > 0;
        _pending.EndRun(ledger => postponed.ContainsKey(ledger.Value));
        _postponed = [.. postponed.Keys];
        foreach (var change in changes.Where(change => _missing.ContainsKey(change.Ledger) && !postponed.ContainsKey(change.Ledger.Value)))
            _missing[change.Ledger] = false;
        await _cache.SaveAsync(Index, cancellationToken);
        if ((startedAt - _lookedAt).Duration() >= LookInterval)
            await LookAroundAsync(regions, startedAt, cancellationToken);
        return new VaultRun(startedAt, changes.Count, sink.Written, postponed);
    }

    /// <summary>Verifies the packs that are due. The next run backs up the data of damaged or missing packs again.</summary>
    /// <returns>Whether the next run should follow at once.</returns>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<bool> VerifyAsync(CancellationToken cancellationToken)
    {
        await RecheckAsync(cancellationToken);
        await _round.GoOnAsync(Index, Pace, cancellationToken);

        // A pack that is readable again may contradict the data that was backed up without it.
        var (intact, hasMore) = await _round.RetryAsync(Index.Damaged.Where(damage => !_readable.Contains(damage.Pack)), Pace, cancellationToken);
        _readable.UnionWith(intact);
        _excluded.ExceptWith(intact);
        var isOutdated = !_excluded.IsSupersetOf(NamesOf(_round)) || _lacksPacks || (_readable.Count > 0 && !hasMore);
        if (isOutdated)
            await RenewAsync(cancellationToken);
        await _round.SaveAsync(Index, _keys.Seals, Pace, cancellationToken);
        return isOutdated;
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
        var (note, step) = await _rehearsals.GoOnAsync(ReadOnlyRegions.Of(_settings), Index, _postponed, interval, RestoreTestReadsPerDay, cancellationToken);
        foreach (var pack in step?.Suspects ?? [])
            await _round.VerifyAsync(pack, cancellationToken);
        foreach (var healed in _missing.Keys.Where(ledger => !note.Differing.ContainsKey(ledger.Value)).ToList())
        {
            // The tests are a sample. A backup that left out this subscriber's data may have left out anybody's.
            if (_missing.Remove(healed, out var isWaiting) && !isWaiting && (_settings.Time.GetUtcNow() - _searchedAt).Duration() >= LookInterval)
                (_heads, _isThorough, _searchedAt) = (new HeadWatch(), true, _settings.Time.GetUtcNow());
        }

        // Once for each finding: data that the regions lack too stays missing.
        List<LedgerId> found = [.. (step?.Missing ?? []).Where(ledger => note.Differing.ContainsKey(ledger.Value) && _missing.TryAdd(ledger, true))];
        found.ForEach(_heads.Forget);
        if (found.Count > 0)
            _lacksPacks |= !await Index.Packs.IsWithinAsync(PackFiles.ListAsync(_store, DateOnly.MinValue, cancellationToken), cancellationToken);
        return note;
    }

    /// <inheritdoc cref="PruningStatus.ReadAsync"/>
    public Task<PruningStatus> ReadPruningAsync(CancellationToken cancellationToken) =>
        PruningStatus.ReadAsync(_store, _keys.Seals, Index, _settings.Time.GetUtcNow(), cancellationToken);

    /// <summary>Deletes the scratch files.</summary>
    public ValueTask DisposeAsync()
    {
        Index.Dispose();
        return _rehearsals.DisposeAsync();
    }

    /// <summary>Finds where a subscriber's histories in the regions and in the vault diverge.</summary>
    /// <returns><see langword="null"/> if the subscriber has no fork, neither in the regions nor in the vault.</returns>
    /// <exception cref="ReplicationException">The regions cannot be read now.</exception>
    /// <exception cref="VaultUnavailableException">The vault cannot be read.</exception>
    public async Task<ForkFindings?> InspectAsync(LedgerId ledger, CancellationToken cancellationToken)
    {
        if (!HasFork(ledger))
            return null;
        await using var reader = await VaultReader.OpenAsync(_store, [ledger.Value], cancellationToken);
        reader.Exclude(Index.Damaged);
        var inspection = new ForkInspection(ReadOnlyRegions.Of(_settings), new PackReader(_store, _keys)) { RegionsDiverge = _forked.Contains(ledger.Value) };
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

        // The next run looks only for packs that are newer than the one written here.
        if (_isWriteUncertain && await HasUnseenPackAsync(cancellationToken))
            await RecheckAndRenewAsync(cancellationToken);
        var sink = NewSink();
        var intake = new LedgerIntake(ReadOnlyRegions.Of(_settings), Index.Tips.Of(ledger), sink) { RetakesContent = Index.Damaged.Count > 0 };
        await intake.AcceptAsync(reason, cancellationToken);
        if (intake.HasPendingContent)
            _pending.Add(ledger);
        await sink.FlushAsync(cancellationToken);
        _forked.Remove(ledger.Value);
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

    private async Task LookAroundAsync(LedgerSettings regions, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var scope = IndexScope.Names with { Scratch = _cache.Scratch };
        using var before = await VaultIndex.ReadAsync(_store, Index.Damaged, scope, cancellationToken);
        var proven = await new PackAdoption(regions, _store, Index.Identity.Deployment, _keys).FindAsync(before.Unsealed, cancellationToken);
        using var index = await _keys.AdoptAsync(proven, now, cancellationToken)
            ? await VaultIndex.ReadAsync(_store, Index.Damaged, scope, cancellationToken)
            : before;

        // A round may take a month, but a listing shows a deleted pack at once.
        _lacksPacks = !await Index.Packs.IsWithinAsync(index.Packs.ToAsyncEnumerable(), cancellationToken);
        Unsealed = await VaultInventory.FindUnsealedAsync(_store, index.Seals, index.Unsealed, cancellationToken);
        await AdoptAsync(await ServiceSecrets.FindKnownAsync(_store, _keys.Seals, Unsealed, cancellationToken), cancellationToken);
        _lookedAt = now;
    }

    private bool HasFork(LedgerId ledger) => _forked.Contains(ledger.Value) || Index.Tips.Subscribers.GetValueOrDefault(ledger.Value)?.ForkTip is not null;

    private PackSink NewSink() => new(_store, Index, _keys, _settings.Time, _rehearsals.Add) { OnFailure = () => _isWriteUncertain = true };

    private async Task<bool> HasUnseenPackAsync(CancellationToken cancellationToken)
    {
        var after = Index.Newest?.Name.Time ?? DateTimeOffset.MinValue;
        var known = Index.Damaged.Select(damage => damage.Pack).Concat(Index.Unsealed).ToHashSet(StringComparer.Ordinal);
        return await PackFiles.ListAsync(_store, PackFiles.DayOf(after), cancellationToken)
            .AnyAsync(pack => pack.Name.Time > after && !known.Contains(pack.Name.ToString()), cancellationToken);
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

    // Rebuilds the index. The next run is thorough, and backs up again any data that the new index lacks.
    private async Task RenewAsync(CancellationToken cancellationToken)
    {
        var known = Index.Damaged.Where(damage => !_readable.Contains(damage.Pack))
            .UnionBy(_round.Damaged.Where(damage => !_excluded.Contains(damage.Pack)), damage => damage.Pack, StringComparer.Ordinal);
        var renewed = await _cache.ReadAsync([.. known], cancellationToken);
        Index.Dispose();
        Index = renewed;
        _readable.Clear();
        _keys.Forget(Index.Tips.EndedKeys);
        _rehearsals.Forget();
        (_heads, _isThorough, _excluded, _lacksPacks) = (new HeadWatch(), true, NamesOf(_round), false);
    }

    private static HashSet<string> NamesOf(PackRound round) => [.. round.Damaged.Select(damage => damage.Pack)];

    private async Task<string?> TryTakeAsync(LedgerIntake intake, LedgerId ledger, CancellationToken cancellationToken)
    {
        try
        {
            if (await intake.RunAsync(_isThorough || _missing.GetValueOrDefault(ledger) || _pending.IsDue(ledger), cancellationToken))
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
        }
    }
}
