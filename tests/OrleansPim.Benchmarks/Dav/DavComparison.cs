using OrleansPim.Benchmarks.Nodes;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Dav;

/// <summary>Sends requests to this build's node and to another, in turns: GETs of contacts, or beside a node without scheduling, PUTs of events.</summary>
internal static class DavComparison
{
    private const int Turns = 15;
    private static readonly TimeSpan CompileTime = TimeSpan.FromSeconds(25);
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(2);

    /// <param name="folder">See <see cref="OtherNode.Parse"/>.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public static async Task RunAsync(string folder, CancellationToken cancellationToken)
    {
        var (beside, method) = (OtherNode.Parse(folder), folder == OtherNode.Unscheduled ? "PUT" : "GET");
        AnsiConsole.MarkupLineInterpolated($"[bold]{method}[/]: this build and that in {folder}, {Turns} turns each; ratios are medians of neighbouring turns");
        await using var own = await BenchmarkNode.StartAsync(cancellationToken);
        await using var other = await BenchmarkNode.StartAsync(cancellationToken, beside.Program, beside.Settings);
        var (measureOwn, measureOther) = (await PrepareAsync(own, method, cancellationToken), await PrepareAsync(other, method, cancellationToken));
        var turns = new List<(double[] Own, double[] Other)>();
        while (turns.Count < Turns)
        {
            var first = turns.Count % 2 == 0 ? measureOwn() : null;
            var second = measureOther();
            turns.Add((first ?? measureOwn(), second));
        }

        var table = new Table().AddColumns(method, "a second", "p99 ms", "node CPU us");
        AddRow("this build", (turn, figure) => turn.Own[figure]);
        AddRow("the other", (turn, figure) => turn.Other[figure]);
        AddRow("ratio", (turn, figure) => turn.Own[figure] / turn.Other[figure]);
        AnsiConsole.Write(table);

        void AddRow(string name, Func<(double[] Own, double[] Other), int, double> select) =>
            table.AddRow([name, .. Enumerable.Range(0, 3).Select(figure => $"{turns.Select(turn => select(turn, figure)).Order().ElementAt(Turns / 2):0.00}")]);
    }

    // Two versions of 125 events without guests for each worker.
    private static byte[][] NewEventPuts(DavServer server, int worker) =>
    [
        .. Enumerable.Range(0, 250).Select(number => server.NewRequest(
            "PUT", $"e{worker}-{number % 125}.ics",
            $"BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:benchmark\r\nBEGIN:VEVENT\r\nUID:e{worker}-{number % 125}\r\nDTSTAMP:20260101T000000Z\r\n"
            + $"DTSTART:20900601T180000Z\r\nDURATION:PT1H\r\nSUMMARY:Meeting {number}\r\nDESCRIPTION:{new string('x', 400)}\r\n"
            + "END:VEVENT\r\nEND:VCALENDAR\r\n")),
    ];

    private static async Task<Func<double[]>> PrepareAsync(BenchmarkNode node, string method, CancellationToken cancellationToken)
    {
        var server = await (method == "GET" ? DavServer.OpenAsync(node, cancellationToken) : DavServer.OpenCalendarAsync(node, cancellationToken));
        Func<DavServer, int, byte[][]> newRequests = method == "GET" ? DavBenchmark.NewGets : NewEventPuts;
        if (method == "GET")
            DavBenchmark.Fill(server);
        Measure(CompileTime);
        return () => Measure(Duration);

        double[] Measure(TimeSpan duration)
        {
            var before = node.Process.ProcessorTime;
            var run = DavMeasurement.Take(server, DavBenchmark.Workers, TimeSpan.Zero, duration, worker => newRequests(server, worker));
            return [run.Rate, run.P99.TotalMilliseconds, (node.Process.ProcessorTime - before).TotalMicroseconds / (run.Rate * duration.TotalSeconds)];
        }
    }
}
