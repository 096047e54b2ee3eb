using OrleansPim.Benchmarks.Nodes;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Dav;

/// <summary>Sends requests to this build's node and to another, in turns: GETs and syncs, or beside a node without scheduling, PUTs of events.</summary>
internal static class DavComparison
{
    private const int Turns = 15;
    private static readonly TimeSpan CompileTime = TimeSpan.FromSeconds(25);
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(2);

    /// <param name="folder">See <see cref="OtherNode.Parse"/>.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public static async Task RunAsync(string folder, CancellationToken cancellationToken)
    {
        var (beside, isOfEvents) = (OtherNode.Parse(folder), folder == OtherNode.Unscheduled);
        AnsiConsole.MarkupLineInterpolated($"[bold]dav[/]: this build and that in {folder}, {Turns} turns each; ratios are medians of neighbouring turns");
        await using var own = await BenchmarkNode.StartAsync(cancellationToken);
        await using var other = await BenchmarkNode.StartAsync(cancellationToken, beside.Program, beside.Settings);
        var (ownLoads, otherLoads) = (await PrepareAsync(own, isOfEvents, cancellationToken), await PrepareAsync(other, isOfEvents, cancellationToken));
        foreach (var (ownLoad, otherLoad) in ownLoads.Zip(otherLoads))
            Compare(ownLoad, otherLoad);
    }

    private static void Compare(Load own, Load other)
    {
        own.Measure(CompileTime);
        other.Measure(CompileTime);
        var turns = new List<(double[] Own, double[] Other)>();
        while (turns.Count < Turns)
        {
            var first = turns.Count % 2 == 0 ? own.Measure(Duration) : null;
            var second = other.Measure(Duration);
            turns.Add((first ?? own.Measure(Duration), second));
        }

        var table = new Table().AddColumns(own.Name, "a second", "p99 ms", "node CPU us");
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

    private static async Task<Load[]> PrepareAsync(BenchmarkNode node, bool isOfEvents, CancellationToken cancellationToken)
    {
        var server = await (isOfEvents ? DavServer.OpenCalendarAsync(node, cancellationToken) : DavServer.OpenAsync(node, cancellationToken));
        if (isOfEvents)
            return [new Load("PUT", node, server, worker => NewEventPuts(server, worker))];
        var token = DavBenchmark.Fill(server);
        return
        [
            new Load("GET", node, server, worker => DavBenchmark.NewGets(server, worker)),
            new Load("sync with 10 changes", node, server, _ => [DavBenchmark.SyncRequest(server, token)]),
        ];
    }

    private sealed record Load(string Name, BenchmarkNode Node, DavServer Server, Func<int, byte[][]> NewRequests)
    {
        public double[] Measure(TimeSpan duration)
        {
            var before = Node.Process.ProcessorTime;
            var run = DavMeasurement.Take(Server, DavBenchmark.Workers, TimeSpan.Zero, duration, NewRequests);
            return [run.Rate, run.P99.TotalMilliseconds, (Node.Process.ProcessorTime - before).TotalMicroseconds / (run.Rate * duration.TotalSeconds)];
        }
    }
}
