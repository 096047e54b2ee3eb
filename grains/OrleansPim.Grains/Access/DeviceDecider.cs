using Google.Protobuf;
using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Grains.Access;

/// <summary>Decides the creation of an account, and the addition and reinstatement of devices. Pure: the caller generates the password.</summary>
/// <remarks>
/// Only a password's hash is stored, so a retry cannot return the original password. It returns a new one, which replaces the password
/// that the caller never received.
/// </remarks>
internal static class DeviceDecider
{
    /// <summary>Creates an account; <see cref="ProvisionResult.Created"/> is false if it already exists.</summary>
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

    /// <summary>Whether a retry in bulk provisioning must not replace its earlier secret, because a later run has done so or the account is in use.</summary>
    public static bool IsOvertaken(SubscriberState state, ProvisionRequest request) =>
        request.Run is { } run && state.Requests.Find(request.RequestId) is { } done && (done.Result.Run > run || IsInUse(state, request, done.Sequence));

    // Entries for wrong passwords and share invitations do not count as use, because strangers can cause them.
    private static bool IsInUse(SubscriberState state, ProvisionRequest request, long made) =>
        state.Requests.Since(made).Any(result => result.Kind is not (RequestKind.Access or RequestKind.Share))
        || state.Access() is { HasOwnPassword: true } or { SignedOut.Count: > 0 }
        || (state.Devices.Count, state.Access().Links.Count) != (request.LinkLifetime is null ? (1, 0) : (0, 1))
        || state.Devices.Values.Any(device => device.LastChangedUnixMs > device.CreatedUnixMs);

    /// <summary>The mutations that found an account: its record and default collections, without a device.</summary>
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

    /// <summary>Reinstates a revoked device with its former password.</summary>
    /// <param name="state">The state.</param>
    /// <param name="requestId">The idempotency key.</param>
    /// <param name="device">The device.</param>
    /// <param name="revoked">The device's record before its revocation; <see langword="null"/> if no device with that label was revoked.</param>
    /// <returns>The reason for a refusal; <see langword="null"/> if the device is reinstated.</returns>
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

    /// <summary>Whether a revoked device is an account password that may have been replaced. A replacement removes it from the signed-out list.</summary>
    /// <remarks>Only a new sign-in adds the device of the identity provider again.</remarks>
    public static bool IsReplaced(SubscriberState state, StoredDevice revoked) => revoked.Kind == (int)DeviceKind.Provider
        || (revoked.Kind == (int)DeviceKind.Account
            && (state.Devices.Values.Any(device => device.Kind == revoked.Kind) || state.Access().SignedOut.All(one => one.Device.Salt != revoked.Salt)));

    /// <summary>The mutation that reinstates a revoked device.</summary>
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

    /// <summary>The mutation that adds a device with a new password, replacing any device with the same label.</summary>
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
