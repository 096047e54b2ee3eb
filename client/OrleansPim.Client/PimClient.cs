using Microsoft.Extensions.Options;
using OrleansPim.Client.Sharing;

namespace OrleansPim.Client;

/// <summary>The entrance of the client library: typed calls on subscribers, with request ids and retries.</summary>
/// <remarks>Thread-safe; one for a process.</remarks>
public sealed class PimClient(IGrainFactory grains, CallPolicy policy, RequestIdSource requestIds, ChangeInstruments instruments, IOptions<PimClientOptions> options) : IPimClient
{
    /// <summary>Filters the calendars that are shared for reading.</summary>
    internal ReaderFilter ReaderFilter { get; } = new();

    /// <summary>Calls on one subscriber. Costs nothing until a call is made; need not exist yet.</summary>
    public SubscriberClient Subscriber(SubscriberId id) =>
        new(id, grains.GetGrain<ISubscriberGrain>(id.Value), policy, requestIds, instruments, options.Value.SubscriberQuota, options.Value.ChecksItems);

    /// <summary>What a subscriber shares, and what is shared with the subscriber. Costs nothing until a call is made.</summary>
    public SubscriberShares Shares(SubscriberId id) => new(this, Subscriber(id), requestIds, policy.Time);

    ISubscriberClient IPimClient.Subscriber(SubscriberId id) => Subscriber(id);

    /// <summary>What operators did to a subscriber's account, oldest first.</summary>
    /// <exception cref="PimException">It cannot be told now.</exception>
    public Task<IReadOnlyList<AccountOrder>> GetOrdersAsync(SubscriberId id, CancellationToken cancellationToken)
    {
        IAccountOrdersGrain grain;
        try
        {
            grain = grains.GetGrain<IAccountOrdersGrain>(id.Value);
        }
        catch (ArgumentException exception)
        {
            throw new UnavailableException("The silos are of a release that does not note down what operators do.", exception);
        }

        return policy.ExecuteAsync(grain, static (one, token) => one.GetAsync(token), isChange: false, cancellationToken);
    }
}
