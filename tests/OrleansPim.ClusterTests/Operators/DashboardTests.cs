using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Programs;
using OrleansPim.ClusterTests.Replicas;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.ClusterTests.Operators;

/// <summary>Goal: every panel shows something, and alerts fire for what they are for. Method: a real Prometheus, a real node under load, real faults.</summary>
[Trait("Category", "Slow")]
public sealed class DashboardTests
{
    private const int MaximumSeries = 1_500;

    [Fact]
    public async Task Every_query_of_every_dashboard_returns_data_and_alerts_fire_for_faults_only()
    {
        await using var node = new NodeProcess(("Pim__Replication__RebuildsByItself", "false")) { IsPatient = false };
        await node.StartAsync();
        var account = await node.Administration.AddSubscriberAsync("fritz", "phone", TestContext.Current.CancellationToken);
        var phone = PhoneSteps.NewPhone(node.Gateway, account);
        await node.AllRegionsVoteAsync();
        await node.Administration.CollectGarbagePageAsync(null, 10, examinesAll: false, TimeSpan.FromMinutes(10), TestContext.Current.CancellationToken);
        var prometheus = await PrometheusProcess.StartNewAsync(node.AdministrationAddress, Path.Combine(Checkout.Monitoring, "alerts.yaml"));
        await using var row = new FirstRow(prometheus);

        await EveryQueryAnswersAsync(prometheus, phone);
        await MetricsAreCleanAndFewAsync(node);
        Assert.Empty(await prometheus.FiringAsync());
        await row.AwaitAsync("the first row is green", lines => lines.SequenceEqual(FirstRow.Healthy));

        // Prometheus returns a sample for five minutes after its scrapes have stalled, and nothing after a day.
        AssertNothingIsGreen(await row.ReadAsync(TimeProvider.System.GetUtcNow().AddMinutes(4)));
        AssertNothingIsGreen(await row.ReadAsync(TimeProvider.System.GetUtcNow().AddDays(1)));

        using (RegionLock.Take(node.RegionFolder("alpha")))
        using (RegionLock.Take(node.RegionFolder("beta")))
        {
            var refused = await phone.TryPutContactAsync("refused.vcf", Contact("refused"));
            Assert.Equal(503, (int?)refused?.Status);
            await FiresAsync(prometheus, "PimBelowQuorum");
            await row.AwaitAsync("the first row shows data at risk", lines => lines.Contains("risk: Yes"));
        }

        // Otherwise the next reading would depend on whether the refused write was repaired in time.
        await row.AwaitAsync("no data is at risk any more", lines => lines.Contains("risk: No"));

        Directory.Delete(node.RegionFolder("gamma"), recursive: true);
        await FiresAsync(prometheus, "PimRegionQuarantined");
        Assert.DoesNotContain("PimIntegrityViolation", await prometheus.FiringAsync());
        string[] regionLost = ["risk: Less redundancy", "do: region-quarantined PimRegionQuarantined", "region: gamma missing PimRegionUnavailable"];
        await row.AwaitAsync("the first row names the region", lines => regionLost.All(lines.Contains));

        await node.KillAsync();
        await row.AwaitAsync("the first row shows the dead node", lines => lines.Contains("do: process-down PimProcessDown"));
        var dead = await row.ReadAsync();
        AssertNothingIsGreen(dead);
        Assert.Contains("served: No", dead);
        Assert.Contains("region: alpha no metrics PimNoPhoneServed", dead);
    }

    private static void AssertNothingIsGreen(List<string> lines)
    {
        Assert.Empty(lines.Intersect(FirstRow.Healthy));
        Assert.Contains("do: no-silo-reports PimNoPhoneServed", lines);
    }

    private static async Task EveryQueryAnswersAsync(PrometheusProcess prometheus, Phone phone)
    {
        var silent = Dashboard.Queries(Path.Combine(Checkout.Monitoring, "dashboards")).ToList();
        Assert.True(silent.Count > 40, $"{silent.Count} queries");
        var number = 0;
        await Eventually.HoldsAsync("every panel shows something", async () =>
        {
            await WorkAsync(phone, number++);
            foreach (var query in silent.ToList())
            {
                if ((await prometheus.TryQueryAsync(query.Expression)).Any(series => double.IsFinite(series.Value)))
                    silent.Remove(query);
            }

            return silent.Count == 0;
        }, () => string.Join('\n', silent));
    }

    private static async Task WorkAsync(Phone phone, int number)
    {
        var stored = await phone.TryPutContactAsync($"c{number}.vcf", Contact($"c{number}"));
        Assert.True(stored is { IsSuccess: true }, $"{stored?.Status}");
        await phone.ReadAsync("contacts", $"c{number}.vcf");
        var listed = await phone.TryListAsync("contacts");
    }

    private static async Task MetricsAreCleanAndFewAsync(NodeProcess node)
    {
        var text = await node.ReadAsync("metrics");
        var check = await ExternalProgram.Require("promtool", "prometheus").RunAsync(
            AppContext.BaseDirectory, new Dictionary<string, string>(), text, ["check", "metrics"]);

        // What Orleans and the runtime are called is not for us to say; text that cannot be read at all is.
        Assert.DoesNotContain("error", check.Output, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain(check.Output.Split('\n'), line => line.StartsWith("pim_", StringComparison.Ordinal));
        Assert.InRange(text.Split('\n').Count(line => line.Length > 0 && line[0] != '#'), 100, MaximumSeries);
    }

    private static Task FiresAsync(PrometheusProcess prometheus, string alert) => Eventually.HoldsAsync(
        $"{alert} fires", async () => (await prometheus.FiringAsync()).Contains(alert), prometheus.Log.ToString);

    private static string Contact(string uid) => $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nFN:A\r\nN:A;;;;\r\nEND:VCARD\r\n";
}
