using OrleansPim.Grains.Capacity;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;

namespace OrleansPim.Grains.Subscribers;

// One opening of the ledger: admission, loading, and the check that what was loaded may be served.
internal sealed partial class SubscriberLedger
{
    private async Task<Ledger<SubscriberState>?> AdmitAsync(OpenPriority priority)
    {
        var admission = _admission = Residency?.Admit(priority);
        try
        {
            return await ReopenAsync(priority, admission);
        }
        finally
        {
            admission?.Dispose();
            Residency?.Touch();
        }
    }

    private async Task<Ledger<SubscriberState>?> ReopenAsync(OpenPriority priority, Admission? admission)
    {
        // Before anything is read: what another activation of this process commits meanwhile is younger than what is read, and proves nothing against it.
        var recalled = Recall();
        var earlier = Summaries.Earlier;
        var opening = new LedgerOpening<SubscriberState>
        {
            Known = _ledger?.Superseded,
            Earlier = earlier,

            // A change acquires the leadership while the blobs load, which saves it two round trips.
            Leads = _leads || (earlier is not null && priority == OpenPriority.Write),
            BeforeLoad = admission is null ? null : head => admission.BeforeLoadAsync(head.LoadLength),
        };
        _leads = false;
        Summaries.IgnoreReadInProgress();

        // The opening may be refused or fail, and the next one must still know how far the ledger was seen.
        _carried = InMemory ?? _carried;
        await ForgetAsync();
        SubscriberLog.IsCalled(settings.Logger, id, _ledgerId);
        if (admission is not null && earlier is null)
            await admission.BeforeHeadAsync();
        var ledger = await TryReadAsync(opening);

        // A ledger without a head is new only if nobody ever said that it exists; and a creation that broke off acknowledged nothing. That it exists is
        // said last of all, so a head that was not there before that may be by now, and one that is not there after it is lost.
        var isActive = ledger is null && await Existence.ReadAsync(CancellationToken.None) == ExistenceStage.Active;
        if (isActive)
            ledger = await TryReadAsync(new LedgerOpening<SubscriberState> { BeforeLoad = opening.BeforeLoad });
        if (ledger is not null)
            await ReleaseAsync(ledger, recalled);
        else if (isActive || recalled.Count > 0)
            throw _judge.HoldMissing(recalled);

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
            SubscriberLog.Corrupt(settings.Logger, _ledgerId, exception);
            _judge.HoldOn(HeldReason.Corrupt, detail: exception.Message);
            throw;
        }
    }

    private async ValueTask ReleaseAsync(Ledger<SubscriberState> ledger, List<LedgerSighting> recalled)
    {
        var state = ledger.Committed;
        if (_judge.Examine(state, recalled) is { } finding)
        {
            await ledger.DisposeAsync();
            throw _judge.HoldOn(finding.Reason, state.Sequence, finding.Seen);
        }

        if (StateSummary.Contradicts(ledger.Head, state))
        {
            settings.Regions.Violations.Add(IntegrityViolation.Ledger);
            SubscriberLog.WrongSummary(settings.Logger, _ledgerId, ledger.Head.WriterRelease);
        }

        if (_judge.Release())
            SubscriberLog.Released(settings.Logger, _ledgerId, state.Sequence);

        // A ledger whose creation broke off has no epoch yet, and nothing to remember.
        if (state.Sequence > 0)
            Note(state, state.Sequence);
    }
}
