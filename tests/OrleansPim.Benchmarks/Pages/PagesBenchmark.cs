using System.Text;
using OrleansPim.Benchmarks.Nodes;
using OrleansPim.Benchmarks.Reports;
using OrleansPim.Benchmarks.Subscribers;
using OrleansPim.TestKit.Browser;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Pages;

/// <summary>How long people's pages take for 10,000 contacts and 20,000 events beside 10 of each, and how long their HTML is.</summary>
/// <remarks>Measured by the browser over loopback until the last byte, so a little above the server's time. The subscribers take turns.</remarks>
internal static class PagesBenchmark
{
    private const int WarmRounds = 20;
    private const int Rounds = 200;
    private const int Months = 96;
    private const long HeapLimit = 512L << 20;
    private static readonly DeviceId Device = new("phone");

    private static readonly Page[] Pages =
    [
        new("today", _ => "/"),
        new("history", _ => "/history"),
        new("contacts", round => $"/contacts?skip={round * 50}"),
        new("search", round => $"/contacts?q={BusyArchive.FamilyOf(round)}"),
        new("a contact", round => $"/contacts/contacts/{round % 10}.vcf"),
        new("duplicates", _ => "/contacts/same"),
        new("groups", _ => "/contacts/groups"),
        new("collections", _ => "/collections"),
        new("agenda", _ => "/agenda?view=list"),
        new("agenda, each time another month", round => $"/agenda?from={DateTime.UtcNow.AddMonths(12 - (round % Months)):yyyy-MM-dd}"),
        new("day", _ => "/agenda?view=day"),
        new("day, each time in another month", round => $"/agenda?view=day&from={DateTime.UtcNow.AddMonths(12 - ((round + 24) % Months)):yyyy-MM-dd}"),
        new("week", _ => "/agenda?view=week"),
        new("week, each time in another month", round => $"/agenda?view=week&from={DateTime.UtcNow.AddMonths(12 - ((round + 48) % Months)):yyyy-MM-dd}"),
        new("month, each time another", round => $"/agenda?view=month&from={DateTime.UtcNow.AddMonths(12 - (round % Months)):yyyy-MM-dd}"),
        new("event search, one name", round => $"/agenda/search?q={BusyArchive.FamilyOf(round)}"),
        new("event search, matching all", _ => "/agenda/search?q=meeting"),
        new("the form of an event", round => $"/agenda/calendar/{round % 10}.ics/edit"),
        new("tasks", _ => "/tasks"),
        new("photos", _ => "/photos"),
        new("photos, a later page", round => $"/photos?skip={round * 20}"),
        new("photo viewer", round => $"/photos?photo=IMG_{round % 10}.jpg"),
        new("contacts after a phone changed one", _ => "/contacts", ChangesContact: true),
        new("today after a phone changed a contact and an event", _ => "/", ChangesContact: true, ChangesEvent: true),
    ];

    public static async Task RunAsync(CancellationToken cancellationToken)
    {
        AnsiConsole.MarkupLine("[bold]pages[/]: a subscriber with 10 contacts, events and photos each, and one with 10,000, 20,000 and 5,000");
        AnsiConsole.WriteLine($"The node's heap is limited to {HeapLimit >> 20} MiB.");
        await using var node = await BenchmarkNode.StartAsync(cancellationToken, program: null, ("DOTNET_GCHeapHardLimit", $"0x{HeapLimit:X}"));
        var readers = new List<Reader>();
        foreach (var size in SubscriberSize.All)
            readers.Add(await SignInAsync(node, size, cancellationToken));
        var figures = Pages.SelectMany(page => readers.Select(reader => (page, reader))).ToDictionary(pair => pair, _ => new Figures());
        for (var round = 0; round < WarmRounds + Rounds; round++)
        {
            foreach (var ((page, reader), measured) in figures)
            {
                var (time, length) = await OpenAsync(reader, page, round, cancellationToken);
                measured.Longest = Math.Max(measured.Longest, length);
                if (round >= WarmRounds)
                    measured.Times.Add(time);
            }
        }

        var table = new Table().AddColumns("page", "small: median ms", "p99", "KB", "large: median ms", "p99", "KB", "large to small, median");
        foreach (var page in Pages)
        {
            var (small, large) = (figures[(page, readers[0])], figures[(page, readers[1])]);
            table.AddRow([page.Name, .. small.Cells, .. large.Cells, $"{large.Times.Quantile(0.5) / small.Times.Quantile(0.5):0.0}"]);
        }

        AnsiConsole.Write(table);
        readers.ForEach(reader => reader.Dispose());
    }

    private static async Task<Reader> SignInAsync(BenchmarkNode node, SubscriberSize size, CancellationToken cancellationToken)
    {
        var subscriber = node.Client.Operator.Subscriber(SubscriberId.Parse(size.Name));
        var password = (await subscriber.ProvisionAsync(Device, cancellationToken)).Credential!.Password;
        await subscriber.SetProfileAsync(new RequestId(Guid.NewGuid()), Device, new SubscriberProfile { TimeZone = BusyArchive.Zone }, cancellationToken);
        var (phone, browser) = (new SubscriberPhone(node.Gateway, size.Name, password), new FormClient(node.Gateway));
        using var archive = BusyArchive.Write(size);
        await phone.ImportAsync(archive, cancellationToken);
        var startedAt = TimeProvider.System.GetTimestamp();
        var first = await browser.SignInAsync(size.Name, password);
        var firstTime = TimeProvider.System.GetElapsedTime(startedAt);
        if (first is not { Status: 200, Address: "/" })
            throw new InvalidOperationException(first.Text);
        await browser.Http.GetByteArrayAsync("/?wait=1", cancellationToken);
        var completeTime = TimeProvider.System.GetElapsedTime(startedAt);
        AnsiConsole.WriteLine(
            $"First page of {size.Name}, with signing in: response {firstTime.TotalMilliseconds:0} ms, complete {completeTime.TotalMilliseconds:0} ms.");
        return new Reader(size, phone, browser);
    }

    private static async Task<(TimeSpan Time, int Length)> OpenAsync(Reader reader, Page page, int round, CancellationToken cancellationToken)
    {
        var (name, index) = (reader.Size.Name, round % 10);
        if (page.ChangesContact)
            await reader.Phone.PutAsync($"addressbooks/{name}/contacts/{index}.vcf", Encoding.UTF8.GetBytes(BusyArchive.Card(index, $"{page.Name} {round}")), "text/vcard", cancellationToken);
        if (page.ChangesEvent)
            await reader.Phone.PutAsync($"calendars/{name}/calendar/{index}.ics", Encoding.UTF8.GetBytes(BusyArchive.Event(index, $"{round}")), "text/calendar", cancellationToken);
        var startedAt = TimeProvider.System.GetTimestamp();
        var html = await reader.Browser.Http.GetByteArrayAsync(page.AddressOf(round), cancellationToken);
        return (TimeProvider.System.GetElapsedTime(startedAt), html.Length);
    }

    private sealed record Page(string Name, Func<int, string> AddressOf, bool ChangesContact = false, bool ChangesEvent = false);

    private sealed record Reader(SubscriberSize Size, SubscriberPhone Phone, FormClient Browser) : IDisposable
    {
        public void Dispose()
        {
            Phone.Dispose();
            Browser.Dispose();
        }
    }

    private sealed class Figures
    {
        public Latencies Times { get; } = new();

        public int Longest { get; set; }

        public string[] Cells => [.. Times.Cells, $"{Longest / 1_000}"];
    }
}
