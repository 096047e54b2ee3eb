using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Monitoring.Capacity;
using OrleansPim.Stores.Sqlite;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Growth;

/// <summary>What it costs to count one embedded region, and whether that grows faster than the number of subscribers.</summary>
internal static class CensusBenchmark
{
    private const int Writers = 256;
    private const int HeadLength = 600;
    private const int ExistenceLength = 200;
    private const int Rounds = 3;
    private static readonly int[] Sizes = [10_000, 100_000];

    public static async Task RunAsync(CancellationToken cancellationToken)
    {
        AnsiConsole.MarkupLine("[bold]census[/]: one region of small subscribers, two blobs each; the cheapest of three counts");
        var folder = Directory.CreateTempSubdirectory("orleanspim-benchmark-");
        var store = new SqliteRegionStore(new SqliteRegionStoreOptions { Folder = folder.FullName }, new RandomIdSource(), NullLogger<SqliteRegionStore>.Instance);
        var table = new Table().AddColumns("subscribers", "seconds, with rests", "CPU ms", "CPU us/blob", "next count after");
        try
        {
            await store.CreateAsync(cancellationToken);
            var filled = 0;
            foreach (var size in Sizes)
            {
                await FillAsync(store, filled, size, cancellationToken);
                filled = size;
                var counts = new List<(RegionCensus Census, TimeSpan Took, TimeSpan Processor)>();
                for (var round = 0; round < Rounds; round++)
                    counts.Add(await CountAsync(store, cancellationToken));
                var (census, took, processor) = counts.MinBy(count => count.Processor);
                table.AddRow(
                    $"{census.Subscribers}", $"{took.TotalSeconds:0.00}", $"{processor.TotalMilliseconds:0}", $"{processor.TotalMicroseconds / census.Blobs:0.0}",
                    $"{CensusTaker.GapAfter(census.Blobs, arePaidFor: false)}");
            }
        }
        finally
        {
            await store.DisposeAsync();
            folder.Delete(recursive: true);
        }

        AnsiConsole.Write(table);
    }

    private static Task FillAsync(SqliteRegionStore store, int from, int to, CancellationToken cancellationToken) => Parallel.ForAsync(
        from, to, new ParallelOptions { MaxDegreeOfParallelism = Writers, CancellationToken = cancellationToken }, async (number, stop) =>
        {
            var keys = new LedgerKeys(new LedgerId($"s{number:0000000}"));
            await store.TryWriteAsync(keys.Head.Key, new byte[HeadLength], expected: null, stop);
            await store.TryWriteAsync(keys.Existence.Key, new byte[ExistenceLength], expected: null, stop);
        });

    private static async Task<(RegionCensus Census, TimeSpan Took, TimeSpan Processor)> CountAsync(IRegionStore store, CancellationToken cancellationToken)
    {
        var (census, startedAt, before) = (new RegionCensus(long.MaxValue), TimeProvider.System.GetTimestamp(), Environment.CpuUsage.TotalTime);
        await census.TakeAsync(store, TimeProvider.System, cancellationToken);
        return (census, TimeProvider.System.GetElapsedTime(startedAt), Environment.CpuUsage.TotalTime - before);
    }
}
