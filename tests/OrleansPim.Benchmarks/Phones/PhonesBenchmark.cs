using System.Collections.Concurrent;
using OrleansPim.Benchmarks.Nodes;
using OrleansPim.Drills.Workload.Phones;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Phones;

/// <summary>The real load of the service: phones of typical subscribers who are not in memory.</summary>
internal static class PhonesBenchmark
{
    private const long MiB = 1024 * 1024;
    private const int ColdSubscribers = 60;
    private const int ColdTurns = 5;
    private const int HeapSubscribers = 150;
    private const int SustainedSections = 5;

    /// <summary>One silo's third of a million subscribers, per second.</summary>
    private const double PollRate = 95, WriteRate = 20;

    private static readonly int[] Concurrencies = [4, 16, 64];
    private static readonly double[] Factors = [1.5, 2, 3, 4, 6, 8, 12];

    public static async Task RunAsync(PhonesOptions options, CancellationToken cancellationToken)
    {
        AnsiConsole.MarkupLineInterpolated($"[bold]phones[/]: {options.Subscribers} subscribers, each {options.Shape}");
        await using var node = await PhoneNode.StartAsync(program: null, cancellationToken);
        await node.FillAsync(options.Subscribers, options.Shape, cancellationToken);
        if (options.Parts.Contains("cold") || options.Parts.Contains("cold-polls"))
            await CompareColdAsync(node, options, cancellationToken);
        if (options.Parts.Contains("sustained"))
            await SustainAsync(node, options, cancellationToken);
        if (options.Parts.Contains("overload"))
            await OverloadAsync(node, options, cancellationToken);

        // Last, because the node may not survive it.
        if (options.Parts.Contains("heap"))
            await SyncInSmallHeapAsync(node, cancellationToken);
    }

    private static async Task CompareColdAsync(PhoneNode own, PhonesOptions options, CancellationToken cancellationToken)
    {
        var count = Math.Min(ColdSubscribers, options.Subscribers);
        await using var other = options.Beside is { } argument && OtherNode.Parse(argument) is var beside
            ? await PhoneNode.StartAsync(beside.Program, cancellationToken, beside.Settings)
            : null;
        if (other is not null)
            await other.FillAsync(count, options.Shape, cancellationToken);
        PhoneNode[] nodes = other is null ? [own] : [own, other];
        var table = new Table().AddColumns("cold", "build", "region reads", "bytes read", "from files", "round trips", "memory kept", "CPU ms", "a second");
        (string, Func<PollingPhone, Task>)[] tasks = [("poll", Poll(cancellationToken)), ("PUT", Put(cancellationToken))];
        foreach (var (name, task) in options.Parts.Contains("cold") ? tasks : tasks[..1])
        {
            foreach (var node in nodes)
                await new PhoneLoad(node, node.Phones[..count], task).RunClosedAsync(2, options.Step);

            // The builds take turns, because the machine varies more over time than two builds differ.
            var costs = nodes.ToDictionary(node => node, _ => new List<ColdCost>());
            var rates = nodes.ToDictionary(node => node, _ => new List<double>());
            foreach (var node in Enumerable.Range(0, ColdTurns).SelectMany(_ => nodes))
            {
                costs[node].Add(await ColdCost.MeasureAsync(node, node.Phones[..count], task, cancellationToken));
                rates[node].Add((await new PhoneLoad(node, node.Phones[..count], task).RunClosedAsync(Concurrencies[0], options.Step / ColdTurns)).Goodput);
            }

            foreach (var node in nodes)
            {
                var roundTrips = await ColdCost.CountRoundTripsAsync(node, node.Phones, task, cancellationToken);
                table.AddRow([name, node == own ? "this" : "other", .. Describe(costs[node], roundTrips), $"{rates[node].Order().ElementAt(ColdTurns / 2):0}"]);
            }
        }

        AnsiConsole.Write(table);
        AnsiConsole.WriteLine(
            $"Medians of {ColdTurns} turns, for each of {count} subscribers. Bytes from files lack what SQLite has cached. "
            + $"The rate is of {Concurrencies[0]} phones at a time, and includes the deactivations.");
    }

    private static string[] Describe(List<ColdCost> costs, double roundTrips)
    {
        double Median(Func<ColdCost, double> figure) => costs.Select(figure).Order().ElementAt(costs.Count / 2);
        return
        [
            $"{Median(cost => cost.Reads):0.0}", Median(cost => cost.Bytes) is > 0 and var bytes ? $"{bytes:N0}" : "no metric",
            $"{Median(cost => cost.FileBytes):N0}", $"{roundTrips:0.0}", $"{Median(cost => cost.Memory):N0}", $"{Median(cost => cost.Milliseconds):0.00}",
        ];
    }

