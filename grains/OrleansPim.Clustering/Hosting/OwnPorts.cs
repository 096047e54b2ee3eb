using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace OrleansPim.Clustering.Hosting;

/// <summary>Keeps a silo from starting on a port on which another process listens.</summary>
/// <remarks>Orleans listens all the same where the system allows it. Then each of the two silos gets some of the other one's calls.</remarks>
internal sealed class OwnPorts(IOptions<EndpointOptions> options) : ILifecycleParticipant<ISiloLifecycle>
{
    /// <inheritdoc/>
    public void Participate(ISiloLifecycle observer) => observer.Subscribe(nameof(OwnPorts), ServiceLifecycleStage.First, _ =>
    {
        var ports = options.Value;
        Demand(ports.SiloListeningEndpoint ?? new IPEndPoint(ports.AdvertisedIPAddress, ports.SiloPort), nameof(EndpointOptions.SiloPort));
        if (ports.GatewayPort != 0)
            Demand(ports.GatewayListeningEndpoint ?? new IPEndPoint(ports.AdvertisedIPAddress, ports.GatewayPort), nameof(EndpointOptions.GatewayPort));
        return Task.CompletedTask;
    });

    private static void Demand(IPEndPoint endpoint, string setting)
    {
        using var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(endpoint);
        }
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            throw new OrleansConfigurationException(
                $"Another process is already listening on {endpoint}. Give this silo a different {setting}, or stop the other process.", exception);
        }
    }
}

/// <summary>Gives ports that nobody uses to whoever cannot be told to listen on any free one.</summary>
/// <remarks>A port is kept for its taker until this process ends: otherwise an outgoing connection could have it before the taker listens.</remarks>
internal static class FreePort
{
    private static readonly ConcurrentBag<Socket> Kept = [];

    /// <summary>Takes a port of the loopback address.</summary>
    public static int Take() => Take(IPAddress.Loopback);

    /// <summary>Takes a port of an address.</summary>
    /// <exception cref="SocketException">The address is not one of this machine's, or has no free port.</exception>
    public static int Take(IPAddress address)
    {
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(address, 0));
            return ((IPEndPoint)socket.LocalEndPoint!).Port;
        }
        finally
        {
            // Linux lets another socket listen on a port that is bound and not listened on. Where that is not known, the port is only free now.
            if (OperatingSystem.IsLinux() && socket.IsBound)
                Kept.Add(socket);
            else
                socket.Dispose();
        }
    }
}
