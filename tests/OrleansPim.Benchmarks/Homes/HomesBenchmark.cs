using OrleansPim.Benchmarks.Bill;
using OrleansPim.Benchmarks.Reports;
using OrleansPim.Client.Administration;
using OrleansPim.Drills.Workload.Phones;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Homes;

/// <summary>Counts the region requests of cold subscribers in a cluster with distant regions.</summary>
internal sealed class HomesBenchmark(DistantCluster cluster, SubscriberAdded[] accounts, CancellationToken cancellationToken)
{
    private const int Subscribers = 48;
    private const int Rounds = 6;
    private const int Invitations = 8;
    private const string KeptBytes = "pim_kept_heads_size_bytes";

    /// <summary>The time that deactivations get for their upkeep, which takes several round trips.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(1.5);

    private readonly Table _table = new Table().AddColumns("cold", "requests", "activations each", "region reads", "region writes", "p50 ms", "p95 ms");
    private Counts _idleSecond = new(0, 0, 0, 0);

    private static TimeProvider Time => TimeProvider.System;

    public static async Task RunAsync(CancellationToken cancellationToken)
    {
        AnsiConsole.MarkupLineInterpolated($"[bold]homes[/]: three silos, three gateways, {Subscribers} subscribers, each {new SubscriberShape()}");
        await using var cluster = await DistantCluster.StartAsync(cancellationToken);
        var accounts = new SubscriberAdded[Subscribers];
        foreach (var number in Enumerable.Range(0, Subscribers))
            accounts[number] = await cluster.Administration.AddSubscriberAsync($"home-{number:D3}", device: null, cancellationToken);
        await new HomesBenchmark(cluster, accounts, cancellationToken).CountRequestsAsync();
    }

    private async Task CountRequestsAsync()
    {
        PollingPhone[] phones = [.. accounts.Select((account, index) => new PollingPhone(cluster.Gateways[index % cluster.Gateways.Length], account, Time))];
        await ForEachAsync(Subscribers, 4, index => phones[index].FillAsync(new SubscriberShape(), cancellationToken));

        // Each silo checks its first 100 answers against the regions, and the runtime compiles.
        for (var round = 0; round < 10; round++)
        {
            await EvictAsync();
            await ForEachAsync(Subscribers, 4, index => phones[index].PollAsync(cancellationToken));
        }

        await cluster.DelayRegionsAsync(cancellationToken);
        await EvictAsync();
        var idle = await CountAsync();
        await Task.Delay(TimeSpan.FromSeconds(20), Time, cancellationToken);
        _idleSecond = (await CountAsync()).RateSince(idle);
        await MeasureAsync("poll", Rounds, Subscribers, 2, index => phones[index].PollAsync(cancellationToken));
        await MeasureAsync("PUT", Rounds, Subscribers, 8, index => phones[index].PutAsync(cancellationToken));
        var kept = (await cluster.ReadMetricsAsync(cancellationToken)).Sum(silo => silo.Sum(KeptBytes)) / Subscribers;

        // Every other subscriber takes part in a round, so that no two of its requests share an activation.
        var circle = new SampleCircle(cluster.Gateways[0].BaseAddress!, accounts, cancellationToken);
        await circle.ConnectAsync(cluster.Silos[0]);
        await MeasureAsync("poll with a shared calendar", 2 * Rounds, Subscribers / 2, 2, index => phones[2 * index].PollAsync(cancellationToken));
        await MeasureAsync("PUT that invites, until it is delivered", 2, Invitations, 1, index => circle.InviteAsync(2 * index, CountDeliveredAsync));
        AnsiConsole.Write(_table);
        AnsiConsole.WriteLine(
            $"Regions are 20, 45 and 180 ms away. The counts include the upkeep at deactivation, and exclude the {_idleSecond.Reads:0.0} reads and "
            + $"{_idleSecond.Writes:0.0} writes a second of the idle cluster. A poll is four requests. A kept head is counted as {kept:N0} bytes.");
    }

    // The first round is not counted: it has what happens once, such as the creation of each silo's shard of the outbox index.
    private async Task MeasureAsync(string name, int rounds, int count, int concurrency, Func<int, Task> work)
    {
        await ForEachAsync(count, concurrency, work);
        await EvictAsync();
        var (latencies, before) = (new Latencies(), await CountAsync());
        for (var round = 0; round < rounds; round++)
        {
            await ForEachAsync(count, concurrency, async index =>
            {
                var start = Time.GetTimestamp();
                await work(index);
                lock (latencies)
                    latencies.Add(Time.GetElapsedTime(start));
            });
            await EvictAsync();
        }

        var after = await CountAsync();
        var (rate, seconds) = (after.RateSince(before), after.Seconds - before.Seconds);
        string Each(Func<Counts, double> figure) => $"{(figure(rate) - figure(_idleSecond)) * seconds / latencies.Count:0.00}";
        _table.AddRow(
            name, $"{latencies.Count}", Each(counts => counts.Activations), Each(counts => counts.Reads), Each(counts => counts.Writes),
            $"{latencies.Quantile(0.5).TotalMilliseconds:0}", $"{latencies.Quantile(0.95).TotalMilliseconds:0}");
    }

    private async Task EvictAsync()
    {
        await Task.WhenAll(accounts.Select(account => cluster.EvictAsync(account.Id)));
        await Task.Delay(Settling, Time, cancellationToken);
    }

    private Task ForEachAsync(int count, int concurrency, Func<int, Task> work) => Parallel.ForAsync(
        0, count, new ParallelOptions { MaxDegreeOfParallelism = concurrency, CancellationToken = cancellationToken }, async (index, _) => await work(index));

    private async Task<double> CountDeliveredAsync() =>
        (await cluster.ReadMetricsAsync(cancellationToken)).Sum(silo => silo.Sum("pim_scheduling_messages_total", "result=\"delivered\""));

    private async Task<Counts> CountAsync()
    {
        var silos = await cluster.ReadMetricsAsync(cancellationToken);
        return new Counts(
            Time.GetElapsedTime(0).TotalSeconds,
            silos.Sum(silo => silo.Sum("pim_replica_ops_total", "op=\"read\"")),
            silos.Sum(silo => silo.Sum("pim_replica_ops_total", "op=\"write\"")),
            silos.Sum(silo => silo.Sum("orleans_catalog_activation_created_total")));
    }

    private sealed record Counts(double Seconds, double Reads, double Writes, double Activations)
    {
        public Counts RateSince(Counts before)
        {
            var seconds = Seconds - before.Seconds;
            return new Counts(1, (Reads - before.Reads) / seconds, (Writes - before.Writes) / seconds, (Activations - before.Activations) / seconds);
        }
    }
}
