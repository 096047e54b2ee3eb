using System.Globalization;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.TestKit;

namespace OrleansPim.ClusterTests.Clusters;

/// <summary>Goal: a silo that joins gets its share. Method: all calls arrive at the first silo, as those of a gateway that was connected before.</summary>
[Trait("Category", "Slow")]
public sealed class PlacementTests
{
    [Fact]
    public async Task Silo_that_joins_gets_its_share_although_no_call_arrives_there()
    {
        await using var cluster = new ClusterProcesses();
        await cluster.InitializeRegionsAsync();
        var (first, second) = (cluster.NewSilo(), cluster.NewSilo());
        await first.StartAsync();
        var added = 0;
        await AddAsync(40);
        await second.StartAsync();

        await Eventually.HoldsAsync("the second silo has a third of the subscribers", async () =>
        {
            await AddAsync(2);
            return await CountSubscribersAsync(second) >= added / 3;
        }, cluster.ToString);

        // Garbage collection is called on the first silo, and reads on both.
        var page = await first.Administration.CollectGarbagePageAsync(
            after: null, limit: 1_000, examinesAll: true, TimeSpan.FromMinutes(10), TestContext.Current.CancellationToken);
        Assert.Equal((added, 0), (page.Examined, page.Failures.Count));
        await Eventually.HoldsAsync("the second silo has read for the collection", async () => (await second.ReadAsync("metrics")).Split('\n').Any(
            line => line.Contains("cause=\"gc\"", StringComparison.Ordinal) && line.Split(' ')[1] != "0"), cluster.ToString);

        async Task AddAsync(int count)
        {
            for (var end = added + count; added < end; added++)
                await first.Administration.AddSubscriberAsync($"placed-{added}", "phone", TestContext.Current.CancellationToken);
        }
    }

    private static async Task<int> CountSubscribersAsync(NodeProcess silo) => (await silo.ReadAsync("metrics")).Split('\n')
        .Where(line => line.StartsWith("orleans_catalog_activations{grain_type=\"subscriber\"}", StringComparison.Ordinal))
        .Sum(line => int.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));
}
