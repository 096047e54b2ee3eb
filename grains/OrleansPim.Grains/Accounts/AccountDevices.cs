using OrleansPim.Grains.Access;
using OrleansPim.Grains.History;
using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Grains.Accounts;

/// <summary>Authenticates, adds, revokes and reinstates a subscriber's devices.</summary>
/// <remarks>Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class AccountDevices(
    SubscriberLedger subscriber, SubscriberChanges changes, DeviceLogins logins, SignInFailures failures, InlineOffload offload, HistoryReader history,
    UploadChanges uploads)
{
    private readonly LastUse _lastUse = new(subscriber, changes);

    /// <inheritdoc cref="ISubscriberGrain.AuthenticateAsync"/>
    public async Task<AuthenticationResult> AuthenticateAsync(Caller caller, string password, CancellationToken cancellationToken)
    {
        if (await subscriber.TryReadOutlineAsync(caller, ReadConsistency.Bounded, cancellationToken) is not { State: var state })
            return AuthenticationResult.Denied;
        var device = AppPassword.Find(state.Devices.Values, password);
        if (device is null)
        {
            failures.Note(state, password);
            return AuthenticationResult.Denied;
        }

        if (state.IsSuspended())
            throw AccountSuspension.Refusal();
        if (TotalLossHold.IsSet(state) && !caller.Context.IsForPerson)
            throw TotalLossHold.Refusal();

        // A password that is limited to photos (scope not 0) is refused where its scope would be lost: a caller that is not bound, such as
        // version 0.5.0, may continue with an operator's rights, and a person's session is for the whole account.
        if (device.Scope != 0 && caller.Context is not { IsBound: true, IsForPerson: false })
            throw PhotoScope.Refusal();
        var id = new DeviceId(device.Id);
        logins.Note(id);
        _lastUse.Note(device);
        offload.Begin(state);
        uploads.Expire(state);
        history.Tidy();
        return new AuthenticationResult(id)
        {
            IsRollbackMessageDue = RollbackNotice.IsMessageDue(state, subscriber.Settings.Time.GetUtcNow()),
            Stamp = device.Stamp(),
            Scope = StateViews.ToScope(device.Scope),
            IsOnHold = TotalLossHold.IsSet(state),

            // The confirmation is not verified, to keep every request cheap. That is safe: the address only locates the account, and the password is checked.
            ConfirmedEmail = state.Access().EmailConfirmation.IsEmpty ? null : state.Stored.Profile?.Email,
        };
    }

    /// <inheritdoc cref="ISubscriberGrain.AddDeviceAsync"/>
    public Task<AddDeviceResult> AddAsync(Caller caller, RequestId requestId, DeviceId device, CancellationToken cancellationToken)
    {
        ChangeRules.CheckNew(requestId, device);
        var (password, context) = (AppPassword.Generate(subscriber.Settings.Ids), caller.Context);

        // Programs of earlier versions rely on a password that owns the account. One that staff know never does.
        var (isByStaff, kind) = (context.IsByStaff, context is { IsBound: true, IsByStaff: false } ? DeviceKind.Phone : DeviceKind.First);
        return changes.RunAsync(
            caller, requestId, DeviceId.Administration, (state, _) => DeviceDecider.Decide(state, requestId, device, password, isByStaff, kind),
            cancellationToken);
    }

    /// <inheritdoc cref="ISubscriberGrain.RevokeDeviceAsync"/>
    public async Task<bool> RevokeAsync(Caller caller, RequestId requestId, DeviceId device, CancellationToken cancellationToken)
    {
        ChangeRules.Check(requestId, device);
        var keepsTrusted = subscriber.Settings.Regions.Allows(Features.CompleteSecuring);
        try
        {
            return await changes.RunAsync(
                caller, requestId, DeviceId.Administration, (state, time) => SignOutDecider.DecideRevocation(state, requestId, device, time, keepsTrusted),
                cancellationToken);
        }
        catch (Exception exception) when (exception is UnavailableException or CorruptReplicasException
            && subscriber is { Hold: { } hold, Revocations: { } revocations } && caller.Credential is null)
        {
            // Only an operator can revoke during a hold: the state can verify no credential. It may also lack the device, so any label is stored.
            await revocations.AddAsync(device, hold, cancellationToken);
            return subscriber.Holds.KnownDevices is not { Count: > 0 } known || known.Contains(device.Value);
        }
    }

    /// <inheritdoc cref="ISubscriberGrain.ReturnDeviceAsync"/>
    public async Task<RefusalReason?> ReturnAsync(Caller caller, RequestId requestId, DeviceId device, CancellationToken cancellationToken)
    {
        ChangeRules.Check(requestId, device);
        var ledger = await subscriber.OpenFreshEvenIfDeletedAsync(caller, ReadConsistency.Linearizable, cancellationToken);
        using var replay = await subscriber.StartReplayAsync(ledger, isRecipient: false, cancellationToken);
        var revoked = await RevokedDevice.FindAsync(ledger, device, cancellationToken);
        return await changes.RunAsync(
            caller, requestId, DeviceId.Administration, (state, _) => DeviceDecider.DecideReturn(state, requestId, device, revoked), cancellationToken);
    }
}
