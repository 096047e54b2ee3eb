using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Concurrency;
using Orleans.Placement;
using OrleansPim.Contracts.Push;
using OrleansPim.Grains.Access;
using OrleansPim.Grains.Accounts;
using OrleansPim.Grains.Capacity;
using OrleansPim.Grains.History;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Loss;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.Push;
using OrleansPim.Grains.State;
using OrleansPim.Grains.Sync;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.Subscribers;

/// <summary>One subscriber: checks requests, decides changes, commits them to the ledger, answers reads from memory.</summary>
/// <remarks>
/// Orleans' single activation makes this fast, not safe: the ledger is what makes it safe. Activated where the call came in, since a client
/// sends all calls for one grain through the same silo, and shares its grains among all silos: so most calls take no step between silos.
/// </remarks>
[Reentrant, PreferLocalPlacement]
internal sealed partial class SubscriberGrain : Grain, ISubscriberGrain, IIncomingGrainCallFilter, IGrainMigrationParticipant, IAsyncDisposable
{
    /// <summary>How long a deactivation waits for the slowest region.</summary>
    public static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(2);

    private readonly SubscriberLedger _ledger;
    private readonly SubscriberChanges _changes;
    private readonly Provisioning _provisioning;
    private readonly ProfileChanges _profile;
    private readonly ContentChunks _chunks;
    private readonly InlineBodies _bodies;
    private readonly InlineOffload _offload;
    private readonly HistoryAllowance _allowance;
    private readonly HistoryRestore _historyRestore;
    private readonly RestoreQueue _restores;
    private readonly HistoryReader _history;
    private readonly Undoing _undoing;
    private readonly LossAcceptance _acceptance;
    private readonly AccountRemoval _removal;
    private readonly DeviceLogins _logins;
    private readonly AccountAccess _access;
    private readonly LastUse _lastUse;
    private readonly SyncAnswers _syncs;
    private readonly ChangeWait _wait;
    private readonly PushHints? _hints;

    /// <summary>Opens nothing yet: the ledger is read when the first call needs it.</summary>
    public SubscriberGrain(
        IGrainContext context, LedgerSettings settings, GrainInstruments instruments, ILedgerWitness witness, MembershipWatch silos, SiloCapacity capacity)
        : this(SubscriberId.Parse(context.GrainId.Key.ToString()!), settings, instruments, witness, silos, capacity)
    {
        _wait = new ChangeWait(_ledger, context.ActivationServices.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? CancellationToken.None);
        _hints = context.ActivationServices.GetService<IPushOutlet>() is { } outlet ? new PushHints(_ledger.Id, outlet) : null;
        _changes.OnCommitted = _hints is null ? null : _hints.Give;
    }

    /// <summary>The same without Orleans around it, for the simulation.</summary>
    internal SubscriberGrain(
        SubscriberId id, LedgerSettings settings, GrainInstruments instruments, ILedgerWitness witness, MembershipWatch silos, SiloCapacity? capacity = null)
    {
        _ledger = new SubscriberLedger(id, settings, instruments, witness, silos);
        _changes = new SubscriberChanges(_ledger);
        _provisioning = new Provisioning(_ledger, _changes);
        _profile = new ProfileChanges(_ledger, _changes);
        _chunks = new ContentChunks(_ledger.Blobs);
        _bodies = new InlineBodies(_chunks);
        _offload = new InlineOffload(_ledger, _changes, _bodies);
        _allowance = new HistoryAllowance(settings.Time);
        _historyRestore = new HistoryRestore(_ledger, _changes, _chunks);
        _restores = new RestoreQueue(_ledger, _historyRestore);
        _history = new HistoryReader(_ledger, _chunks);
        _undoing = new Undoing(_ledger, _changes, _historyRestore, _restores);
        _acceptance = new LossAcceptance(_ledger, _changes);
        _removal = new AccountRemoval(_ledger, _changes, _historyRestore);
        _logins = new DeviceLogins(settings.Time);
        _access = new AccountAccess(_ledger, _changes, _logins);
        _lastUse = new LastUse(_ledger, _changes);
        _syncs = new SyncAnswers(_ledger);
        _wait = new ChangeWait(_ledger, CancellationToken.None);
        _ledger.Residency = capacity is null ? null : new Residency(capacity, () => _ledger.EstimatedMemory + _history.EstimatedMemory, EvictAsync);
    }

    /// <inheritdoc/>
    public Task<ProvisionResult> ProvisionAsync(ProvisionRequest request, CancellationToken cancellationToken)
    {
        ChangeRules.Check(request.RequestId, request.Device);
        request.Profile?.Check();
        return request.Run is null ? _provisioning.RunAsync(request, cancellationToken) : InPassingAsync(() => _provisioning.RunAsync(request, cancellationToken));
    }

