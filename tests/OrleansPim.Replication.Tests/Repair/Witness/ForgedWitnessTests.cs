using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Witness;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Replication.Repair.Witness;

/// <summary>Goal: no region can take the others' votes. Method: a witness record that accuses them, written with the credential of one.</summary>
public sealed class ForgedWitnessTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Regions_keep_their_votes_whatever_a_stranger_witnesses_in_another()
    {
        var cluster = new SimulatedCluster(3, seed: 41, isFormed: false);
        var supervisor = NewSupervisor(cluster, cluster.Regions);
        await cluster.DriveAsync(supervisor.FormAsync(Stop));
        for (var look = 0; look < 5; look++)
            await cluster.DriveAsync(supervisor.InspectAsync(Stop));
        var blob = (await cluster.Stores[0].ReadAsync(WitnessRecord.Key, Stop))!.Value;
        var record = WitnessRecord.TryRead(blob.Content.Span, out _)!;
        var forged = record with
        {
            Counter = record.Counter + 1,
            Sightings = supervisor.Configuration!.Incarnations.Where(line => line.Key.Value != "r0")
                .ToDictionary(line => line.Key, line => new Sighting(line.Value, 0, supervisor.Configuration.Version, HasGoneBack: true, Guid.Empty)),
        };
        Assert.NotNull(await cluster.Stores[0].TryWriteAsync(WitnessRecord.Key, forged.ToBytes(), blob.Version, Stop));

        for (var look = 0; look < 5; look++)
            await cluster.DriveAsync(supervisor.InspectAsync(Stop));

        Assert.True(supervisor.HasQuorum, string.Join("; ", cluster.Regions.Regions.Select(region => $"{region.Name}: {region.Standing.HasVote} {region.Standing.Reason}")));
    }

    private static RegionSupervisor NewSupervisor(SimulatedCluster cluster, RegionSet regions) => new(
        regions, cluster.Ids, cluster.Time, cluster.Options, new SupervisorOptions(), NullLogger.Instance);
}
