namespace OrleansPim.Client.SignIn;

/// <summary>A <see cref="SubscriberClient"/> whose policy is bound to a credential.</summary>
internal sealed class SignedInClient(
    PimClient client, CallerCredential credential, ISubscriberGrain grain, CallPolicy policy, RequestIdSource requestIds, ChangeInstruments instruments,
    PimClientOptions options)
    : SubscriberClient(credential.Subscriber, grain, policy, requestIds, instruments, options.SubscriberQuota, options.ChecksItems), ISignedInClient
{
    public DeviceId Device => credential.Device;

    public string CreateSession(TimeSpan lifetime) => new SessionTokens(Policy).Create(credential, Policy.Binding!.IsForPerson, lifetime);

    public async Task<ISignedInClient> RememberBrowserAsync(RequestId browser, string name, CancellationToken cancellationToken) =>
        await Access.RememberBrowserAsync(browser, Device, credential.Stamp, name, cancellationToken).ConfigureAwait(false)
            ? client.Bind(credential with { Browser = browser }, Policy.Binding!.IsForPerson)
            : throw CallerCredential.Revoked();

    public Task<IReadOnlyList<AccountOrder>> GetOrdersAsync(CancellationToken cancellationToken) => client.OrdersOfAsync(this, cancellationToken);
}
