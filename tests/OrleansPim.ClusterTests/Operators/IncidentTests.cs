using System.Net;
using OrleansPim.Client.Administration;
using OrleansPim.ClusterTests.Clusters;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Programs;
using OrleansPim.Replication.Seals;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.ClusterTests.Operators;

/// <summary>
/// Goal: each step that a message or docs/operate/troubleshooting.md names works.
/// Method: processes on folders, and <c>pim</c> as an operator types it.
/// </summary>
[Trait("Category", "Slow")]
public sealed class IncidentTests : IAsyncLifetime
{
    private const string RecordKey = "Pim__Replication__RecordKeys__0";
    private const string Former = "former-0123456789abcdef0123456789";
    private const string Present = "present-0123456789abcdef012345678";
    private const string Contact = "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:a\r\nFN:A\r\nN:A;;;;\r\nEND:VCARD\r\n";

    private readonly ClusterProcesses _cluster = new();
    private readonly TemporaryFolder _folder = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => await _cluster.InitializeRegionsAsync();

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Gateway_that_is_killed_is_missed_until_it_is_back_and_one_that_is_stopped_is_not()
    {
        var (silo, gateway) = (await StartAsync(_cluster.NewSilo()), await StartAsync(_cluster.NewGateway()));
        await HoldsAsync(silo, "it is heard of", report => report.Gateways is { Serving: 1, IsComplete: true });

        await gateway.KillAsync();
        await HoldsAsync(silo, "it is missed", report => report.Gateways is { Serving: 0, IsComplete: false });
        var status = await PimAsync(silo, "", "status");
        Assert.Equal(1, status.ExitCode);
        Assert.All([status.Output, await silo.ReadAsync("")], text => Assert.Contains("0 of 1 gateways are serving.", text, StringComparison.Ordinal));

        await gateway.StartAsync();
        await HoldsAsync(silo, "it is back", report => report.Gateways is { Serving: 1, IsComplete: true });
        await gateway.StopAsync();
        await HoldsAsync(silo, "it has left", report => report.Gateways is { Serving: 0, IsComplete: true });
    }

    [Fact]
    public async Task First_seal_warns_and_asks_and_a_cluster_gets_a_recovery_key_with_one_step()
    {
        var silo = await StartAsync(_cluster.NewSilo("east", (RecordKey, Former)));

        foreach (var answer in (string[])["no\n", "\n"])
            Assert.Contains("rules out a rollback", (await PimAsync(silo, answer, "region", "seal")).Output, StringComparison.Ordinal);
        Assert.Equal(SealReport.Unsealed, (await silo.Administration.GetRegionsAsync(Stop)).Seals?.Stage);
        (await PimAsync(silo, "yes\n", "region", "seal")).Succeeded();
        Assert.DoesNotContain("rollback", (await PimAsync(silo, "", "region", "seal")).Succeeded().Output, StringComparison.Ordinal);

        var key = (await PimAsync(silo, "", "vault", "key")).Succeeded().Output;
        Assert.Matches(@"(?s)(\w{5}-){7}\w{5}.*Next step: set it as Pim:Vault:RecoveryKeys:0", key);
    }

    [Fact]
    public async Task Lost_record_key_is_replaced_in_the_order_of_the_page_and_a_gateway_that_had_it_goes_on()
    {
        var (silo, gateway) = (await StartAsync(_cluster.NewSilo("east", (RecordKey, Former))), await StartAsync(_cluster.NewGateway("east", (RecordKey, Former))));

        // As a script does it, which has nothing to answer with.
        Assert.Contains("rules out a rollback", (await PimAsync(silo, "", "region", "seal")).Succeeded().Output, StringComparison.Ordinal);
        var phone = await StoreAsync(silo, gateway);

        await silo.StopAsync();
        silo.Set(RecordKey, Present);
        silo.Launch();
        await Eventually.HoldsAsync(
            "it names the key",
            async () => (await PimAsync(silo, "", "status")).Output.Contains("Restore that key", StringComparison.Ordinal),
            silo.Log.ToString);
        Assert.DoesNotContain("pim re", (await PimAsync(silo, "", "status")).Output, StringComparison.Ordinal);
        await silo.StopAsync();

        silo.Set("Pim__Replication__LostRecordKeys__0", new RecordKey(Former).Id.ToString());
        await silo.StartAsync();
        (await PimAsync(silo, "", "region", "seal")).Succeeded();
        await silo.StopAsync();
        silo.Unset("Pim__Replication__LostRecordKeys__0");
        await silo.StartAsync();

        await AssertServedAsync(phone);
        await HoldsAsync(gateway, "the gateway reads the regions", report => report.Voting == 3);
    }

    private static async Task<NodeProcess> StartAsync(NodeProcess process)
    {
        await process.StartAsync();
        return process;
    }

    private static async Task<Phone> StoreAsync(NodeProcess silo, NodeProcess gateway)
    {
        var phone = PhoneSteps.NewPhone(gateway.Gateway, await silo.Administration.AddSubscriberAsync("ann", "phone", Stop));
        Assert.Equal(HttpStatusCode.Created, (await phone.TryPutContactAsync("a.vcf", Contact))?.Status);
        return phone;
    }

    private async Task AssertServedAsync(Phone phone)
    {
        await Eventually.HoldsAsync("the phone is served", async () => await phone.TryListAsync("contacts") is { IsSuccess: true }, _cluster.ToString);
        Assert.Equal(Contact, await phone.ReadAsync("contacts", "a.vcf"));
    }

    private Task HoldsAsync(NodeProcess process, string what, Func<RegionsReport, bool> holds) =>
        Eventually.HoldsAsync(what, async () => holds(await process.Administration.GetRegionsAsync(Stop)), _cluster.ToString);

    private Task<ProgramResult> PimAsync(NodeProcess process, string input, params string[] arguments) => ExternalProgram.Dotnet.RunAsync(
        _folder.Path,
        new Dictionary<string, string> { ["PIM_ADMIN_URL"] = process.AdministrationAddress.ToString(), ["PIM_ADMIN_TOKEN"] = NodeProcess.Token },
        input,
        [Path.Combine(AppContext.BaseDirectory, "pim.dll"), .. arguments]);
}
