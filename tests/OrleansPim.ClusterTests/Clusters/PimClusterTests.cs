using System.Diagnostics;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using OrleansPim.Client.Administration;
using OrleansPim.ClusterTests.Data;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Programs;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Azurite;
using OrleansPim.TestKit.S3;

namespace OrleansPim.ClusterTests.Clusters;

/// <summary>Goal: one command starts a real cluster and stops it without a trace. Method: run it, use it, kill a part of it, interrupt it.</summary>
[Trait("Category", "Slow")]
[Trait("Category", "Heavy")]
public sealed class PimClusterTests
{
    [Fact]
    public async Task A_cluster_on_Azurite_serves_phones_replaces_a_killed_silo_and_drains_when_interrupted()
    {
        Assert.SkipWhen(AzuriteProgram.Path is null, AzuriteProgram.Missing);
        await using var cluster = new PimClusterProcess("--azurite", "--silos", "2", "--gateways", "1", "--restart");
        await cluster.IsReadyAsync();
        var processes = cluster.Processes();
        Assert.Equal(["region", "region", "region", "silo", "silo", "gateway"], processes.Select(process => process.Kind));

        var gateway = processes.Single(process => process.Kind == "gateway");
        using var http = new HttpClient { BaseAddress = gateway.Address };
        var account = await new AdministrationClient(http, NodeProcess.Token).AddSubscriberAsync("ann", "phone", TestContext.Current.CancellationToken);
        var phone = PhoneSteps.NewPhone(gateway.Phones!, account);
        var contact = new ContactSource(seed: 31).Take(1)[0];
        var answer = await phone.TryPutContactAsync(contact.Uid + ".vcf", contact.Text);
        Assert.True(answer is { IsSuccess: true }, $"{answer?.Status}\n{cluster.Log}");

        var victim = processes.First(process => process.Kind == "silo");
        using (var silo = Process.GetProcessById(victim.Id))
            silo.Kill();
        await Eventually.HoldsAsync("the silo was replaced and is ready", async () =>
            cluster.Processes().Single(process => process.Name == victim.Name).Id != victim.Id && await IsReadyAsync(victim.Address), cluster.Log.ToString);
        Assert.Equal(contact.Text, await phone.ReadAsync("contacts", contact.Uid + ".vcf"));

        var last = cluster.Processes();
        Assert.Equal(0, await cluster.InterruptAsync());
        Assert.All(last, process => Assert.True(cluster.Log.Contains($"{process.Name} exited with code 0."), $"{process.Name}\n{cluster.Log}"));
        Assert.All(last, process => Assert.False(Directory.Exists($"/proc/{process.Id}"), $"{process.Name} still runs."));
        Assert.False(File.Exists(cluster.StateFile));
    }

    [Fact]
    public async Task A_mixed_cluster_has_one_region_each_in_Azurite_SeaweedFS_and_a_folder_and_drains_when_its_terminal_is_closed()
    {
        Assert.SkipWhen(AzuriteProgram.Path is null, AzuriteProgram.Missing);
        Assert.SkipWhen(S3Program.SeaweedFs.Path is null, S3Program.SeaweedFs.Missing);
        await using var cluster = new PimClusterProcess("--mixed", "--silos", "1", "--gateways", "1");
        await cluster.IsReadyAsync();
        var processes = cluster.Processes();

        Assert.Equal(["azurite-alpha", "seaweedfs-beta", "silo-0", "gateway-0"], processes.Select(process => process.Name));
        var folders = Directory.GetDirectories(Path.GetFullPath(Path.Combine(cluster.StateFile, "..", "..", "regions")));
        Assert.Equal("gamma", Path.GetFileName(Assert.Single(folders)));
        using var http = new HttpClient { BaseAddress = processes[2].Address };
        var silo = new AdministrationClient(http, NodeProcess.Token);
        await Eventually.HoldsAsync(
            "every region votes", async () => (await silo.GetRegionsAsync(TestContext.Current.CancellationToken)).Healthy, cluster.Log.ToString);

        Assert.Equal(0, await cluster.HangUpAsync());
        Assert.All(processes, process => Assert.False(Directory.Exists($"/proc/{process.Id}"), $"{process.Name} still runs."));
    }

    [Fact]
    public async Task Monitoring_option_adds_a_vault_and_a_Prometheus_that_scrapes_every_process_and_ends_with_the_cluster()
    {
        ExternalProgram.Require("prometheus");
        var stop = TestContext.Current.CancellationToken;
        await using var cluster = new PimClusterProcess("--silos", "1", "--gateways", "1", "--monitoring");
        await cluster.IsReadyAsync();
        var (processes, companions) = (cluster.Processes(), cluster.Processes("companions"));
        Assert.Equal(["silo", "gateway"], processes.Select(process => process.Kind));
        Assert.Equal(["vault", "prometheus"], companions.Select(process => process.Kind));
        Assert.True(cluster.Log.Contains($"queries {companions[1].Address}") && cluster.Log.Contains("grafana server"), cluster.Log.ToString());

        using var prometheus = new HttpClient { BaseAddress = companions[1].Address };
        async Task<JsonNode> GetAsync(string route) => JsonNode.Parse(await prometheus.GetStringAsync(new Uri(route, UriKind.Relative), stop))!["data"]!;
        string[] expected = ["pim orleanspim-gateway gateway-0", "pim orleanspim-silo silo-0", "pim orleanspim-vault vault"];
        await Eventually.HoldsAsync("every process is scraped", async () => (await GetAsync("api/v1/query?query=up%3D%3D1"))["result"]!.AsArray()
            .Select(series => series!["metric"]!).Select(labels => $"{labels["namespace"]} {labels["job"]} {labels["instance"]}")
            .Order(StringComparer.Ordinal).SequenceEqual(expected), cluster.Log.ToString);
        Assert.Contains("PimNoQuorum", (await GetAsync("api/v1/rules")).ToJsonString(), StringComparison.Ordinal);

        using var vault = new HttpClient { BaseAddress = companions[0].Address };
        Assert.True(await new AdministrationClient(vault, NodeProcess.Token).RunVaultAsync(stop) is { Healthy: true, CompleteAt: not null });

        Assert.Equal(0, await cluster.InterruptAsync());
        Assert.All(processes.Concat(companions), process => Assert.False(Directory.Exists($"/proc/{process.Id}"), $"{process.Name} still runs."));
    }

    private static async Task<bool> IsReadyAsync(Uri administration)
    {
        using var http = new HttpClient { BaseAddress = administration };
        try
        {
            using var answer = await http.GetAsync(new Uri("health/ready", UriKind.Relative), TestContext.Current.CancellationToken);
            return answer.IsSuccessStatusCode;
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException)
        {
            return false;
        }
    }
}
