using OrleansPim.Benchmarks.Commit;
using OrleansPim.Benchmarks.Nodes;
using OrleansPim.Benchmarks.Reports;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Peers;

/// <summary>Writes the same values to a node, to etcd and to PostgreSQL, in alternating turns. Each has three copies, and acknowledges after two.</summary>
internal static class PeersBenchmark
{
    private const int Turns = 9;
    private static readonly int[] Concurrencies = [32, 256];
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(3);

    /// <summary>On two busy cores, the runtime's compiler takes a tenth of the node's time for about a minute.</summary>
    private static readonly TimeSpan CompileTime = TimeSpan.FromSeconds(75);

    /// <summary>Lets checkpoints and replicas of one store catch up before the turn of the next.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(0.5);

    public static async Task RunAsync(CancellationToken cancellationToken)
    {
        await CompareWritesAsync(cancellationToken);
        await FailoverComparison.RunAsync(cancellationToken);
    }

    private static async Task CompareWritesAsync(CancellationToken cancellationToken)
    {
        EtcdCluster.Require();
        if (PostgresCluster.Programs is null)
            throw new InvalidOperationException("The benchmark peers needs Debian's package postgresql.");
        AnsiConsole.MarkupLineInterpolated($"[bold]peers[/]: 4 KiB values from an external client, encryption on, {Turns} turns each");
        await using var servers = new PeerServers();
        await using var node = await BenchmarkNode.StartAsync(cancellationToken);
        using var etcd = await EtcdCluster.StartAsync(servers, cancellationToken);
        using var postgres = await PostgresCluster.StartAsync(servers, cancellationToken);
        var subscribers = await CommitBenchmark.ProvisionAsync(node.Client, cancellationToken);
        Store[] stores =
        [
            new("OrleansPim", (number, count) => CommitBenchmark.CommitAsync(subscribers, number, count, cancellationToken)),
            new("etcd", (number, count) => etcd.PutAsync(CommitBenchmark.KeyOf(number, count), CommitBenchmark.BodyOf(count), cancellationToken)),
            new("PostgreSQL", (number, count) => postgres.PutAsync(CommitBenchmark.KeyOf(number, count), CommitBenchmark.BodyOf(count), cancellationToken)),
        ];
        foreach (var store in stores)
            await MeasureAsync(store, Concurrencies[0], store == stores[0] ? CompileTime : Duration, cancellationToken);

        var table = new Table().AddColumns("concurrency", "store", "a second", "p50 ms", "p99 ms", "ours to it: all turns", "lowest, median, highest turn");
        foreach (var concurrency in Concurrencies)
        {
            var turns = stores.ToDictionary(store => store, _ => new List<Turn>());

            // The order rotates, so that no store always follows the same one.
            foreach (var store in Enumerable.Range(0, Turns).SelectMany(turn => stores[(turn % 3)..].Concat(stores[..(turn % 3)])))
                turns[store].Add(await MeasureAsync(store, concurrency, Duration, cancellationToken));
            foreach (var store in stores)
                table.AddRow([$"{concurrency}", store.Name, .. Describe(turns[store], turns[stores[0]])]);
        }

        AnsiConsole.Write(table);
        AnsiConsole.WriteLine("All stores and the client share this machine. OrleansPim and etcd keep every version; PostgreSQL keeps the newest one.");
    }

    private static async Task<Turn> MeasureAsync(Store store, int concurrency, TimeSpan duration, CancellationToken cancellationToken)
    {
        var (latencies, elapsed) = await Load.RunAsync(concurrency, WarmUp, duration, (worker, count) => store.Put(worker + (count * concurrency), count));
        await Task.Delay(Pause, TimeProvider.System, cancellationToken);
        return new Turn(latencies, elapsed.TotalSeconds);
    }

    private static string[] Describe(List<Turn> turns, List<Turn> ours)
    {
        var ratios = ours.Zip(turns, (own, other) => RateOf([own]) / RateOf([other])).Order().ToList();
        string[] comparison = turns == ours
            ? ["", ""]
            : [$"{RateOf(ours) / RateOf(turns):0.00}", $"{ratios[0]:0.00}, {ratios[ratios.Count / 2]:0.00}, {ratios[^1]:0.00}"];
        return [$"{RateOf(turns):0}", .. Latencies.Together(turns.Select(turn => turn.Latencies)).Cells, .. comparison];
    }

    private static double RateOf(List<Turn> turns) => turns.Sum(turn => turn.Latencies.Count) / turns.Sum(turn => turn.Seconds);

    private sealed record Store(string Name, Func<int, int, Task> Put);

    private sealed record Turn(Latencies Latencies, double Seconds);
}
