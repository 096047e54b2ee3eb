using OrleansPim.Benchmarks.Nodes;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Dav;

/// <summary>Sends GETs for contacts in memory to a node of this build and to one of another, in alternating turns.</summary>
internal static class GetComparison
{
    private const int Turns = 15;
    private static readonly TimeSpan CompileTime = TimeSpan.FromSeconds(25);
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(2);

    /// <param name="folder">The folder of the other build's <c>OrleansPim.Silo.dll</c>.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public static async Task RunAsync(string folder, CancellationToken cancellationToken)
    {
        AnsiConsole.MarkupLineInterpolated($"[bold]GET[/]: this build and that in {folder}, {Turns} turns each; ratios are medians of neighbouring turns");
        await using var own = await BenchmarkNode.StartAsync(cancellationToken);
        await using var other = await BenchmarkNode.StartAsync(cancellationToken, Path.GetFullPath(Path.Combine(folder, "OrleansPim.Silo.dll")));
        var (measureOwn, measureOther) = (await PrepareAsync(own, cancellationToken), await PrepareAsync(other, cancellationToken));
        var turns = new List<(double[] Own, double[] Other)>();
        while (turns.Count < Turns)
        {
            var first = turns.Count % 2 == 0 ? measureOwn() : null;
            var second = measureOther();
            turns.Add((first ?? measureOwn(), second));
        }

        var table = new Table().AddColumns("GET", "a second", "p99 ms", "node CPU us");
        AddRow("this build", (turn, figure) => turn.Own[figure]);
        AddRow("the other", (turn, figure) => turn.Other[figure]);
        AddRow("ratio", (turn, figure) => turn.Own[figure] / turn.Other[figure]);
        AnsiConsole.Write(table);

        void AddRow(string name, Func<(double[] Own, double[] Other), int, double> select) =>
            table.AddRow([name, .. Enumerable.Range(0, 3).Select(figure => $"{turns.Select(turn => select(turn, figure)).Order().ElementAt(Turns / 2):0.00}")]);
    }

    private static async Task<Func<double[]>> PrepareAsync(BenchmarkNode node, CancellationToken cancellationToken)
    {
        var server = await DavServer.OpenAsync(node, cancellationToken);
        DavBenchmark.Fill(server);
        Measure(CompileTime);
        return () => Measure(Duration);

        double[] Measure(TimeSpan duration)
        {
            var before = node.Process.ProcessorTime;
            var run = DavMeasurement.Take(server, DavBenchmark.Workers, TimeSpan.Zero, duration, worker => DavBenchmark.NewGets(server, worker));
            return [run.Rate, run.P99.TotalMilliseconds, (node.Process.ProcessorTime - before).TotalMicroseconds / (run.Rate * duration.TotalSeconds)];
        }
    }
}
