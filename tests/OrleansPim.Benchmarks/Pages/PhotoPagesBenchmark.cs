using System.Globalization;
using System.Text;
using OrleansPim.Benchmarks.Nodes;
using OrleansPim.Benchmarks.Reports;
using OrleansPim.Client;
using OrleansPim.Client.Photos;
using OrleansPim.Contracts.Photos;
using OrleansPim.Drills.Targets;
using OrleansPim.TestKit.Browser;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Pages;

/// <summary>How long the pages of photos take for 50,000 photos beside 5,000, and how many region requests they cause.</summary>
/// <remarks>
/// Each account has 7,000 folders and 100 albums, and one with a tenth of its photos. A page names its photos and reads none, so their bodies are short.
/// Region requests
/// are those of the whole node, whose background work and confirmations go by the clock. So the pages are opened at a fixed pace, beside an idle period.
/// </remarks>
internal static class PhotoPagesBenchmark
{
    private const int WarmRounds = 20, Rounds = 50, Edits = 10, Albums = 100, Folders = 7_000;
    private const long HeapLimit = 512L << 20;

    private static readonly int[] Sizes = [5_000, 50_000];
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(15);
    private static readonly DeviceId Device = new("phone");
    private static readonly AlbumId Large = AlbumId.Derive("large");

    private static readonly (string Name, Func<int, string> AddressOf)[] Pages =
    [
        ("timeline", _ => "/photos"),
        ("timeline, a later page", round => $"/photos?skip={round * 50}"),
        ("the large album, each time another page", round => $"/photos?album={Large}&skip={round % 10 * 50}"),
        ("each time another album", round => $"/photos?album={AlbumOf(round)}"),
        ("covers of the albums", _ => "/photos?view=albums"),
        ("favourites", _ => "/photos?view=favorites"),
        ("storage, largest files", _ => "/photos?view=storage"),
        ("a year's folder", _ => "/photos/Camera/0"),
        ("viewer", round => $"/photos?photo={PlaceOf(round)}"),
    ];

    public static async Task RunAsync(CancellationToken cancellationToken)
    {
        AnsiConsole.MarkupLine($"[bold]photo-pages[/]: accounts with 5,000 and 50,000 photos, on a node with a heap of {HeapLimit >> 20} MiB");
        await using var node = await BenchmarkNode.StartAsync(cancellationToken, program: null, ("DOTNET_GCHeapHardLimit", $"0x{HeapLimit:X}"));
        var columns = new List<List<string[]>>();
        foreach (var size in Sizes)
            columns.Add(await MeasureAsync(node, size, cancellationToken));
        var table = new Table().AddColumns("page", "5,000: median ms", "p99", "50,000: median ms", "p99");
        string[] rows =
        [
            .. Pages.Select(page => page.Name), $"region requests during these {Rounds * Pages.Length} pages", "bytes of the subscriber's ledger among them",
            "region requests in an idle period of that length", "timeline after a change of one photo",
        ];
        foreach (var (index, name) in rows.Index())
            table.AddRow([name, .. columns.SelectMany(column => column[index])]);
        AnsiConsole.Write(table);
    }

    private static AlbumId AlbumOf(int index) => AlbumId.Derive($"{index % Albums}");

    private static PhotoPlace PlaceOf(int index) => PhotoPlace.Parse($"Camera/{index % Folders / 350}/{index % Folders}/DSC{index}.jpg");

    private static async Task<List<string[]>> MeasureAsync(BenchmarkNode node, int size, CancellationToken cancellationToken)
    {
        var subscriber = node.Client.Operator.Subscriber(SubscriberId.Parse($"photos-{size}"));
        var password = (await subscriber.ProvisionAsync(Device, cancellationToken)).Credential!.Password;
        await FillAsync(subscriber, size, cancellationToken);
        await AwaitSnapshotAsync(node, cancellationToken);
        using var browser = new FormClient(node.Gateway);
        await browser.SignInAsync(subscriber.Id.Value, password);
        var first = await OpenAsync(browser, "/photos", cancellationToken);
        AnsiConsole.WriteLine($"The first page with {size:N0} photos, which loads their list, took {first.TotalSeconds:F1} s.");
        foreach (var address in Enumerable.Range(0, WarmRounds).SelectMany(round => Pages.Select(page => page.AddressOf(round))))
            await OpenAsync(browser, address, cancellationToken);

        var (times, before) = (Pages.Select(_ => new Latencies()).ToList(), await CountAsync(node, cancellationToken));
        var startedAt = TimeProvider.System.GetTimestamp();
        foreach (var (round, index) in Enumerable.Range(WarmRounds, Rounds).SelectMany(round => Pages.Select((_, index) => (round, index))))
        {
            var pause = Task.Delay(Pace, TimeProvider.System, cancellationToken);
            times[index].Add(await OpenAsync(browser, Pages[index].AddressOf(round), cancellationToken));
            await pause;
        }

        var (duration, after) = (TimeProvider.System.GetElapsedTime(startedAt), await CountAsync(node, cancellationToken));
        await Task.Delay(duration, TimeProvider.System, cancellationToken);
        var (idle, edited) = (await CountAsync(node, cancellationToken), new Latencies());
        for (var round = 0; round < Edits; round++)
        {
            var edit = new PhotoEdit { Caption = $"Caption {round}" };
            await subscriber.Photos.EditAsync(new RequestId(Guid.NewGuid()), Device, [PlaceOf(round)], edit, cancellationToken);
            edited.Add(await OpenAsync(browser, "/photos", cancellationToken));
        }

        double[] counts = [after.Requests - before.Requests, after.Bytes - before.Bytes, idle.Requests - after.Requests];
        return [.. times.Select(one => one.Cells), .. counts.Select(count => (string[])[$"{count:N0}", string.Empty]), edited.Cells];
    }

