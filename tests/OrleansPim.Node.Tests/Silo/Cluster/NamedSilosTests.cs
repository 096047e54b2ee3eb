using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using OrleansPim.Silo.Cluster;
using OrleansPim.Silo.Settings;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Silo.Cluster;

/// <summary>Goal: a gateway follows silos that come and go, without the regions. Method: names whose addresses change, and what silos say.</summary>
public sealed class NamedSilosTests
{
    private readonly TestClock _time = new();
    private readonly Dictionary<string, string[]> _addresses = new() { ["silos.example"] = ["10.0.0.1", "10.0.0.2"] };

    [Theory]
    [InlineData("silos.example:30001", "silos.example:30001")]
    [InlineData("silos.example", "silos.example:30000")]
    [InlineData("10.0.0.1:30002", "10.0.0.1:30002")]
    [InlineData("[::1]:30002", "::1:30002")]
    [InlineData("", null)]
    [InlineData("silos.example:", "silos.example:30000")]
    [InlineData("silos.example:0", null)]
    [InlineData("silos.example:70000", null)]
    [InlineData("http://silos.example:30000", null)]
    [InlineData("silos.example:30000/", null)]
    [InlineData("silos.example:30000,other.example", null)]
    [InlineData("me@silos.example", null)]
    [InlineData("two words:30000", null)]
    public void Place_is_a_name_or_an_address_with_a_port(string text, string? expected) => Assert.Equal(expected, SiloPlace.Find(text)?.ToString());

    [Fact]
    public async Task Name_is_looked_up_each_time()
    {
        var silos = New("silos.example:30000");
        Assert.Equal(["10.0.0.1:30000", "10.0.0.2:30000"], await ListAsync(silos));

        _addresses["silos.example"] = ["10.0.0.3"];

        Assert.Equal(["10.0.0.3:30000"], await ListAsync(silos));
    }

    [Fact]
    public async Task What_silos_say_counts_more_than_a_name_as_long_as_it_is_fresh()
    {
        var silos = New("silos.example:30000");
        silos.Learn([new IPEndPoint(IPAddress.Parse("10.0.0.9"), 30_009)]);
        Assert.Equal(["10.0.0.9:30009"], await ListAsync(silos));

        _time.Advance(NamedSilos.Freshness);

        Assert.Contains("10.0.0.1:30000", await ListAsync(silos));
    }

    /// <summary>Goal: a gateway is never left with a silo that hangs. Method: the others say nothing until they have declared it dead, and that takes long.</summary>
    [Theory, InlineData(false), InlineData(true)]
    public async Task Silos_that_are_known_stay_known_beside_a_named_one_that_may_hang(bool wereLost)
    {
        var silos = New("silos.example:30000");
        _addresses["silos.example"] = ["10.0.0.1"];
        silos.Learn([IPEndPoint.Parse("10.0.0.1:30000"), IPEndPoint.Parse("10.0.0.9:30009")]);
        if (wereLost)
            silos.Doubt();

        _time.Advance(NamedSilos.Freshness);

        Assert.Equal(["10.0.0.1:30000", "10.0.0.9:30009"], await ListAsync(silos));
    }

    [Fact]
    public async Task Names_are_looked_up_at_once_when_the_last_silo_is_lost()
    {
        var silos = New("silos.example:30000");
        silos.Learn([new IPEndPoint(IPAddress.Parse("10.0.0.9"), 30_009)]);

        silos.Doubt();

        Assert.Equal(["10.0.0.1:30000", "10.0.0.2:30000"], await ListAsync(silos));
    }

    [Fact]
    public async Task Silos_that_are_known_stay_known_without_a_name_service()
    {
        var silos = New("silos.example:30000");
        silos.Learn([new IPEndPoint(IPAddress.Parse("10.0.0.9"), 30_009)]);
        _time.Advance(NamedSilos.Freshness);
        _addresses.Clear();

        Assert.Equal(["10.0.0.9:30009"], await ListAsync(silos));
    }

    [Fact]
    public async Task Names_without_an_address_are_named()
    {
        _addresses.Clear();
        var silos = New("silos.example:30000", "other.example:30000");

        var failure = await Assert.ThrowsAsync<SiloUnavailableException>(() => ListAsync(silos));

        Assert.Contains("Pim:Gateway:Silos", failure.Message, StringComparison.Ordinal);
        Assert.Contains("silos.example:", failure.Message, StringComparison.Ordinal);
        Assert.Contains("other.example:", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_name_without_an_address_does_not_hide_the_others()
    {
        var silos = New("other.example:30000", "silos.example:30000");

        Assert.Equal(["10.0.0.1:30000", "10.0.0.2:30000"], await ListAsync(silos));
    }

    private static async Task<IEnumerable<string>> ListAsync(NamedSilos silos) =>
        (await silos.GetGatewaysAsync(TestContext.Current.CancellationToken)).Select(url => $"{url.Host}:{url.Port}").Order();

    private NamedSilos New(params string[] places) => new([.. places.Select(place => SiloPlace.Find(place)!)], _time, Options.Create(new GatewayOptions()))
    {
        Resolve = (name, _) => _addresses.TryGetValue(name, out var found)
            ? Task.FromResult(found.Select(IPAddress.Parse).ToArray())
            : Task.FromException<IPAddress[]>(new SocketException((int)SocketError.HostNotFound)),
    };
}
