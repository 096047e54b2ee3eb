using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Messaging;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Cluster;

/// <summary>Tells Orleans which silos take calls: those that silos themselves name, and while none says so, those that the settings name as well.</summary>
/// <remarks>
/// Names are looked up each time, so one that stands for many silos, such as a headless service of Kubernetes, follows them. Silos know better, though: a name
/// keeps a silo that hangs, and they have declared it dead within seconds. Thread-safe.
/// </remarks>
/// <param name="places">What the settings name.</param>
/// <param name="time">Measures how old it is what silos said.</param>
/// <param name="options">How often Orleans asks.</param>
internal sealed class NamedSilos(IReadOnlyList<SiloPlace> places, TimeProvider time, IOptions<GatewayOptions> options) : IGatewayListProvider
{
    /// <summary>How long nothing counts but what silos said last.</summary>
    public static readonly TimeSpan Freshness = TimeSpan.FromSeconds(10);

    /// <summary>How long a name may take.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private volatile Saying? _last;

    /// <summary>Looks a name up.</summary>
    public Func<string, CancellationToken, Task<IPAddress[]>> Resolve { get; init; } = Dns.GetHostAddressesAsync;

    /// <inheritdoc/>
    public TimeSpan MaxStaleness => options.Value.GatewayListRefreshPeriod;

    /// <inheritdoc/>
    public bool IsUpdatable => true;

    /// <summary>What the settings name, for people.</summary>
    public string Names => string.Join(", ", places);

    /// <summary>A silo said who takes calls now.</summary>
    public void Learn(IEnumerable<IPEndPoint> silos)
    {
        IReadOnlyList<Uri> list = [.. silos.Select(AddressOf)];
        if (list.Count > 0)
            _last = new Saying(list, time.GetTimestamp());
    }

    /// <summary>No silo is connected any more: those that take their place may be others.</summary>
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

        // Silos may say nothing for long because one of them hangs, and that may be the only one that the settings name.
        if (named.Count > 0)
            return [.. isFresh ? named : named.Union(last?.Silos ?? [])];

        // Names may be gone although the silos are not.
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

    // Without a generation, which a name does not tell: a silo that was started again is reached as before.
    private static Uri AddressOf(IPEndPoint silo) => SiloAddress.New(silo, 0).ToGatewayUri();

    private sealed record Saying(IReadOnlyList<Uri> Silos, long At)
    {
        public bool IsDoubted { get; init; }
    }
}
