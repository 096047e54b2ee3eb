using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Access;

/// <summary>Decides on the links that confirm the profile's e-mail address, and on the sign-in links that a confirmed address can get. Pure.</summary>
/// <remarks>A link's hash covers the address, so the link works only while the profile has the address to which it was sent.</remarks>
internal static class MailedLinks
{
    /// <summary>The most unexpired links of each purpose. A further one is refused, which also limits the mails that a stranger can cause.</summary>
    public const int MaximumLinks = 3;

    /// <summary>The age from which an address or a link to the provider is unlikely to be a thief's.</summary>
    public const int EstablishedDays = 30;

    private const int HashLength = 16;

    public static bool IsMailed(this LinkPurpose purpose) => purpose is LinkPurpose.SignIn or LinkPurpose.ConfirmEmail;

    /// <summary>The device that confirmed the profile's address; <see langword="null"/> if the address is not confirmed.</summary>
    /// <remarks>That device must still own the account. So the first account password ends a confirmation, whichever version issues it.</remarks>
    public static StoredDevice? FindConfirmer(SubscriberState state) => state.Access().EmailConfirmation is { IsEmpty: false } confirmation
        ? state.Devices.Values.FirstOrDefault(device => ConfirmationBy(state, device) == confirmation && state.Describe(device).Owns())
        : null;

    /// <summary>Whether a device of the subscriber entered the profile's address, and it is not confirmed. It may then be mistyped, or a stranger's.</summary>
    public static bool IsUnverified(SubscriberState state) =>
        state.Access().TypedEmail is not 0 and var typed && EmailOf(state) is { } email && typed == AccessViews.Digest(email) && FindConfirmer(state) is null;

    /// <summary>Whether the address has been confirmed for so long that a thief is unlikely to have entered it.</summary>
    public static bool IsEstablished(SubscriberState state, DateTimeOffset time) =>
        FindConfirmer(state) is not null && DayOf(time) - state.Access().EmailConfirmedDay >= EstablishedDays;

    /// <summary>Whether the address may be that of a thief, who was locked out together with the owner.</summary>
    public static bool IsSuspect(SubscriberState state) => IsUnverified(state) && !state.Devices.Values.Any(device => state.Describe(device).Owns());

    /// <summary>What is stored when a device confirms the profile's address.</summary>
    public static ByteString ConfirmationBy(SubscriberState state, StoredDevice device) =>
        ByteString.CopyFrom(HMACSHA256.HashData(device.Salt.Span, Encoding.UTF8.GetBytes($"confirmed {EmailOf(state)}")), 0, HashLength);

    /// <summary>The links that work at a time.</summary>
    public static IEnumerable<StoredLink> Open(SubscriberState state, DateTimeOffset time) => PortalLinks.Current(state, time).Where(link => !link.Hash.IsEmpty
        && (link.Purpose == (int)LinkPurpose.ConfirmEmail || (link.Purpose == (int)LinkPurpose.SignIn && FindConfirmer(state) is not null)));

    /// <summary>The link that has this secret; <see langword="null"/> if none works.</summary>
    public static StoredLink? Find(SubscriberState state, string secret, DateTimeOffset time) =>
        secret.Length == OneTimeLink.SecretLength && Hash(state, secret) is var hash ? Open(state, time).FirstOrDefault(link => link.Hash == hash) : null;

