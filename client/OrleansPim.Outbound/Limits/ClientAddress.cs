using System.Net;

namespace OrleansPim.Outbound.Limits;

/// <summary>One client of a rate limit: an IPv4 address, or an IPv6 /64 network, in which a host can choose any address.</summary>
internal readonly record struct ClientAddress
{
    // IPv4 clients behind a translator (RFC 6052, section 2.1), which would otherwise all be one client.
    private static readonly IPNetwork Translated = IPNetwork.Parse("64:ff9b::/96");

    private readonly IPAddress _network;

    /// <param name="address">The remote address. All connections without one are one client.</param>
    public ClientAddress(IPAddress? address)
    {
        var bytes = (address ??= IPAddress.None).GetAddressBytes();
        var isIPv4 = bytes.Length == 4 || address.IsIPv4MappedToIPv6 || Translated.Contains(address);
        _network = new IPAddress(isIPv4 ? bytes[^4..] : [.. bytes[..8], .. new byte[8]]);
    }

    public override string ToString() => $"{_network}";
}
