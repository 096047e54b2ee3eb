using Google.Protobuf;
using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Grains.Access;

/// <summary>Decides who may act for a subscriber. Pure: the app password is made before.</summary>
/// <remarks>
/// A password is not stored, so the retry of a request that made one cannot be answered with the same: it gets the fresh one, which
/// takes the place of the one that was never seen.
/// </remarks>
internal static class DeviceDecider
{
    /// <summary>Makes a subscriber; <see cref="ProvisionResult.Created"/> is false if there is one already.</summary>
    public static Decision<ProvisionResult> Decide(
        SubscriberState state, ProvisionRequest request, AppPassword password, Guid epoch, ClusterRecovery? recovery = null, bool isOnHold = false)
    {
        var content = new EntryContent { Result = new RequestResult { Kind = RequestKind.Provision, Run = request.Run ?? 0 } };
        if (state.Sequence == 0)
        {
            content.Mutations.AddRange(Found(epoch, recovery, request.Profile, isOnHold));
        }
        else if (state.Requests.Find(request.RequestId) is not { } done || RequestKinds.Expect(done.Result, RequestKind.Provision) is null)
        {
            return Decision<ProvisionResult>.Nothing(new ProvisionResult { Created = false });
        }

        content.Mutations.Add(Add(request.Device, password));
        var hasProfile = content.Mutations[0].AccountRecordReplaced?.Subscriber.Profile is not null || state.Stored.Profile is not null;
        var result = new ProvisionResult { Created = true, HasProfile = hasProfile, Credential = new DeviceCredential(request.Device, password.Text) };
        return Decision<ProvisionResult>.Commit(content, _ => result with { IsOnHold = state.Sequence == 0 ? isOnHold : TotalLossHold.IsSet(state) });
    }

    /// <summary>Whether a request of a list comes too late to replace the secret that it made before: a later run has done so, or the account is in use.</summary>
    public static bool IsOvertaken(SubscriberState state, ProvisionRequest request) =>
        request.Run is { } run && state.Requests.Find(request.RequestId) is { } done && (done.Result.Run > run || IsInUse(state, request, done.Sequence));

    // Wrong passwords and invitations make entries too, and anybody can send those.
    private static bool IsInUse(SubscriberState state, ProvisionRequest request, long made) =>
        state.Requests.Since(made).Any(result => result.Kind is not (RequestKind.Access or RequestKind.Share))
        || state.Access() is { HasOwnPassword: true } or { SignedOut.Count: > 0 }
        || (state.Devices.Count, state.Access().Links.Count) != (request.LinkLifetime is null ? (1, 0) : (0, 1))
        || state.Devices.Values.Any(device => device.LastChangedUnixMs > device.CreatedUnixMs);

    /// <summary>What the first entry makes of a subscriber, without a device.</summary>
    public static IEnumerable<Mutation> Found(Guid epoch, ClusterRecovery? recovery, SubscriberProfile? profile = null, bool isOnHold = false)
    {
        var subscriber = new StoredSubscriber { Epoch = ByteString.CopyFrom(epoch.ToByteArray(bigEndian: true)), Profile = profile.ToStored() };
        if (subscriber.Profile is { Email.Length: > 0 })
            subscriber.Profile.IsEmailProvisioned = true;
        subscriber.AwaitsData = isOnHold;
        RecoveryRelease.Record(subscriber, recovery);
        return CollectionDecider.CreateDefaults().Prepend(AccountRecord.Replace(subscriber));
    }

