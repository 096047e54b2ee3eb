using System.Security.Cryptography;
using OrleansPim.Contracts.Traffic;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway;

/// <summary>Reports this gateway's request counts for <c>pim top</c>, and fetches the suspensions.</summary>
/// <remarks>
/// The node runs it every <see cref="Interval"/>, so no request waits for it. A custom host takes it from the container and does the same; otherwise its
/// gateway serves suspended devices. Calls must not overlap.
/// </remarks>
public sealed class TrafficExchange
{
    private readonly Guid _gateway = new(RandomNumberGenerator.GetBytes(16));
    private readonly DeviceTraffic _traffic;
    private readonly IGrainFactory _grains;
    private readonly TimeProvider _time;

    internal TrafficExchange(DeviceTraffic traffic, IGrainFactory grains, TimeProvider time) => (_traffic, _grains, _time) = (traffic, grains, time);

    /// <summary>Gets the time between two exchanges, which is also the timeout of one: 5 s.</summary>
    public static TimeSpan Interval { get; } = TimeSpan.FromSeconds(5);

    /// <summary>Runs one exchange. If it throws, for example because no silo is reachable, the known suspensions stay.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var suspensions = _grains.GetGrain<ITrafficGrain>(0).ExchangeAsync(_gateway, _traffic.TakeCounts(), cancellationToken);
        _traffic.Apply(await suspensions.WaitOrAbandonAsync(Interval, _time, cancellationToken));
    }
}
