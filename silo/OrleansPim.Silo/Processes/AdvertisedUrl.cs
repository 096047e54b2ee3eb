using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace OrleansPim.Silo.Processes;

/// <summary>Turns the URL of a listener on all interfaces into one that other machines can call.</summary>
internal static class AdvertisedUrl
{
    /// <summary>Replaces the host <c>0.0.0.0</c> or <c>[::]</c> with an address of this machine, and returns any other URL unchanged.</summary>
    /// <param name="url">The URL that the server listens on.</param>
    /// <param name="addresses">This machine's addresses, the preferred one first.</param>
    public static string Of(string url, IEnumerable<IPAddress> addresses)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out var parsed) || parsed.Host is not ("0.0.0.0" or "[::]"))
            return url;

        // A listener on [::] accepts both families.
        var own = addresses.FirstOrDefault(address => !IPAddress.IsLoopback(address) && !address.IsIPv6LinkLocal
            && (address.AddressFamily == AddressFamily.InterNetwork || parsed.HostNameType == UriHostNameType.IPv6));
        return own is null ? url : url.Replace(parsed.Host, own.AddressFamily == AddressFamily.InterNetwork ? $"{own}" : $"[{own}]", StringComparison.Ordinal);
    }

    /// <summary>Lists this machine's addresses. The interfaces are read only if the enumeration gets that far.</summary>
    /// <param name="preferred">The address that a silo advertises to its cluster, or <see langword="null"/> for other roles.</param>
    public static IEnumerable<IPAddress> OwnAddresses(IPAddress? preferred)
    {
        if (preferred is not null)
            yield return preferred;
        foreach (var address in ReadInterfaces())
            yield return address;
    }

    private static List<IPAddress> ReadInterfaces()
    {
        try
        {
            return [.. NetworkInterface.GetAllNetworkInterfaces().Where(link => link.OperationalStatus != OperationalStatus.Down)
                .SelectMany(link => link.GetIPProperties().UnicastAddresses).Select(unicast => unicast.Address)];
        }
        catch (NetworkInformationException)
        {
            // Some sandboxes hide the interfaces. The URL is only displayed, so it stays as configured.
            return [];
        }
    }
}
