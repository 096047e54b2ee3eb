using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Replication.Repair.Rebuild;

/// <summary>Goal: a rebuild marks a register undecided only if the regions cannot decide it. Method: five regions, two faults, and failing reads.</summary>
public sealed class DecidableRegisterTests
{
    private const string Head = "heads/ann";

    private static readonly CancellationToken Stop = CancellationToken.None;

    /// <summary>Subscriber seed 79. With one lagging replica, the undecided mark put the subscriber on hold until an operator accepted a loss.</summary>
    [Theory, InlineData(Patience.MaximumTries), InlineData(Patience.MaximumTries + 1)]
    public async Task Transient_failure_beside_a_damaged_record_does_not_leave_the_register_undecided(int failedReads)
    {
        var cluster = new SimulatedCluster(5, seed: 79, isFormed: false);
        var lagging = new HookedRegionStore(cluster.Faults[0]);
        var regions = cluster.NewProcess(cluster.Seals, index => index == 0 ? lagging : cluster.Faults[index]);
        var supervisor = new RegionSupervisor(regions, cluster.Ids, cluster.Time, cluster.Options, new SupervisorOptions(), NullLogger.Instance);
        await cluster.DriveAsync(supervisor.FormAsync(Stop));
        cluster.Faults[0].DropsWrites = true;
        await using (var writer = cluster.NewRegister(Head, regions))
        {
            await cluster.DriveAsync(writer.AcquireAsync(Stop).AsTask());
            await cluster.DriveAsync(writer.WriteAsync("v1"u8.ToArray(), cluster.Ids.NextId(), Stop).AsTask());
            await cluster.DriveAsync(writer.FlushAsync(TimeSpan.FromSeconds(1)).AsTask());
        }

        cluster.Faults[0].DropsWrites = false;
        cluster.Stores[2].Damage(new BlobKey(Head), static bytes => bytes[..^1]);
        cluster.Wipe(4);
        var reads = 0;
        lagging.BeforeRead = key => key.Value == Head && ++reads <= failedReads
            ? throw new RegionUnavailableException(RegionFailure.Unreachable, "The connection was reset.")
            : Task.CompletedTask;

        // Each inspection resumes an interrupted rebuild.
        for (var inspection = 0; inspection < 5; inspection++)
        {
            await cluster.DriveAsync(supervisor.InspectAsync(Stop));
            await cluster.DriveAsync(supervisor.WaitForRebuildAsync());
        }

        Assert.True(regions.Regions[4].Standing.HasVote);
        await using var reader = cluster.NewRegister(Head, regions);
        Assert.Equal("v1"u8.ToArray(), (await cluster.DriveAsync(reader.ReadAsync(Stop).AsTask()))!.Payload.ToArray());
    }
}
