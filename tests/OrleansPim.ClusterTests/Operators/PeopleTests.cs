using OrleansPim.Client.Administration;
using OrleansPim.ClusterTests.Clusters;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.ClusterTests.Operators;

/// <summary>Goal: one list of people and one list of orders for all processes. Method: somebody is named at a silo, helps through a gateway, and is revoked there.</summary>
[Trait("Category", "Slow")]
public sealed class PeopleTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Person_named_at_a_silo_works_at_a_gateway_until_revoked_and_everybody_can_tell_what_was_done()
    {
        await using var cluster = new ClusterProcesses();
        await cluster.InitializeRegionsAsync();
        var silo = cluster.NewSilo();
        var gateway = cluster.NewGateway();
        await silo.StartAsync();
        await gateway.StartAsync();
        var account = await gateway.Administration.AddSubscriberAsync("helped", "phone", Stop);
        var named = await silo.Administration.Trust.AddOperatorAsync("kim", "support", days: 1, Stop);
        using var http = new HttpClient { BaseAddress = gateway.AdministrationAddress };
        http.DefaultRequestHeaders.Add("Pim-Reason", "lost%20phone");
        var kim = new AdministrationClient(http, named.Token);

        await kim.AddDeviceAsync("helped", "tablet", Stop);
        var orders = (await silo.Administration.Trust.ListOrdersAsync(page: null, Stop)).Orders;
        var told = await ReadOrdersAsync(gateway.Gateway, account);
        await gateway.Administration.Trust.RevokeOperatorAsync("kim", Stop);

        Assert.Contains(orders, order => order is { By: "kim", Why: "lost phone", What: "make a password for the device tablet" });
        Assert.Contains("make a password for the device tablet", told, StringComparison.Ordinal);
        using var atSilo = new HttpClient { BaseAddress = silo.AdministrationAddress };
        var late = new AdministrationClient(atSilo, named.Token);
        await Eventually.HoldsAsync("the silo refuses the revoked token", async () =>
            (await Record.ExceptionAsync(() => late.GetRegionsAsync(Stop))) is AdministrationException { Error: AdministrationError.Denied });
        Assert.True((await silo.Administration.Trust.VerifyOrdersAsync(known: null, Stop)).IsIntact);
    }

    private static async Task<string> ReadOrdersAsync(Uri gateway, SubscriberAdded account)
    {
        using var phone = Phone.NewClient(gateway, account.Id, account.Password);
        return await phone.GetStringAsync(new Uri($"/api/v1/subscribers/{account.Id}/orders", UriKind.Relative), Stop);
    }
}
