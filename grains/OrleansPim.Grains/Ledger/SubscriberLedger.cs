using OrleansPim.Grains.Capacity;
using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.State;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.Ledger;

/// <summary>Gives the features access to one subscriber's ledger for the lifetime of an activation, and keeps reads fresh (rule L1).</summary>
/// <remarks>
/// <para>
/// A subscriber may have any number of activations, including paused ones. So no method relies on being the only activation: every state comes from a
/// quorum. <see cref="LedgerLoader"/> opens and drops the ledger, and <see cref="HeadSummaries"/> answers while the ledger is not in memory.
/// </para>
/// <code>
/// method              returns                freshness   item bodies
/// ReadOutlineAsync    a summary or a state   rule L1     may lack them, all items, and the properties of collections
/// ReadSummaryAsync    a summary or a state   rule L1     may lack them, all items, and the photo folders below the root
/// ReadIndexAsync      the state              rule L1     may lack them
/// ReadAsync           the state              rule L1     loaded
/// OpenFreshAsync      the ledger             rule L1     loaded
/// OpenAsync           the ledger             any         loaded
/// OpenForChangeAsync  the ledger             any         may lack them
/// </code>
/// <para>
/// For an unknown subscriber or a deleted account (rule L7), these methods throw and their <c>Try</c> variants return <see langword="null"/>. A deleted
/// account passes only the methods named <c>EvenIfDeleted</c>, and <see cref="OpenForChangeAsync"/>, because the decision that follows it is checked.
/// Not thread-safe: all calls and continuations on the grain's scheduler.
/// </para>
/// </remarks>
internal sealed class SubscriberLedger : IAsyncDisposable
{
    /// <summary>How far a bounded read may lag behind a commit of another activation.</summary>
    public static readonly TimeSpan MaximumStaleness = TimeSpan.FromSeconds(5);

    private const ReadConsistency Confirmed = ReadConsistency.Linearizable;

    private readonly MembershipWatch _silos;
    private readonly Func<SubscriberId, ISubscriberGrain>? _findSubscriber;

    /// <summary>Reads nothing yet: the first call that needs the ledger opens it.</summary>
    public SubscriberLedger(
        SubscriberId id, LedgerSettings settings, GrainInstruments instruments, ILedgerWitness witness, MembershipWatch silos,
        Func<SubscriberId, ISubscriberGrain>? findSubscriber = null)
    {
        _findSubscriber = findSubscriber;
        (Id, Settings, Instruments, _silos) = (id, settings, instruments, silos);
        Holds = new HoldEvaluator(id, settings, instruments, witness);
        Checks = new FailedChecks(id, settings);
        Existence = new LedgerExistence(settings, new LedgerId(id.Value));
        Blobs = settings.NewBlobs(new LedgerId(id.Value));
        Loader = new LedgerLoader(this);
        Marks = new HighWaterMarks(id, witness, Changed, () => Loader.Current?.Committed, () => settings.Keeper?.Peek(Blobs.Keys.Id)?.Read(Blobs.Keys.Id));
    }

    /// <summary>The subscriber.</summary>
    public SubscriberId Id { get; }

    /// <summary>The settings that all ledgers share.</summary>
    public LedgerSettings Settings { get; }

    /// <summary>The metrics that all grains share.</summary>
    public GrainInstruments Instruments { get; }

    /// <summary>Withholds results that a check has found wrong.</summary>
    public FailedChecks Checks { get; }

    /// <summary>The register that records, separately from the head, that the ledger exists.</summary>
    public LedgerExistence Existence { get; }

    /// <summary>The immutable blobs of the ledger.</summary>
    public LedgerBlobs Blobs { get; }

    /// <summary>Owns the ledger in memory.</summary>
    public LedgerLoader Loader { get; }

    /// <summary>The high-water marks of the ledger.</summary>
    public HighWaterMarks Marks { get; }

    /// <summary>Checks states against the marks, and owns the hold.</summary>
    public HoldEvaluator Holds { get; }

