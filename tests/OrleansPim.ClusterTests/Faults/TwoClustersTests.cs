using OrleansPim.ClusterTests.Clusters;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Azurite;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.ClusterTests.Faults;

/// <summary>Goal: two clusters on the same regions are one truth. Method: both are written to at once, for the same subscribers; then one is killed.</summary>
[Trait("Category", "Fault")]
[Trait("Category", "Slow")]
[Trait("Category", "Heavy")]
public sealed class TwoClustersTests
{
    [Fact]
    public async Task Two_clusters_serve_the_same_subscribers_and_one_outlives_the_other()
    {
        Assert.SkipWhen(AzuriteProgram.Path is null, AzuriteProgram.Missing);
        await using var processes = new ClusterProcesses();
        await processes.StartAccountsAsync();
        await processes.InitializeRegionsAsync();
        var (eastSilo, westSilo) = (processes.NewSilo("east"), processes.NewSilo("west"));
        var (east, west) = (processes.NewGateway("east"), processes.NewGateway("west"));
        await Task.WhenAll(new[] { eastSilo, westSilo, east, west }.Select(process => process.StartAsync()));

        await using var load = await ClusterLoad.StartAsync(3, east, west);
        var before = (East: load.AcknowledgedAt(0), West: load.AcknowledgedAt(1));
        await Eventually.HoldsAsync("both clusters make progress", () => Task.FromResult(
            load.AcknowledgedAt(0) >= before.East + 40 && load.AcknowledgedAt(1) >= before.West + 40), processes.ToString);
        var (eastSilos, westSilos) = (await eastSilo.ReadAsync("metrics"), await westSilo.ReadAsync("metrics"));
        Assert.True(FencedIn(eastSilos) + FencedIn(westSilos) > 0, "Nobody was ever fenced, so they did not meet.");

        // The failover that docs/deploy/cluster.md recommends. The passive cluster has served the phone before, so its memory is out of date.
        var account = await eastSilo.Administration.AddSubscriberAsync("ann", "phone", TestContext.Current.CancellationToken);
        var active = PhoneSteps.NewPhone(east.Gateway, account);
        var passive = active.At(west.Gateway);
        (await passive.PutCardAsync("first.vcf", Card("first"))).EnsureSuccess();
        (await active.PutCardAsync("synced.vcf", Card("synced"))).EnsureSuccess();
        var token = (await active.SyncAsync(active.Contacts, "")).EnsureSuccess().SyncToken;
        var last = (await active.PutCardAsync("last.vcf", Card("last"))).EnsureSuccess();

        // A compute region burns: its phones go to the other cluster, which needs nothing of it.
        await Task.WhenAll(eastSilo.KillAsync(), east.KillAsync());

        await AssertSyncContinuesAsync(passive, token, last.ETag!);
        var west40 = load.AcknowledgedAt(1) + 40;
        await Eventually.HoldsAsync("the other cluster goes on", () => Task.FromResult(load.AcknowledgedAt(1) >= west40), processes.ToString);
        await load.EndAsync(readFrom: 1);
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"Two clusters: {load.AcknowledgedAt(0)} and {load.AcknowledgedAt(1)} writes of the same subscribers acknowledged, none lost.");
    }

    private static async Task AssertSyncContinuesAsync(Phone passive, string token, string lastTag)
    {
        Assert.Equal([$"{passive.Contacts}last.vcf"], (await passive.SyncAsync(passive.Contacts, token)).EnsureSuccess().Hrefs);
        Assert.Equal(lastTag, (await passive.GetAsync($"{passive.Contacts}last.vcf")).ETag);
        (await passive.PutCardAsync("last.vcf", Card("last", "Edited"), ("If-Match", lastTag))).EnsureSuccess();
        Assert.Equal(3, (await passive.SyncAsync(passive.Contacts, "")).EnsureSuccess().Hrefs.Count);
    }

    private static string Card(string uid, string name = "Bob") => $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nFN:{name}\r\nN:{name};;;;\r\nEND:VCARD\r\n";

    private static double FencedIn(string metrics) => metrics.Split('\n')
        .Where(line => line.StartsWith("pim_writer_fenced_total", StringComparison.Ordinal))
        .Sum(line => double.Parse(line.Split(' ')[1], System.Globalization.CultureInfo.InvariantCulture));
}
