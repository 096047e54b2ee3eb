using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.Ledger;
using OrleansPim.Replication;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Settings;
using OrleansPim.Vault.Forks;
using OrleansPim.Vault.Intake;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Rehearsing;
using OrleansPim.Vault.Reporting;
using OrleansPim.Vault.Storage;
using OrleansPim.Vault.Verifying;

namespace OrleansPim.Silo.Vault;

/// <summary>Runs the backups of a single node or the vault process: shortly after startup, at every interval, and at shutdown.</summary>
/// <remarks>Failures are reported and retried. Device requests never wait for a backup.</remarks>
internal sealed partial class VaultKeeper(
    LedgerSettings settings, RegionSupervisor supervisor, NodeSettings node, IVaultStore store, VaultMerging merging, AuditMeter meter,
    TimeProvider time, ILogger<VaultKeeper> logger)
    : IHostedService, IAsyncDisposable
{
    /// <summary>The delay before the first run, which keeps it from competing with startup.</summary>
    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(5);

    /// <summary>The interval between checks that the vault still exists.</summary>
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(10);

    /// <summary>The time limit for backup runs at shutdown. Any remaining changes are backed up after the next start.</summary>
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(5);

    /// <summary>How long an operator's run waits for the verification. A scheduled run waits a twentieth of the interval.</summary>
    private static readonly TimeSpan OperatorPatience = TimeSpan.FromMinutes(1);

    // Ledgers need their continuations to run one at a time, as in a grain.
    private readonly TaskFactory _scheduler = new(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler);
    private readonly AsyncLock _turn = new();
    private readonly BackupProgress _progress = new(time);
    private readonly AuditLogCopy _orders = new(store);
    private readonly OperatorCopy _operators = new(store);
    private readonly VaultFindingLog _findings = new(logger);
    private readonly KeyObserver _keys = new(node);
    private readonly SeenVault _seen = new(node.Node);
    private readonly ComparedPacks _compared = new(node.Node);
    private readonly SiloHolds _siloHolds = new(settings);
    private readonly CancellationTokenSource _stopping = new();
    private readonly CancellationTokenSource _limit = new();
    private readonly DateTimeOffset _startedAt = time.GetUtcNow();
    private volatile VaultState _state = new(CompleteAt: null);
    private volatile IReadOnlyList<VaultMark> _marks = [];
    private OpenVault? _vault;
    private volatile bool _isRunning;
    private bool _isDisposed;
    private Task _loop = Task.CompletedTask;

    /// <summary>The vault's folder, or its address.</summary>
    public string Place => store.Place;

    /// <summary>The id of the recovery key that encrypts the vault's keys and secrets; <see langword="null"/> if there is none.</summary>
    public string? RecoveryKey => (store as LockedVault)?.Key?.Id;

    /// <inheritdoc cref="LockedVault.HasUnlockedSecrets"/>
    public bool HasUnlockedSecrets => store is LockedVault { HasUnlockedSecrets: true };

    /// <summary>Whether the vault is a folder rather than a container or bucket.</summary>
    public bool IsInFolder => node.Vault.IsFolder;

    /// <inheritdoc cref="PruningCommandLine.Of"/>
    public string PruningCommand => PruningCommandLine.Of(node);

    /// <summary>The time between the starts of two runs.</summary>
    public TimeSpan Interval => node.Vault.Interval;

    /// <summary>The time within which every pack is to be verified.</summary>
    public TimeSpan VerificationInterval => node.Vault.VerificationIntervalOrDefault;

    /// <summary>The longest time for which a pack has not been verified. Before the first run, the node's uptime.</summary>
    public TimeSpan SinceVerification => time.GetUtcNow() - (_state.VerifiedSince ?? _startedAt);

    /// <summary>The vault's settings.</summary>
    public VaultOptions Options => node.Vault;

    /// <summary>The resources assumed for a full restore.</summary>
    public RestoreCapacity RestoreCapacity => new(
        Options.RestoreShards ?? Options.RestoreCores ?? 1, Options.RestoreCores ?? Environment.ProcessorCount, node.Node.Regions.Any(one => !one.IsFolder));

    /// <summary>How long a full restore would take until all phones are served; <see langword="null"/> before the first restore test.</summary>
    public TimeSpan? RestoreEstimate => _state.RestoreWork?.On(RestoreCapacity);

    /// <summary>The vault's state after the last run.</summary>
    public VaultState State => _state;

    /// <inheritdoc cref="VaultWriter.FindMarksAsync" path="/summary"/>
    public IReadOnlyList<VaultMark> Marks => _marks;

    /// <summary>Places the holds of a single node; <see langword="null"/> in the vault process, whose silos fetch the <see cref="Marks"/>.</summary>
    public VaultHolds? Holds { get; init; }

    /// <summary>The maximum age of a change that is not backed up. Before the first complete run, the node's uptime.</summary>
    public TimeSpan Behind => time.GetUtcNow() - (_state.CompleteAt ?? _startedAt);

    /// <summary>The part of <see cref="Behind"/> that concerns only subscribers whose photos are still being copied or checked.</summary>
    public TimeSpan PhotoDelay => _state is { CompleteWithoutPhotosAt: { } others } state ? others - (state.CompleteAt ?? _startedAt) : TimeSpan.Zero;

    /// <summary>The time since the last successful restore test, or the uptime before the first. Zero if the vault has no subscribers.</summary>
    public TimeSpan SinceRehearsal => _state.Subscribers == 0 ? TimeSpan.Zero : time.GetUtcNow() - (_state.Rehearsals?.LastAt ?? _startedAt);

    /// <summary>The period within which every subscriber had a restore test. During the first round, that round's duration so far.</summary>
    public TimeSpan RehearsedWithin => _state.Rehearsals is { } note ? time.GetUtcNow() - (note.CompleteSince ?? note.RoundBegan) : TimeSpan.Zero;

    /// <summary>Describes the running backup or inspection of a fork; <see langword="null"/> if there is none.</summary>
    public string? Progress
    {
        get
        {
            if (_isRunning || _state is { HasMore: true, Error: null })
                return string.Join(' ', _progress.Steps.Select(step => ProgressText.Describe(step, time)).Prepend("A backup is running."));
            return _progress.Run.Current is { } inspection ? ProgressText.Describe(inspection, time) : null;
        }
    }

    /// <summary>Replaces the time for photos, so that tests can make them lag without a large upload.</summary>
    internal BacklogPace? InjectedPace { get; set; }

    /// <summary>Replaces the time for ledgers that are not known to have changed, so that tests can make them lag without many subscribers.</summary>
    internal BacklogPace? InjectedCatchUp { get; set; }

    private TimeSpan ScheduledPatience => Interval / 20;

    /// <summary>Backs up all changes so far, with their photos, in as many runs as that takes. Only the node's shutdown cancels it.</summary>
    /// <param name="mayBegin">Whether an operator allows creating a new vault if the former one is gone.</param>
    /// <returns>The new state, which includes any failure.</returns>
    public async Task<VaultState> RunAsync(bool mayBegin = false)
    {
        var askedAt = time.GetUtcNow();
        while (true)
        {
            var state = await StartRunAsync(mayBegin, OperatorPatience);
            if (!state.NeedsAnotherRun(askedAt) || _stopping.IsCancellationRequested)
                return state;
        }
    }

    /// <summary>Runs one backup as the schedule does, which may leave photos to the next.</summary>
    internal Task<VaultState> RunAsScheduledAsync() => StartRunAsync(mayBegin: false, ScheduledPatience);

    /// <summary>Runs a backup, and then repeats the restore tests that have failed, so that an operator sees the effect of a repair.</summary>
    /// <inheritdoc cref="RunAsync"/>
    public async Task<VaultState> RunAndRetestAsync(bool mayBegin)
    {
        var state = await RunAsync(mayBegin);
        if (state.Rehearsals is not { Differing.Count: > 0 })
            return state;
        await StartRehearsalAsync(OperatorPatience);
        return _state;
    }

    /// <summary>Finds where a subscriber's histories in the regions and in the vault diverge.</summary>
    /// <returns><see langword="null"/> if the subscriber has no fork.</returns>
    /// <exception cref="PimException">The vault or the regions cannot be read now, or no run has examined the subscriber yet.</exception>
    public async Task<ForkFindings?> InspectForkAsync(SubscriberId subscriber, CancellationToken cancellationToken)
    {
        // Most ledgers are answered without the turn, which a running backup may hold for minutes.
        var ledger = new LedgerId(subscriber.Value);
        if (await _scheduler.StartNew(IsBackedUpAsync, cancellationToken).Unwrap())
            return null;
        return await AskAsync(InspectAsync, cancellationToken);

        Task<bool> IsBackedUpAsync()
        {
            RegionTraffic.AttributeTo(TrafficCause.Vault);
            return _vault?.Writer.IsBackedUpAsync(ledger, cancellationToken) ?? Task.FromResult(false);
        }

        async Task<ForkFindings?> InspectAsync(VaultWriter writer)
        {
            if (await writer.FindDoubtAsync(ledger, cancellationToken) is { } doubt)
                throw new UnavailableException(doubt);
            return await writer.InspectAsync(ledger, cancellationToken);
        }
    }

    /// <summary>Accepts the regions' side of a subscriber's fork as the valid history.</summary>
    /// <param name="subscriber">The subscriber.</param>
    /// <param name="reason">The operator's reason, which is stored in the vault.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="PimException">It cannot be done now.</exception>
    public Task AcceptForkAsync(SubscriberId subscriber, string reason, CancellationToken cancellationToken) => AskAsync(
        async writer =>
        {
            if (await writer.AcceptAsync(new LedgerId(subscriber.Value), reason, cancellationToken))
                LogAccepted(new LedgerId(subscriber.Value), reason);
            _state = _state.WithForks(writer);
            _marks = [.. _marks.Where(mark => mark.Subscriber != subscriber.Value)];
            return true;
        },
        cancellationToken);

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        _loop = LoopAsync();
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(StopLimit, time);
        using var cut = limit.Token.Register(_limit.Cancel);
        await _stopping.CancelAsync();
        await _loop.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        // The container disposes this service twice, because it is registered as a singleton and as a hosted service.
        if (Interlocked.Exchange(ref _isDisposed, true))
            return;
        await _limit.CancelAsync();
        await _stopping.CancelAsync();
        await _loop;

        // A run that an operator started may still be finishing.
        await _turn.TakeAsync(CancellationToken.None);

        // Work beside the backups may still run on the scheduler.
        if (_vault is { } vault)
            await _scheduler.StartNew(() => vault.DisposeAsync().AsTask(), CancellationToken.None).Unwrap();
        _stopping.Dispose();
        _limit.Dispose();
    }

    private async Task LoopAsync()
    {
        var isLast = false;
        var delay = FirstDelay;
        while (!isLast)
        {
            await WaitAsync(delay, _stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            // The last run must start after the stop request, because an earlier run misses the latest changes.
            isLast = _stopping.IsCancellationRequested;
            if (isLast && !supervisor.HasQuorum)
                return;
            var startedAt = time.GetTimestamp();
            await ((Task)RunAsScheduledAsync()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (_state.Error is null && !isLast)
                merging.Wake();
            await StartRehearsalAsync(ScheduledPatience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            delay = _state.FindPause(Interval, time.GetElapsedTime(startedAt));
        }
    }

    private Task<VaultState> StartRunAsync(bool mayBegin, TimeSpan patience) =>
        _scheduler.StartNew(() => TakeTurnAsync(mayBegin, patience, _limit.Token), _limit.Token).Unwrap();

    private Task StartRehearsalAsync(TimeSpan patience) => _scheduler.StartNew(() => RehearseAsync(patience, _stopping.Token), CancellationToken.None).Unwrap();

    // Returns early if the vault has disappeared, so that the next run reports it without waiting a whole interval.
    private async Task WaitAsync(TimeSpan delay, CancellationToken cancellationToken)
    {
        var startedAt = time.GetTimestamp();
        while (delay - time.GetElapsedTime(startedAt) > LookInterval)
        {
            await Task.Delay(LookInterval, time, cancellationToken);
            try
            {
                if (_state is { Error: null, CompleteAt: not null } && await VaultIdentity.ReadAsync(store, cancellationToken) is null)
                    return;
            }
            catch (Exception exception) when (exception is VaultUnavailableException or VaultRefusedException)
            {
                return;
            }
        }

        if (delay - time.GetElapsedTime(startedAt) is { Ticks: > 0 } rest)
            await Task.Delay(rest, time, cancellationToken);
    }

    private async Task<VaultState> TakeTurnAsync(bool mayBegin, TimeSpan patience, CancellationToken cancellationToken)
    {
        RegionTraffic.AttributeTo(TrafficCause.Vault);
        await _turn.TakeAsync(cancellationToken);
        _isRunning = true;
        try
        {
            return _state = await RunOnceAsync(mayBegin, patience, cancellationToken);
        }
        catch (ReplicationException exception)
        {
            LogWaits(exception.Message, Behind);
            return _state = _state with { Error = exception.Message, Failures = _state.Failures + 1 };
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            // No backup failure may affect serving. The next run tries again.
            // Work beside the backups has probably failed too, and must not report that after the cause is gone.
            await (_vault?.Writer.StopSideTasksAsync() ?? Task.CompletedTask);
            var error = CollectorSettings.Explain(exception);
            LogFailed(error, Behind, exception is VaultRefusedException or VaultUnavailableException or VaultGoneException ? null : exception);
            return _state = _state with { Error = error, Failures = _state.Failures + 1, IsGone = exception is VaultGoneException };
        }
        finally
        {
            _isRunning = false;
            _progress.Run.End();
            _turn.Release();
        }
    }

    private Task<T> AskAsync<T>(Func<VaultWriter, Task<T>> ask, CancellationToken cancellationToken) => _scheduler.StartNew(async () =>
    {
        RegionTraffic.AttributeTo(TrafficCause.Vault);
        await _turn.TakeAsync(cancellationToken);
        try
        {
            return await ask(_vault?.Writer ?? throw new UnavailableException($"The vault {Place} is not open: "
                + "'pim vault run' opens it or reports why it cannot."));
        }
        catch (ReplicationException exception)
        {
            throw ReplicationErrors.ToPim(exception);
        }
        catch (Exception exception) when (exception is VaultRefusedException or VaultUnavailableException or DamagedPackException)
        {
            throw new UnavailableException(exception.Message);
        }
        finally
        {
            _progress.Run.End();
            _turn.Release();
        }
    }, cancellationToken).Unwrap();

    private async Task RehearseAsync(TimeSpan patience, CancellationToken cancellationToken)
    {
        RegionTraffic.AttributeTo(TrafficCause.Vault);
        await _turn.TakeAsync(cancellationToken);
        try
        {
            // A restore test means nothing if the last backup failed, or while a full restore is filling the regions.
            if (_vault is null || _state.Error is not null || settings.Regions.Restore is { Cause: RecoveryCause.Restored })
                return;
            if (_vault.Writer.IsChecking)
                return;

            // The tests use up to half of this time, and must not make the next run late.
            var available = _state.HasMore ? Interval / 2 : _state.FindDelay(Interval);
            _vault.Writer.Patience = patience;
            var note = await _vault.Writer.RehearseAsync(available, cancellationToken);
            if (note.Differing.Count > (_state.Rehearsals?.Differing.Count ?? 0))
                LogDiffers(note.Differing.Count);
            _state = _state with { Rehearsals = note, RestoreWork = _vault.Writer.EstimateRestore() };
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            // No restore test failure may affect serving. It also shows in the time since the last success.
            LogNotRehearsed(CollectorSettings.Explain(exception), SinceRehearsal, exception is VaultUnavailableException ? null : exception);
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<VaultState> RunOnceAsync(bool mayBegin, TimeSpan patience, CancellationToken cancellationToken)
    {
        if (supervisor is not { HasQuorum: true, Configuration: { } configuration })
            throw new QuorumUnavailableException($"Too few regions have a vote. {supervisor.KeyObstacle}".TrimEnd());
        if (_vault is not null && !await _vault.Writer.IsThereAsync(cancellationToken))
        {
            LogGone(Place);
            await _vault.DisposeAsync();
            _vault = null;
        }

        if (_vault is null)
        {
            _vault = await OpenAsync(configuration.Deployment, mayBegin, cancellationToken);

            // This may be a new vault, which has nothing of the former one.
            _state = _state with { CompleteAt = null, CompleteWithoutPhotosAt = null };
        }

        _vault.Writer.Patience = patience;

        // A stop ends the work on backlogs, so that the last run can begin. That run leaves time for its other work.
        var isLast = _stopping.IsCancellationRequested;
        var runTime = isLast ? StopLimit : Interval;
        var pause = isLast ? CancellationToken.None : _stopping.Token;
        _vault.Writer.CatchUp = InjectedCatchUp ?? BacklogPace.ForCatchUp(runTime) with { Pause = pause };
        _vault.Writer.Photos = InjectedPace ?? BacklogPace.ForPhotos(runTime) with { Pause = pause };
        var run = await _vault.Writer.RunAsync(await ReadSecretsAsync(cancellationToken), cancellationToken);
        if (await _vault.Writer.VerifyAsync(cancellationToken))
            run = await _vault.Writer.RunAsync(await ReadSecretsAsync(cancellationToken), cancellationToken);
        await HoldAsync(await _vault.Writer.FindMarksAsync(cancellationToken), cancellationToken);
        RecordCompared(_vault.Writer);
        var orders = await CopyOrdersAsync(cancellationToken);
        await _vault.Writer.AdoptAsync(await _orders.FindKnownAsync(_vault.Writer.Unsealed, cancellationToken), cancellationToken);
        var retention = await _vault.Writer.RecordRetentionAsync(Options.Retention, cancellationToken);
        _vault.Sync();
        var state = _state.After(run, _vault.Writer) with { Orders = orders, Pruning = await _vault.Writer.ReadPruningAsync(cancellationToken) };
        if (state.Orders is { } cut && cut != _state.Orders)
        {
            LogOrders(cut);
            meter.AddCut();
        }

        _findings.Report(_state, state);
        return state with { Retention = retention };
    }

    private Task HoldAsync(IReadOnlyList<VaultMark> marks, CancellationToken cancellationToken)
    {
        _marks = marks;
        return Holds?.PlaceAsync(marks, cancellationToken) ?? Task.CompletedTask;
    }

    private Task HoldThroughSilosAsync(IReadOnlyList<VaultMark> marks, CancellationToken cancellationToken)
    {
        _marks = marks;
        return _siloHolds.RequireAsync(marks, cancellationToken);
    }

    private void RecordCompared(VaultWriter writer)
    {
        // During a recovery no ledger is compared, and the next start may have to finish its catch-up.
        if (Holds is null || settings.Regions.Recovery is not null || writer.Index.Newest is not { } newest)
            return;
        try
        {
            _compared.Record(newest.Name.Time);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The next start then compares more packs, and other findings report a full disk.
        }
    }

    // An empty location may be an unmounted disk. A new vault there would share the data's disk, and hide the loss of the backup.
    private async Task<OpenVault> OpenAsync(Guid deployment, bool mayBegin, CancellationToken cancellationToken)
    {
        if (!mayBegin && _seen.Had(Place) && await VaultIdentity.ReadAsync(store, cancellationToken) is null)
            throw new VaultGoneException(Place);
        var vault = await OpenVault.OpenAsync(settings, store, deployment, merging.Scratch, _progress, cancellationToken);
        vault.Writer.Pace = new VerificationPace(VerificationInterval, Interval)
        {
            Pause = _stopping.Token,
            StepTime = TimeSpan.FromHours(1),
            ReadsPhotosInTurns = Options is { IsFolder: false, VerificationInterval: null } && !node.Replication.AlwaysVerifyPhotos,
        };
        vault.Writer.StartedAt = _startedAt;
        vault.Writer.HoldWith(Holds is null ? HoldThroughSilosAsync : HoldAsync);
        vault.Writer.RestoreTestReadsPerDay = node.Vault.RestoreTestReadsPerDayOrDefault;
        vault.Writer.KeyHistory = new(() => _keys.Read(supervisor.Configuration!, settings.Regions.Seals.KeyIds));
        vault.Writer.Rehearsals.OnUnusableRun = merging.Reject;
        try
        {
            _seen.Remember(Place);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            LogForgets(exception.Message);
        }

        return vault;
    }

    // A failure to read the audit log does not fail the backup of the subscribers' changes.
    private async Task<string?> CopyOrdersAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await _orders.RunAsync(settings, cancellationToken);
        }
        catch (ReplicationException exception)
        {
            LogOrdersWait(exception.Message);
            return _state.Orders;
        }
    }

    private async Task<IReadOnlyDictionary<string, byte[]>> ReadSecretsAsync(CancellationToken cancellationToken)
    {
        var secrets = await _operators.AddToAsync(KeptSecrets.Read(node, isLocked: RecoveryKey is not null), settings, cancellationToken);
        return SwitchCopy.AddTo(secrets, supervisor.Configuration);
    }

    [LoggerMessage(5300, LogLevel.Warning, "The vault is {Behind} behind and is waiting for the regions. {Reason}")]
    private partial void LogWaits(string reason, TimeSpan behind);

    [LoggerMessage(5301, LogLevel.Error, "The vault is {Behind} behind and could not be updated. The backup will be retried. {Reason}")]
    private partial void LogFailed(string reason, TimeSpan behind, Exception? exception);

    [LoggerMessage(5302, LogLevel.Error, "The vault {Place} is gone, or a different vault is in its location. It will be checked again.")]
    private partial void LogGone(string place);

    [LoggerMessage(5306, LogLevel.Error, "For {Count} subscribers, a restore would not match the regions. 'pim vault status' lists them and the differences.")]
    private partial void LogDiffers(int count);

    [LoggerMessage(5307, LogLevel.Error, "The restore test could not be completed; the last one succeeded {Since} ago. {Reason}")]
    private partial void LogNotRehearsed(string reason, TimeSpan since, Exception? exception);

    [LoggerMessage(5309, LogLevel.Error, "The audit log in the regions has diverged from its backup. {Reason} Find out who could write to the regions.")]
    private partial void LogOrders(string reason);

    [LoggerMessage(5312, LogLevel.Warning, "The audit log could not be copied to the vault. The copy will be retried. {Reason}")]
    private partial void LogOrdersWait(string reason);

    [LoggerMessage(5313, LogLevel.Warning, "The vault's location could not be recorded in the data folder, so the next start cannot detect a missing vault. "
        + "{Reason}")]
    private partial void LogForgets(string reason);

    [LoggerMessage(5308, LogLevel.Warning, "An operator accepted the regions' history of subscriber {Subscriber}, although it contradicts the vault. "
        + "The vault keeps both. Reason: {Reason}")]
    private partial void LogAccepted(LedgerId subscriber, string reason);
}
