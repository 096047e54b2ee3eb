using System.Diagnostics;
using OrleansPim.ClusterTests.Clusters;
using OrleansPim.TestKit;

namespace OrleansPim.ClusterTests.Faults;

/// <summary>Goal: a silo that dies or hangs costs seconds and no change. Method: real processes under load, on folders.</summary>
/// <remarks>
/// After a silo is lost, every read asks a quorum. Three Azurites would then take half of two cores from the silos, and the times would measure them.
/// The tests that assert no time are <see cref="SiloLossTests"/> and <see cref="AzuriteSiloLossTests"/>.
/// </remarks>
[CollectionDefinition(nameof(SiloFaultTests), DisableParallelization = true), Collection(nameof(SiloFaultTests))]
[Trait("Category", "Fault")]
public sealed class SiloFaultTests(FolderCluster cluster) : IClassFixture<FolderCluster>, IDisposable
{
    private const int Subscribers = 9;

    /// <summary>After a failure, prints the cluster's logs.</summary>
    public void Dispose()
    {
        if (TestContext.Current.TestState?.Result == TestResult.Failed)
            TestContext.Current.TestOutputHelper?.WriteLine(cluster.Processes.ToString());
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Category", "Heavy")]
    [Trait("Category", "Timed")]
    public async Task A_killed_silo_is_replaced_by_the_others_within_seconds()
    {
        await cluster.IsWholeAsync();
        await using var load = await ClusterLoad.StartAsync(Subscribers, cluster.Gateways);

        var recovery = await cluster.KillBusiestSiloAsync(load, FaultTestSettings.WarmUp, FaultTestSettings.Watch);

        FaultTestSettings.AssertPromise(recovery, FaultTestSettings.AfterKill);
    }

    /// <summary>Goal: a hung silo is replaced, and answers nothing from the past when it wakes up. Method: SIGSTOP, and a client that asks it alone.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Category", "Heavy")]
    [Trait("Category", "Timed")]
    public async Task A_silo_that_hangs_is_replaced_and_ends_or_rejoins_when_it_goes_on()
    {
        await cluster.IsWholeAsync();
        await using var load = await ClusterLoad.StartAsync(Subscribers, cluster.Gateways);
        var victim = await cluster.FindBusiestSiloAsync(load, FaultTestSettings.WarmUp);

        // Asked at every moment, and so also with requests that it finds when it wakes up.
        await using var alone = await SingleSiloClient.ConnectAsync(victim, RunningCluster.Name);
        using var enough = new CancellationTokenSource();
        var reading = load.ReadFromAsync(alone, enough.Token);

        var fault = Stopwatch.GetTimestamp();
        await cluster.Processes.SuspendAsync(victim);
        long woken;
        try
        {
            // The victim's subscribers can commit only if the other silos take them over.
            await Task.WhenAll(load.EachAcknowledgesAsync(cluster.Processes), ClusterLoad.ForAsync(FaultTestSettings.Hang));

            // After this pause, the victim's memory is older than a read may be.
            await ClusterLoad.ForAsync(AcknowledgedWrites.Staleness);
        }
        finally
        {
            woken = Stopwatch.GetTimestamp();
            await victim.SignalAsync("CONT");
        }

        await ClusterLoad.ForAsync(TimeSpan.FromSeconds(6));
        await load.EachAcknowledgesAsync(cluster.Processes);

        await enough.CancelAsync();
        var answers = await reading;
        var afterWaking = load.Meter.After(woken);
        var recovery = await load.StopAsync(fault, $"a silo that hangs for {Stopwatch.GetElapsedTime(fault, woken).TotalSeconds:0} s", woken);
        await Eventually.HoldsAsync("the silo has ended, or serves again", async () => victim.HasExited || await victim.IsReadyAsync(), victim.Log.ToString);
        TestContext.Current.TestOutputHelper?.WriteLine($"After it went on: 99 % after {afterWaking.TotalSeconds:0.0} s; asked alone it answered {answers} times, never from the past; the silo {(victim.HasExited ? $"ended with {victim.ExitCode}" : "serves again")}.");

        // The limits come last, so that a slow failover hides no other failure.
        FaultTestSettings.AssertPromise(recovery, FaultTestSettings.AfterHang);
        FaultTestSettings.AssertPromise(afterWaking, FaultTestSettings.AfterHang);
    }
}