    /// <summary>Reads the summary in the head.</summary>
    public HeadSummaries Summaries => field ??= new HeadSummaries(this, _silos);

    /// <summary>Checks the caller's credential in each state that a method of this class returns, except <see cref="OpenForChangeAsync"/>.</summary>
    public ReadAuthorization Readers => field ??= new ReadAuthorization(this);

    /// <summary>Raised after a commit of this activation, an opening, a summary at a new position, or a hint from a share's owner.</summary>
    public ChangeSignal Changed { get; } = new();

    /// <summary>The activation's share of the silo's limits; <see langword="null"/> if no limits apply.</summary>
    public Residency? Residency { get; set; }

    /// <summary>Commits the revocations of a past hold before each read and change; <see langword="null"/> outside a silo.</summary>
    public HeldRevocations? Revocations { get; set; }

    /// <summary>Carries holds from one activation to the next; <see langword="null"/> outside a silo.</summary>
    public StoredHolds? StoredHolds { get; set; }

    /// <summary>How many calls are reinstating the deleted account. They restore the items first, which looks like an interrupted deletion.</summary>
    public int Returns { get; set; }

    /// <inheritdoc cref="HoldEvaluator.Hold"/>
    public Hold? Hold => Holds.Hold;

    /// <summary>Whether a usable ledger is in memory.</summary>
    public bool IsOpen => Loader.Current is { IsDropped: false };

    /// <summary>Whether the node has no ledger, hold or mark of the subscriber, and no recovery is in progress.</summary>
    public bool IsUnknownLocally => Loader.Current is null && Hold is null && Marks.Read().Count == 0
        && Settings.Regions is { Recovery: null, Restore: not { Cause: Replication.Regions.RecoveryCause.Restored } };

    /// <summary>Creates the error for a subscriber that does not exist.</summary>
    public static InvalidException Unknown() => new(InvalidReason.UnknownSubscriber, "No such subscriber was ever provisioned.");

    /// <summary>Returns another subscriber's grain. Its calls are the service's own, because a grain's request context has no credential.</summary>
    /// <exception cref="UnavailableException">This ledger was opened outside a grain.</exception>
    public ISubscriberGrain GrainOf(SubscriberId other) =>
        _findSubscriber?.Invoke(other) ?? throw new UnavailableException("Other subscribers cannot be reached.");

    /// <inheritdoc cref="ReplayQueue.StartReadAsync"/>
    public async ValueTask<IDisposable?> StartReplayAsync(Ledger<SubscriberState> ledger, bool isRecipient, CancellationToken cancellationToken) =>
        Residency is null ? null : await Residency.Replays.StartReadAsync(ReplayQueue.MemoryOf(ledger.Head), isRecipient, cancellationToken);

    /// <summary>Reserves memory for the past state of a restore until the result is disposed. The caller runs one restore at a time.</summary>
    /// <exception cref="UnavailableException">The silo is overloaded.</exception>
    public async ValueTask<IDisposable?> StartRestoreAsync(Ledger<SubscriberState> ledger) =>
        Residency is null ? null : await Residency.BorrowAsync(ReplayQueue.MemoryOf(ledger.Head), OpenPriority.Write);

    /// <summary>Returns the ledger with all bodies. Its state may be stale.</summary>
    /// <returns><see langword="null"/> if the subscriber was never provisioned, or the account is deleted.</returns>
    /// <exception cref="UnavailableException">The subscriber is on hold, or the silo is overloaded.</exception>
    /// <exception cref="ReplicationException">The ledger cannot be read.</exception>
    public async ValueTask<Ledger<SubscriberState>?> TryOpenAsync(Caller caller, CancellationToken cancellationToken) =>
        await TryOpenEvenIfDeletedAsync(caller, cancellationToken) is { Committed.IsDeleted: false } ledger ? ledger : null;

