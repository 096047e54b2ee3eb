using System.Text;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Access;

/// <summary>Decides the redemption of a one-time link or a recovery code. One entry consumes it and adds the new password. Pure.</summary>
internal static class RedemptionDecider
{
    /// <summary>How long a retry of the same attempt returns the same password.</summary>
    public static readonly TimeSpan RepeatWindow = TimeSpan.FromMinutes(10);

    private const int LabelLength = 40;

    /// <summary>Redeems a secret.</summary>
    /// <param name="state">The state.</param>
    /// <param name="secret">A link's secret, or a recovery code.</param>
    /// <param name="password">The password derived from the secret and the attempt id. It also identifies a retry.</param>
    /// <param name="time">The current time.</param>
    /// <param name="securesAll">Whether the upgrade to 0.8.0 is finalized; see <see cref="AccountSecuring"/>.</param>
    public static Decision<AddDeviceResult> Decide(SubscriberState state, string secret, AppPassword password, DateTimeOffset time, bool securesAll)
    {
        if (AppPassword.Find(state.Devices.Values, password.Text) is { } made && time - StateViews.ToTime(made.CreatedUnixMs) < RepeatWindow)
            return Decision<AddDeviceResult>.Nothing(Given(made, password));
        DateTimeOffset? trustsAt = securesAll ? time : null;
        if (LinkDecider.Find(state, secret, time) is { } link)
        {
            if (link.SecuresAccount)
                return Secure(state, link, password, time, securesAll);
            return link.OwnsAccount() ? GiveAccount(state, password, link, trustsAt, _ => { }) : GivePhone(state, link, password, time);
        }

        return state.Stored.Deletion is null && RecoveryCodes.Find(state, secret) is { } code
            ? GiveAccount(state, password, link: null, trustsAt, access => access.RecoveryCodes.Remove(code))
            : Refuse(RefusalReason.ItemMissing);
    }

    /// <summary>Adds a phone as if a link were made and redeemed at once.</summary>
    /// <param name="state">The state.</param>
    /// <param name="requestId">The idempotency key.</param>
    /// <param name="request">The link.</param>
    /// <param name="derive">Returns the password for a secret and the request's attempt.</param>
    /// <param name="time">The current time.</param>
    public static Decision<AddDeviceResult> DecidePhone(
        SubscriberState state, RequestId requestId, LinkRequest request, Func<string, AppPassword> derive, DateTimeOffset time)
    {
        if (state.Devices.GetValueOrDefault(request.By.Value) is not { } maker || state.Describe(maker).Scope != DeviceScope.Everything)
            return Refuse(RefusalReason.NotAllowed);
        var password = derive(maker.Hash.ToBase64());
        if (AppPassword.Find(state.Devices.Values, password.Text) is { } made)
            return Decision<AddDeviceResult>.Nothing(Given(made, password));
        var signedOut = state.Access().SignedOut.Select(former => former.Device);
        if (state.Requests.Find(requestId) is not null || AppPassword.Find(signedOut, password.Text) is not null)
            return Refuse(RefusalReason.PreconditionFailed);
        var link = new StoredLink { Purpose = (int)LinkPurpose.Phone, By = maker.Id, Name = request.Name!.Trim() };
        return GivePhone(state, link, password, time);
    }

    // The new password has a new label, so the list of signed-out devices and the history tell it from the one that may have been stolen.
    private static Decision<AddDeviceResult> Secure(SubscriberState state, StoredLink link, AppPassword password, DateTimeOffset time, bool securesAll)
    {
        var added = DeviceDecider.Add(new DeviceId(FreeLabel(state, "account")), password, kind: DeviceKind.Account);
        var notified = MailedLinks.IsUnverified(state) ? null : StoredProfiles.Of(state).Email;
        if (securesAll && notified is not null && TrustedAddress.IsSuspect(state, time))
            notified = null;
        var result = Given(added.DeviceAdded.Device, password) with { NoticeEmail = notified };
        return AccountSecuring.Commit(state, result, new DeviceId(link.By), time, added, securesAll ? time : null, link.KeepsEmail);
    }