    /// <inheritdoc/>
    public async Task<AuthenticationResult> AuthenticateAsync(string password, CancellationToken cancellationToken)
    {
        if (await _ledger.TryReadSummaryAsync(ReadConsistency.Bounded, cancellationToken) is not { State: var state })
            return AuthenticationResult.Denied;
        var device = state.Stored.Deletion is null ? AppPassword.Find(state.Devices.Values, password) : null;
        if (device is null)
        {
            _access.Failures.Note(state, password);
            return AuthenticationResult.Denied;
        }

        var id = new DeviceId(device.Id);
        _logins.Note(id);
        _lastUse.Note(device);
        _offload.Begin(state);
        _history.Tidy();
        return new AuthenticationResult(id) { IsRollbackMessageDue = RollbackNotice.IsMessageDue(state, _ledger.Settings.Time.GetUtcNow()) };
    }

    /// <inheritdoc/>
    public async Task<SubscriberInfo> GetInfoAsync(ReadConsistency consistency, CancellationToken cancellationToken)
    {
        var (state, head) = await _ledger.TryReadSummaryAsync(consistency, cancellationToken) ?? throw SubscriberLedger.Unknown();
        var info = StateReads.Describe(state, _ledger.Id, head?.Segments.Count ?? 0);
        return info with
        {
            Devices = _logins.Complete(info.Devices),
            HistorySince = head?.Beginning is { } beginning ? StateViews.ToTime(beginning.TimeUnixMs) : null,
            EarlierMoments = [.. (head?.Moments ?? []).Select(moment => StateViews.ToTime(moment.TimeUnixMs))],
            Restore = _restores.UnderWay,
            PushDevices = StoredPush.Devices(state, _ledger.Settings.Time.GetUtcNow()),
            Feeds = LinkReaders.Describe(state),
            Rollback = RollbackNotice.Find(state, _ledger.Settings.Time.GetUtcNow()),
            SignIn = PortalLinks.Describe(state, _ledger.Settings.Time.GetUtcNow()),
        };
    }

    /// <inheritdoc/>
    public Task SetProfileAsync(RequestId requestId, DeviceId device, SubscriberProfile profile, CancellationToken cancellationToken)
    {
        ChangeRules.Check(requestId, device);
        return _profile.SetAsync(requestId, device, profile, cancellationToken);
    }

    /// <inheritdoc/>
    public Task<SubscriberProfile> PublishProfileAsync(CancellationToken cancellationToken) => InPassingAsync(() => _profile.PublishAsync(cancellationToken));

    /// <inheritdoc/>
    public Task<SubscriberStanding> GetStandingAsync(CancellationToken cancellationToken) => InPassingAsync(() => _ledger.ExamineAsync(cancellationToken));

    /// <inheritdoc/>
    public Task<SubscriberHold> AcceptLossAsync(CancellationToken cancellationToken) => _acceptance.RunAsync(salvages: true, cancellationToken);

    /// <inheritdoc/>
    public Task<SubscriberHold> AcceptLossAsync(string history, CancellationToken cancellationToken) => _acceptance.RunAsync(salvages: true, history, cancellationToken);

    /// <inheritdoc/>
    public async Task<SubscriberHold> ReleaseAsync(CancellationToken cancellationToken)
    {
        var ended = await _acceptance.RunAsync(salvages: false, cancellationToken);

        // Whoever releases everybody does not want everybody in memory.
        if (ended.Reason == HeldReason.Recovering)
            DeactivateOnIdle();
        return ended;
    }

    /// <inheritdoc/>
    public Task<SubscriberHold> PreviewLossAsync(CancellationToken cancellationToken) => _acceptance.PreviewAsync(cancellationToken);

