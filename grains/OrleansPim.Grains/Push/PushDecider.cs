using Google.Protobuf;
using OrleansPim.Contracts.Push;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Push;

/// <summary>Decides the beginning, renewal and end of a push registration. Pure.</summary>
/// <remarks>The entry replaces the account record, which is a mutation that every version understands.</remarks>
internal static class PushDecider
{
    /// <summary>A renewal within this fraction of the lifetime writes nothing: one day of a week.</summary>
    private const int FreshDivisor = 7;

    /// <summary>Validates the lengths of a registration's address and keys.</summary>
    /// <exception cref="InvalidException">A length is invalid.</exception>
    public static void Check(PushRegistration registration)
    {
        if (registration is not
            {
                Address.Length: > 0 and <= PushRegistration.MaximumAddressLength,
                PublicKey.Length: PushRegistration.PublicKeyLength,
                AuthSecret.Length: PushRegistration.AuthSecretLength,
                SenderSecret.Length: PushRegistration.SenderSecretLength,
            })
        {
            throw new InvalidException(InvalidReason.Limit, "The address or a key of the push registration has an invalid length.");
        }
    }

    /// <summary>Creates or renews a registration.</summary>
    public static Decision<PushResult> Decide(SubscriberState state, PushRegistration registration, DateTimeOffset time)
    {
        if (state.FindDevice(registration.Device) is not { } device)
            return Refuse(RefusalReason.NotAllowed);
        if (state.FindCollection(registration.Collection) is null && !StoredPush.Links(state).Contains(registration.Collection))
            return Refuse(RefusalReason.CollectionMissing);
        var stored = CopyHolding(state, time);
        stored.PushSecret = ByteString.CopyFrom(registration.SenderSecret);
        var interest = Place(stored, registration, device.Stamp);
        var longest = time + PushRegistration.Lifetime;
        var until = (registration.RequestedExpiry is { } requested && requested < longest ? requested : longest).ToUnixTimeMilliseconds();
        if (interest.UntilUnixMs > until || interest.UntilUnixMs < until - ((until - time.ToUnixTimeMilliseconds()) / FreshDivisor))
            interest.UntilUnixMs = until;
        if (!AccountRecord.PushEndpointsFit(stored))
            return Refuse(RefusalReason.LimitReached);
        var result = new PushResult(null, StateViews.ToTime(interest.UntilUnixMs));
        return AccountRecord.IsUnchanged(state, stored) ? Decision<PushResult>.Nothing(result) : Commit(stored, result);
    }

    /// <summary>Removes a registration. The result is whether it was active.</summary>
    public static Decision<bool> DecideEnd(SubscriberState state, PushId id, DateTimeOffset time) =>
        StoredPush.Find(state, time, _ => true).Any(registration => registration.Id == id)
            ? Commit(CopyHolding(state, time, id), true)
            : Decision<bool>.Nothing(false);

    private static StoredPushInterest Place(StoredSubscriber stored, PushRegistration registration, long stamp)
    {
        var endpoint = stored.PushEndpoints.FirstOrDefault(one => one.Address == registration.Address);
        if (endpoint is null)
            stored.PushEndpoints.Add(endpoint = new StoredPushEndpoint { Address = registration.Address });
        (endpoint.Device, endpoint.DeviceStamp) = (registration.Device.Value, stamp);
        (endpoint.PublicKey, endpoint.AuthSecret) = (ByteString.CopyFrom(registration.PublicKey), ByteString.CopyFrom(registration.AuthSecret));
        var interest = endpoint.Interests.FirstOrDefault(one => one.ToId() == registration.Collection);
        if (interest is null)
            endpoint.Interests.Add(interest = new StoredPushInterest { Kind = (int)registration.Collection.Kind, Name = registration.Collection.Name });
        return interest;
    }

    // Copies the account record without registrations that have expired or lost their device, so that every change cleans them up.
    private static StoredSubscriber CopyHolding(SubscriberState state, DateTimeOffset time, PushId? without = null)
    {
        var stored = AccountRecord.Copy(state);
        stored.PushEndpoints.Clear();
        foreach (var endpoint in state.Stored.PushEndpoints.Where(one => one.HoldsIn(state)))
        {
            var copy = endpoint.Clone();
            copy.Interests.Clear();
            copy.Interests.AddRange(endpoint.Interests.Where(one => one.Holds(time) && PushId.Of(endpoint.Address, one.ToId()) != without).Select(one => one.Clone()));
            if (copy.Interests.Count > 0)
                stored.PushEndpoints.Add(copy);
        }

        return stored;
    }

    private static Decision<PushResult> Refuse(RefusalReason reason) => Decision<PushResult>.Nothing(new PushResult(reason, default));

    private static Decision<TResult> Commit<TResult>(StoredSubscriber stored, TResult result) =>
        Decision<TResult>.Commit(AccountRecord.ToEntry(stored, RequestKind.Push), _ => result);
}
