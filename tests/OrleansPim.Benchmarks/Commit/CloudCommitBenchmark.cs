using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using OrleansPim.Benchmarks.Reports;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Azure;
using OrleansPim.Stores.S3;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Azurite;
using OrleansPim.TestKit.Regions;
using OrleansPim.TestKit.S3;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Commit;

/// <summary>A commit on three cloud stores: its requests, its latency at distances, and for Azure its processor time beside one plain upload.</summary>
internal static class CloudCommitBenchmark
{
    private const int WarmUp = 300;
    private const int Counted = 500;
    private const int Distant = 100;
    private const int HeadLength = 16 * 1024;
    private static readonly int[] Distances = [20, 45, 180];

    // On a scheduler that runs one thing at a time, as a grain's does: a ledger is not made for more.
    public static Task RunOnAzuriteAsync(CancellationToken cancellationToken) => GrainScheduler.RunAsync(async () =>
    {
        AnsiConsole.MarkupLine("[bold]commit --store azurite[/]: ledger -> three accounts (Azurite, a process each), contacts of 4 KiB, one writer");
        await using var first = await AzuriteProcess.StartNewAsync(cancellationToken);
        await using var second = await AzuriteProcess.StartNewAsync(cancellationToken);
        await using var third = await AzuriteProcess.StartNewAsync(cancellationToken);
        List<MeasuredStore> stores = [.. new[] { first, second, third }.Select(account => new MeasuredStore(new AzureRegionStore(
            new AzureRegionStoreOptions { ConnectionString = account.ConnectionString, Container = "region", MayCreateContainer = true })))];
        await using var ledger = await ContactLedger.StartAsync(stores, cancellationToken);
        await ReportRequestsAsync(ledger, stores, cancellationToken);
        await ReportProcessorAsync(ledger, first, cancellationToken);
        await ReportLatencyAsync(ledger, stores, cancellationToken);
    });

    public static Task RunOnS3Async(CancellationToken cancellationToken) => GrainScheduler.RunAsync(async () =>
    {
        AnsiConsole.MarkupLine("[bold]commit --store s3[/]: ledger -> three buckets (one SeaweedFS process), contacts of 4 KiB, one writer");
        await using var server = await S3Process.StartNewAsync(cancellationToken);
        using var first = await server.NewRegionAsync("first", cancellationToken);
        using var second = await server.NewRegionAsync("second", cancellationToken);
        using var third = await server.NewRegionAsync("third", cancellationToken);
        List<MeasuredStore> stores = [new(first), new(second), new(third)];
        await using var ledger = await ContactLedger.StartAsync(stores, cancellationToken);
        await ReportRequestsAsync(ledger, stores, cancellationToken);
        await ReportLatencyAsync(ledger, stores, cancellationToken);
    });

    private static async Task<S3RegionStore> NewRegionAsync(this S3Process server, string bucket, CancellationToken cancellationToken)
    {
        await server.CreateBucketAsync(bucket, cancellationToken);
        var store = new S3RegionStore(new S3RegionStoreOptions
        {
            Bucket = bucket,
            Endpoint = server.Endpoint,
            AccessKey = S3Process.AccessKey,
            SecretKey = S3Process.SecretKey,
            NetworkTimeoutMilliseconds = 60_000,
        });
        await store.ProbeAsync(cancellationToken);
        return store;
    }

    private static async Task ReportRequestsAsync(ContactLedger ledger, List<MeasuredStore> stores, CancellationToken cancellationToken)
    {
        for (var count = 0; count < WarmUp; count++)
            await ledger.CommitAsync(count, cancellationToken);
        await ledger.FlushAsync();
        foreach (var store in stores)
            store.Reset();
        for (var count = 0; count < Counted; count++)
        {
            await ledger.CommitAsync(count, cancellationToken);

            // A lane carries only the newest record, so who does not wait for the slowest region may send it fewer.
            await ledger.FlushAsync();
        }

        var (heads, others, reads) =
            (stores.Sum(store => store.Counts.Heads), stores.Sum(store => store.Counts.Others), stores.Sum(store => store.Counts.Reads));
        AnsiConsole.MarkupLineInterpolated($"requests per commit: [bold]{(double)heads / Counted:0.000}[/] conditional writes of the head on three regions, [bold]{(double)reads / Counted:0.000}[/] reads and listings; besides, {(double)others / Counted:0.00} writes of folded segments and snapshots");
    }

