using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Configuration;
using OrleansPim.Silo.Hosting;

namespace OrleansPim.Tests.Silo.Hosting;

/// <summary>Goal: a second node beside the first starts, and nobody who named a port gets another. Method: a default port that is taken.</summary>
public sealed class SparePortsTests : IDisposable
{
    private const int Usual = 8080;

    private readonly TcpListener? _taken = TryListen();

    public void Dispose() => _taken?.Dispose();

    [Fact]
    public void Default_port_that_is_taken_gives_way_to_a_free_one_and_says_so()
    {
        var configuration = Settings();

        var notices = SparePorts.Apply(configuration).ToList();

        var url = new Uri(configuration["Pim:Gateway:Url"]!);
        Assert.NotEqual(Usual, url.Port);
        Assert.False(ListenPort.IsTaken(url.Port));
        Assert.Contains(notices, notice => notice.Contains("8080", StringComparison.Ordinal) && notice.Contains(url.OriginalString, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("Pim:Gateway:Url", "http://127.0.0.1:8080")]
    [InlineData("Pim:Role", "gateway")]
    public void Port_that_somebody_relies_on_stays(string setting, string value)
    {
        var configuration = Settings((setting, value));

        _ = SparePorts.Apply(configuration).ToList();

        Assert.Equal(setting == "Pim:Gateway:Url" ? value : null, configuration["Pim:Gateway:Url"]);
    }

    private static IConfigurationRoot Settings(params (string Key, string Value)[] settings) => new ConfigurationBuilder()
        .AddInMemoryCollection(settings.Select(setting => KeyValuePair.Create<string, string?>(setting.Key, setting.Value))).Build();

    // Whoever else has it serves as well.
    private static TcpListener? TryListen()
    {
        var listener = new TcpListener(IPAddress.Loopback, Usual);
        try
        {
            listener.Start();
            return listener;
        }
        catch (SocketException)
        {
            listener.Dispose();
            return null;
        }
    }
}
