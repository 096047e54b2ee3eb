using System.Net;
using System.Net.Sockets;
using OrleansPim.Clustering.Hosting;

namespace OrleansPim.Tests.Clustering.Hosting;

/// <summary>Goal: a port that was given is there when its taker listens. Method: other sockets want it in between.</summary>
public sealed class FreePortTests
{
    [Fact]
    public void Outgoing_connection_does_not_get_a_port_before_its_taker_listens()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Ports are kept on Linux only.");
        var port = new IPEndPoint(IPAddress.Loopback, FreePort.Take());

        // A socket that says nothing of its protocol binds as an outgoing connection does: to what nobody has.
        using var outgoing = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Unspecified);
        var refused = Assert.Throws<SocketException>(() => outgoing.Bind(port));
        using var taker = new TcpListener(port);
        taker.Start();

        Assert.Equal(SocketError.AddressAlreadyInUse, refused.SocketErrorCode);
    }

    [Fact]
    public void Taker_may_stop_and_listen_again()
    {
        var port = FreePort.Take();

        for (var start = 0; start < 2; start++)
        {
            using var taker = new TcpListener(IPAddress.Loopback, port);
            taker.Start();
            using var caller = new TcpClient();
            caller.Connect(IPAddress.Loopback, port);
            taker.AcceptTcpClient().Dispose();
        }
    }
}
