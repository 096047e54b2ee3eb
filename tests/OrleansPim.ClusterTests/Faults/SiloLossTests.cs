using System.Diagnostics;
using OrleansPim.ClusterTests.Clusters;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Programs;
using OrleansPim.TestKit;

namespace OrleansPim.ClusterTests.Faults;

/// <summary>Goal: a silo that dies or has a wrong clock costs no change, and the others take over. Method: real processes under load, on folders.</summary>
/// <remarks><see cref="SiloFaultTests"/> asserts how long a failover takes, and <see cref="RegionResizeTests"/> restarts silos in turn.</remarks>
[Trait("Category", "Fault")]
[Trait("Category", "Slow")]
[Trait("Category", "Heavy")]
public sealed class SiloLossTests(FolderCluster cluster) : IClassFixture<FolderCluster>, IAsyncDisposable
{
    private const int Subscribers = 9;
    private const int Warm = 60;

    private NodeProcess? _extraSilo;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    /// <summary>After a failure, prints the cluster's logs and ends the test's own silo, which would disturb the later tests.</summary>
    public async ValueTask DisposeAsync()
    {
        if (TestContext.Current.TestState?.Result == TestResult.Failed)
            TestContext.Current.TestOutputHelper?.WriteLine(cluster.Processes.ToString());
        if (_extraSilo is { HasExited: false })
            await _extraSilo.KillAsync();
    }

    /// <remarks>The recovery time that it prints is that of the patient timeouts.</remarks>
    [Fact]
    [Trait("Category", "Promise")]
    public async Task Subscribers_of_a_killed_silo_are_served_by_the_others_and_lose_nothing()
    {
        await cluster.IsWholeAsync();
        await using var load = await ClusterLoad.StartAsync(subscribers: 3, ClusterLoad.ShortPause, cluster.Gateways);

        await cluster.KillBusiestSiloAsync(load, Warm);
    }

    /// <summary>Goal: no phone waits for the membership or misses its own write. Method: a silo pauses, is cut off, and returns without an eviction.</summary>
    [Fact]
    [Trait("Category", "Promise")]
    public async Task Others_stand_in_for_a_paused_or_partitioned_silo_and_phones_see_their_own_writes()
    {
        await cluster.IsWholeAsync();
        await using var load = await ClusterLoad.StartAsync(subscribers: 3, ClusterLoad.ShortPause, cluster.Gateways);
        load.RequireOwnWrites();
        var victim = await cluster.FindBusiestSiloAsync(load, Warm);
        var witness = cluster.Silos.First(silo => silo != victim);
        var begun = Stopwatch.GetTimestamp();

        await StandInAsync(() => cluster.Processes.SuspendAsync(victim), () => victim.SignalAsync("CONT"));
        await StandInAsync(() => victim.Administration.PartitionAsync(120, Stop), () => victim.Administration.HealPartitionAsync(Stop));

        Assert.False(victim.HasExited);
        await load.StopAsync(begun, "a silo that pauses, and is then cut off");

        async Task StandInAsync(Func<Task> fault, Func<Task> heal)
        {
            var returns = witness.Log.Count("answers probes again");
            await fault();
            try
            {
                await load.EachAcknowledgesAsync(cluster.Processes);
            }
            finally
            {
                await heal();
            }

            await Eventually.HoldsAsync(
                "the silo gets its subscribers back", () => Task.FromResult(witness.Log.Count("answers probes again") > returns), witness.Log.ToString);
            await load.EachAcknowledgesAsync(cluster.Processes);
        }
    }

    /// <summary>
    /// Goal: no clock orders anything, and none stops a silo. Method: one that is an hour ahead takes over from all others, is set right, and another dies.
    /// </summary>
    [Fact]
    public async Task A_silo_whose_clock_is_an_hour_ahead_loses_and_reorders_nothing()
    {
        using var clock = FakeClock.Require("+1h");
        await cluster.IsWholeAsync();
        await using var load = await ClusterLoad.StartAsync(Subscribers, ClusterLoad.LongPause, cluster.Gateways);
        await load.AcknowledgesAsync(Warm, cluster.Processes);

        var begun = Stopwatch.GetTimestamp();
        var ahead = _extraSilo = cluster.Processes.NewSilo(RunningCluster.Name, clock.Settings);
        await ahead.StartAsync();
        await Task.WhenAll(cluster.Silos.Select(silo => silo.StopAsync()));
        await load.AcknowledgesAsync(Warm, cluster.Processes);
        Assert.NotEqual(0, await ahead.CountCommitsAsync());

        // Back by an hour: what waited for a time of day would wait so long, and nobody else could find out that a silo is dead.
        await cluster.Silos[0].StartAsync();
        clock.Set("+0");
        await using var later = await ClusterLoad.StartAsync(Subscribers, ClusterLoad.LongPause, cluster.Gateways);
        await later.AcknowledgesAsync(Warm, cluster.Processes);
        await cluster.Silos[0].KillAsync();
        await later.EachAcknowledgesAsync(cluster.Processes);
        await later.EndAsync();

        // One silo is enough to take over. Several that start under load would share what little CPU time it leaves.
        await cluster.Silos[1].StartAsync();
        Assert.Equal(0, await ahead.StopAsync());
        await load.AcknowledgesAsync(Warm, cluster.Processes);
        await later.AssertNothingLostAsync();
        await load.StopAsync(begun, "a silo whose clock is an hour ahead, and then set right");
        await cluster.IsWholeAsync();
    }
}
