using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Outbound.Limits;

namespace OrleansPim.Gateway;

/// <summary>Provides an extension method that limits the connections of a host that serves the gateway.</summary>
public static class ConnectionLimitServiceCollectionExtensions
{
    /// <summary>The most unread bytes of one connection in the heap. Kestrel's default is 1 MiB; the longest request head has 40 KiB.</summary>
    private const int ReadBufferBytes = 64 * 1024;

    /// <summary>Room under Kestrel's own limit for connections that were evicted but have not ended yet.</summary>
    private const int ClosingConnections = 1_024;

    /// <summary>
    /// Limits the number of Kestrel's connections and their buffers, according to the limits of the heap and of open files. At the limit, the oldest
    /// connections that have carried no authenticated request are closed. This replaces an earlier call of
    /// <see cref="KestrelServerOptions.ConfigureEndpointDefaults"/>.
    /// </summary>
    /// <param name="services">The service collection, which also needs <see cref="GatewayServiceCollectionExtensions.AddPimGateway"/>.</param>
    /// <param name="proxies">The networks of trusted proxies. Their connections carry many clients' requests, so only the total applies to them.</param>
    public static IServiceCollection AddPimConnectionLimits(this IServiceCollection services, IEnumerable<IPNetwork> proxies)
    {
        IPNetwork[] trusted = [.. proxies];
        services.Configure<SocketTransportOptions>(sockets => sockets.MaxReadBufferSize = ReadBufferBytes);
        BoundedTransport.AddTo(services, provider => provider.GetRequiredService<GatewayLimits>().Sockets);
        services.AddOptions<KestrelServerOptions>().Configure<GatewayLimits>((kestrel, limits) =>
        {
            kestrel.Limits.MaxConcurrentConnections ??= limits.Connections.Capacity + ClosingConnections;
            kestrel.ConfigureEndpointDefaults(listener => listener.Use(next => connection => ServeAsync(connection, next, limits.Connections, trusted)));
        });
        return services;
    }

    private static async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next, ConnectionTable table, IPNetwork[] proxies)
    {
        var address = (connection.RemoteEndPoint as IPEndPoint)?.Address;
        if (address is { IsIPv4MappedToIPv6: true })
            address = address.MapToIPv4();

        // Without an address, the connection comes through a Unix socket, and so from a local proxy.
        using var entry = address is null || proxies.Any(proxy => proxy.Contains(address)) ? null : table.Add(new ClientAddress(address), connection.Abort);
        connection.Features.Set(entry);
        if (entry is null || await entry.TakeTurnAsync(connection.ConnectionClosed))
            await next(connection);
    }
}
