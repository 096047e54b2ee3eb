using OrleansPim.Grains.Capacity;
using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.State;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Grains.Ledger;

/// <summary>Owns an activation's ledger in memory: opens it under admission control, checks it (rules L2 and L3), and drops it.</summary>
/// <remarks>At most one opening runs at a time, and concurrent calls share it. Not thread-safe: all calls and continuations on the grain's scheduler.</remarks>
internal sealed class LedgerLoader(SubscriberLedger subscriber)
{
    private Task<Ledger<SubscriberState>?>? _opening;
    private Admission? _admission;
    private NumberedFiles? _files;
    private bool _leadsNextOpening;

    /// <summary>The ledger in memory, which may be stale or fenced. Serve requests through <see cref="SubscriberLedger"/> instead.</summary>
    public Ledger<SubscriberState>? Current { get; private set; }

    /// <summary>Whether the ledger or its bodies are being loaded.</summary>
    public bool IsOpening => _opening is { IsCompleted: false };

    /// <summary>The index of the ledger's files. It is created on first use, and dropped with the ledger.</summary>
    public NumberedFiles Files => _files ??= new NumberedFiles(subscriber.Id);

    /// <summary>The memory of the open ledger and its index of files, plus the reservation of a running load, in bytes.</summary>
    public long EstimatedMemory => (_admission?.Reserved ?? 0) + (_files?.EstimatedMemory ?? 0)
        + (Current is { } ledger ? ledger.Decided.EstimatedMemory + (2L * ledger.Head.TailLength) : 0);

    private LedgerSettings Settings => subscriber.Settings;

    private LedgerId LedgerId => subscriber.Blobs.Keys.Id;

    // The background tasks include restores, openings, and commits that no call awaits.
    private bool IsInUse => subscriber.Blobs.Blobs.Background.Count > 0 || Current is { IsIdle: false };

    /// <summary>Returns the ledger, and opens it if necessary.</summary>
    /// <param name="priority">The priority in the admission queue.</param>
    /// <param name="loadsBodies">Whether a new opening loads the bodies. A ledger that is already open or opening may lack them either way.</param>
    /// <param name="cancellationToken">Stops the wait, not the opening.</param>
    /// <inheritdoc cref="SubscriberLedger.TryOpenAsync"/>
    public async ValueTask<Ledger<SubscriberState>?> TryGetAsync(OpenPriority priority, bool loadsBodies, CancellationToken cancellationToken)
    {
        if (subscriber.Hold is { } hold)
        {
            if (Settings.Time.GetElapsedTime(hold.CheckedAt) < Hold.RecheckInterval)
                throw hold.ToException(LedgerId);
            await DropAsync();
        }

        if (Current is { IsDropped: false } ledger && !subscriber.Holds.IsRecoveryNew)
            return ledger;

        var purpose = priority;
        priority = priority.ForCaller();

        // An opening that began before this call may have missed a provisioning that was acknowledged since. So its null result does not count.
        if (IsOpening && await JoinAsync(priority, cancellationToken) is { } found)
            return found;
        if (_opening is not { IsCompleted: false })
        {
            _opening = AdmitAndOpenAsync(priority, loadsBodies, purpose);

            // Observes the task even if all callers cancel.
            subscriber.Blobs.Blobs.Background.Add(_opening);
        }

        _admission?.Promote(priority);
        return await _opening.WaitAsync(cancellationToken);
    }

    /// <summary>Returns the ledger with all bodies, and loads the missing parts.</summary>
    /// <inheritdoc cref="SubscriberLedger.TryOpenAsync"/>
    public async ValueTask<Ledger<SubscriberState>?> TryGetCompleteAsync(OpenPriority priority, CancellationToken cancellationToken)
    {
        while (true)
        {
            var ledger = await TryGetAsync(priority, loadsBodies: true, cancellationToken);
            if (ledger is not { Committed.IsPartial: true })
                return ledger;
            if (!IsOpening)
                subscriber.Blobs.Blobs.Background.Add(_opening = LoadBodiesAsync(ledger, priority.ForCaller()));
            await JoinAsync(priority.ForCaller(), cancellationToken);
        }
    }

    /// <summary>Makes the next opening acquire the leadership before it reads. Otherwise a busy writer elsewhere would fence every change.</summary>
    public void LeadNextOpening() => _leadsNextOpening = true;

