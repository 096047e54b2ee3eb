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
        var (former, next) = (state.Stored.Profile ?? new StoredProfile(), record.Profile ?? new StoredProfile());
        var kept = FindKept(former, time);
        var (isChanged, changedAt) = (next.Email != former.Email, time.ToUnixTimeMilliseconds());
        var isTyped = next.Email.Length > 0 && record.Access?.TypedEmail == AccessViews.Digest(next.Email);
        if (isChanged && IsTrusted(state, time))
            kept = new StoredTrustedEmail { Address = former.Email, IsProvisioned = former.IsEmailProvisioned, ReplacedUnixMs = changedAt };
        else if (isChanged && isTyped && kept is not { Address.Length: > 0 })
            kept = new StoredTrustedEmail { ReplacedUnixMs = changedAt };
        if (kept is null || !Fits(next, kept))
            return;
        next.TrustedEmail = kept;
        record.Profile = next;
    }

    /// <summary>Keeps an established address trusted, in a copy of the state's record in which its confirmation ends or begins anew.</summary>
    public static void KeepEstablished(SubscriberState state, StoredSubscriber record, DateTimeOffset time)
    {
        if (record.Profile is not { } profile || !MailedLinks.IsEstablished(state, time))
            return;
        var kept = new StoredTrustedEmail { Address = profile.Email, IsProvisioned = profile.IsEmailProvisioned };
        if (Fits(profile, kept))
            profile.TrustedEmail = kept;
    }

    /// <summary>The address that securing would put in place of the present one: empty for none; <see langword="null"/> if that one stays.</summary>
    public static string? FindReturning(SubscriberState state, DateTimeOffset time)
    {
        var record = AccountRecord.Copy(state);
        Restore(state, record, time);
        return record.Profile?.Email == state.Stored.Profile?.Email ? null : record.Profile?.Email;
    }

    /// <summary>Replaces an address that a device entered recently by the last trusted one, or by none, in a copy of the state's record.</summary>
    /// <remarks>An address that staff entered stays, because the trusted mailbox may be what was stolen. Its links never own the account.</remarks>
    public static void Restore(SubscriberState state, StoredSubscriber record, DateTimeOffset time)
    {
        if (record.Profile is not { } profile)
            return;
        if (!MailedLinks.IsEstablished(state, time))
        {
            if (FindKept(profile, time) is not { } kept || (!IsTyped(state) && kept.Address != profile.Email))
                return;
            profile.Email = kept.Address;
            profile.IsEmailProvisioned = kept.IsProvisioned;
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

    /// <summary>Whether the address of an account that has a profile may be a thief's.</summary>
    public static bool IsSuspect(SubscriberState state, DateTimeOffset time) => IsTyped(state) && !MailedLinks.IsEstablished(state, time);

    private static bool IsTrusted(SubscriberState state, DateTimeOffset time)
    {
        var isFromOperator = state.Stored.Profile is { Email.Length: > 0, HasOwnEmail: false } && !IsTyped(state);
        var wasEstablished = state.Stored.Profile is { TrustedEmail: { ReplacedUnixMs: 0 } kept } profile && kept.Address == profile.Email;
        return isFromOperator || wasEstablished || MailedLinks.IsEstablished(state, time);
    }

    // Whether a device entered or removed the address, even if it has confirmed it since.
    private static bool IsTyped(SubscriberState state) => state.Access().TypedEmail == AccessViews.Digest(state.Stored.Profile.Email);

    private static bool Fits(StoredProfile profile, StoredTrustedEmail kept) =>
        Encoding.UTF8.GetByteCount(profile.Email + profile.OwnEmail) + kept.CalculateSize() + FieldBytes <= MaximumBytes;

    private static StoredTrustedEmail? FindKept(StoredProfile profile, DateTimeOffset time)
    {
        if (profile.TrustedEmail is not { } kept)
            return null;
        if (kept.ReplacedUnixMs == 0)
            return kept.Address == profile.Email ? kept : null;
        var lifetime = kept.Address.Length > 0 ? Retention : TimeSpan.FromDays(MailedLinks.EstablishedDays);
        return time - StateViews.ToTime(kept.ReplacedUnixMs) < lifetime ? kept : null;
    }
}
