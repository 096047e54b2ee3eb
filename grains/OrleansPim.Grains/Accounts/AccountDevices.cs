using OrleansPim.Grains.Access;
using OrleansPim.Grains.History;
using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Grains.Accounts;

/// <summary>Authenticates, adds, revokes and reinstates a subscriber's devices.</summary>
/// <remarks>Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class AccountDevices(
    SubscriberLedger subscriber, SubscriberChanges changes, DeviceLogins logins, SignInFailures failures, InlineOffload offload, HistoryReader history)
{
    private readonly LastUse _lastUse = new(subscriber, changes);

    /// <inheritdoc cref="ISubscriberGrain.AuthenticateAsync"/>
    public async Task<AuthenticationResult> AuthenticateAsync(string password, CancellationToken cancellationToken)
    {
        if (await subscriber.TryReadOutlineAsync(ReadConsistency.Bounded, cancellationToken) is not { State: var state })
            return AuthenticationResult.Denied;
        var device = AppPassword.Find(state.Devices.Values, password);
        if (device is null)
        {
            failures.Note(state, password);
            return AuthenticationResult.Denied;
        }

        if (state.IsSuspended())
            throw AccountSuspension.Refusal();
        if (TotalLossHold.IsSet(state) && !ImportSignIn.IsAnnounced)
            throw TotalLossHold.Refusal();
        var id = new DeviceId(device.Id);
        logins.Note(id);
        _lastUse.Note(device);
        offload.Begin(state);
        history.Tidy();
        return new AuthenticationResult(id)
        {
            IsRollbackMessageDue = RollbackNotice.IsMessageDue(state, subscriber.Settings.Time.GetUtcNow()),
            Stamp = device.Stamp(),
            IsOnHold = TotalLossHold.IsSet(state),
        };
    }

    /// <inheritdoc cref="ISubscriberGrain.AddDeviceAsync"/>
    public Task<AddDeviceResult> AddAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken)
    {
        ChangeRules.CheckNew(requestId, device);
        var (password, isByStaff) = (AppPassword.Generate(subscriber.Settings.Ids), DeviceOrigin.IsStaff);
        return changes.RunAsync(
            requestId, DeviceId.Administration, (state, _) => DeviceDecider.Decide(state, requestId, device, password, isByStaff), cancellationToken);
    }

    /// <inheritdoc cref="ISubscriberGrain.RevokeDeviceAsync"/>
    public async Task<bool> RevokeAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken)
    {
        ChangeRules.Check(requestId, device);
        try
        {
            return await changes.RunAsync(
                requestId, DeviceId.Administration, (state, time) => SignOutDecider.DecideRevocation(state, requestId, device, time), cancellationToken);
        }
        catch (Exception exception) when (exception is UnavailableException or CorruptReplicasException
            && subscriber is { Hold: { } hold, Revocations: { } revocations } && !CallerCredential.IsAnnounced)
        {
            // A state on hold can vouch for no credential, and may lack a device that returns with the lost data.
            await revocations.AddAsync(device, hold, cancellationToken);
            return subscriber.Holds.KnownDevices is not { Count: > 0 } known || known.Contains(device.Value);
        }
    }

    /// <inheritdoc cref="ISubscriberGrain.ReturnDeviceAsync"/>
    public async Task<RefusalReason?> ReturnAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken)
    {
        ChangeRules.Check(requestId, device);
        var ledger = await subscriber.OpenFreshEvenIfDeletedAsync(ReadConsistency.Linearizable, cancellationToken);
        using var replay = await subscriber.StartReplayAsync(ledger, isRecipient: false, cancellationToken);
        var revoked = await RevokedDevice.FindAsync(ledger, device, cancellationToken);
        return await changes.RunAsync(
            requestId, DeviceId.Administration, (state, _) => DeviceDecider.DecideReturn(state, requestId, device, revoked), cancellationToken);
    }
}