    // A ledger writes a snapshot once it is idle. Those requests are the upload's, and must not fall among the pages.
    private static async Task AwaitSnapshotAsync(BenchmarkNode node, CancellationToken cancellationToken)
    {
        for (var (before, now) = (-1.0, 0.0); now != before;)
        {
            before = (await CountAsync(node, cancellationToken)).Bytes;
            await Task.Delay(Quiet, TimeProvider.System, cancellationToken);
            now = (await CountAsync(node, cancellationToken)).Bytes;
        }
    }

    private static async Task<(double Requests, double Bytes)> CountAsync(BenchmarkNode node, CancellationToken cancellationToken)
    {
        using var http = new HttpClient();
        var metrics = await MetricSamples.ReadAsync(http, node.Administration, TimeProvider.System, cancellationToken);
        return (metrics.Sum("pim_replica_ops_total"), metrics.Sum("pim_replica_bytes_total", "cause=\"phone\""));
    }

    private static async Task<TimeSpan> OpenAsync(FormClient browser, string address, CancellationToken cancellationToken)
    {
        var startedAt = TimeProvider.System.GetTimestamp();
        var html = await browser.Http.GetStringAsync(address, cancellationToken);
        var time = TimeProvider.System.GetElapsedTime(startedAt);
        return html.Contains(" src=\"/photo/", StringComparison.Ordinal) ? time : throw new InvalidOperationException($"{address} shows no photo.");
    }

    private static async Task FillAsync(SubscriberClient subscriber, int size, CancellationToken cancellationToken)
    {
        IEnumerable<Change> changes =
        [
            new CreateCollection { Collection = CollectionId.Photos with { Name = "Camera" } },
            .. Enumerable.Range(0, Folders / 350).Select(year => new CreateCollection { Collection = CollectionId.Photos with { Name = $"Camera/{year}" } }),
            .. Enumerable.Range(0, Folders).Select(index => new CreateCollection { Collection = PlaceOf(index).Folder }),
            .. Enumerable.Range(0, Albums).Select(index => Album.SetTitle(AlbumOf(index), $"Album {index}")),
            Album.SetTitle(Large, "The large album"),
            .. Enumerable.Range(0, size).Select(NewPhoto),
        ];
        foreach (var batch in changes.Chunk(ChangeRequest.MaximumChanges))
        {
            if ((await subscriber.ChangeAsync(Device, batch, cancellationToken)).Refusal is { } refusal)
                throw new InvalidOperationException($"{refusal}");
        }
    }

    // Ten years of photos. Every third is in one of the small albums, every twentieth has a caption, and as many are favourites.
    private static PutItem NewPhoto(int index)
    {
        var edit = new PhotoEdit
        {
            Caption = index % 20 == 1 ? $"On the way to the lake, photo {index}" : null,
            IsFavorite = index % 20 == 2 ? true : null,
            IsHidden = index % 500 == 499 ? true : null,
            AddTo = [.. index % 10 == 0 ? [Large] : (AlbumId[])[], .. index % 3 == 0 ? [AlbumOf(index / 3)] : (AlbumId[])[]],
        };
        return new PutItem
        {
            Collection = PlaceOf(index).Folder,
            Name = PlaceOf(index).Name,
            ContentType = "image/jpeg",
            Body = Encoding.UTF8.GetBytes($"{index}"),
            TakenAt = new DateTime(2016, 1, 1).AddMinutes(index * 104_729L % (3_650 * 24 * 60)).ToString("s", CultureInfo.InvariantCulture),
            Properties = edit.ToProperties() is { Count: > 0 } properties ? properties : null,
        };
    }
}
