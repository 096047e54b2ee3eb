using System.Net;
using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Messaging;
using OrleansPim.Client;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Clustering.Membership;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Stores.Sqlite;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.ClusterTests.Library;

/// <summary>Goal: a front end starts and stops without a silo, and serves as soon as one responds. Method: a real node that starts after it.</summary>
[Trait("Category", "Slow")]
public sealed class LateSiloTests
{
    private static readonly ItemWrite Bob = new(CollectionId.Contacts, new ItemName("bob.vcf"), new DeviceId("phone"));

    private static readonly byte[] Card =
        Encoding.UTF8.GetBytes($"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:bob\r\nFN:Bob\r\nNOTE:{new string('n', 20_000)}\r\nEND:VCARD\r\n");

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Library_and_sample_are_unavailable_until_the_silo_starts_and_then_recover()
    {
        await using var node = new NodeProcess();
        await using var sample = new NodeProcess { Command = ["dotnet", Path.Combine(AppContext.BaseDirectory, "OrleansPim.Sample.dll")] };
        sample.Set("ASPNETCORE_URLS", sample.Gateway.GetLeftPart(UriPartial.Authority));
        sample.Set("OrleansPim__Silos", $"{node.SiloGateway}");
        sample.Set("OrleansPim__PositionKey", new string('k', 32));
        sample.Launch();
        using var phone = new HttpClient { BaseAddress = sample.Gateway };
        using var host = NewHost(("Silos:0", $"localhost:{node.SiloGateway.Port}"));
        await host.StartAsync(Stop);
        var ann = host.Services.GetRequiredService<PimOperatorClient>().Subscriber(SubscriberId.Parse("ann"));

        await Assert.ThrowsAsync<UnavailableException>(() => ann.WriteItemAsync(Bob, Card, Stop));
        await Assert.ThrowsAsync<UnavailableException>(() => ann.ReadItemAsync(Bob.Collection, Bob.Name, Stop));
        await Assert.ThrowsAsync<UnavailableException>(() => ann.RestoreAsync(new() { Sequence = 1 }, Stop));
        Assert.Equal(HealthStatus.Unhealthy, await HealthAsync(host));
        await Eventually.HoldsAsync("the sample listens", async () => await StatusAsync(phone, "/health") is not null, sample.Log.ToString);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await StatusAsync(phone, "/health"));
        SignIn(phone, "unknown");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await StatusAsync(phone, "/changes?collection=addressBook/contacts"));

        await node.StartAsync();

        await Eventually.HoldsAsync("the host is healthy", async () => await HealthAsync(host) == HealthStatus.Healthy);
        await Eventually.HoldsAsync("the sample is healthy", async () => await StatusAsync(phone, "/health") == HttpStatusCode.OK, sample.Log.ToString);
        SignIn(phone, (await ann.ProvisionAsync(new RequestId(Guid.NewGuid()), Bob.Device, Stop)).Credential!.Password);
        Assert.True((await ann.WriteItemAsync(Bob, Card, Stop)).IsCommitted);
        Assert.Equal(Card, await phone.GetByteArrayAsync("/items/bob.vcf?collection=addressBook/contacts", Stop));
        Assert.Contains("\"name\":\"bob.vcf\"", await phone.GetStringAsync("/changes?collection=addressBook/contacts", Stop), StringComparison.Ordinal);
        Assert.Equal(0, await sample.StopAsync());
        await host.StopAsync(Stop);
    }

    [Fact]
    public async Task Host_stops_while_no_silo_responds_without_waiting_for_its_shutdown_timeout()
    {
        using var host = NewHost(("Silos", $"127.0.0.1:{NodePorts.Take().SiloGateway}"));
        await host.StartAsync(Stop);
        Assert.Equal(HealthStatus.Unhealthy, await HealthAsync(host));

        await host.StopAsync(Stop).WaitAsync(Eventually.Deadline, Stop);

        Assert.True(host.Services.GetRequiredService<SiloConnection>().ExecuteTask!.IsCompletedSuccessfully);
    }

    [Fact]
    public async Task Host_that_discovers_silos_through_the_regions_starts_and_stops_without_their_quorum()
    {
        using var folder = new TemporaryFolder();
        using var host = NewHost(("ClusterId", "east"), orleans => orleans.UsePimGatewayList().Services.AddQuorumRegions(regions =>
        {
            regions.MayRepair = false;
            foreach (var name in NodeProcess.RegionNames)
                regions.Add(name, _ => new SqliteRegionStore(Path.Combine(folder.Path, name)));
        }));

        await host.StartAsync(Stop).WaitAsync(Eventually.Deadline, Stop);

        var wrapped = Assert.Single(host.Services.GetKeyedServices<IGatewayListProvider>(KeyedService.AnyKey));
        Assert.IsType<QuorumGatewayList>(wrapped);
        Assert.Equal("east", host.Services.GetRequiredService<IOptions<ClusterOptions>>().Value.ClusterId);
        await host.StopAsync(Stop).WaitAsync(Eventually.Deadline, Stop);
    }

    [Theory, InlineData("Silos", "http://127.0.0.1:30000"), InlineData("Silos", "127.0.0.1:port"), InlineData("PositionKey", "short")]
    public async Task Invalid_setting_fails_the_start_and_is_named(string name, string value)
    {
        using var host = NewHost((name, value));

        var refusal = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync(Stop));

        Assert.Contains(name, refusal.Message, StringComparison.Ordinal);
    }

    private static IHost NewHost((string Name, string Value) setting, Action<IClientBuilder>? configure = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Configuration.AddInMemoryCollection([new($"OrleansPim:{setting.Name}", setting.Value)]);
        builder.Services.Configure<HostOptions>(options => options.ShutdownTimeout = Timeout.InfiniteTimeSpan);
        builder.AddOrleansPim(orleans => configure?.Invoke(orleans));
        return builder.Build();
    }

    private static async Task<HealthStatus> HealthAsync(IHost host) =>
        (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(Stop)).Entries["OrleansPim"].Status;

    private static void SignIn(HttpClient phone, string password) =>
        phone.DefaultRequestHeaders.Authorization = Phone.Credential("ann", password);

    private static async Task<HttpStatusCode?> StatusAsync(HttpClient phone, string path)
    {
        try
        {
            using var response = await phone.GetAsync(path, Stop);
            return response.StatusCode;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }
}
