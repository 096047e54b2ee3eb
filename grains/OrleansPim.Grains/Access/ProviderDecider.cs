using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Access;

/// <summary>Decides a sign-in through the identity provider. Pure: the caller generates the secrets.</summary>
/// <remarks>
/// <para>
/// A token names the account by a claim that can pass to another person, such as a phone number. So the first sign-in links the account to the provider's
/// subject, and later ones must have that subject.
/// </para>
/// <para>
/// All browsers share the device <see cref="DeviceId.Provider"/>, so the grain checks and revokes their sessions like those of a password. The provider's own
/// session and tokens outlive a revocation, and would sign a thief in again. So a revocation also refuses every authentication that came before it.
/// </para>
/// </remarks>
internal static class ProviderDecider
{
    private const int HashLength = 16;

    /// <summary>Entra ID dates its tokens five minutes back.</summary>
    private const long BackdatingMs = 5 * 60 * 1000;

    /// <summary>The name in lists that are not translated.</summary>
    private const string DeviceName = "Single sign-on";

    /// <summary>Checks a request.</summary>
    /// <exception cref="InvalidException">It breaks a rule.</exception>
    public static void Check(ProviderSignIn request)
    {
        if (string.IsNullOrEmpty(request.Issuer) || request.Subject is not { Length: > 0 and <= ProviderSignIn.MaximumSubjectLength })
            throw new InvalidException(InvalidReason.Argument, $"Specify an issuer, and a subject of 1 to {ProviderSignIn.MaximumSubjectLength} characters.");
        if (request.DeviceName is not { } name)
            return;
        if (string.IsNullOrWhiteSpace(name) || !LinkRequest.IsName(name))
            throw new InvalidException(InvalidReason.DeviceId, $"A device name must be a single line of 1 to {LinkRequest.MaximumNameLength} characters.");
        if (request.Attempt == default)
            throw new InvalidException(InvalidReason.RequestId, "A request id must be a GUID that is not all zeros.");
    }

    /// <summary>Signs a browser or an app in.</summary>
    /// <param name="state">The state.</param>
    /// <param name="request">Checked by <see cref="Check"/>.</param>
    /// <param name="unseen">A random password that is never shown.</param>
    /// <param name="derive">Returns the password for a secret and the request's attempt.</param>
    /// <param name="linksAt">The time to store with a new link; <see langword="null"/> until the upgrade to 0.8.0 is finalized.</param>
    /// <returns>A result without a device if the entry adds the browsers' device: its stamp is known only after the commit.</returns>
    public static Decision<ProviderSignInResult> Decide(
        SubscriberState state, ProviderSignIn request, AppPassword unseen, Func<string, AppPassword> derive, DateTimeOffset? linksAt = null)
    {
        var stored = state.Access().Provider;
        var link = stored?.Clone() ?? new StoredProviderLink();
        var (issuer, subject) = (AccessViews.Digest(request.Issuer), ByteString.CopyFrom(request.GetIdentity().ToByteArray()));
        if (state.IsDeleted)
            return Refuse(ProviderRefusal.NoAccount).EvenIfDeleted();

        // If the subject is the number, the thief's is the customer's too. Only staff can tell when she has the number again.
        if (link.IsBlocked || ProviderAccess.IsRefused(link, subject))
            return Refuse(ProviderRefusal.OtherIdentity);
        var isLinked = link.Issuer == issuer && link.Subject == subject;
        if (!isLinked && !MayLink(state, request))
            return Refuse(ProviderRefusal.OtherIdentity);
        if (PrecedesAccount(request, state) || PrecedesNumber(request, state) || IsBefore(request.AuthenticatedAt, link.NotBeforeUnixMs))
            return Refuse(ProviderRefusal.Outdated);
        if (state.IsSuspended())
            return new Decision<ProviderSignInResult>(null, _ => throw AccountSuspension.Refusal());
        if (!isLinked && linksAt is { } time)
            link.LinkedUnixMs = time.ToUnixTimeMilliseconds();
        else if (linksAt is not null)
            ProviderAccess.KeepUnknownTime(state, link);
        (link.Issuer, link.Subject, link.Salt) = (issuer, subject, link.Salt.IsEmpty ? Hash(unseen.Text) : link.Salt);
        List<Mutation> mutations = link.Equals(stored) ? [] : [AccessEntry.Change(state, access => Link(access, link))];

        // The time of the last revocation is part of the secret, so a repeated request never issues a revoked password again.
        var result = request.DeviceName is { } name
            ? AddApp(state, name.Trim(), derive(FormattableString.Invariant($"{link.Salt.ToBase64()} {link.NotBeforeUnixMs}")), mutations)
            : AddBrowsers(state, unseen, mutations);
        return result.Refusal is not null || mutations.Count == 0 ? Decision<ProviderSignInResult>.Nothing(result) : AccessEntry.Commit(result, mutations);
    }

