using System.Runtime.CompilerServices;

namespace OrleansPim.Client;

/// <summary>
/// Typed calls for access to one account: one-time links, recovery codes, signing out and resyncing devices, and assigning who sends warnings to its owner.
/// Also the state of the devices' photo backups.
/// </summary>
/// <remarks>Thread-safe. Throws and retries like <see cref="SubscriberClient"/>.</remarks>
public sealed class SubscriberAccess
{
    private static readonly RequestIdSource Attempts = new();

    private readonly ISubscriberGrain _grain;
    private readonly CallPolicy _policy;

    internal SubscriberAccess(ISubscriberGrain grain, CallPolicy policy) => (_grain, _policy) = (grain, policy);

    /// <inheritdoc cref="CallPolicy.OwnDevice"/>
    internal DeviceId OwnDevice => _policy.OwnDevice;

    /// <summary>Gets the client from which this one was made.</summary>
    internal SubscriberClient? Subscriber { get; init; }

    /// <summary>Adds a phone at the request of another device, as the web portal does. The phone can use all data, and does not own the account.</summary>
    /// <param name="by">The signed-in device that asks.</param>
    /// <param name="name">The phone's display name; see <see cref="LinkRequest.IsName"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The label and the password; or <see cref="RefusalReason.LimitReached"/> or <see cref="RefusalReason.NotAllowed"/>.</returns>
    /// <remarks>Each call adds a phone. After an <see cref="UnknownOutcomeException"/>, one may be listed whose password nobody has.</remarks>
    public async Task<AddDeviceResult> AddPhoneAsync(DeviceId by, string name, CancellationToken cancellationToken = default)
    {
        var made = await MakeLinkAsync(new LinkRequest(LinkPurpose.Phone, by) { Name = name }, cancellationToken).ConfigureAwait(false);
        if (made.Link is not { } link)
            return new AddDeviceResult(null, made.Refusal);

        // The link's secret authorizes this call, so it needs no credential. Revoking the device that made the link revokes the link too.
        return await Subscriber!.AsService(link.Subscriber).Access.RedeemAsync(link.Secret, Attempts.Next(), cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc cref="IAccountSecurityGrain.AddPhoneAsync"/>
    public Task<AddDeviceResult> AddPhoneAsync(RequestId attempt, DeviceId by, string name, CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.AddPhoneAsync(attempt, by, name, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="IAccountSecurityGrain.SecureAsync"/>
    public Task<RefusalReason?> SecureAsync(RequestId requestId, DeviceId by, CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.SecureAsync(requestId, by, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="IAccountSecurityGrain.GetAccessChangesAsync"/>
    internal Task<IReadOnlyList<AccessChange>> GetChangesAsync(CancellationToken cancellationToken) =>
        Calls().ExecuteLongAsync(_grain, static (grain, token) => grain.GetAccessChangesAsync(token), isChange: false, cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.GetAccessAsync"/>
    public Task<AccessInfo> GetAsync(CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, static (grain, token) => grain.GetAccessAsync(token), isChange: false, cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.MakeLinkAsync"/>
    public async Task<LinkResult> MakeLinkAsync(LinkRequest request, CancellationToken cancellationToken = default)
    {
        var result = await Calls().ExecuteAloneAsync(_grain, (grain, token) => grain.MakeLinkAsync(request, token), isChange: true, cancellationToken)
            .ConfigureAwait(false);

        // An older silo ignores the requested scope and makes a link to all data. Throwing discards its secret, so it cannot be used.
        return result is { Link: not null, Scope: DeviceScope.Everything } && request.Scope != DeviceScope.Everything
            ? throw LinkRequest.ScopeUnavailable()
            : result;
    }

    /// <inheritdoc cref="ISubscriberGrain.FindLinkAsync"/>
    public Task<LinkInfo?> FindLinkAsync(string secret, CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.FindLinkAsync(secret, token), isChange: false, cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.RedeemAsync"/>
    public Task<AddDeviceResult> RedeemAsync(string secret, RequestId attempt, CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.RedeemAsync(secret, attempt, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.WithdrawLinksAsync"/>
    public Task WithdrawAsync(bool withRecoveryCodes, CancellationToken cancellationToken = default) => Calls().ExecuteAloneAsync(
        _grain,
        async (grain, token) =>
        {
            await grain.WithdrawLinksAsync(withRecoveryCodes, token).ConfigureAwait(false);
            return true;
        },
        isChange: true,
        cancellationToken);

    /// <inheritdoc cref="IAccountSecurityGrain.WithdrawStaffLinksAsync"/>
    internal Task<int> WithdrawStaffLinksAsync(string? seenBy, DateTimeOffset? until, CancellationToken cancellationToken) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.WithdrawStaffLinksAsync(seenBy, until, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.MakeRecoveryCodesAsync"/>
    public Task<IReadOnlyList<string>> MakeRecoveryCodesAsync(DeviceId by, RequestId attempt, CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.MakeRecoveryCodesAsync(by, attempt, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.SignOutAsync"/>
    public Task<RefusalReason?> SignOutAsync(RequestId requestId, DeviceId device, DeviceId by, CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.SignOutAsync(requestId, device, by, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.LetInAsync"/>
    public Task<RefusalReason?> LetInAsync(RequestId requestId, DeviceId device, DeviceId by, CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.LetInAsync(requestId, device, by, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.ClaimDeletionsAsync"/>
    public Task<IReadOnlyList<long>> ClaimDeletionsAsync(RequestId requestId, IReadOnlyList<long> deletions, CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.ClaimDeletionsAsync(requestId, deletions, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.ReissueLinkAsync"/>
    public Task<LinkResult> ReissueLinkAsync(TimeSpan lifetime, CancellationToken cancellationToken = default) =>
        Calls().ExecuteAloneAsync(_grain, (grain, token) => grain.ReissueLinkAsync(lifetime, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.ResyncAsync"/>
    public Task<long> ResyncDevicesAsync(ResyncTags tags, CancellationToken cancellationToken = default) =>
        Calls().ExecuteAloneAsync(_grain, (grain, token) => grain.ResyncAsync(tags, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.ChangeAccountAsync"/>
    public Task<int> ChangeAccountAsync(RequestId requestId, AccountChange change, CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.ChangeAccountAsync(requestId, change, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.ClaimRollbackAsync"/>
    public Task<bool> ClaimRollbackAsync(RequestId requestId, CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.ClaimRollbackAsync(requestId, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="IPhotoBackupGrain.GetPhotoBackupsAsync"/>
    public Task<IReadOnlyList<PhotoBackup>> GetPhotoBackupsAsync(CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, static (grain, token) => grain.GetPhotoBackupsAsync(token), isChange: false, cancellationToken);

    /// <inheritdoc cref="IPhotoBackupGrain.NoteRefusedUploadAsync"/>
    public Task<bool> NoteRefusedUploadAsync(RefusedUpload upload, CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.NoteRefusedUploadAsync(upload, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="IPhotoBackupGrain.ReportStoppedBackupsAsync"/>
    internal Task<bool> ReportStoppedBackupsAsync(CancellationToken cancellationToken) =>
        Calls().ExecuteLongAsync(_grain, static (grain, token) => grain.ReportStoppedBackupsAsync(token), isChange: true, cancellationToken);

    /// <inheritdoc cref="IPhotoBackupGrain.FindPhotoByNumberAsync"/>
    internal Task<Item?> FindPhotoByNumberAsync(long number, CancellationToken cancellationToken) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.FindPhotoByNumberAsync(number, token), isChange: false, cancellationToken);

    /// <inheritdoc cref="IPhotoBackupGrain.DismissPhotoBackupAsync"/>
    public Task<bool> DismissPhotoBackupAsync(DeviceId device, DeviceId by, CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.DismissPhotoBackupAsync(device, by, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.DismissRollbackAsync"/>
    public Task<bool> DismissRollbackAsync(Guid epoch, DeviceId by, CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.DismissRollbackAsync(epoch, by, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="IListingPauseGrain.ResumeListingsAsync"/>
    public Task<bool> ResumeListingsAsync(DateTimeOffset since, DeviceId by, CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.ResumeListingsAsync(since, by, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.RememberBrowserAsync"/>
    public Task<bool> RememberBrowserAsync(RequestId browser, DeviceId device, long stamp, string name, CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.RememberBrowserAsync(browser, device, stamp, name, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.ForgetBrowserAsync"/>
    public Task<bool> ForgetBrowserAsync(RequestId browser, DeviceId by, CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.ForgetBrowserAsync(browser, by, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="IAccountSecurityGrain.EndSessionsAsync"/>
    internal Task<bool> EndSessionsAsync(DeviceId device, long stamp, DateTimeOffset before, CancellationToken cancellationToken) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.EndSessionsAsync(device, stamp, before, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.SignInByLinkAsync"/>
    public Task<LinkSignIn?> SignInByLinkAsync(string secret, RequestId attempt, CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.SignInByLinkAsync(secret, attempt, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="IProviderSignInGrain.SignInByProviderAsync"/>
    internal Task<ProviderSignInResult> SignInByProviderAsync(ProviderSignIn request, CancellationToken cancellationToken) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.SignInByProviderAsync(request, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.ConfirmEmailAsync"/>
    public Task<bool> ConfirmEmailAsync(string secret, DeviceId by, CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.ConfirmEmailAsync(secret, by, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="ISubscriberGrain.DismissWelcomeAsync"/>
    public Task<bool> DismissWelcomeAsync(bool isDismissed, DeviceId by, CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.DismissWelcomeAsync(isDismissed, by, token), isChange: true, cancellationToken);

    private TracedCalls Calls([CallerMemberName] string method = "") => new(_policy, method);
}
