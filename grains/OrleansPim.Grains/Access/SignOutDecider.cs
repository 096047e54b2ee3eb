using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Access;

/// <summary>Decides that one device signs another out, or lets it in again. Pure.</summary>
internal static class SignOutDecider
{
    /// <summary>The most signed-out devices that the account record lists. Older ones are only in the history.</summary>
    public const int Remembered = 8;

    /// <summary>Signs a device out. The account password is only ever replaced, and only an owner signs another owner out.</summary>
    /// <returns>Why nothing is done; <see langword="null"/> if it is signed out.</returns>
    public static Decision<RefusalReason?> Decide(
        SubscriberState state, RequestId requestId, DeviceId device, DeviceId by, DateTimeOffset time, bool keepsTrusted)
    {
        if (IsDone(state, requestId))
            return Decision<RefusalReason?>.Nothing(null);
        if (state.FindDevice(device) is not { } found)
            return Decision<RefusalReason?>.Nothing(RefusalReason.ItemMissing);
        if (state.FindDevice(by) is not { } asker || found.Kind == DeviceKind.Account || (found.Owns() && !asker.Owns()))
            return Decision<RefusalReason?>.Nothing(RefusalReason.NotAllowed);
        return AccessEntry.Commit<RefusalReason?>(null, new Revocation(state, state.Devices[device.Value], by, time) { KeepsTrusted = keepsTrusted }.SignOut());
    }

    /// <summary>Lets a device in again, with the password that it has.</summary>
    /// <returns>Why nothing is done; <see langword="null"/> if it is let in.</returns>
    public static Decision<RefusalReason?> DecideReturn(SubscriberState state, RequestId requestId, DeviceId device, DeviceId by)
    {
        if (IsDone(state, requestId))
            return Decision<RefusalReason?>.Nothing(null);
        if (state.Devices.ContainsKey(device.Value))
            return Decision<RefusalReason?>.Nothing(RefusalReason.PreconditionFailed);
        if (state.Access().SignedOut.FirstOrDefault(one => one.Device.Id == device.Value) is not { } former)
            return Decision<RefusalReason?>.Nothing(RefusalReason.ItemMissing);
        if (state.FindDevice(by) is not { } asker || !Describe(state, former).MayBeLetInBy(asker) || DeviceDecider.IsReplaced(state, former.Device))
            return Decision<RefusalReason?>.Nothing(RefusalReason.NotAllowed);
        return state.Devices.Count >= SubscriberLimits.Devices
            ? Decision<RefusalReason?>.Nothing(RefusalReason.LimitReached)
            : AccessEntry.Commit<RefusalReason?>(state, null, access => access.SignedOut.Remove(former), DeviceDecider.Return(former.Device));
    }

    /// <summary>Revokes a device for an operator or a program, which may end any of them.</summary>
    public static Decision<bool> DecideRevocation(SubscriberState state, RequestId requestId, DeviceId device, DateTimeOffset time, bool keepsTrusted = false)
    {
        if (state.Requests.Find(requestId) is { } done)
            return Decision<bool>.Nothing(RequestKinds.Expect(done.Result, RequestKind.RevokeDevice).Revoked);

        // An entry is committed even if there is no such device. Otherwise a delayed attempt of this request could revoke a device that was added since.
        var found = state.Devices.GetValueOrDefault(device.Value);
        var content = new EntryContent { Result = new RequestResult { Kind = RequestKind.RevokeDevice, Revoked = found is not null } };
        if (found is not null)
            content.Mutations.AddRange(new Revocation(state, found, DeviceId.Administration, time) { KeepsTrusted = keepsTrusted }.SignOut());
        return Decision<bool>.Commit(content, _ => found is not null).EvenIfDeleted();
    }

    /// <summary>Unlinks the account from its identity at the provider. A revocation never does, since anyone whose token names it can link it next.</summary>
    public static Decision<int> DecideUnlink(SubscriberState state, RequestId requestId, DateTimeOffset time, bool keepsTrusted = false)
    {
        if (IsDone(state, requestId))
            return Decision<int>.Nothing(0);
        var isUnlinked = state.Access().Provider is not { Subject.IsEmpty: false };
        if (isUnlinked && state.Stored.Terms is { AdmitsFormerHolder: false } and ({ Generation: > 1 } or { HasNumber: true }))
            return AdmitFormerHolder(state);
        if (state.Access().Provider is null)
            return Decision<int>.Nothing(0);
        return AccessEntry.Commit(0, Revocation.OfIdentity(state, time, keepsTrusted).SignOutAndClose(ProviderDecider.Unlink));
    }

    /// <summary>The listed signed-out devices that have not been reinstated, newest first.</summary>
    public static IReadOnlyList<SignedOutDevice> List(SubscriberState state) =>
        [.. state.Access().SignedOut.Where(one => !state.Devices.ContainsKey(one.Device.Id)).Select(one => Describe(state, one))];

    // An account that is not linked refuses only the number's former holders, one of whom may have come back.
    private static Decision<int> AdmitFormerHolder(SubscriberState state)
    {
        var record = AccountRecord.Copy(state);
        record.Terms.AdmitsFormerHolder = true;
        return Decision<int>.Commit(AccountRecord.ToEntry(record, RequestKind.Access), _ => 0);
    }

    private static SignedOutDevice Describe(SubscriberState state, StoredSignOut former) =>
        new(state.Describe(former.Device), StateViews.ToTime(former.AtUnixMs), new DeviceId(former.By))
        {
            Revoked = new RevokedAccess(former.RevokedCodes, former.RevokedLinks, former.RevokedCalendarLinks, former.RevokedDevices),
        };

    private static bool IsDone(SubscriberState state, RequestId requestId) =>
        state.Requests.Find(requestId) is { } done && RequestKinds.Expect(done.Result, RequestKind.Access) is not null;
}
