using System.Text;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Access;

/// <summary>Keeps the last trusted e-mail address when it is replaced, and brings it back when the account is secured. Pure.</summary>
/// <remarks>An address is trusted if it was provisioned, or is established. A link that the desk mails to it owns the account.</remarks>
internal static class TrustedAddress
{
    /// <summary>The space of the profile's two addresses in the largest account record. The kept one must fit into what they leave.</summary>
    public const int MaximumBytes = 2 * 3 * SubscriberProfile.MaximumLength;

    /// <summary>How long a replaced address can return. Later, its mailbox may be somebody else's.</summary>
    public static readonly TimeSpan Retention = TimeSpan.FromDays(90);

    private const int FieldBytes = 4;

    /// <summary>Carries the last trusted address over into a copy of the state's record that has a new profile.</summary>
    public static void Keep(SubscriberState state, StoredSubscriber record, DateTimeOffset time)
    {
        if (state.Stored.Profile is not { } former)
            return;
        var next = record.Profile ?? new StoredProfile();
        var kept = FindKept(former, time);
        if (next.Email != former.Email && IsTrusted(state, time))
        {
            var replacedAt = time.ToUnixTimeMilliseconds();
            kept = new StoredTrustedEmail { Address = former.Email, IsProvisioned = former.IsEmailProvisioned, ReplacedUnixMs = replacedAt };
        }

        var usedBytes = Encoding.UTF8.GetByteCount(next.Email + next.OwnEmail);
        if (kept is null || usedBytes + kept.CalculateSize() + FieldBytes > MaximumBytes)
            return;
        next.TrustedEmail = kept;
        record.Profile = next;
    }

    /// <summary>Replaces an address that may be a thief's by the last trusted one, or by none, in a copy of the state's record.</summary>
    /// <remarks>An address that staff entered stays, because the trusted mailbox may be what was stolen. Its links never own the account.</remarks>
    public static void Restore(SubscriberState state, StoredSubscriber record, DateTimeOffset time)
    {
        if (record.Profile is not { } profile)
            return;
        if (!MailedLinks.IsEstablished(state, time))
        {
            var kept = FindKept(profile, time);
            if (!IsTyped(state) && kept?.Address != profile.Email)
                return;
            profile.Email = kept?.Address ?? string.Empty;
            profile.IsEmailProvisioned = kept is { IsProvisioned: true };
        }

        profile.ClearOwnEmail();
        profile.IsOwnEmailProvisioned = false;
        profile.TrustedEmail = null;
        (record.Access ??= new StoredAccess()).TypedEmail = 0;
    }

    /// <summary>Reverses <see cref="Restore"/> in a copy of the present record, unless the address has changed again.</summary>
    /// <param name="record">The copy.</param>
    /// <param name="past">The state that was secured.</param>
    /// <param name="time">When it was secured.</param>
    public static void Revert(StoredSubscriber record, SubscriberState past, DateTimeOffset time)
    {
        if (record.Profile is not { } now || past.Stored.Profile is not { } then)
            return;
        var secured = AccountRecord.Copy(past);
        Restore(past, secured, time);
        if (now.Email == then.Email || now.Email != secured.Profile.Email)
            return;
        record.Profile = new StoredProfile(then) { Name = now.Name, Phone = now.Phone, Language = now.Language, TimeZone = now.TimeZone };
        record.Access.TypedEmail = past.Access().TypedEmail;
        AccessTable.End(record.Access, AccessEvents.AddressChange);
    }

    /// <summary>Whether securing replaces the address of an account that has a profile.</summary>
    public static bool IsSuspect(SubscriberState state, DateTimeOffset time) => IsTyped(state) && !MailedLinks.IsEstablished(state, time);

    private static bool IsTrusted(SubscriberState state, DateTimeOffset time)
    {
        var isFromOperator = state.Stored.Profile is { Email.Length: > 0, HasOwnEmail: false } && !IsTyped(state);
        return isFromOperator || MailedLinks.IsEstablished(state, time);
    }

    // Whether a device entered or removed the address, even if it has confirmed it since.
    private static bool IsTyped(SubscriberState state) => state.Access().TypedEmail == AccessViews.Digest(state.Stored.Profile.Email);

    private static StoredTrustedEmail? FindKept(StoredProfile profile, DateTimeOffset time) =>
        profile.TrustedEmail is { } kept && time - StateViews.ToTime(kept.ReplacedUnixMs) < Retention ? kept : null;
}
