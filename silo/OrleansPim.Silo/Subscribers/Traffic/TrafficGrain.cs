using Orleans.Concurrency;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Traffic;
using OrleansPim.Grains.Ledger;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Security;

namespace OrleansPim.Silo.Subscribers.Traffic;

/// <summary>Keeps the gateways' recent request counts in memory, and caches the suspensions for the gateways.</summary>
/// <remarks>It reads the regions at first, after a change, and once a minute while there is traffic, to learn of another cluster's changes.</remarks>
internal sealed class TrafficGrain(SuspensionStore store, TimeProvider time) : Grain, ITrafficGrain, ITrafficAdministrationGrain
{
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromMinutes(1);

    /// <summary>The pause after a failed read. It keeps the reports of many gateways from queuing behind reads that time out.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(4);

    private readonly TrafficWindow _window = new(time);
    private List<Suspension>? _suspensions;
    private long? _readAt;

    /// <inheritdoc/>
    public async Task<IReadOnlyList<Suspension>> ExchangeAsync(Guid gateway, IReadOnlyList<RequestCount> counts, CancellationToken cancellationToken)
    {
        _window.Add(gateway, counts);
        var age = _readAt is { } at ? time.GetElapsedTime(at) : TimeSpan.MaxValue;
        if (_suspensions is null ? age > RetryInterval : counts.Count > 0 && age > RefreshInterval)
            await ReloadAsync(cancellationToken);
        return _suspensions ?? throw new UnavailableException("The suspensions cannot be read from the regions.");
    }

    /// <inheritdoc/>
    public async Task ReloadAsync(CancellationToken cancellationToken)
    {
        // A failed read leaves no list, rather than one that may be older than what the gateways have.
        _suspensions = null;
        try
        {
            var entries = await store.ReadAsync(cancellationToken);
            _suspensions = [.. entries.Select(one => new Suspension(SubscriberId.Parse(one.Subscriber), one.Device is null ? null : new DeviceId(one.Device)))];
        }
        catch (ReplicationException exception)
        {
            throw ReplicationErrors.ToPim(exception);
        }
        finally
        {
            _readAt = time.GetTimestamp();
        }
    }

    /// <inheritdoc/>
    public Task<TrafficTotals> GetBusiestAsync(int subscribers, CancellationToken cancellationToken) => Task.FromResult(_window.Sum(subscribers));
}

/// <summary>The calls of the admin API to the <see cref="ITrafficGrain"/>.</summary>
[Alias("pim.ITrafficAdministrationGrain")]
internal interface ITrafficAdministrationGrain : IGrainWithIntegerKey
{
    /// <summary>Reads the suspensions again.</summary>
    [Alias("Reload")]
    Task ReloadAsync(CancellationToken cancellationToken);

    /// <inheritdoc cref="TrafficWindow.Sum"/>
    [Alias("GetBusiest"), AlwaysInterleave]
    Task<TrafficTotals> GetBusiestAsync(int subscribers, CancellationToken cancellationToken);
}
