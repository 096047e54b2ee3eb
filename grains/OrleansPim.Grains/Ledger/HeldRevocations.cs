using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Holds.Format;
using OrleansPim.Grains.State;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Grains.Ledger;

/// <summary>Commits the revocations and securings that were acknowledged during a hold, before the subscriber is served again.</summary>
/// <remarks>
/// A ledger on hold takes no entry, because that entry could outrank data that may still return. So the revocation waits in the <see cref="HoldRegister"/>.
/// A hold can end in many ways, even with its activation. Every read and every change therefore calls <see cref="ApplyAsync"/> first, and fails if that does.
/// The entry must not reuse a sequence that a device has seen, or that device's token would no longer show the loss. So while the ledger is behind the
/// hold's mark in the same epoch, the hold is placed again instead.
/// Not thread-safe: all calls on the grain's scheduler.
/// </remarks>
internal sealed class HeldRevocations(
    SubscriberLedger subscriber, SubscriberChanges changes, HoldRegister register,
    Func<SubscriberState, RequestId, DeviceId, DateTimeOffset, bool, Decision<bool>> decideRevocation,
    Func<SubscriberState, RequestId, DateTimeOffset, DateTimeOffset, Decision<bool>> decideSecuring, Action afterSecuring)
{
    // One element for each call of CommitAsync that is in progress.
    private readonly List<RequestId> _committing = [];

    /// <inheritdoc cref="HoldRegister.AddRevocationAsync"/>
    public Task AddAsync(DeviceId? device, Hold hold, CancellationToken cancellationToken) =>
        register.AddRevocationAsync(subscriber.Id, device, hold, cancellationToken);

    /// <summary>Places the hold again if a state is behind the mark of a pending revocation. Commits nothing.</summary>
    /// <exception cref="UnavailableException">The subscriber is now on hold.</exception>
    public async ValueTask CheckMarksAsync(SubscriberState state, CancellationToken cancellationToken)
    {
        foreach (var revocation in await register.FindRevocationsAsync(subscriber.Id, cancellationToken))
            CheckMark(state, revocation);
    }

    /// <summary>Commits the pending revocations of this subscriber. Without any, it makes no request.</summary>
    /// <param name="request">The change that is about to be decided, which may be one of these revocations; <see langword="null"/> for a read.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="UnavailableException">The subscriber is still on hold, or a revocation cannot be committed now.</exception>
    public async ValueTask ApplyAsync(RequestId? request, CancellationToken cancellationToken)
    {
        if (request is { } id && _committing.Contains(id))
            return;
        foreach (var revocation in await register.FindRevocationsAsync(subscriber.Id, cancellationToken))
            await CommitAsync(revocation, cancellationToken);
    }

    private static bool IsBehind(SubscriberState state, PendingRevocation revocation) =>
        state.Sequence < revocation.MarkSequence && state.Stored.Epoch == revocation.MarkEpoch;

    private void CheckMark(SubscriberState state, PendingRevocation revocation)
    {
        if (IsBehind(state, revocation))
            subscriber.Holds.CheckDeviceMark(state, new LedgerSighting(state.Epoch, revocation.MarkSequence), null);
    }

    private async Task CommitAsync(PendingRevocation revocation, CancellationToken cancellationToken)
    {
        CallContext.RaisePurpose(CallPurpose.Revocation);
        var id = new RequestId(Guid.Parse(revocation.RequestId));
        var secures = revocation.SecuredUnixMs != 0;
        var decidedOn = SubscriberState.Empty;
        _committing.Add(id);
        try
        {
            await changes.RunAsync(Caller.Service, id, DeviceId.Administration, Decide, cancellationToken);
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.UnknownSubscriber)
        {
            // During a full restore, an id that never existed is on hold too.
        }
        catch (OutcomeUnknownException exception)
        {
            // The caller's own request has not begun.
            throw new UnavailableException($"A pending revocation could not be committed. {exception.Message}");
        }
        finally
        {
            _committing.Remove(id);
        }

        // A decision without an entry has been confirmed by a quorum (rule L5), so this state is not stale.
        CheckMark(decidedOn, revocation);
        register.NoteApplied(revocation);
        if (secures)
            afterSecuring();

        Decision<bool> Decide(SubscriberState state, DateTimeOffset time)
        {
            decidedOn = state;
            if (state.Sequence == 0 || IsBehind(state, revocation))
                return Decision<bool>.Nothing(false).EvenIfDeleted();
            return secures
                ? decideSecuring(state, id, time, StateViews.ToTime(revocation.SecuredUnixMs))
                : decideRevocation(state, id, new DeviceId(revocation.Device), time, subscriber.Settings.Regions.Allows(Features.CompleteSecuring));
        }
    }
}
