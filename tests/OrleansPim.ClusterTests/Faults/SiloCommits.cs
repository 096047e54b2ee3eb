using System.Globalization;
using OrleansPim.ClusterTests.Clusters;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.TestKit;

namespace OrleansPim.ClusterTests.Faults;

/// <summary>Finds out from their metrics which silos serve a load.</summary>
internal static class SiloCommits
{
    /// <summary>Waits for a number of acknowledged writes, and returns the silo that has committed most of them.</summary>
    /// <remarks>Placement may leave a silo without any of the load's subscribers, and the loss of such a silo would prove nothing.</remarks>
    public static async Task<NodeProcess> FindBusiestSiloAsync(this RunningCluster cluster, ClusterLoad load, int writes)
    {
        var before = await Task.WhenAll(cluster.Silos.Select(CountCommitsAsync));
        await load.AcknowledgesAsync(writes, cluster.Processes);
        await load.EachAcknowledgesAsync(cluster.Processes);
        var busiest = (Silo: cluster.Silos[0], Commits: 0.0);
        await Eventually.HoldsAsync("a silo's metrics show commits of the load", async () =>
        {
            var after = await Task.WhenAll(cluster.Silos.Select(CountCommitsAsync));
            busiest = cluster.Silos.Select((silo, index) => (Silo: silo, Commits: after[index] - before[index])).MaxBy(silo => silo.Commits);
            return busiest.Commits > 0;
        });
        return busiest.Silo;
    }

    /// <summary>Returns the number of commits since the silo's process started.</summary>
    public static async Task<double> CountCommitsAsync(this NodeProcess silo) => (await silo.ReadAsync("metrics")).Split('\n')
        .Where(line => line.StartsWith("pim_commits_total{", StringComparison.Ordinal) && line.Contains("committed", StringComparison.Ordinal))
        .Sum(line => double.Parse(line[(line.IndexOf('}', StringComparison.Ordinal) + 1)..].Trim().Split(' ')[0], CultureInfo.InvariantCulture));
}