    // The device limit does not apply, because the holder of any phone could exhaust it. Other links to an account password are revoked.
    private static Decision<AddDeviceResult> GiveAccount(
        SubscriberState state, AppPassword password, StoredLink? link, DateTimeOffset? trustsAt, Action<StoredAccess> useUp)
    {
        var replaced = state.Devices.Values.Where(device => device.Kind == (int)DeviceKind.Account).Select(device => device.Id).ToList();
        var label = replaced.FirstOrDefault() ?? FreeLabel(state, "account");
        var added = DeviceDecider.Add(new DeviceId(label), password);
        added.DeviceAdded.Device.Kind = (int)DeviceKind.Account;
        var others = replaced.Skip(1).Select(id => new Mutation { DeviceRevoked = new DeviceRevoked { Id = id } });
        var isFirst = state.Devices.Count == 0 && state.Access() is { HasOwnPassword: false, SignedOut.Count: 0 };
        var notified = isFirst || MailedLinks.IsUnverified(state) ? null : StoredProfiles.Of(state).Email;
        List<Mutation> mutations = [AccessEntry.Replace(state, Change), added, .. others];
        return AccessEntry.Commit(Given(added.DeviceAdded.Device, password) with { NoticeEmail = notified }, mutations);

        void Change(StoredSubscriber record)
        {
            var access = record.Access;
            useUp(access);
            access.HasOwnPassword = true;

            // A subscriber who needs a recovery code or the support desk may have lost the account to an attacker who reads the confirmed mailbox. An initial
            // password may be on a lost phone. So the address stays confirmed only if the account password confirmed it, or the link came from that mailbox.
            var isRecovery = link is null || link.By == DeviceId.Administration.Value;
            var confirmer = MailedLinks.FindConfirmer(state);
            var passesOn = !isRecovery && confirmer is not null && (replaced.Contains(confirmer.Id) || link!.MailStamp != 0);
            AccessTable.End(access, AccessEvents.NewAccountPassword | (isRecovery ? AccessEvents.Recovery : AccessEvents.None), endsConfirmation: !passesOn);
            if (passesOn)
                access.EmailConfirmation = MailedLinks.ConfirmationBy(state, added.DeviceAdded.Device);
            else if (trustsAt is { } time)
                TrustedAddress.KeepEstablished(state, record, time);

            // Recovery codes exist to replace the account password, so the unused ones stay valid.
            if (replaced.Contains(access.RecoveryMaker))
                access.RecoveryMaker = label;
            foreach (var former in access.SignedOut.Where(former => former.Device.Kind == (int)DeviceKind.Account).ToList())
                access.SignedOut.Remove(former);
        }
    }

    private static Decision<AddDeviceResult> GivePhone(SubscriberState state, StoredLink link, AppPassword password, DateTimeOffset time)
    {
        var replaces = state.FindDevice(new DeviceId(link.Replaces)) is { } phone && !phone.Owns();
        if (!replaces && state.Devices.Count >= SubscriberLimits.Devices)
            return Refuse(RefusalReason.LimitReached);
        var unnamed = link.Purpose == (int)LinkPurpose.Account ? PasswordResets.Label : "phone";
        var label = replaces ? link.Replaces : FreeLabel(state, Label(link.Name) ?? unnamed);
        var maker = state.Devices.GetValueOrDefault(link.By);
        var added = DeviceDecider.Add(new DeviceId(label), password, link.IsSeenByStaff || maker is { IsByStaff: true });
        var device = added.DeviceAdded.Device;
        (device.Kind, device.Name, device.StaffOriginUnixMs) = ((int)DeviceKind.Phone, link.Name, maker?.StaffOrigin() ?? 0);
        device.Scope = link.Scope;
        device.IsFromProvider = maker is { IsFromProvider: true } || maker?.AddedBy == DeviceId.Provider.Value || link.By == DeviceId.Provider.Value;

        // A device that renews its own password still descends from the one that added it.
        device.AddedBy = maker?.Id == label ? maker.AddedBy : link.By;
        var changes = replaces ? new Revocation(state, state.Devices[label], new DeviceId(link.By), time).Renew(UseUp) : [AccessEntry.Change(state, UseUp)];
        return AccessEntry.Commit(Given(device, password), [.. changes, added]);

        void UseUp(StoredAccess access) => access.Links.Remove(link);
    }

    /// <summary>The label for a name, for operators and logs: "Ann's phone" is anns-phone.</summary>
    public static string? Label(string name)
    {
        var label = new StringBuilder();
        foreach (var letter in name.ToLowerInvariant())
        {
            if (char.IsAsciiLetterOrDigit(letter))
                label.Append(letter);
            else if (letter is ' ' or '-' && label is [.., not '-'])
                label.Append('-');
        }

        return label.ToString(0, Math.Min(label.Length, LabelLength)).TrimEnd('-') is { Length: > 0 } text ? text : null;
    }

    /// <summary>Finds an unused label. It also avoids the labels of signed-out devices, which could otherwise not be reinstated.</summary>
    public static string FreeLabel(SubscriberState state, string wish) =>
        Enumerable.Range(1, int.MaxValue).Select(number => number == 1 ? wish : FormattableString.Invariant($"{wish}-{number}")).First(label =>
            label != DeviceId.Administration.Value && !state.Devices.ContainsKey(label) && state.Access().SignedOut.All(former => former.Device.Id != label));

    private static AddDeviceResult Given(StoredDevice device, AppPassword password) => new(new DeviceCredential(new DeviceId(device.Id), password.Text), null);

    private static Decision<AddDeviceResult> Refuse(RefusalReason reason) => Decision<AddDeviceResult>.Nothing(new AddDeviceResult(null, reason));
}
