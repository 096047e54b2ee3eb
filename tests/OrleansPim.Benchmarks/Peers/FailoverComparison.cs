using Spectre.Console;

namespace OrleansPim.Benchmarks.Peers;

/// <summary>Kills and suspends one of three silos, and the leader of etcd, in alternating turns under an open-loop load.</summary>
internal static class FailoverComparison
{
    private const int Turns = 5;
    private const double LightRate = 30;
    private const double HeavyShare = 0.7;

    private static readonly (string Name, string Signal)[] Faults = [("kill -9", "KILL"), ("hang", "STOP")];

    /// <summary>Lets a new silo compile its code, and the silos forget its slow first answers.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(15);

    public static async Task RunAsync(CancellationToken cancellationToken)
    {
        EtcdCluster.Require();
        AnsiConsole.MarkupLineInterpolated($"[bold]peers --failover[/]: three silos, two gateways, regions 20 ms away, {Turns} turns each");
        await using var ours = new FailoverCluster();
        await ours.StartAsync(cancellationToken);
        var highest = await ours.SaturateAsync(warmUp: TimeSpan.FromSeconds(45), duration: TimeSpan.FromSeconds(15));
        AnsiConsole.WriteLine($"The highest sustained load is {highest:0} requests a second, half of them changes.");
        var table = new Table().AddColumns("fault", "requests a second", "store", "longest wait in s: median", "all turns", "failed", "stale reads");
        foreach (var (fault, signal) in Faults)
        {
            List<Outage> light = [], heavy = [], etcd = [];
            for (var turn = 0; turn < Turns; turn++)
            {
                light.Add(await MeasureAsync(ours, LightRate, signal, cancellationToken));
                heavy.Add(await MeasureAsync(ours, HeavyShare * highest, signal, cancellationToken));
                etcd.Add(await MeasureEtcdAsync(signal, cancellationToken));
            }

            table.AddRow([fault, $"{LightRate:0}", "OrleansPim", .. Describe(light)]);
            table.AddRow([fault, $"{LightRate:0}", "etcd", .. Describe(etcd)]);
            table.AddRow([fault, $"{HeavyShare * highest:0}", "OrleansPim", .. Describe(heavy)]);
        }

        AnsiConsole.Write(table);
        AnsiConsole.WriteLine("etcd has its default timeouts and no added latency. Its client only writes, through a follower, and retries every 100 ms.");
    }

    private static async Task<Outage> MeasureAsync(FailoverCluster cluster, double rate, string signal, CancellationToken cancellationToken)
    {
        var outage = await OpenLoad.MeasureAsync(rate, WarmUp, cluster.SendAsync, () => cluster.SignalAsync(signal));
        await cluster.ReplaceSiloAsync(cancellationToken);
        return outage;
    }

    private static async Task<Outage> MeasureEtcdAsync(string signal, CancellationToken cancellationToken)
    {
        await using var servers = new PeerServers();
        using var etcd = await EtcdCluster.StartAsync(servers, cancellationToken);
        return await OpenLoad.MeasureAsync(LightRate, TimeSpan.Zero, etcd.PutThroughFollowerAsync, () => servers.SignalAsync(etcd.Leader, signal));
    }

    private static string[] Describe(List<Outage> turns)
    {
        var waits = turns.Select(turn => turn.LongestWait.TotalSeconds).Order().ToList();
        var all = string.Join(", ", waits.Select(wait => $"{wait:0.00}"));
        return [$"{waits[waits.Count / 2]:0.00}", all, $"{turns.Sum(turn => turn.Failed)}", $"{turns.Sum(turn => turn.Stale)}"];
    }
}