    private static async Task ReportProcessorAsync(ContactLedger ledger, AzuriteProcess account, CancellationToken cancellationToken)
    {
        var commit = await MeasureAsync(count => ledger.CommitAsync(count, cancellationToken), WarmUp, Counted);
        await ledger.FlushAsync();
        var blob = new BlobContainerClient(account.ConnectionString, "region").GetBlobClient("benchmark");
        var body = BinaryData.FromBytes(new byte[HeadLength]);
        var tag = (await blob.UploadAsync(body, overwrite: true, cancellationToken)).Value.ETag;
        var plain = await MeasureAsync(async _ => tag = (await blob.UploadAsync(body, If(tag), cancellationToken)).Value.ETag, WarmUp, Counted);
        var table = new Table().AddColumns("one writer", "client CPU us", "p50 ms", "p99 ms");
        table.AddRow($"BlobClient.UploadAsync with If-Match, {HeadLength / 1024} KiB, one account", $"{plain.Processor.TotalMicroseconds:0}", Milliseconds(plain.Latencies, 0.5), Milliseconds(plain.Latencies, 0.99));
        table.AddRow("commit on three accounts", $"{commit.Processor.TotalMicroseconds:0}", Milliseconds(commit.Latencies, 0.5), Milliseconds(commit.Latencies, 0.99));
        AnsiConsole.Write(table);
        AnsiConsole.MarkupLineInterpolated($"client CPU of a commit: [bold]{commit.Processor / plain.Processor:0.00}[/] x that of one plain upload, for three copies");
    }

    private static async Task ReportLatencyAsync(ContactLedger ledger, List<MeasuredStore> stores, CancellationToken cancellationToken)
    {
        for (var region = 0; region < Distances.Length; region++)
            stores[region].Distance = TimeSpan.FromMilliseconds(Distances[region]);
        var key = new BlobKey("benchmark/second");
        var content = new byte[HeadLength];
        BlobVersion? version = null;
        var (commit, second) = (new Latencies(), new Latencies());

        // In turns, so that a change in the machine's load affects both alike.
        for (var count = 0; count < Distant; count++)
        {
            var began = TimeProvider.System.GetTimestamp();
            await ledger.CommitAsync(count, cancellationToken);
            commit.Add(TimeProvider.System.GetElapsedTime(began));
            began = TimeProvider.System.GetTimestamp();
            version = await stores[1].TryWriteAsync(key, content, version, cancellationToken);
            second.Add(TimeProvider.System.GetElapsedTime(began));
        }

        await ledger.FlushAsync();
        var table = new Table().AddColumns($"regions {string.Join(", ", Distances)} ms away", "p50 ms", "p99 ms");
        table.AddRow("one write to the second fastest", Milliseconds(second, 0.5), Milliseconds(second, 0.99));
        table.AddRow("commit", Milliseconds(commit, 0.5), Milliseconds(commit, 0.99));
        table.AddRow("ratio", Ratio(commit, second, 0.5), Ratio(commit, second, 0.99));
        AnsiConsole.Write(table);
    }

    private static async Task<(TimeSpan Processor, Latencies Latencies)> MeasureAsync(Func<int, Task> operation, int warmUp, int counted)
    {
        for (var count = 0; count < warmUp; count++)
            await operation(count);
        var latencies = new Latencies();
        var processor = Environment.CpuUsage.TotalTime;
        for (var count = 0; count < counted; count++)
        {
            var began = TimeProvider.System.GetTimestamp();
            await operation(warmUp + count);
            latencies.Add(TimeProvider.System.GetElapsedTime(began));
        }

        return ((Environment.CpuUsage.TotalTime - processor) / counted, latencies);
    }

    private static BlobUploadOptions If(Azure.ETag tag) => new() { Conditions = new BlobRequestConditions { IfMatch = tag } };

    private static string Milliseconds(Latencies latencies, double share) => $"{latencies.Quantile(share).TotalMilliseconds:0.0}";

    private static string Ratio(Latencies one, Latencies other, double share) => $"{one.Quantile(share) / other.Quantile(share):0.000}";
}