    /// <summary>Like <see cref="TryOpenAsync"/>, but it also returns a deleted account.</summary>
    /// <remarks>A deleted account or a credential check causes a bounded read, so that a reinstatement or revocation in another cluster is seen.</remarks>
    public async ValueTask<Ledger<SubscriberState>?> TryOpenEvenIfDeletedAsync(Caller caller, CancellationToken cancellationToken)
    {
        var ledger = await Loader.TryGetCompleteAsync(OpenPriority.Read, cancellationToken);
        var mustBeFresh = ledger is not null && (ledger.Committed.IsDeleted || caller.HasCheckedReads);
        if (!mustBeFresh)
            return ledger;
        return await TryOpenFreshAsync(caller, ReadConsistency.Bounded, needsBodies: true, cancellationToken);
    }

    /// <summary>Returns the ledger with all bodies. Its state may be stale.</summary>
    /// <exception cref="InvalidException">The subscriber was never provisioned, or the account is deleted.</exception>
    /// <exception cref="UnavailableException">The subscriber is on hold, or the silo is overloaded.</exception>
    /// <exception cref="ReplicationException">The ledger cannot be read.</exception>
    public async ValueTask<Ledger<SubscriberState>> OpenAsync(Caller caller, CancellationToken cancellationToken) =>
        Serve(caller, await TryOpenEvenIfDeletedAsync(caller, cancellationToken));

    /// <summary>Returns the ledger for deciding a change. Its state may be stale, and may lack the bodies, which are most of its size.</summary>
    /// <inheritdoc cref="OpenAsync"/>
    public async ValueTask<Ledger<SubscriberState>> OpenForChangeAsync(OpenPriority priority, CancellationToken cancellationToken) =>
        await Loader.TryGetAsync(priority, loadsBodies: false, cancellationToken) ?? throw Unknown();

    /// <summary>Returns the ledger with all bodies, as fresh as <paramref name="consistency"/> requires.</summary>
    /// <inheritdoc cref="OpenAsync"/>
    public async ValueTask<Ledger<SubscriberState>> OpenFreshAsync(Caller caller, ReadConsistency consistency, CancellationToken cancellationToken) =>
        Serve(caller, await TryOpenFreshAsync(caller, consistency, needsBodies: true, cancellationToken));

    /// <summary>Like <see cref="OpenFreshAsync"/>, but it returns a deleted account. Its items must reach no caller.</summary>
    public async ValueTask<Ledger<SubscriberState>> OpenFreshEvenIfDeletedAsync(
        Caller caller, ReadConsistency consistency, CancellationToken cancellationToken) =>
        await TryOpenFreshAsync(caller, consistency, needsBodies: true, cancellationToken) ?? throw Unknown();

    /// <summary>Returns the committed state of an opened ledger. Use it after a wait, during which the account may have been deleted.</summary>
    /// <exception cref="InvalidException">The account is deleted.</exception>
    public static SubscriberState StateOf(Caller caller, Ledger<SubscriberState> ledger) => Serve(caller, ledger.Committed);

    /// <summary>Returns the committed state with all bodies, as fresh as <paramref name="consistency"/> requires.</summary>
    /// <inheritdoc cref="OpenAsync"/>
    public async ValueTask<SubscriberState> ReadAsync(Caller caller, ReadConsistency consistency, CancellationToken cancellationToken) =>
        Serve(caller, (await TryOpenFreshAsync(caller, consistency, needsBodies: true, cancellationToken))?.Committed);

    /// <summary>Like <see cref="ReadAsync"/>, for a read that needs no bodies.</summary>
    /// <inheritdoc cref="OpenAsync"/>
    public async ValueTask<SubscriberState> ReadIndexAsync(Caller caller, ReadConsistency consistency, CancellationToken cancellationToken) =>
        Serve(caller, (await TryOpenFreshAsync(caller, consistency, needsBodies: false, cancellationToken))?.Committed);

