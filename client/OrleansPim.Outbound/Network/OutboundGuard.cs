using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Options;

namespace OrleansPim.Outbound.Network;

/// <summary>Prevents server-side request forgery (SSRF): requests to URLs from subscribers must not reach the operator's network.</summary>
internal sealed class OutboundGuard(IOptions<OutboundOptions> options)
{
    /// <summary>The message of a connection that the guard refuses.</summary>
    public const string Refusal = $"The host is not on the public internet and is not listed in {OutboundOptions.Section}:AllowedHosts.";

    // The special-purpose ranges (RFC 6890) that are not globally reachable, and multicast.
    private static readonly IPNetwork[] Special =
    [
        .. new[]
        {
            "0.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8", "169.254.0.0/16", "172.16.0.0/12", "192.0.0.0/24", "192.0.2.0/24", "192.88.99.0/24",
            "192.168.0.0/16", "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24", "224.0.0.0/3", "2001::/23", "2001:db8::/32", "2002::/16", "3fff::/20",
        }.Select(network => IPNetwork.Parse(network)),
    ];

    private static readonly IPNetwork GlobalUnicast = IPNetwork.Parse("2000::/3");
    private static readonly IPNetwork Nat64 = IPNetwork.Parse("64:ff9b::/96");

    private readonly HashSet<string> _allowed = new(
        (options.Value.AllowedHosts ?? string.Empty).Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Select(Bare),
        StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether an IP address is not public. An IPv4-mapped or NAT64 address is checked as its IPv4 address.</summary>
    public static bool IsInside(IPAddress address)
    {
        if (address.IsIPv4MappedToIPv6 || Nat64.Contains(address))
            address = new IPAddress(address.GetAddressBytes().AsSpan(12));
        return (address.AddressFamily != AddressFamily.InterNetwork && !GlobalUnicast.Contains(address)) || Special.Any(network => network.Contains(address));
    }

    /// <summary>Whether a URL is allowed, without resolving its host. The resolved addresses are checked at each connection.</summary>
    public bool Allows(Uri address)
    {
        if (address is not { IsAbsoluteUri: true, Scheme: "http" or "https" } || FindHost(address) is not { } host)
            return false;
        return _allowed.Contains(Bare(host))
            || ((address.Scheme == Uri.UriSchemeHttps || options.Value.AllowsHttp)
                && address.Port is 80 or 443 or > 1024
                && !address.IsLoopback
                && !(IPAddress.TryParse(host, out var literal) && IsInside(literal)));
    }

    /// <summary>Whether a host may be connected to: it is on the allowlist, or all of its addresses are public.</summary>
    public bool Allows(string host, IReadOnlyList<IPAddress> resolved) => resolved.Count > 0 && (_allowed.Contains(Bare(host)) || !resolved.Any(IsInside));

    /// <summary>
    /// Creates a handler that connects only to checked addresses. It follows no redirects: the caller must check each with <see cref="Allows(Uri)"/>.
    /// </summary>
    public SocketsHttpHandler NewHandler() => new()
    {
        ConnectCallback = ConnectAsync,
        AllowAutoRedirect = false,
        UseProxy = false,
        UseCookies = false,
        ActivityHeadersPropagator = null,
        ConnectTimeout = TimeSpan.FromSeconds(10),
        PooledConnectionLifetime = TimeSpan.FromMinutes(5),
    };

    /// <summary>The host in ASCII; <see langword="null"/> for an invalid international domain name, such as one that mixes writing directions.</summary>
    public static string? FindHost(Uri address)
    {
        try
        {
            return address.IdnHost;
        }
        catch (UriFormatException)
        {
            return null;
        }
    }

    private static string Bare(string host) => host.Trim('[', ']');

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        var host = Bare(context.DnsEndPoint.Host);
        var resolved = IPAddress.TryParse(host, out var literal) ? [literal] : await Dns.GetHostAddressesAsync(host, cancellationToken);
        if (!Allows(host, resolved))
            throw new HttpRequestException(HttpRequestError.ConnectionError, Refusal);

        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            // The socket connects to the checked addresses, because a second lookup of the name could return others (DNS rebinding).
            await socket.ConnectAsync(resolved, context.DnsEndPoint.Port, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
