using OrleansPim.ClusterTests.Clusters;

namespace OrleansPim.ClusterTests.Faults;

/// <summary>Goal: a silo that dies amid requests to Azure costs no change. Method: real processes under unpaced writes, on Azurite.</summary>
[Collection(AzuriteClusterCollection.Name)]
[Trait("Category", "Fault")]
[Trait("Category", "Slow")]
[Trait("Category", "Heavy")]
public sealed class AzuriteSiloLossTests(AzuriteCluster cluster) : IDisposable
{
    private const int Subscribers = 9;
    private const int Warm = 60;

    /// <summary>After a failure, prints the cluster's logs.</summary>
    public void Dispose()
    {
        if (TestContext.Current.TestState?.Result == TestResult.Failed)
            TestContext.Current.TestOutputHelper?.WriteLine(cluster.Processes.ToString());
    }

    [Fact]
    public async Task Others_take_over_from_a_killed_silo_and_phones_see_their_own_writes()
    {
        await cluster.IsWholeAsync();
        await using var load = await ClusterLoad.StartAsync(Subscribers, cluster.Gateways);

        await cluster.KillBusiestSiloAsync(load, Warm);
    }
}
