using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Replication.Regions;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Silo.Diagnoses;

namespace OrleansPim.Tests.Clustering.Hosting;

/// <summary>Goal: silos repair, clients only look. Method: a store that forgets everything under either, on a clock that the test moves.</summary>
public sealed class QuorumRegionsWatchTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Breath = TimeSpan.FromMilliseconds(1);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Silo_rebuilds_a_store_that_forgot()
    {
        var cluster = new SimulatedCluster(3, seed: 61, isFormed: false);
        using var host = await StartAsync(cluster, mayForm: true, mayRepair: true);
        var forgetful = await VotingAsync(cluster, host);
        var incarnation = forgetful.Standing.Incarnation;

        cluster.Wipe(2);

        // The quarantine may be over before anybody looks; the new incarnation stays.
        await PassUntilAsync(cluster, () => forgetful.Standing.HasVote && forgetful.Standing.Incarnation != incarnation);
        Assert.NotEmpty(cluster.Stores[2].TakeSnapshot()!);
        await StopAsync(cluster, host);
    }

    [Fact]
    public async Task Client_that_only_looks_repairs_nothing()
    {
        var cluster = new SimulatedCluster(3, seed: 62, isFormed: false);
        using (var silo = await StartAsync(cluster, mayForm: true, mayRepair: true))
            await StopAsync(cluster, silo);
        using var client = await StartAsync(cluster, mayForm: false, mayRepair: false);
        var forgetful = await VotingAsync(cluster, client);

        cluster.Wipe(2);
        await PassUntilAsync(cluster, () => forgetful.Standing.IsQuarantined);
        await PassAsync(cluster, Patience);

        Assert.True(forgetful.Standing.IsQuarantined);
        Assert.Empty(cluster.Stores[2].TakeSnapshot()!);
        await StopAsync(cluster, client);
    }

    /// <summary>Goal: whoever starts for the first time learns what is missing. Method: a start on new regions that may not form them, until it says so.</summary>
    [Fact]
    public async Task First_start_that_may_not_form_the_regions_says_how_it_may()
    {
        var cluster = new SimulatedCluster(3, seed: 63, isFormed: false);
        var log = new RecordedLog("OrleansPim.Clustering");
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        using var host = NewHost(cluster, mayForm: false, mayRepair: true, log);

        var start = host.StartAsync(stop.Token);
        await PassUntilAsync(cluster, () => log.Lines.Any(line => line.Contains("set MayForm for this start only", StringComparison.Ordinal)));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => DriveAsync(cluster, start));
    }

    private static async Task<IHost> StartAsync(SimulatedCluster cluster, bool mayForm, bool mayRepair)
    {
        var host = NewHost(cluster, mayForm, mayRepair);
        await DriveAsync(cluster, host.StartAsync(Stop));
        return host;
    }

    private static IHost NewHost(SimulatedCluster cluster, bool mayForm, bool mayRepair, ILoggerProvider? log = null)
    {
        var builder = Host.CreateApplicationBuilder();
        if (log is not null)
            builder.Logging.AddProvider(log);
        builder.Services.AddSingleton<TimeProvider>(cluster.Time);
        builder.Services.AddQuorumRegions(regions =>
        {
            (regions.MayForm, regions.MayRepair) = (mayForm, mayRepair);
            for (var index = 0; index < cluster.Faults.Count; index++)
            {
                var store = cluster.Faults[index];
                regions.Add($"r{index}", _ => store);
            }
        });
        return builder.Build();
    }

    private static async Task<Region> VotingAsync(SimulatedCluster cluster, IHost host)
    {
        var region = host.Services.GetRequiredService<RegionSet>().Regions[2];
        await PassUntilAsync(cluster, () => region.Standing.HasVote);
        return region;
    }

    private static Task PassAsync(SimulatedCluster cluster, TimeSpan time) => DriveAsync(cluster, Task.Delay(time, cluster.Time, Stop));

    private static Task StopAsync(SimulatedCluster cluster, IHost host) => DriveAsync(cluster, host.StopAsync(Stop));

    private static async Task DriveAsync(SimulatedCluster cluster, Task task)
    {
        await PassUntilAsync(cluster, () => task.IsCompleted);
        await task;
    }

    private static Task PassUntilAsync(SimulatedCluster cluster, Func<bool> condition) => cluster.Time.AdvanceUntilAsync(Step, "the host follows", condition);
}