    /// <inheritdoc/>
    public Task<AddDeviceResult> AddDeviceAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken)
    {
        ChangeRules.Check(requestId, device);
        var (password, isByStaff) = (AppPassword.Generate(_ledger.Settings.Ids), DeviceOrigin.IsStaff);
        return _changes.RunAsync(
            requestId, DeviceId.Administration, (state, _) => DeviceDecider.Decide(state, requestId, device, password, isByStaff), cancellationToken);
    }

    /// <inheritdoc/>
    public Task<bool> RevokeDeviceAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken)
    {
        ChangeRules.Check(requestId, device);
        return _changes.RunAsync(
            requestId, DeviceId.Administration, (state, time) => SignOutDecider.DecideRevocation(state, requestId, device, time), cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<RefusalReason?> ReturnDeviceAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken)
    {
        ChangeRules.Check(requestId, device);
        var revoked = await RevokedDevice.FindAsync(await _ledger.OpenFreshAsync(ReadConsistency.Linearizable, cancellationToken), device, cancellationToken);
        return await _changes.RunAsync(
            requestId, DeviceId.Administration, (state, _) => DeviceDecider.DecideReturn(state, requestId, device, revoked), cancellationToken);
    }

    /// <inheritdoc/>
    public Task<AccountDeletion> DeleteAccountAsync(CancellationToken cancellationToken) => _removal.DeleteAsync(cancellationToken);

    /// <inheritdoc/>
    public Task ReturnAccountAsync(CancellationToken cancellationToken) => _removal.ReturnAsync(cancellationToken);

    /// <inheritdoc/>
    public Task<ChangeResult> ChangeAsync(ChangeRequest request, CancellationToken cancellationToken) => ChangeAsync(request, null, cancellationToken);

    private async Task<ChangeResult> ChangeAsync(ChangeRequest request, Func<SubscriberState, RefusalReason?>? findBar, CancellationToken cancellationToken)
    {
        ChangeRules.Check(request);
        var came = _ledger.Settings.Time.GetTimestamp();
        var ledger = await _changes.OpenAsync(came, cancellationToken);
        request = await _bodies.KeepLimitAsync(ledger, request, cancellationToken);
        long? condemnationsSeen = null;
        if (ContentChunks.IsNamedBy(request))
        {
            ChangeRules.CheckLongContent(request, _ledger.Settings.Regions.IsUpgradeFinalized);
            condemnationsSeen = ledger.Head.Condemnations;
            await _chunks.EnsureAsync(request, condemnationsSeen.Value, cancellationToken);
        }

        long stored = 0;
        var result = await _changes.RunAsync(request.RequestId, request.Device, Decide, came, condemnationsSeen, cancellationToken);
        _allowance.Spend(request.Device, request.Quota, stored);
        return result;

        Decision<ChangeResult> Decide(SubscriberState state, DateTimeOffset time)
        {
            var decision = ChangeDecider.Decide(state, request, time, mayStore: !_allowance.IsSpent(request.Device, request.Quota), findBar?.Invoke(state));
            stored = decision.Content is { } entry ? entry.Length + ContentChunks.LengthIn(request) : 0;
            return request.Release is { Length: > 0 and <= ChangeRequest.MaximumReleaseLength } release ? decision with { SenderRelease = release } : decision;
        }
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<CollectionInfo>> GetCollectionsAsync(CancellationToken cancellationToken) =>
        StateReads.Collections(await _ledger.ReadSummaryAsync(ReadConsistency.Bounded, cancellationToken));

    /// <inheritdoc/>
    public async Task<ItemPage?> ListAsync(ListRequest request, CancellationToken cancellationToken)
    {
        CheckLimit(request.Limit, ListRequest.MaximumLimit);
        var page = StateReads.List(await _ledger.ReadAsync(ReadConsistency.Bounded, cancellationToken), request);
        if (page is null || !request.WithBodies)
            return page;
        var items = await _bodies.FillAsync(page.Items, cancellationToken);
        return ReferenceEquals(items, page.Items) ? page : page with { Items = [.. items.OfType<Item>()] };
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<Item?>> GetItemsAsync(
        CollectionId collection, IReadOnlyList<ItemName> names, CancellationToken cancellationToken)
    {
        CheckLimit(Math.Max(1, names.Count), ListRequest.MaximumLimit);
        var items = StateReads.Get(await _ledger.ReadAsync(ReadConsistency.Bounded, cancellationToken), collection, names);
        return await _bodies.FillAsync(items, cancellationToken);
    }

    /// <inheritdoc/>
    public Task<SyncPage?> SyncAsync(SyncRequest request, CancellationToken cancellationToken)
    {
        Check(request);
        return request.Wait == TimeSpan.Zero ? _syncs.GiveAsync(request, cancellationToken) : _wait.RunAsync(request, _syncs.GiveAsync, cancellationToken);
    }

    private static void Check(SyncRequest request)
    {
        CheckLimit(request.Limit, SyncRequest.MaximumLimit);
        if (request.Since < 0)
            throw new InvalidException(InvalidReason.Limit, "A sequence number must not be negative.");
        if (request.Wait < TimeSpan.Zero || request.Wait > SyncRequest.MaximumWait)
            throw new InvalidException(InvalidReason.Limit, $"The wait time must be 0 to {SyncRequest.MaximumWait.TotalSeconds} s.");
    }

    /// <inheritdoc/>
    public async Task<ChunkId> WriteChunkAsync(Immutable<byte[]> chunk, CancellationToken cancellationToken)
    {
        var ledger = await _ledger.OpenAsync(cancellationToken);
        return await _chunks.WriteAsync(chunk.Value, ledger.Head.Condemnations, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<Immutable<byte[]>?> ReadChunkAsync(ChunkId chunk, CancellationToken cancellationToken)
    {
        await _ledger.OpenAsync(cancellationToken);
        return await _chunks.ReadAsync(chunk, cancellationToken) is { } content ? new Immutable<byte[]>(content) : null;
    }

    private static void CheckLimit(int limit, int maximum)
    {
        if (limit < 1 || limit > maximum)
            throw new InvalidException(InvalidReason.Limit, $"The limit must be 1 to {maximum}.");
    }
}
