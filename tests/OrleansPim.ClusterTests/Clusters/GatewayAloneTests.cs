using System.Net;
using OrleansPim.ClusterTests.Data;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.ClusterTests.Clusters;

/// <summary>Goal: a gateway that faces the internet needs no region and no credential of one. Method: real processes; it is told one silo's address and nothing else.</summary>
public sealed class GatewayAloneTests
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Gateway_without_regions_follows_silos_that_come_and_go()
    {
        await using var cluster = new ClusterProcesses();
        await cluster.InitializeRegionsAsync();
        var (first, second) = (cluster.NewSilo(), cluster.NewSilo());
        await using var gateway = new NodeProcess(
            ("Pim__Role", "gateway"), ("Pim__Cluster__Id", "east"), ("Pim__Gateway__Silos__0", $"localhost:{first.SiloGateway.Port}"),
            ("Pim__Gateway__SyncTokenKey", Convert.ToBase64String(new byte[32])), ("Pim__Admin__Token", ""), ("Pim__Gateway__RetryAfter", "00:00:07"))
        {
            KnowsRegions = false,
        };
        gateway.Launch();
        await Eventually.HoldsAsync("it answers phones before there is a silo", async () => await AskAsync(gateway) == HttpStatusCode.ServiceUnavailable, gateway.Log.ToString);
        Assert.False(await gateway.IsReadyAsync());
        Assert.True(gateway.Log.Contains("No silo is reachable yet"), gateway.Log.ToString());

        await first.StartAsync();
        await Eventually.HoldsAsync("the gateway is ready", gateway.IsReadyAsync, gateway.Log.ToString);
        var phone = PhoneSteps.NewPhone(gateway.Gateway, await first.Administration.AddSubscriberAsync("ann", "phone", TestContext.Current.CancellationToken));
        var contacts = new ContactSource(seed: 3).Take(3);
        await StoreAsync(phone, contacts[0], cluster);

        // Nobody told it of the second one but the first.
        await second.StartAsync();
        await Eventually.HoldsAsync(
            "both silos are connected",
            async () => (await gateway.ReadAsync("/")).Contains("is connected to 2 silos.", StringComparison.Ordinal),
            gateway.Log.ToString);

        // It still answers whoever only connects; that it is gone, the gateway hears from the other one.
        await cluster.SuspendAsync(first);
        await StoreAsync(phone, contacts[1], cluster);
        await Eventually.HoldsAsync(
            "the silo that hangs is left out",
            async () => (await gateway.ReadAsync("/")).Contains("is connected to 1 silo.", StringComparison.Ordinal),
            gateway.Log.ToString);
        await first.KillAsync();

        await second.KillAsync();
        await Eventually.HoldsAsync("without a silo phones get 503", async () => await AskAsync(gateway) == HttpStatusCode.ServiceUnavailable, gateway.Log.ToString);
        await Eventually.HoldsAsync(
            "it says so", () => Task.FromResult(gateway.Log.Contains("No silo is connected, so devices get 503")), gateway.Log.ToString);

        await first.StartAsync();
        await StoreAsync(phone, contacts[2], cluster);
        Assert.False(Directory.Exists(gateway.DataFolder), "It keeps nothing.");
        Assert.Equal(HttpStatusCode.PreconditionFailed, await AskAsync(gateway, new Uri(gateway.AdministrationAddress, "admin/subscribers")));
        Assert.Equal(0, await gateway.StopAsync());
    }

    private static Task StoreAsync(Phone phone, SampleItem contact, ClusterProcesses cluster) => Eventually.HoldsAsync("a contact is stored", async () =>
    {
        var answer = await phone.TryPutContactAsync(contact.Uid + ".vcf", contact.Text);
        return answer is { IsSuccess: true };
    }, cluster.ToString);

    private static async Task<HttpStatusCode?> AskAsync(NodeProcess gateway, Uri? address = null)
    {
        using var http = new HttpClient();
        try
        {
            http.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String("ann:wrong"u8));
            using var answer = await http.GetAsync(address ?? new Uri(gateway.Gateway, "/dav/"), TestContext.Current.CancellationToken);
            return answer.StatusCode;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }
}
