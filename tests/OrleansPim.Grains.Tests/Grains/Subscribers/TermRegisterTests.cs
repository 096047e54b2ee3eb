using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Terms;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Grains.Subscribers;

/// <summary>Goal: the one register of terms delays no change for long, and stays small. Method: many writers on a simulated clock.</summary>
public sealed class TermRegisterTests
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(20);
    private static readonly int[] LatenciesMs = [20, 40, 180, 80, 140];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    // A cluster takes over from another one, whose silos it cannot know to be gone. A million subscribers make 50 changes a second.
    [Theory, InlineData(3, 3), InlineData(3, 8), InlineData(5, 8)]
    public Task Silos_that_all_end_terms_at_once_fail_no_change_and_delay_few(int regions, int silos) => GrainScheduler.RunAsync(async () =>
    {
        var cluster = new SimulatedCluster(regions, seed: 1);
        var terms = Enumerable.Range(0, silos).Select(_ => new HomeSilo(cluster).Settings.Terms).ToList();
        for (var keeper = 0; keeper < silos; keeper++)
            await new HomeSilo(cluster).Settings.Terms.EnterAsync((ulong)keeper, $"other/{keeper}");
        for (var region = 0; region < regions; region++)
            cluster.Faults[region].Latency = TimeSpan.FromMilliseconds(LatenciesMs[region]);

        var endings = new List<Task<TimeSpan>>();
        while (endings.Count < LedgerId.Slices || !endings.TrueForAll(ending => ending.IsCompleted))
        {
            if (endings.Count < LedgerId.Slices)
                endings.Add(EndAsync(endings.Count));
            cluster.Time.Advance(Step);
            for (var turn = 0; turn < 30; turn++)
                await Task.Yield();
        }

        var waits = await Task.WhenAll(endings);
        var (longest, slow) = (waits.Max(), waits.Count(wait => wait > TimeSpan.FromSeconds(2)));
        Assert.True(longest < TimeSpan.FromSeconds(6) && slow < waits.Length / 8, $"{slow} changes waited over 2 s, and the longest {longest}.");

        async Task<TimeSpan> EndAsync(int slice)
        {
            var began = cluster.Time.GetTimestamp();
            await terms[slice % silos].EndAsync(new Term((ulong)(slice / silos % silos), 0), slice);
            return cluster.Time.GetElapsedTime(began);
        }
    });

    // A rollout ends every term of the old silos while they still run, so no writer meets one afterwards.
    [Fact]
    public Task Silo_that_enters_removes_the_keepers_that_are_gone() => GrainScheduler.RunAsync(async () =>
    {
        var terms = new HomeSilo(new SimulatedCluster(3, seed: 1)).Settings.Terms;
        await terms.EnterAsync(keeper: 1, "old");
        await terms.EnterAsync(keeper: 2, "running");
        await terms.EndAsync(new Term(1, 0), LedgerId.Slices - 1);
        terms.IsGone = name => name == "old";

        await terms.EnterAsync(keeper: 3, "new");

        var list = await terms.ReadAsync(Stop);
        Assert.Equal((false, true, true), (list.Lists(1), list.Lists(2), list.Lists(3)));
    });
}
