using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Verification;
using OrleansPim.Tests.Replication.Ledger;
using OrleansPim.Tests.Replication.Repair.Scrubbing;

namespace OrleansPim.Tests.Replication.Verification;

/// <summary>Goal: a subscriber can be verified while a region is silent. Method: that region takes an hour for each blob.</summary>
public sealed class ReplicaVerificationTests
{
    private const int Blobs = 20;

    [Fact]
    public async Task Region_that_is_silent_is_not_waited_for_with_each_blob()
    {
        var world = new LedgerWorld(seed: 61);
        var keys = await StoredSegments.PutAsync(world.Cluster, Blobs);
        world.Cluster.Faults[2].Latency = TimeSpan.FromHours(1);
        var findings = new VerificationFindings();
        var replicas = new ReplicaVerification(world.Settings, findings);
        var begun = world.Cluster.Time.GetUtcNow();

        for (var blob = 0; blob < Blobs; blob++)
            Assert.NotNull(await world.Cluster.DriveAsync(replicas.ReadAsync("segments", keys[blob], BlobHash.Of(StoredSegments.ContentOf(blob)), CancellationToken.None)));

        Assert.InRange(world.Cluster.Time.GetUtcNow() - begun, TimeSpan.Zero, 4 * world.Options.BlobTimeout);
        Assert.Equal(Blobs, findings.Replicas[("segments", "r1", ReplicaFinding.Intact)]);
        Assert.Equal(Blobs, findings.Replicas[("segments", "r2", ReplicaFinding.Unavailable)]);
    }
}
