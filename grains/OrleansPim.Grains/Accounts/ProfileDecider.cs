using OrleansPim.Grains.Access;
using OrleansPim.Grains.Scheduling;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Accounts;

/// <summary>Decides a change of a subscriber's profile. Pure.</summary>
/// <remarks>It uses only mutations that older versions know. They preserve the profile as an unknown field.</remarks>
internal static class ProfileDecider
{
    /// <summary>Replaces the whole profile.</summary>
    /// <param name="state">The state.</param>
    /// <param name="requestId">The idempotency key.</param>
    /// <param name="device">The author.</param>
    /// <param name="profile">The new profile.</param>
    /// <param name="retiresAt">The time, if a replaced address is kept as a former one. Versions before 0.6.0 must not run any more.</param>
    /// <param name="keepsTrusted">Whether the <see cref="TrustedAddress"/> is kept too. Versions before 0.8.0 must not run any more.</param>
    /// <exception cref="InvalidException">The account is deleted, or its creation was interrupted.</exception>
    public static Decision<bool> Decide(
        SubscriberState state, RequestId requestId, DeviceId device, SubscriberProfile profile, DateTimeOffset? retiresAt = null, bool keepsTrusted = false)
    {
        if (state.Requests.Find(requestId) is { } done && RequestKinds.Expect(done.Result, RequestKind.Profile) is not null)
            return Decision<bool>.Nothing(true);
        if (state.Sequence == 0)
            throw new InvalidException(InvalidReason.UnknownSubscriber, "No such subscriber was ever provisioned.");
        if (state.Stored.Deletion is not null)
            throw new InvalidException(InvalidReason.Profile, "The account is deleted and has no profile.");

        // Even an unchanged profile is committed, to record the request id. Otherwise a delayed earlier attempt could revert a later change.
        var subscriber = AccountRecord.Copy(state);
        subscriber.Profile = profile.ToStored();

        // An address that staff entered stays marked as theirs (by OwnEmail) until the subscriber's address is restored, or the subscriber enters another.
        var former = state.Stored.Profile ?? new StoredProfile();
        var own = former.HasOwnEmail ? former.OwnEmail : former.Email;
        if (subscriber.Profile is { } next && next.Email != own && (device == DeviceId.Administration || next.Email == former.Email))
            (next.OwnEmail, next.IsOwnEmailProvisioned) = (own, former.HasOwnEmail ? former.IsOwnEmailProvisioned : former.IsEmailProvisioned);
        var setsAgain = profile.Trimmed() == StoredProfiles.Of(state) && !MailedLinks.IsUnverified(state);
        if (subscriber.Profile is { Email.Length: > 0 } edited)
            edited.IsEmailProvisioned = IsProvisioned(former, edited, device, setsAgain);

        // Links to the account password are mailed to the address.
        var changesAddress = (subscriber.Profile?.Email ?? string.Empty) != former.Email;
        if (changesAddress)
        {
            var access = subscriber.Access ??= new StoredAccess();
            AccessTable.End(access, AccessEvents.AddressChange);
            if (device != DeviceId.Administration)
                access.TypedEmail = AccessViews.Digest(subscriber.Profile?.Email ?? string.Empty);
            AccountRecord.TrimAccess(access);
        }

        if (keepsTrusted && retiresAt is { } now)
            TrustedAddress.Keep(state, subscriber, now);
        var entry = AccountRecord.ToEntry(subscriber, RequestKind.Profile);
        if (retiresAt is { } time && OtherAddresses.Retire(state, subscriber.Profile?.Email ?? string.Empty, time) is { } retirement)
            entry.Mutations.Add(retirement);
        return Decision<bool>.Commit(entry, _ => true) with { NeedsOwner = changesAddress ? true : null };
    }

    // Staff always send the whole profile, so editing another field, or restoring the subscriber's own address, does not vouch for the address.
    // A staff edit that changes nothing does vouch for it, unless a device is known to have entered it, because the edit may be only a retry.
    private static bool IsProvisioned(StoredProfile former, StoredProfile next, DeviceId device, bool setsAgain) => next.Email == former.Email
        ? former.IsEmailProvisioned || (device == DeviceId.Administration && setsAgain)
        : device == DeviceId.Administration && (next.Email != former.OwnEmail || former.IsOwnEmailProvisioned);
}
