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
using OrleansPim.Vault.Storage;
using OrleansPim.Vault.Verifying;

namespace OrleansPim.Silo.Vault;

/// <summary>Keeps the vault, in a node that is alone or in a process of its own: soon after its start, then at every interval, and once more when it stops.</summary>
/// <remarks>Whatever fails here is told and tried again. Phones wait for none of it.</remarks>
internal sealed partial class VaultKeeper(
    LedgerSettings settings, RegionSupervisor supervisor, NodeSettings node, IVaultStore store, VaultMerging merging, AuditMeter meter,
    TimeProvider time, ILogger<VaultKeeper> logger)
    : IHostedService, IAsyncDisposable
{
    /// <summary>The wait before the first run: a start has other things to do.</summary>
    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(5);

    /// <summary>The time between two looks whether the vault is still there.</summary>
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(10);

    /// <summary>How long the runs that a stopping node still waits for may take: what is missing then is taken after the next start.</summary>
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(5);

    // Ledgers are read as grains read them: one continuation after the other.
    private readonly TaskFactory _scheduler = new(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler);
    private readonly AsyncLock _turn = new();
    private readonly AuditLogCopy _orders = new(store);
    private readonly OperatorCopy _operators = new(store);
    private readonly KeyObserver _keys = new(node);
    private readonly SeenVault _seen = new(node.Node);
    private readonly CancellationTokenSource _stopping = new();
    private readonly CancellationTokenSource _limit = new();
    private readonly DateTimeOffset _startedAt = time.GetUtcNow();
    private volatile VaultState _state = new(CompleteAt: null);
    private OpenVault? _vault;
    private bool _isDisposed;
    private Task _loop = Task.CompletedTask;

    /// <summary>The vault's folder, or its address.</summary>
    public string Place => store.Place;

    /// <summary>The id of the recovery key that locks its keys and secrets; <see langword="null"/> while nobody asked for one.</summary>
    public string? RecoveryKey => (store as LockedVault)?.Key?.Id;

    /// <inheritdoc cref="LockedVault.HasUnlockedSecrets"/>
    public bool HasUnlockedSecrets => store is LockedVault { HasUnlockedSecrets: true };

    /// <summary>Whether it lies in a folder, and not in a container or a bucket.</summary>
    public bool IsInFolder => node.Vault.IsFolder;

    /// <summary>The time between two runs.</summary>
    public TimeSpan Interval => node.Vault.Interval;

    /// <summary>The time within which every pack is to be verified.</summary>
    public TimeSpan VerificationInterval => node.Vault.VerificationIntervalOrDefault;

    /// <summary>The longest time for which a pack has not been verified. Before the first run, the node's uptime.</summary>
    public TimeSpan SinceVerification => time.GetUtcNow() - (_state.VerifiedSince ?? _startedAt);

    /// <summary>The vault's settings.</summary>
    public VaultOptions Options => node.Vault;

    /// <summary>What a full restore would run on.</summary>
    public RestoreCapacity RestoreCapacity => new(
        Options.RestoreShards ?? Options.RestoreCores ?? 1, Options.RestoreCores ?? Environment.ProcessorCount, node.Node.Regions.Any(one => !one.IsFolder));

    /// <summary>How long a full restore would take until all phones are served; <see langword="null"/> before the first restore test.</summary>
    public TimeSpan? RestoreEstimate => _state.RestoreWork?.On(RestoreCapacity);

    /// <summary>How it was after the last run.</summary>
    public VaultState State => _state;

    /// <summary>How old the oldest change may be that is not in the vault; before the first whole run, how long the node has run.</summary>
    public TimeSpan Behind => time.GetUtcNow() - (_state.CompleteAt ?? _startedAt);

    /// <summary>How long ago a restore was rehearsed with success; before the first, how long the node has run. 0 while nobody is in the vault.</summary>
    public TimeSpan SinceRehearsal => _state.Subscribers == 0 ? TimeSpan.Zero : time.GetUtcNow() - (_state.Rehearsals?.LastAt ?? _startedAt);

    /// <summary>Within how long everybody was rehearsed; in the first round, for how long it has gone on.</summary>
    public TimeSpan RehearsedWithin => _state.Rehearsals is { } note ? time.GetUtcNow() - (note.CompleteSince ?? note.RoundBegan) : TimeSpan.Zero;

    /// <summary>Brings the vault up to date; only the end of the node cuts it off.</summary>
    /// <param name="mayBegin">Whether a person has said that a new vault may begin where the former one is gone.</param>
    /// <returns>How it is now; a failure is in it.</returns>
    public Task<VaultState> RunAsync(bool mayBegin = false) => _scheduler.StartNew(() => TakeTurnAsync(mayBegin, _limit.Token), _limit.Token).Unwrap();

    /// <summary>Finds where the regions and the vault part.</summary>
    /// <returns><see langword="null"/> if the subscriber has no fork.</returns>
    /// <exception cref="PimException">It cannot be told now.</exception>
    public Task<ForkFindings?> InspectForkAsync(SubscriberId subscriber, CancellationToken cancellationToken) =>
        AskAsync(writer => writer.InspectAsync(new LedgerId(subscriber.Value), cancellationToken), cancellationToken);

    /// <summary>Makes what the regions have of somebody the history from now on.</summary>
    /// <param name="subscriber">Whose.</param>
    /// <param name="reason">Why; it is kept in the vault.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="PimException">It cannot be done now.</exception>
    public Task AcceptForkAsync(SubscriberId subscriber, string reason, CancellationToken cancellationToken) => AskAsync(
        async writer =>
        {
            if (await writer.AcceptAsync(new LedgerId(subscriber.Value), reason, cancellationToken))
                LogAccepted(new LedgerId(subscriber.Value), reason);
            _state = _state.WithForks(writer);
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
        // A service that is hosted and asked for as well is disposed for either.
        if (Interlocked.Exchange(ref _isDisposed, true))
            return;
        await _limit.CancelAsync();
        await _stopping.CancelAsync();
        await _loop;

        // An operator's run may still be on its way out.
        await _turn.TakeAsync(CancellationToken.None);
        if (_vault is not null)
            await _vault.DisposeAsync();
        _stopping.Dispose();
        _limit.Dispose();
    }

    private async Task LoopAsync()
    {
        var isLast = false;
        for (var delay = FirstDelay; !isLast; delay = _state.FindDelay(Interval))
        {
            await WaitAsync(delay, _stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            // A run that was under way when the node was told to stop has missed what came since.
            isLast = _stopping.IsCancellationRequested;
            if (isLast && !supervisor.HasQuorum)
                return;
            await ((Task)RunAsync()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (_state.Error is null && !isLast)
                merging.Wake();
            await _scheduler.StartNew(() => RehearseAsync(_stopping.Token), CancellationToken.None).Unwrap().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // Ends early when the vault is not where it was: the run then says what is wrong, and not only the one after a whole interval.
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

    private async Task<VaultState> TakeTurnAsync(bool mayBegin, CancellationToken cancellationToken)
    {
        RegionTraffic.AttributeTo(TrafficCause.Vault);
        await _turn.TakeAsync(cancellationToken);
        try
        {
            return _state = await RunOnceAsync(mayBegin, cancellationToken);
        }
        catch (ReplicationException exception)
        {
            LogWaits(exception.Message, Behind);
            return _state = _state with { Error = exception.Message, Failures = _state.Failures + 1 };
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            // The edge of the vault: whatever this is, phones are served, and the next run tries again.
            var error = CollectorSettings.Explain(exception);
            LogFailed(error, Behind, exception is VaultRefusedException or VaultUnavailableException or VaultGoneException ? null : exception);
            return _state = _state with { Error = error, Failures = _state.Failures + 1, IsGone = exception is VaultGoneException };
        }
        finally
        {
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
            _turn.Release();
        }
    }, cancellationToken).Unwrap();

    private async Task RehearseAsync(CancellationToken cancellationToken)
    {
        RegionTraffic.AttributeTo(TrafficCause.Vault);
        await _turn.TakeAsync(cancellationToken);
        try
        {
            // What cannot be brought up to date is no touchstone, and neither are regions into which everybody is being brought back.
            if (_vault is null || _state.Error is not null || settings.Regions.Restore is { Cause: RecoveryCause.Restored })
                return;
            var note = await _vault.Writer.RehearseAsync(_state.FindDelay(Interval), cancellationToken);
            if (note.Differing.Count > (_state.Rehearsals?.Differing.Count ?? 0))
                LogDiffers(note.Differing.Count);
            _state = _state with { Rehearsals = note, RestoreWork = _vault.Writer.Rehearsals.Work };
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            // The edge of the vault, as above: how long ago the last success was tells of it.
            LogNotRehearsed(CollectorSettings.Explain(exception), SinceRehearsal, exception is VaultUnavailableException ? null : exception);
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<VaultState> RunOnceAsync(bool mayBegin, CancellationToken cancellationToken)
    {
        if (supervisor is not { HasQuorum: true, Configuration: { } configuration })
            throw new QuorumUnavailableException($"Too few regions have a vote. {supervisor.KeyObstacle}".TrimEnd());
        if (_vault is not null && !await _vault.Writer.IsThereAsync(cancellationToken))
        {
            LogGone(Place);
            await _vault.DisposeAsync();
            _vault = null;
        }

        _vault ??= await OpenAsync(configuration.Deployment, mayBegin, cancellationToken);
        var run = await _vault.Writer.RunAsync(await ReadSecretsAsync(cancellationToken), cancellationToken);
        if (await _vault.Writer.VerifyAsync(cancellationToken))
            run = await _vault.Writer.RunAsync(await ReadSecretsAsync(cancellationToken), cancellationToken);
        var orders = await CopyOrdersAsync(cancellationToken);
        await _vault.Writer.AdoptAsync(await _orders.FindKnownAsync(_vault.Writer.Unsealed, cancellationToken), cancellationToken);
        _vault.Sync();
        var state = _state.After(run, _vault.Writer) with { Orders = orders, Pruning = await _vault.Writer.ReadPruningAsync(cancellationToken) };
        if (state.Orders is { } cut && cut != _state.Orders)
        {
            LogOrders(cut);
            meter.AddCut();
        }

        if (state.Postponed.Count > 0)
            LogPostponed(state.Postponed.Count, state.Postponed.Values.First());
        if (state.Forked.Count > _state.Forked.Count)
            LogForked(state.Forked.Count);
        if (state.Damaged.Count > _state.Damaged.Count)
            LogDamaged(state.Damaged.Count, state.Damaged[0]);
        if (state.Unsealed.Count > _state.Unsealed.Count)
            LogUnsealed(state.Unsealed.Count, state.Unsealed[0]);
        if (state.Pruning is { HasFailedCheck: true } && _state.Pruning is not { HasFailedCheck: true })
            LogPruningStopped();
        return state;
    }

    // A new vault in an empty place would lie on the disk of the data, and everybody would think that all is well.
    private async Task<OpenVault> OpenAsync(Guid deployment, bool mayBegin, CancellationToken cancellationToken)
    {
        if (!mayBegin && _seen.Had(Place) && await VaultIdentity.ReadAsync(store, cancellationToken) is null)
            throw new VaultGoneException(Place);
        var vault = await OpenVault.OpenAsync(settings, store, deployment, merging.Scratch, cancellationToken);
        vault.Writer.Pace = new VerificationPace(VerificationInterval, Interval) { Pause = _stopping.Token };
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

    // Subscribers' changes are in the vault whatever becomes of these.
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

    private Task<IReadOnlyDictionary<string, byte[]>> ReadSecretsAsync(CancellationToken cancellationToken) =>
        _operators.AddToAsync(KeptSecrets.Read(node, isLocked: RecoveryKey is not null), settings, cancellationToken);

    [LoggerMessage(5300, LogLevel.Warning, "The vault is {Behind} behind and is waiting for the regions. {Reason}")]
    private partial void LogWaits(string reason, TimeSpan behind);

    [LoggerMessage(5301, LogLevel.Error, "The vault is {Behind} behind and could not be updated. The backup will be retried. {Reason}")]
    private partial void LogFailed(string reason, TimeSpan behind, Exception? exception);

    [LoggerMessage(5302, LogLevel.Error, "The vault {Place} is gone, or a different vault is in its location. It will be checked again.")]
    private partial void LogGone(string place);

    [LoggerMessage(5303, LogLevel.Warning, "{Count} ledgers could not be read for the backup and will be retried. First error: {Reason}")]
    private partial void LogPostponed(int count, string reason);

    [LoggerMessage(5304, LogLevel.Error, "{Count} ledgers have diverged from the backup: the regions were rolled back or tampered with. "
        + "'pim vault status' lists them. The vault keeps its earlier history.")]
    private partial void LogForked(int count);

    [LoggerMessage(5305, LogLevel.Error, "{Count} packs of the vault are damaged or missing. Their data is backed up again if the regions still have it. "
        + "First error: {Reason}")]
    private partial void LogDamaged(int count, string reason);

    [LoggerMessage(5320, LogLevel.Error, "{Count} files in the vault were not written by the vault process and are ignored. "
        + "Find out who can write to the vault. 'pim vault status' lists them all. First file: {File}")]
    private partial void LogUnsealed(int count, string file);

    [LoggerMessage(5329, LogLevel.Error, "A check has stopped a pruning, whose output has the reason. See the runbook PimIntegrityViolation.")]
    private partial void LogPruningStopped();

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
