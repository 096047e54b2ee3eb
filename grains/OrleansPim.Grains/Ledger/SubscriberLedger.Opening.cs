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

// One opening of the ledger: admission, loading, and the check that what was loaded may be served.
internal sealed partial class SubscriberLedger
{
    // A ledger that is open or opening already is taken as it is, with or without bodies.
    private async ValueTask<Ledger<SubscriberState>?> TryGetAsync(OpenPriority priority, bool loadsBodies, CancellationToken cancellationToken)
    {
        if (Hold is { } hold)
        {
            if (settings.Time.GetElapsedTime(hold.CheckedAt) < Hold.RecheckInterval)
                throw hold.ToException(_ledgerId);
            await ForgetAsync();
        }

        if (_ledger is { IsDropped: false } ledger && !_holds.IsRecoveryNew)
            return ledger;

        _admission?.Promote(priority);

        // What another call began to read may be older than this call: that there was nothing then says nothing of now.
        if (_opening is { IsCompleted: false } older && await older.WaitAsync(cancellationToken) is { } found)
            return found;
        if (_opening is not { IsCompleted: false })
        {
            _opening = AdmitAsync(priority, loadsBodies);

            // All who wait may go away before it ends.
            Blobs.Blobs.Background.Add(_opening);
        }

        return await _opening.WaitAsync(cancellationToken);
    }

    // Returns no ledger: calls that wait for it as an opening look again.
    private async Task<Ledger<SubscriberState>?> LoadBodiesAsync(Ledger<SubscriberState> ledger, OpenPriority priority)
    {
        var admission = _admission = Residency?.Admit(priority);
        try
        {
            if (admission is not null)
                await admission.BeforeLoadAsync(ledger.Head.LoadLength);
            await ledger.CompleteAsync();
        }
        catch (FencedException)
        {
            instruments.Fenced();
        }
        catch (CorruptReplicasException exception)
        {
            HoldCorrupt(exception);
            throw;
        }
        finally
        {
            admission?.Dispose();
            Residency?.Touch();
        }

        return null;
    }

    private async Task<Ledger<SubscriberState>?> AdmitAsync(OpenPriority priority, bool loadsBodies)
    {
        var admission = _admission = Residency?.Admit(priority);
        try
        {
            return await ReopenAsync(priority, mayBePartial: !loadsBodies && Hold is null, admission);
        }
        finally
        {
            admission?.Dispose();
            Residency?.Touch();
        }
    }

    private async Task<Ledger<SubscriberState>?> ReopenAsync(OpenPriority priority, bool mayBePartial, Admission? admission)
    {
        // Before anything is read: what another activation of this process commits meanwhile is younger than what is read, and proves nothing against it.
        var recalled = Recall();
        var earlier = Summaries.Earlier;
        var opening = new LedgerOpening<SubscriberState>
        {
            Known = _ledger?.Superseded,
            Earlier = earlier,
            MayBePartial = mayBePartial,

            // A change acquires the leadership while the blobs load, which saves it two round trips.
            Leads = _leads || (earlier is not null && priority == OpenPriority.Write),
            BeforeLoad = admission is null ? null : head => admission.BeforeLoadAsync(mayBePartial ? head.PartialLoadLength : head.LoadLength),
        };
        _leads = false;
        Summaries.IgnoreReadInProgress();

        // The opening may be refused or fail, and the next one must still know how far the ledger was seen.
        _carried = InMemory ?? _carried;
        await ForgetAsync();
        SubscriberLog.IsCalled(settings.Logger, id, _ledgerId);
        if (admission is not null && earlier is null)
            await admission.BeforeHeadAsync();
        // Before the reads: a full restore may write this ledger and end while the regions answer.
        var recovery = settings.Regions.Recovery;
        var ledger = await TryReadAsync(opening);

        // A ledger without a head is new only if nobody ever said that it exists; and a creation that broke off acknowledged nothing. That it exists is
        // said last of all, so a head that was not there before that may be by now, and one that is not there after it is lost.
        var isActive = ledger is null && await Existence.ReadAsync(CancellationToken.None) == ExistenceStage.Active;
        if (isActive)
            ledger = await TryReadAsync(new LedgerOpening<SubscriberState> { BeforeLoad = opening.BeforeLoad });
        if (ledger is not null)
            await ReleaseAsync(ledger, recalled);
        else if (isActive || recalled.Count > 0 || recovery?.Cause == RecoveryCause.Restored)
            throw _holds.HoldMissing(recalled, recovery);
        else if (Hold is { Reason: HeldReason.Recovering, Sequence: null })
            _holds.Release(); // The full restore did not have this id.

        // Provisioned by this activation meanwhile.
        if (_ledger is { IsDropped: false } adopted)
        {
            if (ledger is not null)
                await ledger.DisposeAsync();
            return adopted;
        }

        Summaries.Forget();
        return _ledger = ledger;
    }

    private async Task<Ledger<SubscriberState>?> TryReadAsync(LedgerOpening<SubscriberState> opening)
    {
        try
        {
            return await Ledger<SubscriberState>.OpenAsync(settings, _ledgerId, opening, CancellationToken.None);
        }
        catch (CorruptReplicasException exception)
        {
            HoldCorrupt(exception);
            throw;
        }
    }

    private void HoldCorrupt(CorruptReplicasException exception)
    {
        SubscriberLog.Corrupt(settings.Logger, _ledgerId, exception);
        _holds.HoldOn(HeldReason.Corrupt, detail: exception.Message);
    }

    private async ValueTask ReleaseAsync(Ledger<SubscriberState> ledger, List<LedgerSighting> recalled)
    {
        var state = ledger.Committed;
        if (_holds.Examine(state, recalled) is { } finding)
        {
            await ledger.DisposeAsync();
            throw _holds.HoldOn(finding.Reason, state.Sequence, finding.Seen);
        }

        if (StateSummary.Contradicts(ledger.Head, state))
        {
            settings.Regions.Violations.Add(IntegrityViolation.Ledger);
            SubscriberLog.WrongSummary(settings.Logger, _ledgerId, ledger.Head.WriterRelease);
        }

        if (_holds.Release())
            SubscriberLog.Released(settings.Logger, _ledgerId, state.Sequence);

        // A ledger whose creation broke off has no epoch yet, and nothing to remember.
        if (state.Sequence > 0)
            Note(state, state.Sequence);
    }
}
