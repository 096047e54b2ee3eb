using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Replication.Ledger;

/// <summary>Goal: a ledger that was there is never taken for one that never was. Method: damage in every record that says so, and a person who goes on without them.</summary>
public sealed class LedgerExistenceTests
{
    private static readonly CancellationToken Stop = CancellationToken.None;

    [Fact]
    public async Task Ledger_whose_existence_no_region_can_read_any_more_exists_after_a_person_has_decided()
    {
        var cluster = new SimulatedCluster(3, seed: 85);
        var settings = new LedgerSettings(cluster.Regions, cluster.Ids, cluster.Time, cluster.Options, new LedgerOptions(), "1.0", NullLogger.Instance);
        var existence = new LedgerExistence(settings, new LedgerId("ann"));
        await cluster.DriveAsync(existence.ReachAsync(ExistenceStage.Active, Stop));
        foreach (var store in cluster.Stores)
            store.Damage(new BlobKey("existence/ann"), static bytes => [.. bytes[..^1], (byte)(bytes[^1] ^ 1)]);

        await cluster.DriveAsync(existence.DecideAsync(Stop));

        Assert.Equal(ExistenceStage.Active, await cluster.DriveAsync(existence.ReadAsync(Stop)));
    }
}