    /// <summary>Adds a device.</summary>
    public static Decision<AddDeviceResult> Decide(
        SubscriberState state, RequestId requestId, DeviceId device, AppPassword password, bool isByStaff = false, DeviceKind kind = DeviceKind.First)
    {
        var isRetry = state.Requests.Find(requestId) is { } done && RequestKinds.Expect(done.Result, RequestKind.AddDevice) is not null;
        if (state.IsDeleted)
            return Decision<AddDeviceResult>.Nothing(new AddDeviceResult(null, RefusalReason.NotAllowed)).EvenIfDeleted();
        if (!isRetry && state.Devices.ContainsKey(device.Value))
            return Decision<AddDeviceResult>.Nothing(new AddDeviceResult(null, RefusalReason.PreconditionFailed));
        if (!state.Devices.ContainsKey(device.Value) && state.Devices.Count >= SubscriberLimits.Devices)
            return Decision<AddDeviceResult>.Nothing(new AddDeviceResult(null, RefusalReason.LimitReached));
        var content = new EntryContent { Result = new RequestResult { Kind = RequestKind.AddDevice } };
        content.Mutations.Add(Add(device, password, isByStaff, kind));
        var result = new AddDeviceResult(new DeviceCredential(device, password.Text), null);
        return Decision<AddDeviceResult>.Commit(content, _ => result);
    }

    /// <summary>Lets a device that was revoked in again, with the password that it has.</summary>
    /// <param name="state">The state.</param>
    /// <param name="requestId">The caller's name for it.</param>
    /// <param name="device">The device.</param>
    /// <param name="revoked">It as it was; <see langword="null"/> if none of that label was revoked.</param>
    /// <returns>Why nothing is done; <see langword="null"/> if it is let in.</returns>
    public static Decision<RefusalReason?> DecideReturn(SubscriberState state, RequestId requestId, DeviceId device, StoredDevice? revoked)
    {
        if (state.Requests.Find(requestId) is { } done && RequestKinds.Expect(done.Result, RequestKind.AddDevice) is not null)
            return Decision<RefusalReason?>.Nothing(null);
        if (state.IsDeleted)
            return Decision<RefusalReason?>.Nothing(RefusalReason.NotAllowed).EvenIfDeleted();
        if (state.Devices.ContainsKey(device.Value))
            return Decision<RefusalReason?>.Nothing(RefusalReason.PreconditionFailed);
        if (revoked is null)
            return Decision<RefusalReason?>.Nothing(RefusalReason.ItemMissing);
        if (IsReplaced(state, revoked))
            return Decision<RefusalReason?>.Nothing(RefusalReason.NotAllowed);
        if (state.Devices.Count >= SubscriberLimits.Devices)
            return Decision<RefusalReason?>.Nothing(RefusalReason.LimitReached);
        var content = new EntryContent { Result = new RequestResult { Kind = RequestKind.AddDevice } };
        content.Mutations.Add(Return(revoked));
        return Decision<RefusalReason?>.Commit(content, _ => null);
    }

    /// <summary>Whether a revoked device is an own password that may have had a successor, which removes it from the signed-out devices.</summary>
    /// <remarks>Only a new sign-in adds the device of the identity provider again.</remarks>
    public static bool IsReplaced(SubscriberState state, StoredDevice revoked) => revoked.Kind == (int)DeviceKind.Provider
        || (revoked.Kind == (int)DeviceKind.Account
            && (state.Devices.Values.Any(device => device.Kind == revoked.Kind) || state.Access().SignedOut.All(one => one.Device.Salt != revoked.Salt)));

    /// <summary>A device as it was.</summary>
    public static Mutation Return(StoredDevice revoked) => new()
    {
        DeviceAdded = new DeviceAdded
        {
            Device = new StoredDevice(revoked)
            {
                CreatedUnixMs = 0,
                LastChangedUnixMs = 0,
                Returns = revoked.Returns + 1,
                StaffOriginUnixMs = revoked.StaffOrigin() ?? 0,
            },
        },
    };

    /// <summary>A device with a new password, in place of any of its label.</summary>
    public static Mutation Add(DeviceId device, AppPassword password, bool isByStaff = false, DeviceKind kind = DeviceKind.First)
    {
        var (salt, hash) = password.Protect();
        var stored = new StoredDevice
        {
            Id = device.Value,
            Salt = UnsafeByteOperations.UnsafeWrap(salt),
            Hash = UnsafeByteOperations.UnsafeWrap(hash),
            IsByStaff = isByStaff,
            Kind = (int)kind,
        };
        return new Mutation { DeviceAdded = new DeviceAdded { Device = stored } };
    }
}
