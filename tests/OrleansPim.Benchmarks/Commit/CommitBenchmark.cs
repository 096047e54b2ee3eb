using OrleansPim.Benchmarks.Commit.Bare;
using OrleansPim.Benchmarks.Nodes;
using OrleansPim.Benchmarks.Reports;
using OrleansPim.Client;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Commit;

/// <summary>External client process, grain, three embedded stores, 4 KiB; beside it what the runtime and the stores could do without us.</summary>
internal static class CommitBenchmark
{
    private const int BodyLength = 4 * 1024;
    private const int SubscriberCount = 512;
    private const int ItemsPerSubscriber = 8;
    private static readonly int[] Concurrencies = [1, 32, 256];
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan CompileTime = TimeSpan.FromSeconds(25);
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(10);
    private static readonly DeviceId Device = new("benchmark");

    // A prime number of them: no item gets the body again that it has.
    private static readonly byte[][] Bodies = [.. Enumerable.Range(0, 17).Select(NewBody)];

    public static async Task RunAsync(CancellationToken cancellationToken)
    {
        AnsiConsole.MarkupLine("[bold]commit[/]: external client -> grain -> three embedded regions, 4 KiB, acknowledged by a majority");
        var table = new Table().AddColumns(
            "concurrency", "what", "a second", "p50 ms", "p99 ms", "node CPU us", "client CPU us", "node KiB written", "cores busy", "commits to it");
        await using (var node = await BenchmarkNode.StartAsync(cancellationToken))
        await using (var bare = await BareNode.StartAsync(cancellationToken))
        {
            var subscribers = await ProvisionAsync(node.Client, cancellationToken);
            Func<int, int, Task> commit = (number, count) => CommitAsync(subscribers, number, count, cancellationToken);
            Func<int, int, Task> append = (number, count) => bare.Grain(number).AppendAsync(BodyOf(count));
            Func<int, int, Task> write = (number, count) => bare.Grain(number).WriteAsync(BodyOf(count));

            // The runtime compiles what is hot for the first minute; that is not what a commit costs.
            await MeasureAsync(node.Process, commit, Concurrencies[1], WarmUp, CompileTime);
            await MeasureAsync(bare.Process, append, Concurrencies[1], WarmUp, CompileTime);
            foreach (var concurrency in Concurrencies)
            {
                var commits = await MeasureAsync(node.Process, commit, concurrency, WarmUp, Duration);
                var entries = await MeasureAsync(bare.Process, append, concurrency, WarmUp, Duration);
                var writes = await MeasureAsync(bare.Process, write, concurrency, WarmUp, Duration);
                var single = await SingleStore.MeasureAsync(concurrency, BodyLength, WarmUp, Duration, cancellationToken);
                table.AddRow([$"{concurrency}", "commit", .. commits.Cells]);
                table.AddRow(["", "bare grain with history", .. entries.Cells, $"{commits.Rate / entries.Rate:0.00}"]);
                table.AddRow(["", "bare grain", .. writes.Cells, $"{commits.Rate / writes.Rate:0.00}"]);
                table.AddRow(["", "one store alone", .. single.Cells, "", "", "", "", $"{commits.Rate / single.Rate:0.00}"]);
            }
        }

        AnsiConsole.Write(table);
        AnsiConsole.WriteLine(
            "A bare grain has the same runtime, messages and stores as a subscriber, and answers after two of three writes. With history it writes what a "
            + "ledger writes, a tail of entries and every third time a segment; without, only the newest value. It has no ballot, hash, index or request id. "
            + "What bounds a commit: at concurrency 1 the time of one durable write on the second fastest of three stores that share this disk. "
            + $"Above it the processors ({Environment.ProcessorCount} here, shared with the client), and of their time most goes with what is written: each commit "
            + "goes three times to a log as whole pages, and later most of it again to the file ('KiB written').");
    }

    /// <summary>Makes the subscribers to whom commits go.</summary>
    public static async Task<SubscriberClient[]> ProvisionAsync(PimClient client, CancellationToken cancellationToken)
    {
        var subscribers = Enumerable.Range(0, SubscriberCount).Select(index => client.Operator.Subscriber(SubscriberId.Parse($"bench-{index:0000}"))).ToArray();
        foreach (var batch in subscribers.Chunk(32))
            await Task.WhenAll(batch.Select(subscriber => subscriber.ProvisionAsync(Device, cancellationToken)));
        return subscribers;
    }

    /// <summary>Puts one contact.</summary>
    public static async Task CommitAsync(SubscriberClient[] subscribers, int number, int count, CancellationToken cancellationToken)
    {
        var name = $"{count / subscribers.Length % ItemsPerSubscriber}";
        var put = new PutItem
        {
            Collection = CollectionId.Contacts,
            Name = new ItemName($"{name}.vcf"),
            Body = BodyOf(count),
            ContentType = "text/vcard",
            Uid = name,
            Component = "VCARD",
        };
        var result = await subscribers[number % subscribers.Length].ChangeAsync(Device, [put], cancellationToken);
        if (!result.IsCommitted)
            throw new InvalidOperationException($"Refused: {result.Refusal}");
    }

    /// <summary>The subscriber and item of <see cref="CommitAsync"/>, as the key of another store.</summary>
    public static string KeyOf(int number, int count) => $"bench-{number % SubscriberCount:0000}/{count / SubscriberCount % ItemsPerSubscriber}.vcf";

    /// <summary>The body of <see cref="CommitAsync"/>.</summary>
    public static byte[] BodyOf(int count) => Bodies[count % Bodies.Length];

    /// <summary>Measures an operation of a process.</summary>
    /// <param name="process">What does it.</param>
    /// <param name="operation">Gets a number that says for whom, and how many the worker has done before.</param>
    /// <param name="concurrency">How many are under way at the same time.</param>
    /// <param name="warmUp">Runs before anything is counted.</param>
    /// <param name="duration">How long they are counted.</param>
    public static async Task<Measurement> MeasureAsync(
        MeasuredProcess process, Func<int, int, Task> operation, int concurrency, TimeSpan warmUp, TimeSpan duration)
    {
        var processBefore = process.ProcessorTime;
        var clientBefore = Environment.CpuUsage.TotalTime;
        var writtenBefore = process.WrittenBytes;
        var total = 0;
        var (latencies, elapsed) = await Load.RunAsync(concurrency, warmUp, duration, async (worker, count) =>
        {
            // Each worker goes round its own share of the subscribers, so that all of them stay warm and none is hot.
            await operation(worker + (count * concurrency), count);
            Interlocked.Increment(ref total);
        });
        return new Measurement(
            latencies, elapsed, process.ProcessorTime - processBefore, Environment.CpuUsage.TotalTime - clientBefore,
            process.WrittenBytes - writtenBefore, total, warmUp);
    }

    private static byte[] NewBody(int seed)
    {
        var body = new byte[BodyLength];
        new Random(seed).NextBytes(body);
        return body;
    }
}
