using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace OrleansPim.Clustering.Hosting;

/// <summary>Keeps a silo from starting on a port on which another process listens.</summary>
/// <remarks>Orleans would share the port if the operating system allows it. Each of the two silos would then get some of the other's calls.</remarks>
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

/// <summary>Reserves free ports for components that cannot listen on port 0.</summary>
/// <remarks>On Linux a port stays bound until the process exits, so that no outgoing connection takes it before the component listens.</remarks>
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
            // Linux lets another socket listen on a port that is bound but not listening. On other systems the port is released, and is not reserved.
            if (OperatingSystem.IsLinux() && socket.IsBound)
                Kept.Add(socket);
            else
                socket.Dispose();
        }
    }
}