    /// <summary>Replaces the ledger in memory with one that this activation has just committed to, and clears the local mark.</summary>
    public async ValueTask AdoptAsync(Ledger<SubscriberState> ledger)
    {
        await DropAsync();
        Current = ledger;
        subscriber.Marks.RecordLocal(null);
        subscriber.Summaries.Clear();
    }

    /// <summary>Lifts the hold and adopts the ledger, whose newest entry has accepted the loss.</summary>
    /// <exception cref="UnavailableException">The hold has a cause that this entry does not cover.</exception>
    public async ValueTask AdoptAfterLossAsync(Ledger<SubscriberState> ledger)
    {
        await CheckAsync(ledger, []);
        await AdoptAsync(ledger);
    }

    /// <summary>Drops the ledger but keeps its mark, unless a call, a commit or background work needs it. A hold stays.</summary>
    /// <param name="hasActiveCall">Returns whether a call is using the ledger.</param>
    /// <param name="timeout">How long to wait for upkeep and lagging replicas.</param>
    /// <returns>Whether the ledger is no longer in memory.</returns>
    public async Task<bool> TryUnloadAsync(Func<bool> hasActiveCall, TimeSpan timeout)
    {
        if (IsInUse || hasActiveCall())
            return false;
        await subscriber.FinishAsync(timeout);

        // A running snapshot keeps the state in memory anyway. If it were abandoned, a subscriber that has deleted much would stay expensive to load.
        if (IsInUse || hasActiveCall() || Current is { IsDropped: false, IsSnapshotting: true })
            return false;
        subscriber.Marks.RecordBeforeDrop();
        _opening = null;
        await DropAsync();
        return true;
    }

    /// <summary>Closes the ledger in memory, if there is one.</summary>
    public async ValueTask DropAsync()
    {
        var ledger = Current;
        Current = null;
        _files = null;
        if (ledger is not null)
            await ledger.DisposeAsync();
    }

    // Waits for _opening. The result is null if it was refused at a lower priority, which says nothing about this call.
    private async Task<Ledger<SubscriberState>?> JoinAsync(OpenPriority priority, CancellationToken cancellationToken)
    {
        var admission = _admission;
        admission?.Promote(priority);
        try
        {
            return await _opening!.WaitAsync(cancellationToken);
        }
        catch (UnavailableException) when (admission?.RefusedAt < priority)
        {
            return null;
        }
    }

    // Runs as _opening. The null result makes a call that waits in TryGetAsync start an opening of its own.
    private async Task<Ledger<SubscriberState>?> LoadBodiesAsync(Ledger<SubscriberState> ledger, OpenPriority priority)
    {
        var admission = _admission = subscriber.Residency?.Admit(priority);
        try
        {
            if (admission is not null)
                await admission.BeforeLoadAsync(ledger.Head, isPartial: false);
            await ledger.CompleteAsync();
        }
        catch (FencedException)
        {
            subscriber.Instruments.Fenced();
        }
        catch (CorruptReplicasException exception)
        {
            HoldCorrupt(exception);
            throw;
        }
        finally
        {
            admission?.Dispose();
            subscriber.Residency?.Touch();
        }

        return null;
    }

    private async Task<Ledger<SubscriberState>?> AdmitAndOpenAsync(OpenPriority priority, bool loadsBodies, OpenPriority purpose)
    {
        var admission = _admission = subscriber.Residency?.Admit(priority);
        try
        {
            // The damage behind a hold may be in the bodies, so only a complete load can lift the hold.
            return await OpenAsync(purpose, mayBePartial: !loadsBodies && subscriber.Hold is null, admission);
        }
        finally
        {
            admission?.Dispose();
            subscriber.Residency?.Touch();
        }
    }

