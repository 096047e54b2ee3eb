using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Grains.Access;

/// <summary>Decides the creation, validity and revocation of one-time links. Pure: the caller generates the secret.</summary>
internal static class LinkDecider
{
    /// <summary>The most open links of all devices together, and separately of the service. A further one replaces the oldest.</summary>
    public const int MaximumLinks = 4;

    /// <summary>Checks a request.</summary>
    /// <exception cref="InvalidException">It breaks a rule.</exception>
    public static void Check(LinkRequest request)
    {
        Check(request.Lifetime);
        if (request.Name is { } name && !LinkRequest.IsName(name))
            throw new InvalidException(InvalidReason.DeviceId, $"A device name must be a single line of at most {LinkRequest.MaximumNameLength} characters.");
        if (!Enum.IsDefined(request.Purpose) || (request.Replaces is { } replaced && (request.Purpose != LinkPurpose.Phone || !DeviceId.IsValid(replaced.Value))))
            throw new InvalidException(
                InvalidReason.Limit,
                "A one-time link must have a known purpose. Only a phone link can replace a device, and it must name a valid device id.");
        if (!Enum.IsDefined(request.Scope) || (request.Scope != DeviceScope.Everything && request.Purpose != LinkPurpose.Phone))
            throw new InvalidException(InvalidReason.Argument, "A one-time link must have a known scope, and only a phone link can be limited to photos.");
        var isOwnersLink = request is { Purpose: LinkPurpose.Account, IsSeenByStaff: false, Email: null } && request.By != DeviceId.Administration;
        if (request.SecuresAccount && !isOwnersLink)
            throw new InvalidException(InvalidReason.Argument, "Only an owner's link for the account password can secure the account.");
    }

    /// <summary>Validates a link's lifetime.</summary>
    /// <exception cref="InvalidException">The lifetime is out of range.</exception>
    public static void Check(TimeSpan lifetime)
    {
        if (lifetime <= TimeSpan.Zero || lifetime > LinkRequest.MaximumLifetime)
            throw new InvalidException(InvalidReason.Limit, $"A link's lifetime must be positive and at most {LinkRequest.MaximumLifetime.TotalDays:0} days.");
    }

    /// <summary>Makes a link, which inherits the <see cref="CallerCredential.MailStamp"/> of the caller.</summary>
    public static Decision<LinkResult> Decide(SubscriberState state, LinkRequest request, OneTimeLink link, DateTimeOffset time, long mailStamp = 0)
    {
        if (state.IsDeleted)
            return Decision<LinkResult>.Nothing(new LinkResult(null, RefusalReason.NotAllowed)).EvenIfDeleted();
        if (request.Purpose.IsMailed())
            return MailedLinks.Decide(state, request, link, time);
        if (request.Email is not null)
        {
            if (request.Email != StoredProfiles.Of(state).Email || MailedLinks.IsSuspect(state))
                return Decision<LinkResult>.Nothing(new LinkResult(null, RefusalReason.PreconditionFailed));
            var isDoubtful = state.Stored.Profile.HasOwnEmail || MailedLinks.IsUnverified(state);
            (request, mailStamp) = (request with { IsSeenByStaff = request.IsSeenByStaff || isDoubtful }, state.MailStamp());
        }

        if (Refuse(state, request) is { } refusal)
            return Decision<LinkResult>.Nothing(new LinkResult(null, refusal));
        var stored = Store(request, link, state.Stored.Epoch);
        (stored.ByStamp, stored.MailStamp) = (state.FindDevice(request.By)?.Stamp ?? 0, mailStamp);
        stored.Name = request.Replaces is { } replaced ? state.Devices[replaced.Value].Name : stored.Name;
        stored.Scope = request is { Scope: DeviceScope.Everything, Replaces: { } renewed } ? state.Devices[renewed.Value].Scope : (int)request.Scope;
        var open = Open(state, time).Append(stored).GroupBy(IsOfService).SelectMany(links => links.TakeLast(MaximumLinks)).ToList();
        return AccessEntry.Commit(state, new LinkResult(link, null) { Scope = StateViews.ToScope(stored.Scope) }, access =>
        {
            access.Links.Clear();
            access.Links.AddRange(PortalLinks.Current(state, time).Concat(open));
        });
    }