    /// <summary>Returns a state for a read that needs no items: the head's summary if possible, and otherwise the ledger's state.</summary>
    /// <inheritdoc cref="TryOpenAsync"/>
    public async ValueTask<SummaryRead?> TryReadSummaryAsync(Caller caller, ReadConsistency consistency, CancellationToken cancellationToken) =>
        await TryReadWithoutItemsAsync(caller, consistency, needsProperties: true, cancellationToken) is { State.IsDeleted: false } read ? read : null;

    /// <summary>Like <see cref="TryReadSummaryAsync"/>, for a read that does not need the properties of collections either.</summary>
    /// <inheritdoc cref="TryOpenAsync"/>
    public async ValueTask<SummaryRead?> TryReadOutlineAsync(Caller caller, ReadConsistency consistency, CancellationToken cancellationToken) =>
        await TryReadWithoutItemsAsync(caller, consistency, needsProperties: false, cancellationToken) is { State.IsDeleted: false } read ? read : null;

    /// <summary>Like <see cref="TryReadOutlineAsync"/>, for a subscriber that must exist.</summary>
    /// <inheritdoc cref="OpenAsync"/>
    public async ValueTask<SubscriberState> ReadOutlineAsync(Caller caller, ReadConsistency consistency, CancellationToken cancellationToken) =>
        Serve(caller, (await TryReadWithoutItemsAsync(caller, consistency, needsProperties: false, cancellationToken))?.State);

    /// <summary>Like <see cref="TryReadSummaryAsync"/>, for a subscriber that must exist.</summary>
    /// <inheritdoc cref="OpenAsync"/>
    public async ValueTask<SubscriberState> ReadSummaryAsync(Caller caller, ReadConsistency consistency, CancellationToken cancellationToken) =>
        Serve(caller, (await TryReadWithoutItemsAsync(caller, consistency, needsProperties: true, cancellationToken))?.State);

    /// <summary>Like <see cref="TryReadSummaryAsync"/>, but it returns a deleted account, so that the service and other people can learn its status.</summary>
    /// <param name="caller">The reader.</param>
    /// <param name="consistency">How fresh the state must be.</param>
    /// <param name="needsProperties">Whether the properties of collections are read.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="InvalidException">The account is deleted, and the call is from one of its devices, which would list its collections.</exception>
    public async ValueTask<SummaryRead?> TryReadEvenIfDeletedAsync(
        Caller caller, ReadConsistency consistency, bool needsProperties, CancellationToken cancellationToken)
    {
        var read = await TryReadWithoutItemsAsync(caller, consistency, needsProperties, cancellationToken);
        return read is { State.IsDeleted: true } && caller.IsOwn ? throw CallerCredential.Revoked() : read;
    }

    /// <summary>Like <see cref="TryReadEvenIfDeletedAsync"/>, for a subscriber that must exist.</summary>
    public async ValueTask<SubscriberState> ReadEvenIfDeletedAsync(
        Caller caller, ReadConsistency consistency, bool needsProperties, CancellationToken cancellationToken) =>
        (await TryReadEvenIfDeletedAsync(caller, consistency, needsProperties, cancellationToken))?.State ?? throw Unknown();

    /// <summary>Like <see cref="TryReadEvenIfDeletedAsync"/>, but never from a summary, and for a subscriber that must exist.</summary>
    public async ValueTask<SummaryRead> ReadIndexEvenIfDeletedAsync(Caller caller, ReadConsistency consistency, CancellationToken cancellationToken)
    {
        var ledger = await TryOpenFreshAsync(caller, consistency, needsBodies: false, cancellationToken) ?? throw Unknown();
        var state = SuspendedAccount.Check(caller, ledger.Committed);
        return state.IsDeleted && caller.IsOwn ? throw CallerCredential.Revoked() : new SummaryRead(state, ledger.Head);
    }

