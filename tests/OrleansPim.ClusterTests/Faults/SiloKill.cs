using System.Diagnostics;
using OrleansPim.ClusterTests.Clusters;

namespace OrleansPim.ClusterTests.Faults;

/// <summary>Kills a silo of a running cluster under load.</summary>
internal static class SiloKill
{
    private const int WritesAfterKill = 60;

    /// <summary>Kills the busiest silo, and asserts that every phone continues, sees its own writes and loses nothing. Then stops the load.</summary>
    /// <param name="cluster">The cluster that serves the load.</param>
    /// <param name="load">The running load.</param>
    /// <param name="warmUp">How many writes are acknowledged before the kill.</param>
    /// <param name="watch">The minimum time that the load continues after the kill.</param>
    /// <returns>How long after the kill 99 % of requests succeeded.</returns>
    public static async Task<TimeSpan> KillBusiestSiloAsync(this RunningCluster cluster, ClusterLoad load, int warmUp, TimeSpan watch = default)
    {
        load.RequireOwnWrites();
        var victim = await cluster.FindBusiestSiloAsync(load, warmUp);

        var fault = Stopwatch.GetTimestamp();
        await victim.KillAsync();
        await Task.WhenAll(load.EachAcknowledgesAsync(cluster.Processes), ClusterLoad.ForAsync(watch));
        await load.EachReadsAsync(cluster.Processes);
        await load.AcknowledgesAsync(WritesAfterKill, cluster.Processes);

        return await load.StopAsync(fault, "kill -9 of a silo");
    }
}
