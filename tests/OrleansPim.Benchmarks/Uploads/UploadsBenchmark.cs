using System.Diagnostics;
using OrleansPim.Benchmarks.Nodes;
using OrleansPim.Benchmarks.Reports;
using OrleansPim.TestKit.Phones;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Uploads;

/// <summary>Uploads videos to a node with a heap of 512 MiB: on a connection that keeps breaking, beside a plain PUT, and beside other phones' polls.</summary>
internal static class UploadsBenchmark
{
    /// <summary>The size of the first video, in MiB. The others have an eighth of it.</summary>
    public const int Mebibytes = 2048;

    private const int Rounds = 3, Uploaders = 4;
    private const long BreakAfter = 14_000_000, Part = 10_240_000;

    public static async Task RunAsync(int mebibytes, CancellationToken cancellationToken)
    {
        var (table, length) = (new Table().AddColumns("512 MiB heap", "result"), (long)mebibytes << 20);
        foreach (var measure in (Func<BenchmarkNode, Table, long, CancellationToken, Task>[])[BreakAsync, CompareAsync, PollAsync])
        {
            // A node of its own for each part, so that the disk never holds all videos.
            await using var node = await BenchmarkNode.StartAsync(cancellationToken, program: null, ("DOTNET_GCHeapHardLimit", "0x20000000"));
            await measure(node, table, length, cancellationToken);
        }

        AnsiConsole.Write(table);
    }

    private static async Task BreakAsync(BenchmarkNode node, Table table, long length, CancellationToken cancellationToken)
    {
        var upload = new VideoUpload(await NewPhoneAsync(node, "ann", cancellationToken), 0, length);
        await upload.ResumeAsync(length, BreakAfter, cancellationToken);
        var info = await node.Client.Operator.Subscriber(SubscriberId.Parse("ann"))
            .GetInfoAsync(Contracts.Subscribers.ReadConsistency.Bounded, cancellationToken);
        table.AddRow($"{length >> 20} MiB, a break every 14 MB", await upload.IsIntactAsync(cancellationToken) ? "intact" : "DAMAGED");
        table.AddRow("  bytes sent / size", $"{(double)upload.Sent / length:0.00}");
        table.AddRow("  requests with bytes; commits", $"{upload.Requests}; {info.Sequence}");
        table.AddRow("  last step", $"{upload.LastStep.TotalMilliseconds:0} ms");
        table.AddRow("  peak resident memory", $"{node.Process.PeakBytes >> 20} MiB");
    }

    private static async Task CompareAsync(BenchmarkNode node, Table table, long length, CancellationToken cancellationToken)
    {
        (string Name, Func<VideoUpload, Task> Send)[] ways =
        [
            ("plain PUT", upload => upload.PutAsync(cancellationToken)),
            ("resumable, one request", upload => upload.ResumeAsync(long.MaxValue, long.MaxValue, cancellationToken)),
            ("resumable, parts of 10,240,000 bytes", upload => upload.ResumeAsync(Part, long.MaxValue, cancellationToken)),
        ];
        var (phone, seconds) = (await NewPhoneAsync(node, "ann", cancellationToken), new double[ways.Length]);

        // The first round warms up, and the order rotates.
        for (var turn = 0; turn < (Rounds + 1) * ways.Length; turn++)
        {
            var way = (turn + (turn / ways.Length)) % ways.Length;
            var upload = new VideoUpload(phone, turn, length / 8);
            await ways[way].Send(upload);
            seconds[way] += turn < ways.Length ? 0 : upload.Elapsed.TotalSeconds;
        }

        foreach (var (way, time) in ways.Zip(seconds))
            table.AddRow(way.Name, $"{Rounds * (length / 8.0) / (1 << 20) / time:0} MiB/s, ratio {seconds[0] / time:0.00}");
    }

    private static async Task PollAsync(BenchmarkNode node, Table table, long length, CancellationToken cancellationToken)
    {
        var phones = await Task.WhenAll(Enumerable.Range(0, 2 * Uploaders).Select(number => NewPhoneAsync(node, $"s{number}", cancellationToken)));
        var videos = phones.Take(Uploaders).Select((phone, number) => new VideoUpload(phone, number, length / 8)).ToList();
        var uploading = Task.WhenAll(videos.Select(video => video.ResumeAsync(length, BreakAfter, cancellationToken)));
        var latencies = new Latencies();
        var failures = (await Task.WhenAll(phones.Select(PollUntilDoneAsync))).Sum();
        await uploading;
        table.AddRow("polls of 8 phones during 4 breaking uploads", $"{failures} of {latencies.Count} failed");
        table.AddRow("  median; 99th percentile", $"{string.Join("; ", latencies.Cells)} ms");

        // Half of them are second phones of the uploading accounts.
        async Task<int> PollUntilDoneAsync(Phone first)
        {
            var added = await node.Client.Operator.Subscriber(first.Subscriber).AddDeviceAsync(new DeviceId("tablet"), cancellationToken);
            var (phone, failed) = (first.With(added.Credential!.Password), 0);
            while (!uploading.IsCompleted)
            {
                var watch = Stopwatch.StartNew();
                failed += (await phone.SyncAsync(phone.Contacts, string.Empty)).Code == 207 ? 0 : 1;
                latencies.Add(watch.Elapsed);
                await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, cancellationToken);
            }

            return failed;
        }
    }

    private static async Task<Phone> NewPhoneAsync(BenchmarkNode node, string name, CancellationToken cancellationToken)
    {
        var id = SubscriberId.Parse(name);
        return new Phone(node.Gateway, id, (await node.Client.Operator.Subscriber(id)
            .ProvisionAsync(new DeviceId("phone"), cancellationToken)).Credential!.Password);
    }
}
