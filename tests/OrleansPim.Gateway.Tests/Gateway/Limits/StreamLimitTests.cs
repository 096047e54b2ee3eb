using System.Net;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Identity;
using OrleansPim.Gateway;
using OrleansPim.Gateway.JsonApi;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Outbound.Limits;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Metering;

namespace OrleansPim.Tests.Gateway.Limits;

/// <summary>Goal: one address cannot take all event streams. Method: count the places, without connections.</summary>
public sealed class StreamLimitTests
{
    [Fact]
    public void Subscribers_at_one_address_get_half_of_the_streams()
    {
        var options = Options.Create(new GatewayOptions());
        using var meters = new TestMeters();
        var streams = new EventStreams(options, new GatewayLimits(options, meters), meters, new TestClock());
        var (address, late) = (new ClientAddress(IPAddress.Loopback), SubscriberId.Parse("late"));

        Assert.All(Enumerable.Range(0, 5_000), number => Assert.Null(streams.Enter(SubscriberId.Parse($"s{number}"), address)));

        Assert.Equal((Exceeded.Share, null), (streams.Enter(late, address), streams.Enter(late, new ClientAddress(IPAddress.IPv6Loopback))));
        streams.Leave(SubscriberId.Parse("s0"), address);
        Assert.Null(streams.Enter(late, address));
    }
}
