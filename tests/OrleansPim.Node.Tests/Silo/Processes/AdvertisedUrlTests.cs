using System.Net;
using OrleansPim.Silo.Processes;

namespace OrleansPim.Tests.Silo.Processes;

/// <summary>Goal: <c>pim status</c> shows an address that an operator can call. Method: listener URLs and lists of addresses.</summary>
public sealed class AdvertisedUrlTests
{
    [Theory]
    [InlineData("http://0.0.0.0:8081/", "127.0.0.1 fd00::7 10.1.2.3 10.9.9.9", "http://10.1.2.3:8081/")]
    [InlineData("https://[::]:8080", "::1 fe80::1 fd00::7", "https://[fd00::7]:8080")]
    [InlineData("http://[::]:8080", "10.1.2.3", "http://10.1.2.3:8080")]
    [InlineData("http://0.0.0.0:8081/", "127.0.0.1", "http://0.0.0.0:8081/")]
    [InlineData("http://127.0.0.1:8081/", "10.1.2.3", "http://127.0.0.1:8081/")]
    public void Only_a_listener_on_all_interfaces_gets_an_address_of_the_machine(string url, string addresses, string expected) =>
        Assert.Equal(expected, AdvertisedUrl.Of(url, addresses.Split(' ').Select(IPAddress.Parse)));

    [Fact]
    public void Silo_prefers_the_address_that_its_cluster_knows() =>
        Assert.Equal("http://10.1.2.3:8081/", AdvertisedUrl.Of("http://0.0.0.0:8081/", AdvertisedUrl.OwnAddresses(IPAddress.Parse("10.1.2.3"))));
}
