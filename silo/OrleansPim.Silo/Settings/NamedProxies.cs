using System.ComponentModel.DataAnnotations;
using System.Net;
using Microsoft.AspNetCore.HttpOverrides;

namespace OrleansPim.Silo.Settings;

/// <summary>Accepts forwarded headers (client address, scheme and host) from the configured proxies.</summary>
internal static class NamedProxies
{
    /// <summary>Reads an address, or a network such as <c>10.0.0.0/8</c>.</summary>
    /// <returns>The network; <see langword="null"/> if the text is neither.</returns>
    public static System.Net.IPNetwork? Find(string text)
    {
        if (IPAddress.TryParse(text, out var address))
            return new System.Net.IPNetwork(address, address.GetAddressBytes().Length * 8);
        return System.Net.IPNetwork.TryParse(text, out var network) ? network : null;
    }

    /// <summary>The networks of the proxies in the settings.</summary>
    public static IEnumerable<System.Net.IPNetwork> FindAll(IEnumerable<string> proxies) => proxies.Select(Find).OfType<System.Net.IPNetwork>();

    /// <summary>Adds the middleware if any proxy is configured. Call it before any middleware that reads the request.</summary>
    public static void UseNamedProxies(this WebApplication application, IEnumerable<string> proxies)
    {
        var options = new ForwardedHeadersOptions { ForwardedHeaders = ForwardedHeaders.All & ~ForwardedHeaders.XForwardedPrefix, ForwardLimit = null };
        options.KnownProxies.Clear();
        options.KnownIPNetworks.Clear();
        foreach (var network in FindAll(proxies))
            options.KnownIPNetworks.Add(network);
        if (options.KnownIPNetworks.Count > 0)
            application.UseForwardedHeaders(options);
    }
}

/// <summary>Accepts a list of IP addresses and networks.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class NetworksAttribute : ValidationAttribute
{
    /// <inheritdoc/>
    public override bool IsValid(object? value) => value is IEnumerable<string> networks && networks.All(network => NamedProxies.Find(network) is not null);
}