    /// <summary>Creates a link. It never replaces another one.</summary>
    public static Decision<LinkResult> Decide(SubscriberState state, LinkRequest request, OneTimeLink link, DateTimeOffset time)
    {
        var mayAsk = request.Purpose == LinkPurpose.SignIn
            ? request.By == DeviceId.Administration && FindConfirmer(state) is not null
            : state.FindDevice(request.By).Owns();
        if (!mayAsk || request.IsSeenByStaff || request.Email is null || request.Email != EmailOf(state))
            return Decision<LinkResult>.Nothing(new LinkResult(null, RefusalReason.NotAllowed));
        var records = PortalLinks.Current(state, time).ToList();
        if (records.Count(other => other.Purpose == (int)request.Purpose) >= MaximumLinks)
            return Decision<LinkResult>.Nothing(new LinkResult(null, RefusalReason.LimitReached));
        var added = PortalLinks.Create(state, (int)request.Purpose, link.Until);
        added.Hash = Hash(state, link.Secret);
        return AccessEntry.Commit(state, new LinkResult(link, null), access => PortalLinks.Replace(access, records.Append(added)));
    }

    /// <summary>Uses a sign-in link, and ends the other ones. A record of the attempt lets a second click succeed too.</summary>
    public static Decision<LinkSignIn?> DecideSignIn(SubscriberState state, string secret, RequestId attempt, DateTimeOffset time)
    {
        if (FindConfirmer(state) is not { } confirmer)
            return Decision<LinkSignIn?>.Nothing(null);
        var result = new LinkSignIn(state.Describe(confirmer)) { MailStamp = state.MailStamp() };
        var used = PortalLinks.Create(state, PortalLinks.UsedSignIn, time + RedemptionDecider.RepeatWindow);
        used.Hash = Hash(state, $"{secret} {attempt}");
        var records = PortalLinks.Current(state, time).ToList();
        if (records.Exists(link => link.Purpose == used.Purpose && link.Hash == used.Hash))
            return Decision<LinkSignIn?>.Nothing(result);
        if (Find(state, secret, time) is not { Purpose: (int)LinkPurpose.SignIn })
            return Decision<LinkSignIn?>.Nothing(null);
        records.RemoveAll(link => link.Purpose is (int)LinkPurpose.SignIn or PortalLinks.UsedSignIn);
        return AccessEntry.Commit<LinkSignIn?>(state, result, access => PortalLinks.Replace(access, records.Append(used)));
    }

    /// <summary>Uses a confirmation link. It needs an owner too: otherwise the reader of a mistyped address could confirm it, and take the account.</summary>
    public static Decision<bool> DecideConfirmation(SubscriberState state, string secret, DeviceId by, DateTimeOffset time, bool keepsTrusted)
    {
        // The label "administration" is refused, because a session of such a device would act with the rights of staff.
        if (by == DeviceId.Administration || !state.FindDevice(by).Owns() || Find(state, secret, time) is not { Purpose: (int)LinkPurpose.ConfirmEmail })
            return Decision<bool>.Nothing(FindConfirmer(state) is not null);
        return AccessEntry.Commit(true, [AccessEntry.Replace(state, Confirm)]);

        void Confirm(StoredSubscriber record)
        {
            var access = record.Access;
            if (keepsTrusted)
                TrustedAddress.KeepEstablished(state, record, time);

            // Credentials that derive from another device's confirmation must not pass to this one.
            if (FindConfirmer(state) is { } former && former.Id != by.Value)
                AccessTable.End(access, AccessEvents.None, endsConfirmation: true);
            access.EmailConfirmation = ConfirmationBy(state, state.Devices[by.Value]);
            access.EmailConfirmedDay = DayOf(time);
            for (var index = 0; index < access.Links.Count; index++)
            {
                if (access.Links[index].Purpose == (int)LinkPurpose.ConfirmEmail)
                    access.Links[index] = new StoredLink(access.Links[index]) { Hash = ByteString.Empty };
            }
        }
    }

    private static string? EmailOf(SubscriberState state) => StoredProfiles.Of(state).Email;

    private static ByteString Hash(SubscriberState state, string secret) =>
        ByteString.CopyFrom(SHA256.HashData(Encoding.UTF8.GetBytes($"{EmailOf(state)} {secret}")), 0, HashLength);

    private static int DayOf(DateTimeOffset time) => (time - DateTimeOffset.UnixEpoch).Days;
}