    /// <summary>Makes a subscriber with a link in place of a first device; <see cref="ProvisionResult.Created"/> is false if there is one already.</summary>
    /// <remarks>A retry gets the fresh link in place of the one that was never seen, unless that one was used after all.</remarks>
    public static Decision<ProvisionResult> Decide(
        SubscriberState state, ProvisionRequest request, OneTimeLink link, Guid epoch, ClusterRecovery? recovery, bool isOnHold = false)
    {
        var isRetry = state.Requests.Find(request.RequestId) is { } done && RequestKinds.Expect(done.Result, RequestKind.Provision) is not null;
        if (state.Sequence > 0 && (!isRetry || state.Access() is { HasOwnPassword: true } or { Provider: not null }))
            return Decision<ProvisionResult>.Nothing(new ProvisionResult { Created = false });
        var content = new EntryContent { Result = new RequestResult { Kind = RequestKind.Provision, Run = request.Run ?? 0 } };
        content.Mutations.AddRange(
            isRetry ? [AccessEntry.Change(state, access => access.Links.Clear())] : DeviceDecider.Found(epoch, recovery, request.Profile, isOnHold));
        var subscriber = content.Mutations[0].AccountRecordReplaced.Subscriber;
        (subscriber.Access ??= new StoredAccess()).Links.Add(Store(new LinkRequest(LinkPurpose.Account, DeviceId.Administration), link, subscriber.Epoch));
        var result = new ProvisionResult { Created = true, HasProfile = subscriber.Profile is not null, Link = link, IsOnHold = subscriber.AwaitsData };
        return Decision<ProvisionResult>.Commit(content, _ => result);
    }

    /// <summary>Makes a further link to the own password of an account that nobody has ever signed in to.</summary>
    /// <remarks>An operator sees this link. Revoking all devices of an account that is in use must not make it eligible.</remarks>
    public static Decision<LinkResult> DecideReissue(SubscriberState state, OneTimeLink link, DateTimeOffset time) =>
        state.Devices.Count == 0 && state.Stored.Access is { HasOwnPassword: false, SignedOut.Count: 0 }
            ? Decide(state, new LinkRequest(LinkPurpose.Account, DeviceId.Administration), link, time)
            : Decision<LinkResult>.Nothing(new LinkResult(null, RefusalReason.NotAllowed)).EvenIfDeleted();

    /// <summary>Ends all links, and maybe the recovery codes. Remembered browsers stay.</summary>
    public static Decision<bool> DecideWithdrawal(SubscriberState state, bool withRecoveryCodes)
    {
        var hasCodes = withRecoveryCodes && state.Access().RecoveryCodes.Count > 0;
        if (state.Access().Links.All(link => link.Purpose == PortalLinks.Browser) && !hasCodes)
            return Decision<bool>.Nothing(true);
        return AccessEntry.Commit(state, true, access =>
        {
            AccessTable.End(access, AccessEvents.Withdrawal);
            if (hasCodes)
                access.RecoveryCodes.Clear();
        });
    }

    /// <summary>Ends the service's links that an operator may have seen, or that expire at a time.</summary>
    public static Decision<int> DecideStaffWithdrawal(SubscriberState state, string? seenBy, DateTimeOffset? until, DateTimeOffset time)
    {
        var ended = Open(state, time).Where(IsOfService).Where(link => link.UntilUnixMs == until?.ToUnixTimeMilliseconds() || MayBeSeen(link)).ToList();
        if (ended.Count == 0)
            return Decision<int>.Nothing(0);
        return AccessEntry.Commit(state, ended.Count, access => ended.ForEach(link => access.Links.Remove(link)));

        // Setup links, and those from before 0.8.0, name no operator.
        bool MayBeSeen(StoredLink link)
        {
            if (seenBy is null)
                return false;
            return link.SeenBy == 0 ? link.MailStamp == 0 || link.IsSeenByStaff : link.SeenBy == AccessViews.Digest(seenBy);
        }
    }

