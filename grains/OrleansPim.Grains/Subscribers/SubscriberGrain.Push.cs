using OrleansPim.Contracts.Push;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Push;
using OrleansPim.Grains.State;

namespace OrleansPim.Grains.Subscribers;

/// <summary>Who hears of changes at once.</summary>
internal sealed partial class SubscriberGrain
{
    private MarkAnswers? _marks;

    /// <inheritdoc/>
    public Task<PushResult> RegisterPushAsync(PushRegistration registration, CancellationToken cancellationToken)
    {
        var requestId = new RequestId(_ledger.Settings.Ids.NextId());
        ChangeRules.Check(requestId, registration.Device);
        PushDecider.Check(registration);
        return _changes.RunAsync(requestId, registration.Device, (state, time) => PushDecider.Decide(state, registration, time), cancellationToken);
    }

    /// <inheritdoc/>
    public Task<bool> UnregisterPushAsync(PushId id, DeviceId by, CancellationToken cancellationToken)
    {
        var requestId = new RequestId(_ledger.Settings.Ids.NextId());
        ChangeRules.Check(requestId, by);
        return _changes.RunAsync(requestId, by, (state, time) => PushDecider.DecideEnd(state, id, time), cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<bool> HintAsync(LinkHint hint, CancellationToken cancellationToken)
    {
        var state = await _ledger.ReadSummaryAsync(ReadConsistency.Bounded, cancellationToken);
        if (!StoredPush.Links(state).Contains(hint.Address))
            return false;
        _marks?.Note(hint);
        _hints?.Give(state, hint, _ledger.Settings.Time.GetUtcNow());
        return true;
    }

    /// <inheritdoc/>
    public Task<ChangeMarks> WaitForChangeAsync(DeviceId device, long sequence, long hints, CancellationToken cancellationToken) =>
        (_marks ??= new MarkAnswers(_ledger, _wait)).GiveAsync(device, sequence, hints, cancellationToken);
}
