using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Gateway;
using OrleansPim.Silo.Security;
using OrleansPim.Silo.Subscribers.Traffic;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal;

/// <summary>Goal: a suspension reaches every gateway and every kind of client. Method: two gateways of one cluster, and a change of the stored list.</summary>
public sealed class SuspensionTests(SharedChromium chromium) : IClassFixture<SharedChromium>
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Suspension_reaches_all_gateways_and_the_portal_and_outlasts_a_lost_quorum()
    {
        await using var first = new GatewayHost();
        await first.InitializeAsync();
        await using var second = new GatewayHost { First = first, Cluster = first.Cluster };
        await second.InitializeAsync();
        var (ann, bob) = (await first.NewPhoneAsync("ann"), await first.NewPhoneAsync("bob"));
        using var browser = await second.SignInAsync(ann);
        var grain = first.Services.GetRequiredService<IGrainFactory>().GetGrain<ITrafficAdministrationGrain>(0);

        await first.Services.GetRequiredService<SuspensionStore>().AddAsync(SubscriberId.Parse("ann"), device: null, "olga", Stop);
        await grain.ReloadAsync(Stop);
        await Task.WhenAll(ExchangeAsync(first), ExchangeAsync(second));

        Assert.Equal((429, 429), (await PollAsync(ann), await PollAsync(ann.At(second.Address))));
        Assert.Contains("Access suspended", (await browser.GetAsync("/contacts")).Text, StringComparison.Ordinal);
        Assert.Equal((207, 401), (await PollAsync(bob), await PollAsync(ann.With("wrong"))));
        first.Cluster.Lose(0);
        first.Cluster.Lose(1);
        await Assert.ThrowsAnyAsync<PimException>(() => grain.ReloadAsync(Stop));
        await Assert.ThrowsAnyAsync<PimException>(() => ExchangeAsync(first));
        Assert.Equal(429, await PollAsync(ann));
    }

    [Fact]
    public async Task Session_of_a_suspended_account_gets_the_page_that_says_so_and_goes_on_afterwards()
    {
        await using var host = new GatewayHost();
        await host.InitializeAsync();
        var ann = await host.NewPhoneAsync("ann");
        using var browser = await host.SignInAsync(ann);
        var (access, ids) = (host.Services.GetRequiredService<PimClient>().Operator.Subscriber(ann.Subscriber).Access, new RequestIdSource());

        await access.ChangeAccountAsync(ids.Next(), new SuspendAccount(new AccountSuspension(DateTimeOffset.UnixEpoch, "olga", IsByProgram: false)), Stop);

        foreach (var page in (string[])["/", "/contacts", "/settings"])
            Assert.Contains("Access suspended", (await browser.GetAsync(page)).Text, StringComparison.Ordinal);
        await access.ChangeAccountAsync(ids.Next(), new ResumeAccount(IsByProgram: false), Stop);
        Assert.DoesNotContain("Access suspended", (await browser.GetAsync("/contacts")).Text, StringComparison.Ordinal);
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Page_of_a_suspended_device_is_accessible()
    {
        await using var host = new GatewayHost();
        await host.InitializeAsync();
        var ann = await host.NewPhoneAsync("ann");
        var person = await host.SignInAsync(ann, chromium);
        await host.Services.GetRequiredService<SuspensionStore>().AddAsync(ann.Subscriber, new DeviceId("phone"), "olga", Stop);
        await ExchangeAsync(host);

        Assert.Equal(429, (await person.Page.ReloadAsync())!.Status);
        await person.InspectAsync("suspended");
    }

    private static Task ExchangeAsync(GatewayHost host) => host.Services.GetRequiredService<TrafficExchange>().RunAsync(Stop);

    private static async Task<int> PollAsync(Phone phone) => (await phone.SyncAsync(phone.Contacts, string.Empty)).Code;
}
