namespace OrleansPim.Client;

/// <summary>The entry point of the client library, as an interface that tests can substitute.</summary>
/// <remarks>
/// <see cref="PimClient"/> is the default implementation. A sign-in returns <see langword="null"/> only for a wrong proof. If the account cannot be read or is
/// on hold, it throws <see cref="UnavailableException"/>. The right proof of a suspended account throws <see cref="InvalidReason.AccountSuspended"/>.
/// Provisioning and the other work of an operator need <see cref="PimOperatorClient"/>.
/// </remarks>
public interface IPimClient
{
    /// <summary>Signs a device in with its password.</summary>
    /// <remarks>A confirmed e-mail address may stand for the id. The client's <see cref="ISubscriberClient.Id"/> is always the account's own.</remarks>
    /// <returns>The device's client, or <see langword="null"/> for a wrong or revoked password, and for an unknown or deleted account.</returns>
    Task<ISignedInClient?> SignInAsync(SubscriberId id, string password, CancellationToken cancellationToken = default);

    /// <summary>Signs a person in, for web pages or an import. After a total loss, a person is served while the devices are still on hold.</summary>
    /// <inheritdoc cref="SignInAsync"/>
    Task<ISignedInClient?> SignInPersonAsync(SubscriberId id, string password, CancellationToken cancellationToken = default);

    /// <summary>Signs a person in with a mailed <see cref="LinkPurpose.SignIn"/> link. The client ends when the account's address changes.</summary>
    /// <param name="token">The link's <see cref="OneTimeLink.Token"/>.</param>
    /// <param name="attempt">A random id. For ten minutes, a retry with the same id succeeds again.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>A client with an owner's rights, or <see langword="null"/> if the link is invalid for any reason.</returns>
    Task<ISignedInClient?> SignInByLinkAsync(string token, RequestId attempt, CancellationToken cancellationToken = default);

    /// <summary>Exchanges a one-time link or a recovery code for a new password, and signs in with it.</summary>
    /// <param name="id">The subscriber, or a confirmed address. <see cref="OneTimeLink.TryParse"/> finds the subscriber in a link's token.</param>
    /// <param name="secret">The secret of the link, or the recovery code as typed.</param>
    /// <param name="attempt">A random id, as secret as the password. For ten minutes, a retry with the same id gets the same password.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    Task<Redemption> RedeemAsync(SubscriberId id, string secret, RequestId attempt, CancellationToken cancellationToken = default);

    /// <summary>Continues a sign-in from <see cref="ISignedInClient.CreateSession"/>. Makes no remote call: a revocation shows at the first call.</summary>
    /// <returns>The client, or <see langword="null"/> if the session is expired, altered, or signed with another key.</returns>
    /// <exception cref="InvalidOperationException"><see cref="PimClientOptions.SessionKey"/> is not set.</exception>
    ISignedInClient? ResumeSession(string session);
}
