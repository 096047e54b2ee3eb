using System.ComponentModel;

namespace OrleansPim.Contracts.Access;

/// <summary>The methods of <see cref="ISubscriberGrain"/> that end access, and add a phone. They throw as that interface documents.</summary>
[Alias("pim.IAccountSecurityGrain")]
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IAccountSecurityGrain : IGrainWithStringKey
{
    /// <summary>Ends every password, link, code, secret URL, forwarding address and upload of the account, and pauses its shares. It changes no item.</summary>
    /// <remarks>
    /// Once the upgrade to 0.8.0 is finalized, it also resets a recent link to the identity provider, the e-mail address, received shares and the default
    /// calendar, and an operator can secure an account that is deleted or on hold.
    /// An owner with a password uses <see cref="LinkRequest.SecuresAccount"/> instead, which issues a new password in the same commit.
    /// </remarks>
    /// <param name="requestId">The idempotency key. A repeated request signs nobody out who has signed in since.</param>
    /// <param name="by"><see cref="DeviceId.Administration"/> for an operator, or <see cref="DeviceId.Provider"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns><see langword="null"/> if the account is secured; <see cref="RefusalReason.NotAllowed"/> for any other device.</returns>
    /// <exception cref="InvalidException">The upgrade to 0.7.0 is not finalized.</exception>
    [Alias("Secure")]
    Task<RefusalReason?> SecureAsync(RequestId requestId, DeviceId by, CancellationToken cancellationToken);

    /// <summary>Ends a device's sessions in the web portal, by raising its <see cref="DeviceInfo.SessionsValidFrom"/>. Idempotent.</summary>
    /// <param name="device">The device.</param>
    /// <param name="stamp">Its <see cref="DeviceInfo.Stamp"/>.</param>
    /// <param name="before">The sessions that began earlier end. It counts in whole milliseconds, and at most a day ahead.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns><see langword="false"/> if the account has no such device.</returns>
    /// <exception cref="InvalidException">The upgrade to 0.8.0 is not finalized.</exception>
    [Alias("EndSessions")]
    Task<bool> EndSessionsAsync(DeviceId device, long stamp, DateTimeOffset before, CancellationToken cancellationToken);

    /// <summary>Ends those unused links of the service that match either argument. Links that the subscriber has made stay. Idempotent.</summary>
    /// <param name="seenBy">Matches the links with this <see cref="LinkRequest.SeenBy"/>, and those without any that staff may have seen.</param>
    /// <param name="until">Matches the link with this <see cref="OneTimeLink.Until"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The number of links that have ended.</returns>
    /// <exception cref="InvalidException">The upgrade to 0.8.0 is not finalized.</exception>
    [Alias("WithdrawStaffLinks")]
    Task<int> WithdrawStaffLinksAsync(string? seenBy, DateTimeOffset? until, CancellationToken cancellationToken);

    /// <summary>Lists the changes of access and identity of the last <see cref="AccessChange.Days"/> days, newest first.</summary>
    /// <exception cref="InvalidException"><see cref="InvalidReason.HistoryLost"/>: the history has a gap.</exception>
    [Alias("GetAccessChanges"), Orleans.Concurrency.ReadOnly]
    Task<IReadOnlyList<AccessChange>> GetAccessChangesAsync(CancellationToken cancellationToken);

    /// <summary>Adds a phone that can use all data, and does not own the account.</summary>
    /// <param name="attempt">A random id. A repeated call returns the same password, so the id must be kept secret.</param>
    /// <param name="by">The signed-in device that asks.</param>
    /// <param name="name">The phone's display name; see <see cref="LinkRequest.IsName"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>
    /// The label and the password; or <see cref="RefusalReason.LimitReached"/>, <see cref="RefusalReason.NotAllowed"/>, or
    /// <see cref="RefusalReason.PreconditionFailed"/> if the phone of this attempt has been signed out since.
    /// </returns>
    [Alias("AddPhone")]
    Task<AddDeviceResult> AddPhoneAsync(RequestId attempt, DeviceId by, string name, CancellationToken cancellationToken);
}