    /// <summary>Whether a person, to whom the account is not linked, may link it.</summary>
    public static bool MayLink(SubscriberState state, ProviderSignIn request)
    {
        var link = state.Access().Provider ?? new StoredProviderLink();
        var subject = ByteString.CopyFrom(request.GetIdentity().ToByteArray());
        if (link.Subject == subject)
            return false;

        // Such a subject changes with the number, and all holders of the number have it.
        if (HasNumberAsSubject(request, state))
            return true;
        if (state.Stored.Terms is { AdmitsFormerHolder: false } terms && terms.FormerHolder == subject)
            return false;

        // A token of another issuer links the account again. Only an operator can change the issuer, and subjects of two providers are not comparable.
        return link.Subject.IsEmpty || link.Issuer != AccessViews.Digest(request.Issuer);
    }

    /// <summary>Refuses the authentications before a revocation, in a copy of the record.</summary>
    public static void EndAuthentications(StoredAccess access, DateTimeOffset time)
    {
        if (access.Provider is { } link)
            link.NotBeforeUnixMs = Math.Max(link.NotBeforeUnixMs + 1, time.ToUnixTimeMilliseconds());
    }

    /// <summary>Lets the next person whose token names the account link it, in a copy of the record.</summary>
    public static void Unlink(StoredAccess access)
    {
        if (access.Provider is { } link)
            link.Subject = ByteString.Empty;
    }

    // The account has its owner now, so a setup link that was sent to the subscriber must not give it to whoever finds the link later.
    private static void Link(StoredAccess access, StoredProviderLink link)
    {
        access.Provider = link;
        foreach (var setup in access.Links.Where(LinkDecider.IsForSetup).ToList())
            access.Links.Remove(setup);
    }

    // The device is added also beyond the limit, which any phone can reach: the owner must be able to sign that phone out.
    private static ProviderSignInResult AddBrowsers(SubscriberState state, AppPassword unseen, List<Mutation> mutations)
    {
        if (state.FindDevice(DeviceId.Provider) is { Kind: DeviceKind.Provider } known)
            return new ProviderSignInResult(Refusal: null) { Device = known };
        mutations.Add(DeviceDecider.Add(DeviceId.Provider, unseen));
        var device = mutations[^1].DeviceAdded.Device;
        (device.Kind, device.Name) = ((int)DeviceKind.Provider, DeviceName);
        return new ProviderSignInResult(Refusal: null);
    }

    private static ProviderSignInResult AddApp(SubscriberState state, string name, AppPassword password, List<Mutation> mutations)
    {
        var device = AppPassword.Find(state.Devices.Values, password.Text);
        if (device is null)
        {
            if (state.Devices.Count >= SubscriberLimits.Devices)
                return new ProviderSignInResult(ProviderRefusal.TooManyDevices);
            mutations.Add(DeviceDecider.Add(new DeviceId(RedemptionDecider.FreeLabel(state, RedemptionDecider.Label(name) ?? "app")), password));
            device = mutations[^1].DeviceAdded.Device;
            (device.Kind, device.Name, device.AddedBy) = ((int)DeviceKind.Phone, name, DeviceId.Provider.Value);
        }

        return new ProviderSignInResult(Refusal: null) { Credential = new DeviceCredential(new DeviceId(device.Id), password.Text) };
    }

    // The former owner of a recycled number can refresh a token, so its authentication counts if it states one.
    private static bool PrecedesAccount(ProviderSignIn request, SubscriberState state)
    {
        if (state.Stored.Terms is not { Generation: > 1 })
            return IsBefore(request.IssuedAt, state.BornUnixMs - BackdatingMs);
        var statesAuthentication = request.AuthenticatedAt > DateTimeOffset.UnixEpoch;
        return IsBefore(statesAuthentication ? request.AuthenticatedAt : request.IssuedAt, state.BornUnixMs);
    }

    // If the subject is the number, only the time of the authentication tells its holders apart.
    private static bool PrecedesNumber(ProviderSignIn request, SubscriberState state) =>
        HasNumberAsSubject(request, state) && IsBefore(request.AuthenticatedAt, state.Stored.Terms.NumberSinceUnixMs);

    private static bool HasNumberAsSubject(ProviderSignIn request, SubscriberState state) =>
        state.Stored.Terms is { Number.Length: > 0 } terms && PhoneNumbers.TryRead(request.Subject) == terms.Number;

    // Tokens count whole seconds.
    private static bool IsBefore(DateTimeOffset time, long unixMilliseconds) => time.ToUnixTimeSeconds() < unixMilliseconds / 1000;

    private static ByteString Hash(string text) => ByteString.CopyFrom(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, HashLength);

    private static Decision<ProviderSignInResult> Refuse(ProviderRefusal refusal) => Decision<ProviderSignInResult>.Nothing(new ProviderSignInResult(refusal));
}
