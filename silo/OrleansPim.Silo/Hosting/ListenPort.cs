using System.Net;
using System.Net.Sockets;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings.Validation;

namespace OrleansPim.Silo.Hosting;

/// <summary>Checks ports before the host is built. A later bind failure would print a stack trace and would not name the setting.</summary>
internal static class ListenPort
{
    /// <summary>Tries the port of an address.</summary>
    /// <param name="setting">The setting that holds the address.</param>
    /// <param name="url">An address that <see cref="ListenUrlAttribute"/> accepts.</param>
    /// <exception cref="StartRefusedException">The port is in use, or the address is not one of this machine's.</exception>
    public static void Try(string setting, string url)
    {
        var address = new Uri(url);
        Guard(setting, IPAddress.TryParse(address.Host, out var host) ? host : IPAddress.Loopback, address.Port, Listen);
    }

    /// <summary>The configured port, or for 0 one that is free; Orleans cannot be told to take any free one.</summary>
    /// <param name="setting">The setting that holds the port.</param>
    /// <param name="address">Where to listen.</param>
    /// <param name="port">The port, or 0.</param>
    /// <exception cref="StartRefusedException">The port is in use, or the address is not one of this machine's.</exception>
    public static int Choose(string setting, IPAddress address, int port) =>
        Guard(setting, address, port, port == 0 ? static (address, _) => FreePort.Take(address) : Listen);

    /// <summary>Whether a loopback port is in use.</summary>
    public static bool IsTaken(int port)
    {
        try
        {
            Listen(IPAddress.Loopback, port);
            return false;
        }
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            return true;
        }
    }

    private static int Listen(IPAddress address, int port)
    {
        using var listener = new TcpListener(address, port);
        listener.Start();
        return port;
    }

    private static int Guard(string setting, IPAddress address, int port, Func<IPAddress, int, int> attempt)
    {
        try
        {
            return attempt(address, port);
        }
        catch (SocketException exception)
        {
            throw new StartRefusedException(
                NodeExitCode.WrongSetting, $"{setting}: cannot listen on {new IPEndPoint(address, port)}: {exception.Message}.", exception);
        }
    }
}
