using Microsoft.Extensions.Hosting;
using OrleansPim.Clustering.Hosting;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Clustering.Clusters;

namespace OrleansPim.Tests.Clustering.Hosting;

/// <summary>Goal: no silo gets the calls of another application. Method: a real silo, and a second one that shares a port with it.</summary>
public sealed class OwnPortsTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_silo_does_not_start_on_a_port_on_which_another_one_listens(bool isGateway)
    {
        var (silo, gateway) = (FreePort.Take(), FreePort.Take());
        using var first = NewHost(silo, gateway);
        await first.StartAsync(Stop);
        using var second = isGateway ? NewHost(FreePort.Take(), gateway) : NewHost(silo, FreePort.Take());

        var refusal = await Assert.ThrowsAsync<OrleansConfigurationException>(() => second.StartAsync(Stop));

        Assert.Contains($":{(isGateway ? gateway : silo)}. ", refusal.Message, StringComparison.Ordinal);
        await first.StopAsync(Stop);
        using var third = NewHost(silo, gateway);
        await third.StartAsync(Stop);
        await third.StopAsync(Stop);
    }

    private static IHost NewHost(int silo, int gateway)
    {
        var builder = ClusterHost.NewBuilder(new SimulatedCluster(3, seed: 48, isFormed: false), mayForm: true);
        builder.UseOrleans(orleans => orleans.UseLocalhostClustering(silo, gateway).AddQuorumGrainStorage("counters"));
        return builder.Build();
    }
}
