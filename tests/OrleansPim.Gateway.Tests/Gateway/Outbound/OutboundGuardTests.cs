using System.Net;
using Microsoft.Extensions.Options;
using OrleansPim.Outbound.Network;
using OrleansPim.Tests.Gateway.Feeds;

namespace OrleansPim.Tests.Gateway.Outbound;

/// <summary>Goal: no address of a subscriber leads inside. Method: pure judgements of literal addresses; connections only to a server of the test.</summary>
public sealed class OutboundGuardTests
{
    [Theory]
    [InlineData("127.0.0.1"), InlineData("0.0.0.0"), InlineData("10.1.2.3"), InlineData("172.31.0.1"), InlineData("192.168.1.1"), InlineData("169.254.169.254")]
    [InlineData("100.64.0.1"), InlineData("224.0.0.1"), InlineData("255.255.255.255"), InlineData("::"), InlineData("::1"), InlineData("fe80::1"), InlineData("fd00::1")]
    [InlineData("ff02::1"), InlineData("::ffff:127.0.0.1"), InlineData("::127.0.0.1"), InlineData("64:ff9b::10.0.0.1"), InlineData("2002:7f00:1::"), InlineData("2001::1")]
    public void Address_that_is_not_public_is_inside(string address) => Assert.True(OutboundGuard.IsInside(IPAddress.Parse(address)));

    [Theory, InlineData("93.184.216.34"), InlineData("172.32.0.1"), InlineData("100.128.0.1"), InlineData("2a00:1450::1"), InlineData("::ffff:93.184.216.34"), InlineData("64:ff9b::93.184.216.34")]
    public void Public_address_is_not(string address) => Assert.False(OutboundGuard.IsInside(IPAddress.Parse(address)));

    [Theory]
    [InlineData("https://school.example/a", true), InlineData("https://school.example:8443/", true), InlineData("http://inside.example:81/", true)]
    [InlineData("http://school.example/", false), InlineData("https://school.example:22/", false), InlineData("ftp://inside.example/", false)]
    [InlineData("https://localhost/", false), InlineData("https://[::1]/", false), InlineData("https://2130706433/", false), InlineData("https://10.0.0.1/", false)]
    public void Url_is_judged_by_scheme_port_and_host(string address, bool isAllowed) => Assert.Equal(isAllowed, New("a, Inside.example").Allows(new Uri(address)));

    [Theory, InlineData("https://a\u05D0.example/"), InlineData("https://\u00E4aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa.example/"), InlineData("https://\u00E4-.example/")]
    public void Odd_international_host_is_judged_like_any_other(string address) =>
        Assert.Null(Record.Exception(() => Uri.TryCreate(address, UriKind.Absolute, out var url) && New("a").Allows(url)));

    [Fact]
    public void Name_with_one_address_inside_is_refused_unless_the_operator_names_it()
    {
        IPAddress[] resolved = [IPAddress.Parse("93.184.216.34"), IPAddress.Parse("10.0.0.1")];

        Assert.False(New(null).Allows("school.example", resolved));
        Assert.True(New(null).Allows("school.example", resolved[..1]));
        Assert.True(New("school.example").Allows("school.example", resolved));
    }

    [Fact]
    public async Task Connection_is_made_only_after_the_resolved_address_was_checked()
    {
        await using var site = await CalendarSite.StartAsync();
        using var http = new HttpClient(New("127.0.0.1").NewHandler());

        await Assert.ThrowsAsync<HttpRequestException>(() => http.GetStringAsync(site.AddressInside, TestContext.Current.CancellationToken));
        Assert.Empty(site.Requests);
        Assert.StartsWith("BEGIN:VCALENDAR", await http.GetStringAsync(site.Address, TestContext.Current.CancellationToken), StringComparison.Ordinal);
    }

    private static OutboundGuard New(string? allowed) => new(Options.Create(new OutboundOptions { AllowedHosts = allowed }));
}
