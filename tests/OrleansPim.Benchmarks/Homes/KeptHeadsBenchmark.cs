using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Benchmarks.Bill;
using OrleansPim.Client.Administration;
using OrleansPim.Drills.Workload.Phones;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Terms;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Homes;

/// <summary>Compares the memory that a silo counts for its kept heads with the heap that is freed when it drops them.</summary>
internal static class KeptHeadsBenchmark
{
    private const int Subscribers = 200;
    private static readonly SubscriberShape Shape = new(Contacts: 1, Events: 1, Changes: 3);

    public static async Task RunAsync(CancellationToken cancellationToken)
    {
        var folder = Directory.CreateTempSubdirectory("orleanspim-benchmark-");
        try
        {
            await using var node = new BillNode(folder.FullName);
            await node.StartAsync(cancellationToken);
            await FillAsync(node, (await File.ReadAllTextAsync(node.Node.TokenFile!, cancellationToken)).Trim(), cancellationToken);
            var keeper = node.Node.Services.GetRequiredService<LedgerSettings>().Keeper!;
            var (counted, before) = (keeper.Size, GC.GetTotalMemory(forceFullCollection: true));
            keeper.Abandon();
            var (table, freed) = (MeasureEmptyTable(), before - GC.GetTotalMemory(forceFullCollection: true));
            AnsiConsole.MarkupLineInterpolated($"[bold]kept-heads[/]: {Subscribers} subscribers, each {Shape}");
            AnsiConsole.WriteLine($"A head is counted as {counted / Subscribers:N0} bytes, and frees {(freed - table) / Subscribers:N0}.");
            AnsiConsole.WriteLine($"The empty table takes {table:N0} bytes.");
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static long MeasureEmptyTable()
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        GC.KeepAlive(new Tenure(keeper: 0, version: 0, enteredAt: 0, new TermOptions(Budget: 0), TimeProvider.System));
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private static async Task FillAsync(BillNode node, string token, CancellationToken cancellationToken)
    {
        using var gateway = new HttpClient { BaseAddress = node.Node.GatewayAddress };
        using var operators = new HttpClient { BaseAddress = node.Node.AdministrationAddress };
        var (administration, ids) = (new AdministrationClient(operators, token), Enumerable.Range(0, Subscribers).Select(number => $"head-{number}").ToList());
        await node.ColdAsync(ids, () => Parallel.ForEachAsync(ids, cancellationToken, FillOneAsync), cancellationToken);
        await Task.Delay(TimeSpan.FromSeconds(5), TimeProvider.System, cancellationToken);

        async ValueTask FillOneAsync(string id, CancellationToken stop) =>
            await new PollingPhone(gateway, await administration.AddSubscriberAsync(id, device: null, stop), TimeProvider.System).FillAsync(Shape, stop);
    }
}
