using OrleansPim.Benchmarks.Nodes;
using OrleansPim.Benchmarks.Reports;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Commit;

/// <summary>Commits to a node of this build and to one of another, in turns within one run: from run to run a machine differs more than two builds do.</summary>
internal static class BuildComparison
{
    private const int Turns = 15;
    private static readonly int[] Concurrencies = [32, 256];
    private static readonly TimeSpan CompileTime = TimeSpan.FromSeconds(25);
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(2);

    /// <summary>Compares.</summary>
    /// <param name="folder">See <see cref="OtherNode.Parse"/>.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public static async Task RunAsync(string folder, CancellationToken cancellationToken)
    {
        AnsiConsole.MarkupLineInterpolated($"[bold]commit[/]: this build and that in {folder}, {Turns} turns each; ratios are medians of neighbouring turns");
        var beside = OtherNode.Parse(folder);
        var table = new Table().AddColumns("concurrency", "what", "a second", "p50 ms", "p99 ms", "node CPU us");
        await using (var own = await BenchmarkNode.StartAsync(cancellationToken))
        await using (var other = await BenchmarkNode.StartAsync(cancellationToken, beside.Program, beside.Settings))
        {
            var measureOwnAsync = await PrepareAsync(own, cancellationToken);
            var measureOtherAsync = await PrepareAsync(other, cancellationToken);
            foreach (var concurrency in Concurrencies)
            {
                var turns = new List<(Measurement Own, Measurement Other)>();
                while (turns.Count < Turns)
                {
                    // Each goes first every other time.
                    var first = turns.Count % 2 == 0 ? await measureOwnAsync(concurrency) : null;
                    var second = await measureOtherAsync(concurrency);
                    turns.Add((first ?? await measureOwnAsync(concurrency), second));
                }

                table.AddRow([$"{concurrency}", "this build", .. Describe(turns.ConvertAll(turn => turn.Own))]);
                table.AddRow(["", "the other", .. Describe(turns.ConvertAll(turn => turn.Other))]);
                table.AddRow(
                    "", "ratio", Ratio(turns, run => run.Rate), Ratio(turns, run => run.Latencies.Quantile(0.5).TotalSeconds),
                    Ratio(turns, run => run.Latencies.Quantile(0.99).TotalSeconds), Ratio(turns, run => run.NodeTime.TotalSeconds / run.Total));
            }
        }

        AnsiConsole.Write(table);
    }

    private static async Task<Func<int, Task<Measurement>>> PrepareAsync(BenchmarkNode node, CancellationToken cancellationToken)
    {
        var subscribers = await CommitBenchmark.ProvisionAsync(node.Client, cancellationToken);
        Func<int, int, Task> commit = (number, count) => CommitBenchmark.CommitAsync(subscribers, number, count, cancellationToken);
        await CommitBenchmark.MeasureAsync(node.Process, commit, Concurrencies[0], WarmUp, CompileTime);
        return concurrency => CommitBenchmark.MeasureAsync(node.Process, commit, concurrency, WarmUp, Duration);
    }

    private static string[] Describe(List<Measurement> runs) =>
    [
        $"{runs.Sum(run => run.Latencies.Count) / runs.Sum(run => run.Elapsed.TotalSeconds):0}",
        .. Latencies.Together(runs.Select(run => run.Latencies)).Cells,
        $"{runs.Sum(run => run.NodeTime.TotalMicroseconds) / runs.Sum(run => run.Total):0}",
    ];

    private static string Ratio(List<(Measurement Own, Measurement Other)> turns, Func<Measurement, double> figure) =>
        $"{turns.Select(turn => figure(turn.Own) / figure(turn.Other)).Order().ElementAt(turns.Count / 2):0.00}";
}
