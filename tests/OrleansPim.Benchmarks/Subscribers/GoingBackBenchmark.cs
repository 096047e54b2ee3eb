using System.Globalization;
using System.Text;
using OrleansPim.Benchmarks.Nodes;
using OrleansPim.Benchmarks.Reports;
using OrleansPim.Client;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Subscribers;

/// <summary>Whether a restore takes time that grows with what it brings back, and what a phone of the same subscriber notices meanwhile.</summary>
internal static class GoingBackBenchmark
{
    private const int BatchSize = 90;
    private const int Writers = 8;
    private const int IdlePuts = 200;
    private static readonly int[] Sizes = [1_000, 10_000, 99_000];
    private static readonly DeviceId Device = new("benchmark");
    private static readonly CollectionId Work = new(CollectionKind.Calendar, "work");

    public static async Task RunAsync(CancellationToken cancellationToken)
    {
        AnsiConsole.MarkupLine("[bold]going-back[/]: a calendar that was deleted comes back, while a phone of the same subscriber stores contacts");
        await using var node = await BenchmarkNode.StartAsync(cancellationToken);
        var table = new Table().AddColumns("events", "s", "ms for 1,000", "ratio", "PUT before, p50 ms", "p99", "PUT meanwhile, p50 ms", "p99", "longest");
        double? first = null;
        foreach (var size in Sizes)
        {
            var subscriber = node.Client.Operator.Subscriber(SubscriberId.Parse($"back-{size}"));
            await subscriber.ProvisionAsync(Device, cancellationToken);
            var full = await FillAsync(subscriber, size, cancellationToken);
            var idle = new Latencies();
            for (var put = 0; put < IdlePuts; put++)
                await PutAsync(subscriber, idle, put, cancellationToken);
            await subscriber.ChangeAsync(Device, [new DeleteCollection { Collection = Work }], cancellationToken);

            var meanwhile = new Latencies();
            var startedAt = TimeProvider.System.GetTimestamp();
            var restore = subscriber.RestoreAsync(new RestoreRequest { Sequence = full, Collection = Work, OnlyMissing = true }, cancellationToken);
            for (var put = 0; !restore.IsCompleted; put++)
                await PutAsync(subscriber, meanwhile, put, cancellationToken);
            var result = await restore;
            var each = TimeProvider.System.GetElapsedTime(startedAt).TotalSeconds / size * 1_000_000;
            if (result.Restored != size)
                throw new InvalidOperationException($"{result.Restored} of {size} events came back.");
            table.AddRow(
                size.ToString("N0", CultureInfo.InvariantCulture), $"{each * size / 1_000_000:0.00}", $"{each:0}", $"{each / (first ??= each):0.00}",
                idle.Cells[0], idle.Cells[1], meanwhile.Cells[0], meanwhile.Cells[1], $"{meanwhile.Quantile(1).TotalMilliseconds:0}");
        }

        AnsiConsole.Write(table);
    }

    /// <returns>The newest entry after it.</returns>
    private static async Task<long> FillAsync(SubscriberClient subscriber, int size, CancellationToken cancellationToken)
    {
        await subscriber.ChangeAsync(Device, [new CreateCollection { Collection = Work, Components = ["VEVENT"] }], cancellationToken);
        await Parallel.ForEachAsync(
            Enumerable.Range(0, size).Chunk(BatchSize),
            new ParallelOptions { MaxDegreeOfParallelism = Writers, CancellationToken = cancellationToken },
            async (batch, stop) => await subscriber.ChangeAsync(Device, [.. batch.Select(NewEvent)], stop));
        return (await subscriber.GetInfoAsync(ReadConsistency.Linearizable, cancellationToken)).Sequence;
    }

    private static async Task PutAsync(SubscriberClient subscriber, Latencies latencies, int number, CancellationToken cancellationToken)
    {
        var startedAt = TimeProvider.System.GetTimestamp();
        var body = Encoding.UTF8.GetBytes(SubscriberArchive.Card(number % 10, $"Person {number}"));
        await subscriber.ChangeAsync(
            Device,
            [new PutItem { Collection = CollectionId.Contacts, Name = new ItemName($"{number % 10}.vcf"), Uid = $"card-{number % 10}", Component = "VCARD", ContentType = "text/vcard", Body = body }],
            cancellationToken);
        latencies.Add(TimeProvider.System.GetElapsedTime(startedAt));
    }

    private static PutItem NewEvent(int index) => new()
    {
        Collection = Work,
        Name = new ItemName($"{index}.ics"),
        Uid = $"event-{index}",
        Component = "VEVENT",
        ContentType = "text/calendar",
        Body = Encoding.UTF8.GetBytes(
            $"BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//Example//EN\r\nBEGIN:VEVENT\r\nUID:event-{index}\r\nDTSTAMP:20260101T000000Z\r\n"
            + $"DTSTART:2026{1 + (index % 12):D2}{1 + (index % 28):D2}T090000Z\r\nDURATION:PT1H\r\nSUMMARY:Event {index}\r\nLOCATION:Room {index % 100}\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n"),
    };
}
