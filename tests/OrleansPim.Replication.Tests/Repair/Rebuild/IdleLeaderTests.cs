using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Repair;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Replication.Repair.Rebuild;

/// <summary>Goal: a rebuilt region is not reported as behind. Method: a leader writes while the region is lost, and is idle after the rebuild.</summary>
public sealed class IdleLeaderTests
{
    private const string Head = "heads/ann";
    private const int Lost = 1;

    private static readonly CancellationToken Stop = CancellationToken.None;

    [Fact]
    public Task Write_that_the_rebuild_supplied_does_not_count_as_missed_again() => GrainScheduler.RunAsync(async () =>
    {
        var cluster = new SimulatedCluster(3, seed: 80, isFormed: false);
        var regions = cluster.NewProcess(cluster.Seals, index => cluster.Faults[index]);
        var supervisor = new RegionSupervisor(regions, cluster.Ids, cluster.Time, cluster.Options, new SupervisorOptions(), NullLogger.Instance);
        await cluster.DriveAsync(supervisor.FormAsync(Stop));
        await using var leader = cluster.NewRegister(Head, regions);
        await cluster.DriveAsync(leader.AcquireAsync(Stop).AsTask());
        cluster.Wipe(Lost);
        regions.Regions[Lost].Quarantine(regions.Regions[Lost].Standing.Incarnation, "Its file is missing.");
        await cluster.DriveAsync(leader.WriteAsync("v1"u8.ToArray(), cluster.Ids.NextId(), Stop).AsTask());
        await PassAsync();
        Assert.Equal(1, regions.Regions[Lost].Figures.Missed.Count);

        await cluster.DriveAsync(supervisor.InspectAsync(Stop));
        await cluster.DriveAsync(supervisor.WaitForRebuildAsync());
        await PassAsync();

        Assert.True(regions.Regions[Lost].Standing.HasVote);
        Assert.Equal("v1"u8.ToArray(), cluster.RecordAt(Lost, Head)!.Payload.ToArray());
        Assert.Equal(0, regions.Regions[Lost].Figures.Missed.Count);

        // Long enough for the lane to retry.
        Task PassAsync() => cluster.DriveAsync(Task.Delay(3 * cluster.Options.LaneMaximumDelay, cluster.Time, Stop));
    });
}
