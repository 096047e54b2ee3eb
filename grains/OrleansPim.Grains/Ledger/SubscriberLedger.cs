using OrleansPim.Grains.Capacity;
using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.State;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.Ledger;

/// <summary>One subscriber's ledger for as long as the activation lives: opened when needed, reopened when superseded.</summary>
/// <remarks>
/// Any number of activations may exist for one subscriber, alive or undead: every answer rests on what a quorum said, never on being
/// the only one. <see cref="HoldEvaluator"/> says whether what was read may be served. Not thread-safe: all calls and continuations on the grain's scheduler.
/// </remarks>
internal sealed partial class SubscriberLedger(
    SubscriberId id, LedgerSettings settings, GrainInstruments instruments, ILedgerWitness witness, MembershipWatch silos) : IAsyncDisposable
{
    /// <summary>A read is never further behind a commit that was acknowledged elsewhere.</summary>
    public static readonly TimeSpan MaximumStaleness = TimeSpan.FromSeconds(5);

    private readonly LedgerId _ledgerId = new(id.Value);
    private readonly HoldEvaluator _holds = new(id, settings, instruments, witness);
    private Ledger<SubscriberState>? _ledger;
    private Task<Ledger<SubscriberState>?>? _opening;
    private Admission? _admission;
    private TaskCompletionSource? _noted;
    private bool _leads;

    // What was seen on a quorum and is no longer in memory: in a summary, before an eviction, or by the activation that this one was migrated from.
    private LedgerSighting? _carried;

    /// <summary>What all ledgers share.</summary>
    public LedgerSettings Settings => settings;

    /// <summary>Where it is measured.</summary>
    public GrainInstruments Instruments => instruments;

    /// <summary>Whose ledger it is.</summary>
    public SubscriberId Id => id;

    /// <summary>What remembers apart from the regions.</summary>
    public ILedgerWitness Witness => witness;

    /// <summary>That the ledger exists, recorded apart from it.</summary>
    public LedgerExistence Existence { get; } = new(settings, new LedgerId(id.Value));

    /// <summary>The immutable blobs of this ledger.</summary>
    public LedgerBlobs Blobs { get; } = settings.NewBlobs(new LedgerId(id.Value));

    /// <summary>The activation's share of the silo's limits; <see langword="null"/> where there are none.</summary>
    public Residency? Residency { get; set; }

    /// <summary>The memory of the open ledger, or what is reserved for the one that is being opened, in bytes.</summary>
    public long EstimatedMemory => (_admission?.Reserved ?? 0) + (_ledger is { } ledger ? ledger.Committed.EstimatedMemory + (2L * ledger.Head.TailLength) : 0);

    /// <summary>Whether a summary may answer: the ledger is not in memory, and no hold has to be examined, and no recovery but a full restore.</summary>
    public bool MayUseSummary => _ledger is null && Hold is null && settings.Regions.Recovery is null or { IsFromVault: true };

    /// <summary>Whether the ledger is being opened.</summary>
    public bool IsOpening => _opening is { IsCompleted: false };

    private HeadSummaries Summaries => field ??= new HeadSummaries(this, silos);

    // Memory that is dropped was on a quorum all the same: should all regions have gone back behind it, nobody else may know.
    private LedgerSighting? InMemory => _ledger is { Committed: { Sequence: > 0 } state } ? new LedgerSighting(state.Epoch, state.Sequence) : null;

    // Restores, openings and writes that no call waits for are all background work.
    private bool IsInUse => Hold is { IsProven: true } || Blobs.Blobs.Background.Count > 0 || _ledger is { IsIdle: false };

    /// <summary>The open ledger, for a read.</summary>
    /// <inheritdoc cref="TryOpenAsync(OpenPriority, CancellationToken)"/>
    public ValueTask<Ledger<SubscriberState>?> TryOpenAsync(CancellationToken cancellationToken) => TryOpenAsync(OpenPriority.Read, cancellationToken);

    /// <summary>The open ledger, whose memory is as fresh as it happens to be.</summary>
    /// <param name="priority">Its place in the admission queue, if the ledger has to be loaded.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The ledger; <see langword="null"/> if the subscriber was never provisioned.</returns>
    /// <exception cref="UnavailableException">The subscriber is held, or the silo is overloaded.</exception>
    /// <exception cref="ReplicationException">It cannot be opened now.</exception>
    public async ValueTask<Ledger<SubscriberState>?> TryOpenAsync(OpenPriority priority, CancellationToken cancellationToken)
    {
        while (true)
        {
            var ledger = await TryGetAsync(priority, loadsBodies: true, cancellationToken);
            if (ledger is not { Committed.IsPartial: true })
                return ledger;
            if (!IsOpening)
                Blobs.Blobs.Background.Add(_opening = LoadBodiesAsync(ledger, priority));
            await _opening!.WaitAsync(cancellationToken);
        }
    }

    /// <summary>The open ledger for deciding a change. Its state may lack the bodies of items, which are most of what there is to load.</summary>
    /// <inheritdoc cref="OpenAsync"/>
    public async ValueTask<Ledger<SubscriberState>> OpenForChangeAsync(OpenPriority priority, CancellationToken cancellationToken) =>
        await TryGetAsync(priority, loadsBodies: false, cancellationToken) ?? throw Unknown();

    /// <summary>The open ledger of a subscriber that was provisioned.</summary>
    /// <inheritdoc cref="TryOpenAsync(OpenPriority, CancellationToken)"/>
    /// <exception cref="InvalidException">The subscriber was never provisioned.</exception>
    public async ValueTask<Ledger<SubscriberState>> OpenAsync(CancellationToken cancellationToken) => await TryOpenAsync(cancellationToken) ?? throw Unknown();

    /// <summary>A state for a read that needs no items: from the head's summary if the ledger is not open. It may lack bodies either way.</summary>
    /// <returns><see langword="null"/> if the subscriber was never provisioned.</returns>
    /// <exception cref="UnavailableException">The subscriber is held, or the silo is overloaded.</exception>
    /// <exception cref="ReplicationException">It cannot be read now.</exception>
    public async ValueTask<SummaryRead?> TryReadSummaryAsync(ReadConsistency consistency, CancellationToken cancellationToken)
    {
        if (await Summaries.TryReadAsync(consistency, cancellationToken) is { } summary)
            return summary;
        var ledger = await TryOpenFreshAsync(consistency, needsBodies: false, cancellationToken);
        return ledger is null ? null : new SummaryRead(ledger.Committed, ledger.Head);
    }

    /// <summary>The same for a subscriber that was provisioned.</summary>
    /// <inheritdoc cref="ReadAsync"/>
    public async ValueTask<SubscriberState> ReadSummaryAsync(ReadConsistency consistency, CancellationToken cancellationToken) =>
        (await TryReadSummaryAsync(consistency, cancellationToken))?.State ?? throw Unknown();

    /// <summary>The state to answer a read from.</summary>
    /// <exception cref="InvalidException">The subscriber was never provisioned.</exception>
    /// <exception cref="UnavailableException">The subscriber is held.</exception>
    /// <exception cref="ReplicationException">It cannot be read now.</exception>
    public async ValueTask<SubscriberState> ReadAsync(ReadConsistency consistency, CancellationToken cancellationToken) =>
        (await OpenFreshAsync(consistency, cancellationToken)).Committed;

    /// <summary>The open ledger, whose memory is fresh enough to answer a read from.</summary>
    /// <inheritdoc cref="ReadAsync"/>
    public async ValueTask<Ledger<SubscriberState>> OpenFreshAsync(ReadConsistency consistency, CancellationToken cancellationToken) =>
        await TryOpenFreshAsync(consistency, needsBodies: true, cancellationToken) ?? throw Unknown();

    /// <summary>The failure of a call for a subscriber that does not exist.</summary>
    public static InvalidException Unknown() => new(InvalidReason.UnknownSubscriber, "No such subscriber was ever provisioned.");

    private async ValueTask<Ledger<SubscriberState>?> TryOpenFreshAsync(ReadConsistency consistency, bool needsBodies, CancellationToken cancellationToken)
    {
        var came = settings.Time.GetTimestamp();
        while (true)
        {
            var opening = needsBodies ? TryOpenAsync(cancellationToken) : TryGetAsync(OpenPriority.Read, loadsBodies: true, cancellationToken);
            if (await opening is not { } ledger)
                return null;
            if (consistency == ReadConsistency.Bounded && !silos.IsSettling && ledger.Age < MaximumStaleness)
                return ledger;

            // Read after the call had come: where another cluster writes all the time, every further look would find something newer. The age is
            // taken last, so that a process that sleeps in between takes nothing for younger than it is.
            if (settings.Time.GetElapsedTime(came) > ledger.Age)
                return ledger;
            try
            {
                await ledger.ConfirmAsync(cancellationToken);
                return ledger;
            }
            catch (FencedException)
            {
                instruments.Fenced();
                consistency = ReadConsistency.Bounded;
            }
        }
    }

    /// <summary>A device has seen what even a linearizable read may not find: hold the subscriber if that is so.</summary>
    /// <param name="seen">The epoch and sequence of its token.</param>
    /// <param name="device">Whose token it is; <see langword="null"/> if a gateway of an older release did not tell.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="UnavailableException">It is so.</exception>
    public async Task<SubscriberState> WitnessAsync(LedgerSighting seen, DeviceId? device, CancellationToken cancellationToken)
    {
        var state = await ReadAsync(ReadConsistency.Linearizable, cancellationToken);
        _holds.Compare(state, seen, device);
        return state;
    }

    /// <summary>A device asks while the subscriber is held for the recovery of everybody: what it has seen tells whether anything is missing.</summary>
    public void Hear(LedgerSighting seen, DeviceId? device) => _holds.Hear(seen, device);

    /// <summary>A device shows a token that nobody can prove: hold the subscriber if it was somebody before.</summary>
    /// <inheritdoc cref="WitnessAsync"/>
    public async Task<SubscriberState> WitnessUnprovenAsync(LedgerSighting seen, DeviceId? device, CancellationToken cancellationToken)
    {
        var state = await ReadAsync(ReadConsistency.Linearizable, cancellationToken);
        return UnprovenToken.Judge(state, seen) == TokenVerdict.Hold ? await WitnessAsync(seen, device, cancellationToken) : state;
    }

    /// <summary>Whether the subscriber can be served, found by trying; being held is an answer here and no failure.</summary>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public async Task<SubscriberStanding> ExamineAsync(CancellationToken cancellationToken)
    {
        try
        {
            var ledger = await TryOpenAsync(OpenPriority.Background, cancellationToken);
            return new SubscriberStanding(ledger is not null, ledger?.Committed.Sequence, null)
            {
                IsLeaving = ledger?.Committed is { Stored.Deletion: not null, ItemCount: > 0 },
            };
        }
        catch (Exception exception) when (Hold is not null && exception is UnavailableException or CorruptReplicasException)
        {
            return new SubscriberStanding(true, Hold?.Sequence, Hold?.ToContract());
        }
    }

    /// <summary>Whether an answer can be given from memory.</summary>
    public bool IsOpen => _ledger is { IsDropped: false };

    /// <summary>Whether nothing apart from the regions knows of the subscriber, and no recovery is under way.</summary>
    public bool IsUnheardOf => _ledger is null && Hold is null && settings.Regions.Recovery is null && Recall().Count == 0;

    /// <summary>Why the subscriber is held; <see langword="null"/> if it is not.</summary>
    public Hold? Hold => _holds.Hold;

    /// <summary>Remembers apart from the regions what was just committed.</summary>
    public void Note(SubscriberState state, long sequence)
    {
        witness.Note(id, new LedgerSighting(state.Epoch, sequence));
        Wake();
    }

    /// <summary>Ends <see cref="NextNote"/>, so that all who wait for a change look again.</summary>
    public void Wake()
    {
        _noted?.TrySetResult();
        _noted = null;
    }

    /// <summary>Ends when something is committed here.</summary>
    public Task NextNote => (_noted ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    /// <summary>How far the ledger was seen here, on a quorum; <see langword="null"/> if it was not.</summary>
    public LedgerSighting? Seen => InMemory ?? _carried;

    /// <summary>
    /// Takes over what another activation had seen, which is all that is ever carried from one to another: neither memory nor leadership
    /// is, so this one reads the ledger from a quorum, and leads under a higher ballot. What it reads may not be behind that.
    /// </summary>
    public void Carry(LedgerSighting seen) => _carried = seen;

    /// <summary>How far the ledger was seen on a quorum, here or by the witness.</summary>
    public List<LedgerSighting> Recall()
    {
        var recalled = new List<LedgerSighting>(2);
        if (InMemory is { } committed)
            recalled.Add(committed);
        if (witness.Recall(id) is { } witnessed)
            recalled.Add(witnessed);
        if (_carried is { } carried)
            recalled.Add(carried);
        return recalled;
    }

    /// <summary>Whether a summary may be served: it is not behind anything that was seen before. If so, it counts as seen.</summary>
    public bool TryAccept(SubscriberState summary, List<LedgerSighting> recalled)
    {
        if (!MayUseSummary || _holds.Examine(summary, recalled) is not null)
            return false;
        var seen = new LedgerSighting(summary.Epoch, summary.Sequence);
        if (_carried != seen)
            Note(summary, summary.Sequence);
        _carried = seen;
        return true;
    }

    /// <summary>Drops the ledger from memory, unless it is on hold, is being restored or has a commit in flight. How far it was seen is kept.</summary>
    /// <param name="isCalled">Whether a call is using it.</param>
    /// <param name="timeout">How long lagging regions and upkeep are waited for.</param>
    /// <returns>Whether it was dropped.</returns>
    public async Task<bool> TryUnloadAsync(Func<bool> isCalled, TimeSpan timeout)
    {
        if (IsInUse || isCalled())
            return false;
        await FinishAsync(timeout);
        if (IsInUse || isCalled())
            return false;
        _carried = InMemory ?? _carried;
        _opening = null;
        await ForgetAsync();
        return true;
    }

    /// <summary>A change came too late: the ledger is led before it is read again, or it would come too late for ever.</summary>
    public void LeadWhenReopened() => _leads = true;

    /// <summary>Takes over a ledger that was just created.</summary>
    public async ValueTask AdoptAsync(Ledger<SubscriberState> ledger)
    {
        await ForgetAsync();
        (_ledger, _carried) = (ledger, null);
        Summaries.Forget();
    }

    /// <summary>Takes over a ledger in which what the subscriber was held for is given up.</summary>
    public async ValueTask ResumeAsync(Ledger<SubscriberState> ledger)
    {
        await ReleaseAsync(ledger, []);
        await AdoptAsync(ledger);
    }

    /// <summary>Lets laggards catch up for a bounded time.</summary>
    public async Task FlushAsync(TimeSpan timeout)
    {
        if (_ledger is not null)
            await _ledger.FlushAsync(timeout);
    }

    /// <inheritdoc cref="Ledger{TState}.FinishAsync"/>
    public Task FinishAsync(TimeSpan timeout) => _ledger?.FinishAsync(timeout) ?? Task.CompletedTask;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _holds.Release();
        Residency?.Dispose();
        await ForgetAsync();
    }

    private async ValueTask ForgetAsync()
    {
        var ledger = _ledger;
        _ledger = null;
        if (ledger is not null)
            await ledger.DisposeAsync();
    }
}