    /// <summary>Checks a device's mark against a linearizable read, so that stale memory is not mistaken for data loss.</summary>
    /// <param name="caller">The reader.</param>
    /// <param name="mark">The epoch and sequence of the device's sync token.</param>
    /// <param name="device">The device; <see langword="null"/> if a gateway of an older version did not name it.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The state that was read.</returns>
    /// <exception cref="UnavailableException">The check failed, and the subscriber is on hold.</exception>
    public async Task<SubscriberState> CheckMarkAsync(Caller caller, LedgerSighting mark, DeviceId? device, CancellationToken cancellationToken)
    {
        var state = await ReadAsync(caller, ReadConsistency.Linearizable, cancellationToken);
        Holds.CheckDeviceMark(state, mark, device);
        return state;
    }

    /// <summary>Opens the ledger to find out whether the subscriber can be served. A hold is a result here, not an exception.</summary>
    /// <exception cref="ReplicationException">The ledger cannot be read.</exception>
    public async Task<SubscriberStanding> ExamineAsync(Caller caller, CancellationToken cancellationToken)
    {
        await Readers.RequireAsync(caller, cancellationToken);
        try
        {
            if (StoredHolds is not null)
                await StoredHolds.ResumeAsync(cancellationToken);
            var ledger = await TryOpenForExaminationAsync(cancellationToken);
            if (ledger is not null && Revocations is not null)
                await Revocations.CheckMarksAsync(ledger.Committed, cancellationToken);
            return new SubscriberStanding(ledger is not null, ledger?.Committed.Sequence, null)
            {
                IsLeaving = Returns == 0 && ledger?.Committed is { Stored.Deletion: not null, ItemCount: > 0 },
                AwaitsErasure = ledger is not null && ErasedAccounts.IsDue(ledger.Committed, Settings.Time.GetUtcNow()),
                HasExpiredUploads = ledger is not null && UploadTable.HasExpired(ledger.Committed, Settings.Time.GetUtcNow()),
                TotalLossHold = ledger is null ? null : TotalLossHold.Find(ledger.Committed),
                ListingPause = ledger is null ? null : ListingPauses.Find(ledger.Committed),
            };
        }
        catch (Exception exception) when (Hold is not null && exception is UnavailableException or CorruptReplicasException)
        {
            return new SubscriberStanding(true, Hold?.Sequence, Hold?.ToContract());
        }
    }

    /// <summary>Resumes a stored hold, and commits the revocations of a past one. Every read and every change calls it first.</summary>
    /// <inheritdoc cref="HeldRevocations.ApplyAsync"/>
    public async ValueTask ApplyHoldRegisterAsync(RequestId? request, CancellationToken cancellationToken)
    {
        if (StoredHolds is not null)
            await StoredHolds.ResumeAsync(cancellationToken);
        if (Revocations is not null)
            await Revocations.ApplyAsync(request, cancellationToken);
    }

    /// <summary>Waits a bounded time for commits, upkeep and lagging replicas.</summary>
    public async Task FlushAsync(TimeSpan timeout)
    {
        if (Loader.Current is { } ledger)
            await ledger.FlushAsync(timeout);
    }

