using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;
using Orleans.Messaging;

namespace OrleansPim.Client;

/// <summary>Gives Orleans the silos that the configuration lists. Host names are resolved on every refresh, so a name may stand for changing silos.</summary>
/// <remarks>When no name resolves it throws, and Orleans keeps its previous list. Thread-safe.</remarks>
internal sealed class ConfiguredSilos : IGatewayListProvider
{
    /// <summary>The interval between two lookups.</summary>
    public static readonly TimeSpan RefreshPeriod = TimeSpan.FromSeconds(5);

    private const int DefaultPort = 30_000;

    private readonly IReadOnlyList<DnsEndPoint> _silos;

    /// <summary>Reads a comma-separated value or an array.</summary>
    /// <exception cref="OptionsValidationException">An address is malformed.</exception>
    public ConfiguredSilos(IConfigurationSection section)
    {
        List<string> texts = section.Value is { Length: > 0 } list ? [.. list.Split(',')] : [.. section.GetChildren().Select(child => child.Value ?? "")];
        _silos = texts.Count == 0 ? [new DnsEndPoint("127.0.0.1", DefaultPort)] : [.. texts.Select(text => Parse(text.Trim(), section.Path))];
    }

    /// <inheritdoc/>
    public TimeSpan MaxStaleness => RefreshPeriod;

    /// <inheritdoc/>
    public bool IsUpdatable => true;

    /// <inheritdoc/>
    public Task InitializeGatewayListProvider() => Task.CompletedTask;

    /// <inheritdoc/>
    public Task<IList<Uri>> GetGateways() => GetGatewaysAsync(CancellationToken.None);

    /// <inheritdoc/>
    public async Task<IList<Uri>> GetGatewaysAsync(CancellationToken cancellationToken)
    {
        var found = await Task.WhenAll(_silos.Select(silo => ResolveAsync(silo, cancellationToken))).ConfigureAwait(false);

        // Generation 0 matches a silo across its restarts.
        List<Uri> gateways = [.. found.SelectMany(addresses => addresses).Distinct().Select(address => SiloAddress.New(address, 0).ToGatewayUri())];
        return gateways.Count > 0
            ? gateways
            : throw new SiloUnavailableException($"No silo name resolves to an address: {string.Join(", ", _silos.Select(silo => silo.Host))}.");
    }

    private static DnsEndPoint Parse(string text, string setting) =>
        Uri.TryCreate($"silo://{text}", UriKind.Absolute, out var uri)
        && uri is { Host.Length: > 0, UserInfo: "", PathAndQuery: "/", Fragment: "", Port: not 0 }
            ? new DnsEndPoint(uri.DnsSafeHost, uri.Port > 0 ? uri.Port : DefaultPort)
            : throw new OptionsValidationException(setting, typeof(PimClientOptions), [$"{setting} must list addresses of the form host:port, not '{text}'."]);

    private static async Task<IEnumerable<IPEndPoint>> ResolveAsync(DnsEndPoint silo, CancellationToken cancellationToken)
    {
        try
        {
            var addresses = await Dns.GetHostAddressesAsync(silo.Host, cancellationToken).ConfigureAwait(false);

            // Prefers IPv4: a name such as localhost has an IPv4 and an IPv6 address, but a silo listens on only one.
            var version4 = Array.FindAll(addresses, address => address.AddressFamily == AddressFamily.InterNetwork);
            return (version4.Length > 0 ? version4 : addresses).Select(address => new IPEndPoint(address, silo.Port));
        }
        catch (SocketException)
        {
            // The other names may still resolve, and the caller reports it if none does.
            return [];
        }
    }
}
