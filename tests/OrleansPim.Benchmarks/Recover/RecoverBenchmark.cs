using OrleansPim.Benchmarks.Nodes;
using OrleansPim.Client.Administration;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Recover;

/// <summary>How fast everybody is released after a loss, as <c>pim recover --all</c> does it: one whole node, and nobody else at work.</summary>
internal static class RecoverBenchmark
{
    private const int Subscribers = 5_000;
    private const int Rounds = 4;

    public static async Task RunAsync(CancellationToken cancellationToken)
    {
        AnsiConsole.MarkupLineInterpolated($"[bold]recover[/]: {Subscribers} subscribers on one node with three embedded regions, all held and all released");
        await using var node = await BenchmarkNode.StartAsync(cancellationToken);
        using var http = new HttpClient { BaseAddress = node.Administration, Timeout = TimeSpan.FromMinutes(5) };
        var administration = new AdministrationClient(http, node.Token);
        await Parallel.ForAsync(0, Subscribers, new ParallelOptions { MaxDegreeOfParallelism = 128, CancellationToken = cancellationToken }, async (index, stop) =>
            await node.Client.Operator.Subscriber(SubscriberId.Parse($"s{index:d6}")).ProvisionAsync(new DeviceId("phone"), stop));
        for (var round = 1; round <= Rounds; round++)
        {
            var recovery = await administration.BeginRecoveryAsync(cancellationToken);
            var looked = await GoAsync(administration, releases: false, cancellationToken);
            var released = await GoAsync(administration, releases: true, cancellationToken);
            var again = await GoAsync(administration, releases: true, cancellationToken);
            await administration.EndRecoveryAsync(recovery.Id!.Value, cancellationToken);
            AnsiConsole.WriteLine(
                $"  {(round == 1 ? "first, compiled while it runs" : $"{round - 1} of {Rounds - 1}")}: {released.Released} released, {released.Rate:0} a second; "
                + $"only looked at {looked.Rate:0} a second; the same command again {again.Rate:0} a second");
        }
    }

    private static async Task<(long Released, double Rate)> GoAsync(AdministrationClient administration, bool releases, CancellationToken cancellationToken)
    {
        var began = TimeProvider.System.GetTimestamp();
        var (released, count, after) = (0L, 0L, default(string));
        do
        {
            var page = await administration.RecoverAsync(new RecoveryRequest { After = after, Release = releases }, cancellationToken);
            (released, count, after) = (released + page.Released, count + page.Checked, page.After);
        }
        while (after is not null);
        return (released, count / TimeProvider.System.GetElapsedTime(began).TotalSeconds);
    }
}
