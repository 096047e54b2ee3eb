using OrleansPim.Client.Sharing;

namespace OrleansPim.Client;

/// <summary>Acts on any account with an operator's rights: no revocation, suspension or hold of devices stops it.</summary>
/// <remarks>Use it for provisioning and support. Serve a subscriber's own requests with a client from a sign-in. Thread-safe.</remarks>
/// <param name="client">The client whose connection and options it uses.</param>
public sealed class PimOperatorClient(PimClient client)
{
    private readonly CallPolicy _policy = client.Policy.For(CallerBinding.Operator);

    /// <summary>Returns a client for one subscriber, which need not exist yet. Makes no remote call.</summary>
    public SubscriberClient Subscriber(SubscriberId id) => client.Create(id, _policy);

    /// <summary>Returns a client for the collections shared by and with a subscriber. Makes no remote call.</summary>
    public SubscriberShares Shares(SubscriberId id) => client.SharesOf(Subscriber(id));

    /// <summary>Returns a client for a subscriber's invitations. Makes no remote call.</summary>
    public SubscriberScheduling Scheduling(SubscriberId id) => client.SchedulingOf(Subscriber(id));

    /// <summary>Gets the admin actions performed on a subscriber's account, oldest first.</summary>
    /// <exception cref="PimException">The actions cannot be read now.</exception>
    public Task<IReadOnlyList<AccountOrder>> GetOrdersAsync(SubscriberId id, CancellationToken cancellationToken = default) =>
        client.GetOrdersAsync(id, cancellationToken);

    /// <summary>Signs a device in without its password, for a front end that has authenticated it in another way, such as by its SIM card.</summary>
    /// <returns>The device's client, or <see langword="null"/> if the account has no such device.</returns>
    /// <exception cref="PimException">The subscriber is unknown, is suspended or cannot be read now.</exception>
    public async Task<ISignedInClient?> SignInAsAsync(SubscriberId id, DeviceId device, CancellationToken cancellationToken = default)
    {
        var info = await Subscriber(id).GetInfoAsync(ReadConsistency.Linearizable, cancellationToken).ConfigureAwait(false);
        if (info.DeletedAt is not null || info.Devices.FirstOrDefault(one => one.Id == device) is not { } found)
            return null;
        return info.Suspension is null ? client.Bind(new CallerCredential(id, device, found.Stamp), isForPerson: false) : throw AccountSuspension.Refusal();
    }

    /// <summary>Finds the holder of a phone number. Use it wherever a number from outside, such as a token's claim, selects an account.</summary>
    /// <param name="number">The number's digits.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The account, which may be suspended or deleted; <see langword="null"/> if the number has none.</returns>
    /// <exception cref="PimException">An account cannot be read now.</exception>
    public Task<SubscriberInfo?> FindByNumberAsync(SubscriberId number, CancellationToken cancellationToken = default) =>
        client.FindByNumberAsync(number, cancellationToken);

    /// <summary>Reads an account; <see langword="null"/> if it is unknown. An account that cannot be read now throws.</summary>
    internal async Task<SubscriberInfo?> FindAsync(SubscriberId id, ReadConsistency consistency, CancellationToken cancellationToken)
    {
        try
        {
            return await Subscriber(id).GetInfoAsync(consistency, cancellationToken).ConfigureAwait(false);
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.UnknownSubscriber)
        {
            return null;
        }
    }
}
