using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Messaging;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Cluster;

/// <summary>Gives Orleans the silos that accept calls: the list that silos report, plus the configured names once that list is stale.</summary>
/// <remarks>
/// Names are resolved on each use, so a name for many silos, such as a headless Kubernetes service, stays current. The reported list takes precedence:
/// DNS keeps listing a hung silo, whereas the other silos declare it dead within seconds. Thread-safe.
/// </remarks>
/// <param name="places">The configured host names and ports.</param>
/// <param name="time">Measures the age of the reported list.</param>
/// <param name="options">Sets how often Orleans refreshes the list.</param>
internal sealed class NamedSilos(IReadOnlyList<SiloPlace> places, TimeProvider time, IOptions<GatewayOptions> options) : IGatewayListProvider
{
    /// <summary>How long the last reported list is used without the configured names.</summary>
    public static readonly TimeSpan Freshness = TimeSpan.FromSeconds(10);

    /// <summary>The timeout for resolving one name.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private volatile Saying? _last;

    /// <summary>Looks a name up.</summary>
    public Func<string, CancellationToken, Task<IPAddress[]>> Resolve { get; init; } = Dns.GetHostAddressesAsync;

    /// <inheritdoc/>
    public TimeSpan MaxStaleness => options.Value.GatewayListRefreshPeriod;

    /// <inheritdoc/>
    public bool IsUpdatable => true;

    /// <summary>The configured names, for messages.</summary>
    public string Names => string.Join(", ", places);

    /// <summary>Records the active silos that a silo has reported.</summary>
    public void Learn(IEnumerable<IPEndPoint> silos)
    {
        IReadOnlyList<Uri> list = [.. silos.Select(AddressOf)];
        if (list.Count > 0)
            _last = new Saying(list, time.GetTimestamp());
    }

    /// <summary>Marks the reported list as unreliable once no silo is connected: replacement silos may have other addresses.</summary>
    public void Doubt() => _last = _last is { } last ? last with { IsDoubted = true } : null;

    /// <inheritdoc/>
    public Task InitializeGatewayListProvider() => Task.CompletedTask;

    /// <inheritdoc/>
    public Task<IList<Uri>> GetGateways() => GetGatewaysAsync(CancellationToken.None);

    /// <inheritdoc/>
    /// <exception cref="SiloUnavailableException">No name has an address, and no silo ever answered.</exception>
    public async Task<IList<Uri>> GetGatewaysAsync(CancellationToken cancellationToken)
    {
        var last = _last;
        var isFresh = last is not null && time.GetElapsedTime(last.At) < Freshness;
        if (isFresh && !last!.IsDoubted)
            return [.. last.Silos];
        var found = await Task.WhenAll(places.Select(place => FindAsync(place, cancellationToken)));
        IReadOnlyList<Uri> named = [.. found.SelectMany(one => one.Silos).Distinct()];

        // A stale list is still included: a hung silo can delay the reports, and it may be the only silo that the settings name.
        if (named.Count > 0)
            return [.. isFresh ? named : named.Union(last?.Silos ?? [])];

        // DNS can fail while the silos are still running.
        return last is not null
            ? [.. last.Silos]
            : throw new SiloUnavailableException("No silo is known: no name in Pim:Gateway:Silos resolves to an address. "
                + $"{string.Join(' ', found.Select(one => one.Trouble))}");
    }

    private async Task<(IEnumerable<Uri> Silos, string? Trouble)> FindAsync(SiloPlace place, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(Patience, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            var addresses = await Resolve(place.Host, stop.Token);
            return (addresses.Select(address => AddressOf(new IPEndPoint(address, place.Port))), addresses.Length > 0 ? null : $"{place.Host}: no address.");
        }
        catch (SocketException exception)
        {
            return ([], $"{place.Host}: {exception.Message}.");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return ([], $"{place.Host}: no answer within {Patience.TotalSeconds:0} s.");
        }
    }

    // DNS does not supply a generation. Without one, the address also stays valid when the silo restarts.
    private static Uri AddressOf(IPEndPoint silo) => SiloAddress.New(silo, 0).ToGatewayUri();

    private sealed record Saying(IReadOnlyList<Uri> Silos, long At)
    {
        public bool IsDoubted { get; init; }
    }
}
