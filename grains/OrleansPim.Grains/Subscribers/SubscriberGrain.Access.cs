namespace OrleansPim.Grains.Subscribers;

/// <summary>One-time links, recovery codes, signing devices out, and notices.</summary>
internal sealed partial class SubscriberGrain
{
    /// <inheritdoc/>
    public Task<AccessInfo> GetAccessAsync(CancellationToken cancellationToken) => _access.GetAsync(cancellationToken);

    /// <inheritdoc/>
    public Task<LinkResult> MakeLinkAsync(LinkRequest request, CancellationToken cancellationToken) => _access.MakeLinkAsync(request, cancellationToken);

    /// <inheritdoc/>
    public Task<LinkInfo?> FindLinkAsync(string secret, CancellationToken cancellationToken) => _access.FindLinkAsync(secret, cancellationToken);

    /// <inheritdoc/>
    public Task<AddDeviceResult> RedeemAsync(string secret, RequestId attempt, CancellationToken cancellationToken) =>
        _access.RedeemAsync(secret, attempt, cancellationToken);

    /// <inheritdoc/>
    public Task WithdrawLinksAsync(bool withRecoveryCodes, CancellationToken cancellationToken) => _access.WithdrawAsync(withRecoveryCodes, cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> MakeRecoveryCodesAsync(DeviceId by, RequestId attempt, CancellationToken cancellationToken) =>
        _access.MakeRecoveryCodesAsync(by, attempt, cancellationToken);

    /// <inheritdoc/>
    public Task<RefusalReason?> SignOutAsync(RequestId requestId, DeviceId device, DeviceId by, CancellationToken cancellationToken) =>
        _access.SignOutAsync(requestId, device, by, cancellationToken);

    /// <inheritdoc/>
    public Task<RefusalReason?> LetInAsync(RequestId requestId, DeviceId device, DeviceId by, CancellationToken cancellationToken) =>
        _access.LetInAsync(requestId, device, by, cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<long>> ClaimDeletionsAsync(RequestId requestId, IReadOnlyList<long> deletions, CancellationToken cancellationToken) =>
        _access.ClaimAsync(requestId, deletions, cancellationToken);

    /// <inheritdoc/>
    public Task<LinkResult> ReissueLinkAsync(TimeSpan lifetime, CancellationToken cancellationToken) =>
        InPassingAsync(() => _access.ReissueLinkAsync(lifetime, cancellationToken));

    /// <inheritdoc/>
    public Task<bool> ClaimRollbackAsync(RequestId requestId, CancellationToken cancellationToken) => _access.ClaimRollbackAsync(requestId, cancellationToken);

    /// <inheritdoc/>
    public Task<bool> DismissRollbackAsync(Guid epoch, DeviceId by, CancellationToken cancellationToken) =>
        _access.DismissRollbackAsync(epoch, by, cancellationToken);

    /// <inheritdoc/>
    public Task<bool> RememberBrowserAsync(RequestId browser, DeviceId device, long stamp, string name, CancellationToken cancellationToken) =>
        _access.RememberBrowserAsync(browser, device, stamp, name, cancellationToken);

    /// <inheritdoc/>
    public Task<bool> ForgetBrowserAsync(RequestId browser, DeviceId by, CancellationToken cancellationToken) =>
        _access.ForgetBrowserAsync(browser, by, cancellationToken);

    /// <inheritdoc/>
    public Task<LinkSignIn?> SignInByLinkAsync(string secret, RequestId attempt, CancellationToken cancellationToken) =>
        _access.SignInByLinkAsync(secret, attempt, cancellationToken);

    /// <inheritdoc/>
    public Task<bool> ConfirmEmailAsync(string secret, DeviceId by, CancellationToken cancellationToken) =>
        _access.ConfirmEmailAsync(secret, by, cancellationToken);

    /// <inheritdoc/>
    public Task<bool> DismissWelcomeAsync(bool isDismissed, DeviceId by, CancellationToken cancellationToken) =>
        _access.DismissWelcomeAsync(isDismissed, by, cancellationToken);
}