    /// <summary>The links that issue a password and work at a time.</summary>
    /// <remarks>A link ends with the device that made it. It also ends with its epoch, because the entry that redeemed it may have been lost.</remarks>
    public static IEnumerable<StoredLink> Open(SubscriberState state, DateTimeOffset time) => state.Access().Links.Where(link =>
        !link.IsOfPortal() && link.IsCurrent(state, time)
        && (IsOfService(link) || state.FindDevice(new DeviceId(link.By)) is { } maker && maker.Stamp == link.ByStamp && MayAsk(maker, (LinkPurpose)link.Purpose)));

    /// <summary>Whether a link is unexpired, of the current epoch and of an undeleted account, and any mail stamp of it is still valid.</summary>
    public static bool IsCurrent(this StoredLink link, SubscriberState state, DateTimeOffset time) =>
        state.Stored.Deletion is null && link.UntilUnixMs > time.ToUnixTimeMilliseconds() && link.Epoch == state.Stored.Epoch
        && state.HasMailStamp(link.MailStamp);

    /// <summary>The link that has this secret; <see langword="null"/> if none works.</summary>
    public static StoredLink? Find(SubscriberState state, string secret, DateTimeOffset time) =>
        secret.Length == OneTimeLink.SecretLength && Hash(secret) is var hash ? Open(state, time).FirstOrDefault(link => link.Hash == hash) : null;

    public static LinkInfo ToInfo(this StoredLink link) =>
        new((LinkPurpose)link.Purpose, link.Name.Length > 0 ? link.Name : null, StateViews.ToTime(link.UntilUnixMs), CreatorOf(link))
        {
            Scope = StateViews.ToScope(link.Scope),
            SecuresAccount = link.SecuresAccount,
        };

    /// <summary>Whether it gives the account's own password.</summary>
    public static bool OwnsAccount(this StoredLink link) => link is { Purpose: (int)LinkPurpose.Account, IsSeenByStaff: false };

    /// <summary>Whether it gives the account's own password, and the service has handed it to an operator or a program instead of mailing it.</summary>
    public static bool IsForSetup(StoredLink link) => link.OwnsAccount() && IsOfService(link) && link.MailStamp == 0;

    private static StoredLink Store(LinkRequest request, OneTimeLink link, ByteString epoch) => new()
    {
        Hash = Hash(link.Secret),
        Purpose = (int)request.Purpose,
        UntilUnixMs = link.Until.ToUnixTimeMilliseconds(),
        Epoch = epoch,
        By = request.By.Value,
        Name = request.Name?.Trim() ?? string.Empty,
        IsSeenByStaff = request.IsSeenByStaff,
        SeenBy = request.SeenBy is { } name ? AccessViews.Digest(name) : 0,
        Replaces = request.Replaces?.Value ?? string.Empty,
        SecuresAccount = request.SecuresAccount,
        KeepsEmail = request.KeepsEmail,
    };

    private static RefusalReason? Refuse(SubscriberState state, LinkRequest request)
    {
        if (request.By != DeviceId.Administration && !(state.FindDevice(request.By) is { } by && MayAsk(by, request.Purpose)))
            return RefusalReason.NotAllowed;

        // A device that owns the account cannot be replaced: its successor would be a phone, and the account might have no owner left.
        if (request.Replaces is { } replaced)
            return state.FindDevice(replaced) is not { } phone ? RefusalReason.ItemMissing : phone.Owns() ? RefusalReason.NotAllowed : null;
        var needsRoom = request.Purpose == LinkPurpose.Phone || request.IsSeenByStaff;
        return needsRoom && state.Devices.Count >= SubscriberLimits.Devices ? RefusalReason.LimitReached : null;
    }

    private static bool MayAsk(DeviceInfo device, LinkPurpose purpose) =>
        (purpose == LinkPurpose.Phone && device.Scope == DeviceScope.Everything) || device.Owns();

    private static DeviceId CreatorOf(StoredLink link) => link.IsOfPortal() ? DeviceId.Administration : new DeviceId(link.By);

    private static bool IsOfService(StoredLink link) => link.By == DeviceId.Administration.Value;

    private static ByteString Hash(string secret) => ByteString.CopyFrom(SHA256.HashData(Encoding.UTF8.GetBytes(secret)));
}