    /// <inheritdoc cref="Ledger{TState}.FinishAsync"/>
    public Task FinishAsync(TimeSpan timeout) => Loader.Current?.FinishAsync(timeout) ?? Task.CompletedTask;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        Holds.Lift();
        Residency?.Dispose();
        await Loader.DropAsync();
    }

    private static SubscriberState Serve(Caller caller, SubscriberState? state) =>
        SuspendedAccount.Check(caller, DeletedAccount.Check(caller, state ?? throw Unknown()));

    private static Ledger<SubscriberState> Serve(Caller caller, Ledger<SubscriberState>? ledger)
    {
        Serve(caller, ledger?.Committed);
        return ledger!;
    }

    // Reads do not notice a lost head while the silo keeps it. A failed confirmation drops the ledger, and the next opening places the hold.
    private async ValueTask<Ledger<SubscriberState>?> TryOpenForExaminationAsync(CancellationToken cancellationToken)
    {
        var ledger = await Loader.TryGetCompleteAsync(OpenPriority.Background, cancellationToken);
        if (ledger is null || ledger.Age < MaximumStaleness || Settings.Keeper?.Peek(Blobs.Keys.Id) is null)
            return ledger;
        try
        {
            await ledger.ConfirmAsync(cancellationToken);
            return ledger;
        }
        catch (ReplicationException) when (ledger.IsDropped)
        {
            return await Loader.TryGetCompleteAsync(OpenPriority.Background, cancellationToken);
        }
    }

    private async ValueTask<SummaryRead?> TryReadWithoutItemsAsync(
        Caller caller, ReadConsistency consistency, bool needsProperties, CancellationToken cancellationToken)
    {
        await ApplyHoldRegisterAsync(null, cancellationToken);
        if (await Summaries.TryReadAsync(consistency, needsProperties, cancellationToken) is { } summary)
        {
            return Readers.Admits(caller, summary.State, consistency)
                ? summary with { State = SuspendedAccount.Check(caller, summary.State) }
                : await TryReadWithoutItemsAsync(caller, Confirmed, needsProperties, cancellationToken);
        }

        var ledger = await TryOpenFreshAsync(caller, consistency, needsBodies: false, cancellationToken);
        return ledger is null ? null : new SummaryRead(SuspendedAccount.Check(caller, ledger.Committed), ledger.Head);
    }

    private async ValueTask<Ledger<SubscriberState>?> TryOpenFreshAsync(
        Caller caller, ReadConsistency consistency, bool needsBodies, CancellationToken cancellationToken)
    {
        var ledger = await TryOpenUncheckedAsync(consistency, needsBodies, cancellationToken);
        if (ledger is null || Readers.Admits(caller, ledger.Committed, consistency))
            return ledger;
        return await TryOpenFreshAsync(caller, Confirmed, needsBodies, cancellationToken);
    }

    // Proof of rule L1. ledger.Age counts from the start of the last exchange in which a quorum confirmed the state. So the state includes every commit
    // that was acknowledged earlier than Age ago. The method returns a ledger in four cases:
    // 1. The read is bounded, and Age is below MaximumStaleness and below the age of the silo's leases (rule H1).
    // 2. The last exchange began after this call. Without this case, a busy writer in another cluster could fence the read forever.
    // 3. A quorum confirms the state now.
    // 4. The read is bounded, and the state is that of a kept head whose term was confirmed that recently (rule T2).
    // If the confirmation is fenced (rule B5), the ledger is opened again, and case 2 returns it unless an older one was adopted meanwhile.
    private async ValueTask<Ledger<SubscriberState>?> TryOpenUncheckedAsync(ReadConsistency consistency, bool needsBodies, CancellationToken cancellationToken)
    {
        await ApplyHoldRegisterAsync(null, cancellationToken);
        var arrivedAt = Settings.Time.GetTimestamp();
        while (true)
        {
            var opening = needsBodies
                ? Loader.TryGetCompleteAsync(OpenPriority.Read, cancellationToken)
                : Loader.TryGetAsync(OpenPriority.Read, loadsBodies: false, cancellationToken);
            if (await opening is not { } ledger)
                return null;
            var maximumAge = consistency == ReadConsistency.Bounded ? _silos.FindMaximumAge(Id) : TimeSpan.Zero;
            if (ledger.Age < maximumAge)
                return ledger;

            // Age is evaluated last, so a pause of the process between the two clock readings only makes the state look older.
            if (Settings.Time.GetElapsedTime(arrivedAt) > ledger.Age)
                return ledger;
            if (await Summaries.FindKeptAsync(consistency) is { } confirmed && ledger.TryRelyOn(confirmed.Kept.Value))
                return ledger;
            try
            {
                await ledger.ConfirmAsync(cancellationToken);
                return ledger;
            }
            catch (FencedException)
            {
                Instruments.Fenced();
            }
        }
    }
}
