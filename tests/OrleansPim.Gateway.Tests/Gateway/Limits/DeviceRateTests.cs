using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Traffic;
using OrleansPim.Gateway;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Metering;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Limits;

/// <summary>Goal: a looping phone is refused and reported, and no other is. Method: the counter on a fake clock, and a whole gateway.</summary>
public sealed class DeviceRateTests
{
    private static readonly SubscriberId Ann = SubscriberId.Parse("ann");
    private static readonly DeviceId Phone = new("phone"), Tablet = new("tablet");

    private readonly TestClock _clock = new();

    [Fact]
    public void Default_admits_five_requests_for_each_of_100000_items_and_more_in_the_next_hour()
    {
        var traffic = NewTraffic(new GatewayOptions());
        for (var request = 0; request < 5 * 100_000; request++)
            traffic.Admit(Ann, Phone);

        Assert.Equal(DeviceTraffic.LongestWait, Assert.Throws<HttpRefusal>(() => traffic.Admit(Ann, Phone)).RetryAfter);
        _clock.Advance(TimeSpan.FromSeconds(3_590));
        Assert.Equal(TimeSpan.FromSeconds(10), Assert.Throws<HttpRefusal>(() => traffic.Admit(Ann, Phone)).RetryAfter);
        _clock.Advance(TimeSpan.FromSeconds(10));
        traffic.Admit(Ann, Phone);
    }

    [Fact]
    public void Looping_phone_stays_limited_and_leads_the_report_among_100000_other_phones()
    {
        var (traffic, refused) = (NewTraffic(new GatewayOptions { MaximumDeviceRequestsPerHour = 900 }), 0);
        traffic.Admit(Ann, Tablet);
        traffic.Admit(Ann, Tablet);
        for (var other = 0; other < 100_000; other++)
        {
            traffic.Admit(SubscriberId.Parse($"s{other}"), Phone);
            if (other % 100 == 0 && Record.Exception(() => traffic.Admit(Ann, Phone)) is HttpRefusal)
                refused++;
        }

        var counts = traffic.TakeCounts();

        Assert.Equal((100, ITrafficGrain.MaximumCounts), (refused, counts.Count));
        Assert.Equal([new(Ann, Phone, 1_000, 100), new(Ann, Tablet, 2, 0)], counts.Take(2).OrderBy(count => count.Device.Value, StringComparer.Ordinal));
        Assert.Empty(traffic.TakeCounts());
    }

    [Fact]
    public async Task Device_beyond_its_rate_gets_429_without_a_grain_call_while_other_devices_go_on()
    {
        var calls = new CallCounter();
        await using var host = await SlowClient.StartHostAsync(services => services
            .Configure<GatewayOptions>(gateway => gateway.MaximumDeviceRequestsPerHour = 100).AddSingleton<IIncomingGrainCallFilter>(calls));
        var phone = await host.NewPhoneAsync("ann");
        var tablet = await host.NewDeviceAsync(phone, "tablet");
        for (var request = 0; request < 100; request++)
            Assert.Equal(207, (await phone.SyncAsync(phone.Contacts, string.Empty)).Code);
        var before = calls.Authentications;

        foreach (var refused in new[] { await phone.SyncAsync(phone.Contacts, string.Empty), await phone.GetAsync("/api/v1/subscribers/ann/account") })
            Assert.Equal((429, "device_requests", "300"), (refused.Code, refused.Headers["Pim-Limit"], refused.Headers["Retry-After"]));

        Assert.Equal((100, 100), (before, calls.Authentications));
        Assert.Equal(2, host.Meters.Read("pim.limit.refusals", "limit=device_requests", "exceeded=share"));
        Assert.Equal(207, (await tablet.SyncAsync(tablet.Contacts, string.Empty)).Code);
    }

    private DeviceTraffic NewTraffic(GatewayOptions options) => new(Options.Create(options), new(Options.Create(options), new TestMeters()), _clock);

    private sealed class CallCounter : IIncomingGrainCallFilter
    {
        private int _authentications;

        public int Authentications => _authentications;

        public Task Invoke(IIncomingGrainCallContext context)
        {
            if (context.MethodName == nameof(ISubscriberGrain.AuthenticateAsync))
                Interlocked.Increment(ref _authentications);
            return context.Invoke();
        }
    }
}
