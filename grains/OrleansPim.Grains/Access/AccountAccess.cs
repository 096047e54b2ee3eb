using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Grains.Access;

/// <summary>Validates, decides and commits the grain's calls about account access, such as one-time links, recovery codes and sign-outs.</summary>
/// <remarks>Securing may change the address, so <c>followProfile</c> updates its copies. Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class AccountAccess(SubscriberLedger subscriber, SubscriberChanges changes, DeviceLogins logins, Func<CancellationToken, Task> followProfile)
{
    /// <summary>Longer texts are neither a link's secret nor a recovery code.</summary>
    private const int MaximumSecretLength = 256;

    public SignInFailures Failures { get; } = new(subscriber, changes);

    public ProviderSignIns Provider => new(subscriber, changes, logins);

    private DateTimeOffset Now => subscriber.Settings.Time.GetUtcNow();

    private bool SecuresAll => subscriber.Settings.Regions.Allows(Features.CompleteSecuring);

    /// <inheritdoc cref="ISubscriberGrain.GetAccessAsync"/>
    public async Task<AccessInfo> GetAsync(Caller caller, CancellationToken cancellationToken)
    {
        var state = await subscriber.ReadEvenIfDeletedAsync(caller, ReadConsistency.Bounded, needsProperties: false, cancellationToken);
        return new AccessInfo
        {
            Devices = logins.Complete([.. state.Devices.Values.Select(state.Describe)]),
            SignedOut = SignOutDecider.List(state),
            FailedSignIns = Failures.List(state),
            Links = [.. LinkDecider.Open(state, Now).Concat(MailedLinks.Open(state, Now)).Select(LinkDecider.ToInfo)],
            RecoveryCodes = RecoveryCodes.Left(state),
            RecoveryCodesBy = RecoveryCodes.Left(state) > 0 ? RecoveryCodes.MakerOf(state) : null,
            Provider = SecuresAll ? ProviderAccess.Describe(state) : null,
            ReturningEmail = SecuresAll ? TrustedAddress.FindReturning(state, Now) : null,
        };
    }

    /// <inheritdoc cref="ISubscriberGrain.MakeLinkAsync"/>
    public Task<LinkResult> MakeLinkAsync(Caller caller, LinkRequest request, CancellationToken cancellationToken)
    {
        LinkDecider.Check(request);
        if (request.Scope != DeviceScope.Everything && !subscriber.Settings.Regions.Allows(Features.PhotoPasswords))
            throw LinkRequest.ScopeUnavailable();
        if (request.SecuresAccount)
            RequireSecuring();
        if (!request.SecuresAccount || !SecuresAll)
            request = request with { KeepsEmail = false };
        if (!subscriber.Settings.Regions.Allows(Features.SingleWithdrawals) || request.By != DeviceId.Administration)
            request = request with { SeenBy = null };
        var (link, mailStamp) = (NewLink(subscriber, request.Lifetime), MailStampOf(caller));
        return RunAsync(caller, NewRequest(), request.By, (state, time) => LinkDecider.Decide(state, request, link, time, mailStamp), cancellationToken);
    }

    /// <inheritdoc cref="ISubscriberGrain.ReissueLinkAsync"/>
    public Task<LinkResult> ReissueLinkAsync(Caller caller, TimeSpan lifetime, CancellationToken cancellationToken)
    {
        LinkDecider.Check(lifetime);
        var link = NewLink(subscriber, lifetime);
        return RunAsync(caller, NewRequest(), DeviceId.Administration, (state, time) => LinkDecider.DecideReissue(state, link, time), cancellationToken);
    }

    /// <summary>Generates a one-time link, without storing it.</summary>
    public static OneTimeLink NewLink(SubscriberLedger subscriber, TimeSpan lifetime) =>
        new(subscriber.Id, AppPassword.Generate(subscriber.Settings.Ids).Text, subscriber.Settings.Time.GetUtcNow() + lifetime);

    /// <inheritdoc cref="ISubscriberGrain.FindLinkAsync"/>
    public async Task<LinkInfo?> FindLinkAsync(Caller caller, string secret, CancellationToken cancellationToken)
    {
        if (await subscriber.TryOpenAsync(caller, cancellationToken) is null)
            return null;
        var state = await subscriber.ReadAsync(caller, ReadConsistency.Linearizable, cancellationToken);
        return (LinkDecider.Find(state, secret, Now) ?? MailedLinks.Find(state, secret, Now))?.ToInfo();
    }

    /// <inheritdoc cref="ISubscriberGrain.RedeemAsync"/>
    public async Task<AddDeviceResult> RedeemAsync(Caller caller, string secret, RequestId attempt, CancellationToken cancellationToken)
    {
        ChangeRules.Check(attempt, DeviceId.Administration);
        var unknown = new AddDeviceResult(null, RefusalReason.ItemMissing);
        if (secret.Length > MaximumSecretLength)
            return unknown;
        if (await subscriber.TryOpenAsync(caller, cancellationToken) is null)
            return unknown;
        var read = RecoveryCodes.Read(secret);
        var password = AppPassword.Derive(read, attempt, subscriber.Settings.Ids);
        var secures = false;
        var result = await SignInAsync(caller, Decide, cancellationToken);
        if (secures)
            await followProfile(cancellationToken);
        if (result.Credential is null && read.Length != OneTimeLink.SecretLength)
            Failures.Note(await subscriber.ReadAsync(caller, ReadConsistency.Bounded, cancellationToken), null);
        return result;

        Decision<AddDeviceResult> Decide(SubscriberState state, DateTimeOffset time)
        {
            // A retry finds no link any more, and its first attempt may have failed to update the copies.
            var isRetry = AppPassword.Find(state.Devices.Values, password.Text) is { Kind: (int)DeviceKind.Account };
            secures = SecuresAll && (isRetry || LinkDecider.Find(state, read, time) is { SecuresAccount: true });
            if (subscriber.Settings.Regions.Allows(Features.PasswordResets))
                return PasswordResets.Decide(state, read, password, time, SecuresAll);
            return RedemptionDecider.Decide(state, read, password, time, SecuresAll);
        }
    }

    /// <inheritdoc cref="ISubscriberGrain.WithdrawLinksAsync"/>
    public Task WithdrawAsync(Caller caller, bool withRecoveryCodes, CancellationToken cancellationToken) =>
        RunAsync(caller, NewRequest(), DeviceId.Administration, (state, _) => LinkDecider.DecideWithdrawal(state, withRecoveryCodes), cancellationToken);

    /// <inheritdoc cref="IAccountSecurityGrain.WithdrawStaffLinksAsync"/>
    public Task<int> WithdrawStaffLinksAsync(Caller caller, string? seenBy, DateTimeOffset? until, CancellationToken cancellationToken)
    {
        RequireVersion8(Features.SingleWithdrawals);
        return RunAsync(
            caller, NewRequest(), DeviceId.Administration, (state, time) => LinkDecider.DecideStaffWithdrawal(state, seenBy, until, time), cancellationToken);
    }

    /// <inheritdoc cref="ISubscriberGrain.MakeRecoveryCodesAsync"/>
    public Task<IReadOnlyList<string>> MakeRecoveryCodesAsync(Caller caller, DeviceId by, RequestId attempt, CancellationToken cancellationToken)
    {
        ChangeRules.Check(attempt, by);
        var mailStamp = MailStampOf(caller);
        return RunAsync(caller, RecoveryCodes.RequestOf(attempt), by, (state, _) => RecoveryCodes.Decide(state, by, attempt, mailStamp), cancellationToken);
    }

    /// <inheritdoc cref="ISubscriberGrain.SignOutAsync"/>
    public async Task<RefusalReason?> SignOutAsync(Caller caller, RequestId requestId, DeviceId device, DeviceId by, CancellationToken cancellationToken)
    {
        ChangeRules.Check(requestId, device);
        return await RunAsync(caller, requestId, by, (state, time) => SignOutDecider.Decide(state, requestId, device, by, time, SecuresAll), cancellationToken);
    }

    /// <inheritdoc cref="IAccountSecurityGrain.SecureAsync"/>
    public async Task<RefusalReason?> SecureAsync(Caller caller, RequestId requestId, DeviceId by, CancellationToken cancellationToken)
    {
        RequireSecuring();
        var securesAll = SecuresAll;
        var mayWait = securesAll && caller.Credential is null && by == DeviceId.Administration;
        RefusalReason? refusal;
        try
        {
            refusal = await RunAsync(
                caller, requestId, by, (state, time) => AccountSecuring.Decide(state, requestId, by, time, securesAll ? time : null), cancellationToken);
        }
        catch (Exception exception) when (mayWait && exception is UnavailableException or CorruptReplicasException
            && subscriber is { Hold: { } hold, Revocations: { } revocations })
        {
            await revocations.AddAsync(device: null, hold, cancellationToken);
            return null;
        }

        if (securesAll && refusal is null)
            await followProfile(cancellationToken);
        return refusal;
    }

    /// <inheritdoc cref="IAccountSecurityGrain.AddPhoneAsync"/>
    public Task<AddDeviceResult> AddPhoneAsync(Caller caller, RequestId attempt, DeviceId by, string name, CancellationToken cancellationToken)
    {
        ChangeRules.Check(attempt, by);
        var request = new LinkRequest(LinkPurpose.Phone, by) { Name = name ?? string.Empty };
        LinkDecider.Check(request);

        // The ledger stores the request id, and the password must not follow from what is stored.
        var requestId = RecoveryCodes.RequestOf(attempt);
        return RunAsync(caller, requestId, by, (state, time) => RedemptionDecider.DecidePhone(state, requestId, request, Derive, time), cancellationToken);

        AppPassword Derive(string secret) => AppPassword.Derive(secret, attempt, subscriber.Settings.Ids);
    }

    /// <inheritdoc cref="ISubscriberGrain.LetInAsync"/>
    public Task<RefusalReason?> LetInAsync(Caller caller, RequestId requestId, DeviceId device, DeviceId by, CancellationToken cancellationToken)
    {
        ChangeRules.Check(requestId, device);
        return RunAsync(caller, requestId, by, (state, _) => SignOutDecider.DecideReturn(state, requestId, device, by), cancellationToken);
    }

    /// <inheritdoc cref="ISubscriberGrain.ClaimDeletionsAsync"/>
    public Task<IReadOnlyList<long>> ClaimAsync(Caller caller, RequestId requestId, IReadOnlyList<long> deletions, CancellationToken cancellationToken) =>
        RunAsync(caller, requestId, DeviceId.Administration, (state, time) => ClaimDecider.Decide(state, requestId, deletions, time), cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.ClaimRollbackAsync"/>
    public Task<bool> ClaimRollbackAsync(Caller caller, RequestId requestId, CancellationToken cancellationToken) =>
        RunAsync(caller, requestId, DeviceId.Administration, (state, time) => RollbackNotice.DecideClaim(state, requestId, time), cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.DismissRollbackAsync"/>
    public Task<bool> DismissRollbackAsync(Caller caller, Guid epoch, DeviceId by, CancellationToken cancellationToken) =>
        RunAsync(caller, NewRequest(), by, (state, _) => RollbackNotice.DecideDismissal(state, epoch, by), cancellationToken);

    /// <inheritdoc cref="IListingPauseGrain.ResumeListingsAsync"/>
    public Task<bool> ResumeListingsAsync(Caller caller, DateTimeOffset since, DeviceId by, CancellationToken cancellationToken) =>
        RunAsync(caller, NewRequest(), by, (state, time) => ListingPauses.DecideResume(state, since, by, time), cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.RememberBrowserAsync"/>
    public Task<bool> RememberBrowserAsync(Caller caller, RequestId browser, DeviceId device, long stamp, string name, CancellationToken cancellationToken)
    {
        ChangeRules.Check(browser, device);
        if (name.Length > RememberedBrowser.MaximumNameLength || name.AsSpan().ContainsAnyExceptInRange(' ', '~'))
            throw new InvalidException(InvalidReason.DeviceId, $"A browser name must have at most {RememberedBrowser.MaximumNameLength} ASCII characters.");
        var mailStamp = MailStampOf(caller);
        return RunAsync(
            caller, NewRequest(), device, (state, time) => PortalLinks.DecideRemember(state, browser, device, stamp, name, time, mailStamp), cancellationToken);
    }

    /// <inheritdoc cref="ISubscriberGrain.ForgetBrowserAsync"/>
    public Task<bool> ForgetBrowserAsync(Caller caller, RequestId browser, DeviceId by, CancellationToken cancellationToken) =>
        RunAsync(caller, NewRequest(), by, (state, time) => PortalLinks.DecideForget(state, browser, time), cancellationToken);

    /// <inheritdoc cref="IAccountSecurityGrain.EndSessionsAsync"/>
    public Task<bool> EndSessionsAsync(Caller caller, DeviceId device, long stamp, DateTimeOffset before, CancellationToken cancellationToken)
    {
        RequireVersion8(Features.EndedSessions);
        return RunAsync(caller, NewRequest(), device, (state, time) => SessionEnds.Decide(state, device, stamp, before, time), cancellationToken);
    }

    /// <inheritdoc cref="ISubscriberGrain.SignInByLinkAsync"/>
    public async Task<LinkSignIn?> SignInByLinkAsync(Caller caller, string secret, RequestId attempt, CancellationToken cancellationToken)
    {
        var by = DeviceId.Administration;
        ChangeRules.Check(attempt, by);
        if (secret.Length != OneTimeLink.SecretLength)
            return null;
        if (await subscriber.TryOpenAsync(caller, cancellationToken) is null)
            return null;
        return await SignInAsync(caller, (state, time) => MailedLinks.DecideSignIn(state, secret, attempt, time), cancellationToken);
    }

    /// <inheritdoc cref="ISubscriberGrain.ConfirmEmailAsync"/>
    public async Task<bool> ConfirmEmailAsync(Caller caller, string secret, DeviceId by, CancellationToken cancellationToken)
    {
        // The record comes first (rule N1), but only for the reader of the mail: anybody else could push the address's owner out of it.
        var ledger = await subscriber.OpenFreshEvenIfDeletedAsync(Caller.Service, ReadConsistency.Linearizable, cancellationToken);
        var link = MailedLinks.Find(ledger.Committed, secret, subscriber.Settings.Time.GetUtcNow());
        if (link is { Purpose: (int)LinkPurpose.ConfirmEmail } && StoredProfiles.Of(ledger.Committed).Email is { } address)
            await new NameRecords(subscriber.Settings).AddAsync(AccountName.OfAddress(address), subscriber.Id, cancellationToken);
        return await RunAsync(
            caller, NewRequest(), by, (state, time) => MailedLinks.DecideConfirmation(state, secret, by, time, SecuresAll), cancellationToken);
    }

    /// <inheritdoc cref="ISubscriberGrain.DismissWelcomeAsync"/>
    public Task<bool> DismissWelcomeAsync(Caller caller, bool isDismissed, DeviceId by, CancellationToken cancellationToken) =>
        RunAsync(caller, NewRequest(), by, (state, _) => PortalLinks.DecideWelcome(state, isDismissed), cancellationToken);

    private static long MailStampOf(Caller caller) => caller.Credential?.MailStamp ?? 0;

    private void RequireSecuring()
    {
        if (subscriber.Settings.Regions.Allows(Features.SecuredAccounts))
            return;
        throw new InvalidException(
            InvalidReason.UpgradeNotFinalized, "Securing an account needs version 0.7.0. Upgrade all processes, and then run: pim upgrade finalize");
    }

    private void RequireVersion8(FormatLevel feature)
    {
        if (subscriber.Settings.Regions.Allows(feature))
            return;
        throw new InvalidException(
            InvalidReason.UpgradeNotFinalized, "This call needs version 0.8.0. Upgrade all processes, and then run: pim upgrade finalize");
    }

    private Task<TResult> SignInAsync<TResult>(
        Caller caller, Func<SubscriberState, DateTimeOffset, Decision<TResult>> decide, CancellationToken cancellationToken) =>
        RunAsync(caller, NewRequest(), DeviceId.Administration, (state, time) => SuspendedAccount.CheckSignIn(state, decide(state, time)), cancellationToken);

    private Task<TResult> RunAsync<TResult>(
        Caller caller, RequestId requestId, DeviceId by, Func<SubscriberState, DateTimeOffset, Decision<TResult>> decide, CancellationToken cancellationToken)
    {
        ChangeRules.Check(requestId, by);
        var sender = caller.Credential?.Device ?? by;
        return changes.RunAsync(caller, requestId, by, Decide, cancellationToken);

        // The deciders grant the rights of the device that the call names, so a phone must not name another one.
        Decision<TResult> Decide(SubscriberState state, DateTimeOffset time) =>
            sender != by && state.Devices.ContainsKey(by.Value) ? decide(state, time) with { NeedsOwner = true } : decide(state, time);
    }

    private RequestId NewRequest() => new(subscriber.Settings.Ids.NextId());
}
