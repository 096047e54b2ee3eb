using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;
using Orleans.Placement;
using OrleansPim.Grains.Access;
using OrleansPim.Grains.Accounts;
using OrleansPim.Grains.Capacity;
using OrleansPim.Grains.Feeds;
using OrleansPim.Grains.History;
using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Loss;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.Push;
using OrleansPim.Grains.Scheduling;
using OrleansPim.Grains.Sharing;
using OrleansPim.Grains.Sync;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.Subscribers;

/// <summary>The grain of one subscriber. It connects the features to one ledger, forwards each call to its feature, and manages the activation.</summary>
/// <remarks>
/// A single activation makes the grain fast; the ledger makes it safe. The silos of a cluster replace the directory and the placement director, so that
/// a subscriber returns to the silo that has its resting ballot. Do not rename or move the class: Orleans derives the grain type from its name, and its
/// full name is the logger category that operators configure.
/// </remarks>
[Reentrant, PreferLocalPlacement]
internal sealed partial class SubscriberGrain
    : Grain, ISubscriberGrain, IUploadGrain, IPhotoBackupGrain, INoticeGrain, IListingPauseGrain, ISchedulingGrain, IPausableWriter,
        IAccountSecurityGrain, IIncomingGrainCallFilter, IGrainMigrationParticipant, IAsyncDisposable
{
    /// <summary>How long a deactivation waits for the slowest region.</summary>
    public static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(2);

    private readonly SubscriberLedger _ledger;
    private readonly SubscriberChanges _changes;
    private readonly Provisioning _provisioning;
    private readonly ProfileChanges _profile;
    private readonly InlineBodies _bodies;
    private readonly InlineOffload _offload;
    private readonly ItemChanges _items;
    private readonly SubscriberScheduler _scheduler;
    private readonly ItemReads _reads;
    private readonly HistoryRestore _historyRestore;
    private readonly RestoreQueue _restores;
    private readonly HistoryReader _history;
    private readonly Undoing _undoing;
    private readonly LossAcceptance _acceptance;
    private readonly AccountRemoval _removal;
    private readonly DeviceLogins _logins;
    private readonly AccountAccess _access;
    private readonly AccountDevices _devices;
    private readonly SyncAnswers _syncs;
    private readonly ChangeWait _wait;
    private readonly PushHints? _hints;
    private readonly MembershipWatch _silos;
    private readonly CpuShares? _cpu;
    private int _calls;

    /// <summary>Creates the grain in a silo. The first call that needs the ledger opens it.</summary>
    public SubscriberGrain(
        IGrainContext context, LedgerSettings settings, GrainInstruments instruments, ILedgerWitness witness, MembershipWatch silos, SiloCapacity capacity)
        : this(SubscriberId.Parse(context.GrainId.Key.ToString()!), settings, instruments, witness, silos, capacity,
            context.ActivationServices.GetService<HoldRegister>(), SiloServices.Of(context.ActivationServices))
    {
    }

    /// <summary>Creates the grain without an Orleans runtime, for the simulation and for tests. <see cref="Grain.GrainContext"/> is then null.</summary>
    internal SubscriberGrain(
        SubscriberId id, LedgerSettings settings, GrainInstruments instruments, ILedgerWitness witness, MembershipWatch silos, SiloCapacity? capacity = null,
        HoldRegister? holds = null, SiloServices? services = null)
    {
        services ??= new SiloServices();
        _silos = silos;
        _cpu = services.Cpu;
        _ledger = new SubscriberLedger(id, settings, instruments, witness, silos, services.FindSubscriber);
        var chunks = new ContentChunks(_ledger.Blobs);
        var scheduling = new SchedulingContext(_ledger, () => _changes!, chunks) { Outlet = services.Scheduling, Shard = services.Shard };
        _scheduler = new SubscriberScheduler(scheduling);
        _hints = services.Push is null ? null : new PushHints(id, services.Push, services.Webhooks);
        _changes = NewCommitLoop(services.Webhooks);
        _provisioning = new Provisioning(_ledger, _changes);
        _profile = new ProfileChanges(_ledger, _changes);
        _bodies = new InlineBodies(chunks);
        _offload = new InlineOffload(_ledger, _changes, _bodies);
        _items = new ItemChanges(_ledger, _changes, chunks, _bodies, _scheduler.BeginStep);
        _reads = new ItemReads(_ledger, chunks, _bodies);
        _historyRestore = new HistoryRestore(_ledger, _changes, chunks);
        _restores = new RestoreQueue(_ledger, _historyRestore);
        _history = new HistoryReader(_ledger, chunks);
        _undoing = new Undoing(_ledger, _changes, _historyRestore, _restores);
        _acceptance = new LossAcceptance(_ledger, _changes);
        _removal = new AccountRemoval(_ledger, _changes, _historyRestore);
        _logins = new DeviceLogins(settings.Time);
        _access = new AccountAccess(_ledger, _changes, _logins, _profile.FollowAsync);
        _devices = new AccountDevices(_ledger, _changes, _logins, _access.Failures, _offload, _history, _items.Uploads);
        _syncs = new SyncAnswers(_ledger, _changes, holds);
        _ledger.Revocations = holds is null
            ? null
            : new HeldRevocations(_ledger, _changes, holds, SignOutDecider.DecideRevocation, AccountSecuring.DecideAfterHold, _profile.FollowInBackground);
        _ledger.StoredHolds = holds is null ? null : new StoredHolds(_ledger, holds, silos);
        _ledger.Marks.Paused = services.Paused;
        _wait = new ChangeWait(_ledger, services.Stopping);
        if (capacity is not null)
            _ledger.Residency = new Residency(capacity, () => _ledger.Loader.EstimatedMemory + _history.EstimatedMemory, () => Pin, EvictAsync);
    }

    /// <inheritdoc cref="OutboxDelivery.Idle"/>
    internal Task Deliveries => _scheduler.Delivery.Idle;

    /// <summary>The committed head; <see langword="null"/> if the ledger is not in memory.</summary>
    internal LedgerHead? Head => _ledger.Loader.Current?.Head;

    /// <summary>The work that outlasts the calls, such as deliveries.</summary>
    internal BackgroundWork Background => _ledger.Blobs.Blobs.Background;

    private Pin Pin => _ledger.Hold is { IsProven: true } hold
        ? (_ledger.Marks.HasOnlyCopy(hold) ? Pin.Mark : Pin.Hold)
        : (_wait.Waiting > 0 ? Pin.LongPoll : Pin.None);

    private DeletionAlerts Alerts => new(_ledger, _items);

    private LinkReaders LinkReaders => field ??= new LinkReaders(_ledger, _changes);

    private PushRequests PushRequests => field ??= new PushRequests(_ledger, _changes, _wait, _hints);

    private ShareRequests ShareRequests => field ??= new(
        _ledger, _changes, _items, new(_ledger, _reads, _syncs), new(_ledger, _history, _undoing), _wait);

    /// <inheritdoc/>
    public async Task Invoke(IIncomingGrainCallContext context)
    {
        RefuseUndeclared(context);
        using var cpu = _cpu?.Begin();
        if (cpu is not null)
            await _cpu!.PaceAsync(cpu, context);
        var wasHeld = _ledger.Hold is not null;
        _calls++;
        try
        {
            await context.Invoke();
        }
        catch (ReplicationException exception)
        {
            if (exception is CorruptReplicasException)
                _ledger.Settings.Regions.Violations.Add(IntegrityViolation.Ledger);
            throw ReplicationErrors.ToPim(exception);
        }
        finally
        {
            // The caller learns of a hold only after it is stored, so no later request is served because this silo has died.
            if (_ledger is { Hold: not null, StoredHolds: { } holds })
                await holds.SaveAsync();
            await _silos.OutlastLeaseAsync(_ledger.Id);
            _calls--;
            _ledger.Residency?.Touch();

            // The register may lack the evidence behind a hold.
            var isProven = _ledger.Hold is { IsProven: true };
            if ((isProven || wasHeld) && GrainContext is not null)
                DelayDeactivation(isProven ? Hold.KeepAlive : TimeSpan.Zero);
        }
    }

    /// <summary>Drops the ledger from memory, and ends the activation unless it is pinned. If forced, only an unsaved high-water mark pins it.</summary>
    /// <returns>Whether the activation ends.</returns>
    internal async Task<bool> EvictAsync(Eviction cause = Eviction.Shortage)
    {
        if (cause == Eviction.Forced)
            _wait.Close();
        if (!await _ledger.Loader.TryUnloadAsync(() => _calls > _wait.Waiting, FlushTimeout))
            return false;
        _history.Forget();
        if (_calls > 0 || (Pin, cause) is not ((Pin.None, _) or (Pin.Hold, Eviction.Forced)))
            return false;
        if (GrainContext is not null)
            DeactivateOnIdle();
        return true;
    }

    /// <summary>Ends the activation, because the subscriber has another home.</summary>
    /// <remarks>
    /// A migration to a silo that then hangs would block the subscriber's calls here until that silo is declared dead. So only a held subscriber, which serves
    /// nothing, migrates with its mark.
    /// </remarks>
    /// <param name="isUrgent">Whether a busy subscriber leaves too.</param>
    internal void Move(bool isUrgent)
    {
        if (!isUrgent && (_calls > _wait.Waiting || !Deliveries.IsCompleted))
            return;
        _wait.End();
        if (_ledger.Hold is not null)
            MigrateOnIdle();
        else
            DeactivateOnIdle();
    }

    /// <inheritdoc/>
    public override async Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        _offload.End();
        _restores.End();
        await _scheduler.StopAsync(cancellationToken);
        await _ledger.FinishAsync(FlushTimeout);
    }

    /// <inheritdoc/>
    public void OnDehydrate(IDehydrationContext dehydrationContext) => MigratedMark.Write(dehydrationContext, _ledger.Marks.ReadForSuccessor(_ledger.Hold));

    /// <inheritdoc/>
    public void OnRehydrate(IRehydrationContext rehydrationContext)
    {
        if (MigratedMark.Read(rehydrationContext) is { } mark)
            _ledger.Marks.RecordLocal(mark);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        _restores.Dispose();
        _scheduler.End();
        return _ledger.DisposeAsync();
    }

    /// <summary>Stops a restore that continues without its caller. Any thread may call this.</summary>
    internal void EndRestores() => _restores.End();

    private static async Task<T> RunRevocationAsync<T>(Func<Task<T>> call)
    {
        CallContext.RaisePurpose(CallPurpose.Revocation);
        return await call();
    }

    private SubscriberChanges NewCommitLoop(IWebhookOutlet? webhooks)
    {
        IEntryStep[] steps = [_scheduler, new LoginEntries(_ledger)];
        if (_hints is null)
            return new SubscriberChanges(_ledger, steps, observers: [_scheduler]);
        var unconfirmed = webhooks is null ? null : new UnconfirmedCommits(webhooks, _ledger.Id);
        return new SubscriberChanges(_ledger, steps, observers: [_hints, _scheduler], unconfirmed);
    }

    // This covers a method that asks for no caller. Orleans' own extensions, such as the one that migrates a grain, pass the filter too.
    private void RefuseUndeclared(IIncomingGrainCallContext call)
    {
        if (!AllowsAttribute.Exists(call.MethodName) && call.InterfaceMethod.DeclaringType!.IsInstanceOfType(this))
            throw AllowsAttribute.Missing(call.MethodName);
    }

    // Runs the body of a grain method for the caller that its declaration admits.
    private async Task<T> ServeAsync<T>(Func<Caller, Task<T>> body, CallSubject subject = default, [CallerMemberName] string method = "") =>
        await body(TakeCaller(method, subject));

    private async Task ServeAsync(Func<Caller, Task> body, CallSubject subject = default, [CallerMemberName] string method = "") =>
        await body(TakeCaller(method, subject));

    // From here on only the value has the credential, so no call to another grain and no background work inherits it. The request context is restored
    // when the calling async method returns.
    private Caller TakeCaller(string method, CallSubject subject)
    {
        var caller = Caller.Admit(_ledger.Id, CallContext.Current, AllowsAttribute.Of(method), subject);
        CallContext.DropCredential();
        return caller;
    }

    // A recovery releases all subscribers, which must not all stay in memory.
    private async Task<SubscriberHold> ReleaseAndDeactivateAsync(LossAcceptance acceptance, CancellationToken cancellationToken)
    {
        var lifted = await acceptance.RunAsync(salvages: false, cancellationToken);
        if (lifted.Reason == HeldReason.Recovering && GrainContext is not null)
            DeactivateOnIdle();
        return lifted;
    }

    // For calls that an operator makes for every subscriber: ends the activation afterwards, unless it was already in use or now has a proven hold.
    private async Task<T> RunAndDeactivateAsync<T>(Func<Task<T>> call)
    {
        var wasInUse = _ledger.IsOpen || _ledger.Hold is not null;
        try
        {
            return await call();
        }
        finally
        {
            if (!wasInUse && _ledger.Hold is not { IsProven: true } && GrainContext is not null)
                DeactivateOnIdle();
        }
    }
}