    private static async Task SustainAsync(PhoneNode node, PhonesOptions options, CancellationToken cancellationToken)
    {
        await node.RestartAsync(1_024 * MiB, cancellationToken);
        var writers = node.Phones.Length / 4;
        var polls = new PhoneLoad(node, node.Phones[writers..], Poll(cancellationToken));
        var writes = new PhoneLoad(node, node.Phones[..writers], Put(cancellationToken));
        var table = new Table().AddColumns(["1 GiB heap", "offered/s", .. LoadResult.Columns, "activations a task", "heap MiB"]);
        await RunAsync("warm-up", 0.25, options.Step);
        for (var section = 1; section <= SustainedSections; section++)
            await RunAsync($"{section} of {SustainedSections}", 1, options.Duration / SustainedSections);
        foreach (var factor in Factors)
        {
            if (!await RunAsync($"{factor} times", factor, options.Step))
                break;
        }

        AnsiConsole.Write(table);
        AnsiConsole.WriteLine("The rate is raised until a task fails or p99 exceeds a second. The heap is measured after a full collection.");

        async Task<bool> RunAsync(string name, double factor, TimeSpan duration)
        {
            var before = await CountActivationsAsync(node, cancellationToken);
            var results = await Task.WhenAll(
                polls.RunOpenAsync(factor * PollRate, duration, cancellationToken), writes.RunOpenAsync(factor * WriteRate, duration, cancellationToken));
            var activations = (await CountActivationsAsync(node, cancellationToken) - before) / results.Sum(result => result.Turns.Count);
            var heap = await node.MeasureHeapAsync(cancellationToken) / MiB;
            table.AddRow([$"{name}: polls", $"{factor * PollRate:0}", .. results[0].Cells, $"{activations:0.00}", $"{heap:0}"]);
            table.AddRow([$"{name}: writes", $"{factor * WriteRate:0}", .. results[1].Cells, "", ""]);
            return results.All(result => result.Holds);
        }
    }

    private static async Task OverloadAsync(PhoneNode node, PhonesOptions options, CancellationToken cancellationToken)
    {
        await node.RestartAsync(1_024 * MiB, cancellationToken);
        var table = new Table().AddColumns(["overload", "load", .. LoadResult.Columns, "activations a task", "of the best"]);
        Func<PollingPhone, Task> get = phone => phone.GetAsync(cancellationToken);
        foreach (var (name, task) in new[] { ("poll", Poll(cancellationToken)), ("GET an event", get) })
        {
            var load = new PhoneLoad(node, node.Phones, task);
            await load.RunClosedAsync(Concurrencies[0], options.Step);
            var best = 0.0;
            foreach (var workers in Concurrencies)
                best = Math.Max(best, await AddRowAsync(name, $"{workers} at a time", () => load.RunClosedAsync(workers, options.Step), best: null));
            await AddRowAsync(name, $"{10 * best:0} a second", () => load.RunOpenAsync(10 * best, 2 * options.Step, cancellationToken), best);
        }

        AnsiConsole.Write(table);
        AnsiConsole.WriteLine("With fewer than one activation a task, phones met in memory: use more subscribers. The load shares the node's processors.");

        async Task<double> AddRowAsync(string name, string load, Func<Task<LoadResult>> run, double? best)
        {
            var before = await CountActivationsAsync(node, cancellationToken);
            var result = await run();
            var activations = (await CountActivationsAsync(node, cancellationToken) - before) / result.Turns.Count;
            table.AddRow([name, load, .. result.Cells, $"{activations:0.00}", $"{result.Goodput / best:P0}"]);
            return result.Goodput;
        }
    }

    private static async Task SyncInSmallHeapAsync(PhoneNode node, CancellationToken cancellationToken)
    {
        await node.RestartAsync(128 * MiB, cancellationToken);
        var (turns, start) = (new ConcurrentQueue<PhoneTurn>(), TimeProvider.System.GetTimestamp());
        await Parallel.ForEachAsync(
            node.Phones.Take(HeapSubscribers),
            new ParallelOptions { MaxDegreeOfParallelism = 4, CancellationToken = cancellationToken },
            async (phone, stop) => turns.Enqueue(await PhoneTurn.RunAsync(() => phone.FullSyncAsync(stop), TimeProvider.System)));
        var result = new LoadResult([.. turns], 0, TimeProvider.System.GetElapsedTime(start));
        var evictions = node.Process.HasExited ? "the node died" : $"{(await node.ReadMetricsAsync(cancellationToken)).Sum("pim_evictions_total")}";
        AnsiConsole.Write(new Table().AddColumns(["128 MiB heap", .. LoadResult.Columns, "evictions"]).AddRow(["full sync", .. result.Cells, evictions]));
    }

    private static async Task<double> CountActivationsAsync(PhoneNode node, CancellationToken cancellationToken) =>
        (await node.ReadMetricsAsync(cancellationToken)).Sum("orleans_catalog_activation_created_total");

    private static Func<PollingPhone, Task> Poll(CancellationToken cancellationToken) => phone => phone.PollAsync(cancellationToken);

    private static Func<PollingPhone, Task> Put(CancellationToken cancellationToken) => phone => phone.PutAsync(cancellationToken);
}