    // Proof of rule L3. Provisioning writes the head, then marks the existence record Active, and only then acknowledges. If the first read finds no head:
    // 1. The existence record is Active. Then the head was written, possibly after the first read. If a second read finds none, the head is lost: hold.
    // 2. A mark exists. Then a quorum once stored a head: hold. A deleted account is the exception, because the vault erases it.
    // 3. A full restore is in its first phase. Then the vault may still have the subscriber: hold.
    // 4. Otherwise no provisioning was acknowledged before this opening began, and the subscriber is unknown.
    private async Task<Ledger<SubscriberState>?> OpenAsync(OpenPriority purpose, bool mayBePartial, Admission? admission)
    {
        var marks = subscriber.Marks.Read();
        var earlier = subscriber.Summaries.LastHead;
        var opening = new LedgerOpening<SubscriberState>
        {
            Known = Current?.Superseded,
            Earlier = earlier,
            MayBePartial = mayBePartial,
            IsForChange = purpose == OpenPriority.Write,
            IsUncontested = Current is null && !_leadsNextOpening,
            LastRead = subscriber.Summaries.FindLastRead(marks),

            // A change has to read the head anyway, and an examination must see what the regions have.
            Kept = purpose == OpenPriority.Read && !_leadsNextOpening ? subscriber.Summaries.FindWholeHead(marks) : null,

            // A change that follows a poll acquires the leadership while the blobs load, which saves two round trips.
            Leads = _leadsNextOpening || (earlier is not null && purpose == OpenPriority.Write),
            BeforeLoad = admission is null ? null : head => admission.BeforeLoadAsync(head, mayBePartial),
        };
        _leadsNextOpening = false;
        subscriber.Summaries.IgnoreReadInProgress();

        // If this opening fails, the next one still needs the mark.
        subscriber.Marks.RecordBeforeDrop();
        await DropAsync();
        SubscriberLog.IsCalled(Settings.Logger, subscriber.Id, LedgerId);
        if (admission is not null && earlier is null)
            await admission.BeforeHeadAsync();

        // Taken before the reads: a full restore may write this ledger and end while they are in flight.
        var restore = Settings.Regions.Restore;
        var ledger = await TryReadAsync(opening);
        var isActive = ledger is null && await subscriber.Existence.ReadAsync(CancellationToken.None) == ExistenceStage.Active;
        if (isActive)
            ledger = await TryReadAsync(new LedgerOpening<SubscriberState> { BeforeLoad = opening.BeforeLoad });
        var hasMark = marks.Exists(mark => !mark.IsDeleted);
        if (ledger is not null)
            await CheckAsync(ledger, marks);
        else if (isActive || hasMark || subscriber.Hold is { Reason: HeldReason.Lost, Epoch: not null } || restore?.Cause == RecoveryCause.Restored)
            throw subscriber.Holds.PlaceForMissingHead(marks, restore);
        else if (subscriber.Hold is { Reason: HeldReason.Recovering, Sequence: null })
            subscriber.Holds.Lift(); // The hold of case 3 ends: the vault did not have this id.

        // This activation adopted a ledger during the reads.
        if (Current is { IsDropped: false } adopted)
        {
            if (ledger is not null)
                await ledger.DisposeAsync();
            return adopted;
        }

        subscriber.Summaries.Clear();
        return Current = ledger;
    }

    private async Task<Ledger<SubscriberState>?> TryReadAsync(LedgerOpening<SubscriberState> opening)
    {
        try
        {
            return await Ledger<SubscriberState>.OpenAsync(Settings, LedgerId, opening, CancellationToken.None);
        }
        catch (CorruptReplicasException exception)
        {
            HoldCorrupt(exception);
            throw;
        }
    }

    private void HoldCorrupt(CorruptReplicasException exception)
    {
        SubscriberLog.Corrupt(Settings.Logger, LedgerId, exception);
        subscriber.Holds.Place(HeldReason.Corrupt, detail: exception.Message);
    }

    // Applies rule L2: either closes the ledger and throws, or lifts any hold and records the ledger's position.
    private async ValueTask CheckAsync(Ledger<SubscriberState> ledger, List<LedgerSighting> marks)
    {
        var state = ledger.Committed;
        if (subscriber.Holds.Check(state, marks) is { } cause)
        {
            await ledger.DisposeAsync();
            throw subscriber.Holds.Place(cause.Reason, state.Sequence, cause.Mark);
        }

        if (StateSummary.Contradicts(ledger.Head, state))
        {
            Settings.Regions.Violations.Add(IntegrityViolation.Ledger);
            SubscriberLog.WrongSummary(Settings.Logger, LedgerId, ledger.Head.WriterRelease);
        }

        if (subscriber.Holds.Lift())
        {
            subscriber.StoredHolds?.NoteEnd();
            SubscriberLog.Released(Settings.Logger, LedgerId, state.Sequence);
        }

        // A ledger without entries has no epoch, and therefore no mark.
        if (state.Sequence > 0)
            subscriber.Marks.Record(state, state.Sequence);
    }
}
