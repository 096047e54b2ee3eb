using OrleansPim.Benchmarks.Nodes;
using OrleansPim.Benchmarks.Phones;
using OrleansPim.Drills.Workload.Phones;
using OrleansPim.TestKit.Phones;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Invitations;

/// <summary>What scheduling costs typical subscribers who have meetings, and are not in memory.</summary>
internal static class InvitationsBenchmark
{
    private const int Turns = 3;

    // The answer page allows one client 60 requests a minute, and each page is also opened once to warm up.
    private const int MaximumPages = 12;

    private static readonly (string Name, string Value) HeapLimit = ("DOTNET_GCHeapHardLimit", "0x20000000");

    public static async Task<int> RunAsync(string[] arguments, CancellationToken cancellationToken)
    {
        if (InvitationsOptions.Parse(arguments) is not { } options)
        {
            AnsiConsole.WriteLine(InvitationsOptions.Usage);
            return 2;
        }

        AnsiConsole.MarkupLineInterpolated($"[bold]invitations[/]: a heap limit of 512 MiB, {options}");
        if (options.Only is null or "cold")
            await CompareColdAsync(options, cancellationToken);
        if (options.Only is null or "meeting")
        {
            await using var node = await PhoneNode.StartAsync(program: null, cancellationToken, HeapLimit);
            await LargeMeeting.RunAsync(node, options, cancellationToken);
        }

        return 0;
    }

    private static async Task CompareColdAsync(InvitationsOptions options, CancellationToken cancellationToken)
    {
        using var links = new LinkCollector();
        await using var on = await PhoneNode.StartAsync(program: null, cancellationToken, [HeapLimit, .. links.Settings]);
        await using var off = await PhoneNode.StartAsync(program: null, cancellationToken, [HeapLimit, .. OtherNode.Parse(OtherNode.Unscheduled).Settings]);
        string[] ids = [.. Enumerable.Range(0, options.Subscribers).Select(number => $"colleague-{number}")];
        Side[] sides =
        [
            new("on", on, await Colleague.AddAsync(on, ids, options, cancellationToken)),
            new("off", off, await Colleague.AddAsync(off, ids, options, cancellationToken)),
        ];
        await PrintSizesAsync(sides, cancellationToken);
        var table = new Table().AddColumns("cold", "scheduling", "region reads", "bytes read", "round trips", "memory kept", "CPU ms");
        await AddRowsAsync(table, "poll", sides, one => one.PollAsync(cancellationToken), cancellationToken);
        await AddRowsAsync(table, "PUT without guests", sides, one => one.PutOrdinaryAsync(), cancellationToken);
        await AddRowsAsync(table, "DELETE without guests", sides, one => one.DeleteOrdinaryAsync(), cancellationToken);
        await AddRowsAsync(table, "GET", sides, one => one.Polling.GetAsync(cancellationToken), cancellationToken);

        var pages = new Dictionary<Colleague, string>();
        var hosts = sides[0] with { People = [.. sides[0].People.Take(MaximumPages)] };
        foreach (var one in hosts.People)
        {
            await one.InviteAsync(["guest@elsewhere.example"]);
            pages[one] = await links.ReadAsync(cancellationToken);
        }

        var browser = new Phone(on.Gateway, SubscriberId.Parse("guest"), password: null);
        await AddRowsAsync(table, "a guest's answer page", [hosts], async one => (await browser.GetAsync(pages[one])).EnsureSuccess(), cancellationToken);
        AnsiConsole.Write(table);
        AnsiConsole.WriteLine($"Medians of {Turns} turns. Round trips are derived from a time, so a busy machine adds to them.");
        AnsiConsole.WriteLine("With few subscribers, reads are blurred by the node's background work, and CPU time is mostly JIT compilation.");
    }

    private static async Task PrintSizesAsync(Side[] sides, CancellationToken cancellationToken)
    {
        foreach (var (name, node, people) in sides)
        {
            var report = await node.Administration.VerifyAsync(people[0].Polling.Subscriber, cancellationToken);
            var kinds = string.Join(", ", report.Blobs.Select(kind => $"{kind.Kind} {kind.Bytes:N0} in {kind.Blobs}"));
            AnsiConsole.WriteLine($"Stored bytes of one subscriber, scheduling {name}: {kinds}");
        }
    }

    // The nodes are measured at the same time, so that the machine's other load falls on both alike.
    private static async Task AddRowsAsync(Table table, string step, Side[] sides, Func<Colleague, Task> request, CancellationToken cancellationToken)
    {
        foreach (var cells in await Task.WhenAll(sides.Select(MeasureAsync)))
            table.AddRow(cells);

        async Task<string[]> MeasureAsync(Side side)
        {
            var (phones, costs) = (Array.ConvertAll(side.People, one => one.Polling), new List<ColdCost>());
            Func<PollingPhone, Task> task = phone => request(side.People[Array.IndexOf(phones, phone)]);
            foreach (var phone in phones)
                await task(phone);
            while (costs.Count < Turns)
                costs.Add(await ColdCost.MeasureAsync(side.Node, phones, task, cancellationToken));
            var trips = await ColdCost.CountRoundTripsAsync(side.Node, phones, task, cancellationToken);
            return
            [
                step, side.Name, $"{Median(cost => cost.Reads):0.0}", $"{Median(cost => cost.Bytes):N0}", $"{trips:0.0}", $"{Median(cost => cost.Memory):N0}",
                $"{Median(cost => cost.Milliseconds):0.0}",
            ];

            double Median(Func<ColdCost, double> figure) => costs.Select(figure).Order().ElementAt(Turns / 2);
        }
    }

    private sealed record Side(string Name, PhoneNode Node, Colleague[] People);
}
