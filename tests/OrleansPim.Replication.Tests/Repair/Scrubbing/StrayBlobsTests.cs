using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Replication.Repair.Scrubbing;

/// <summary>
/// Goal: the credential of one region fills that region's disk at most. Method: blobs that somebody put into one store, and one comparison.
/// </summary>
public sealed class StrayBlobsTests
{
    private const int Count = 100;

    private static readonly CancellationToken Stop = CancellationToken.None;

    private readonly SimulatedCluster _cluster = new(3, seed: 83, isFormed: false);
    private readonly RegionSupervisor _supervisor;
    private readonly RegionScrubber _scrubber;

    public StrayBlobsTests()
    {
        var options = new SupervisorOptions();
        _supervisor = new RegionSupervisor(_cluster.Regions, _cluster.Ids, _cluster.Time, _cluster.Options, options, NullLogger.Instance);
        _scrubber = new RegionScrubber(_cluster.Regions, _supervisor, _cluster.Ids, _cluster.Time, _cluster.Options, options, NullLogger.Instance);
    }

    [Fact]
    public async Task Blobs_of_nobody_are_told_of_and_not_copied_into_the_other_regions()
    {
        await _cluster.DriveAsync(_supervisor.FormAsync(Stop));
        await LeaveAsync(number => $"content/nobody/{HashOf(number)}");

        Assert.Equal(0, await _cluster.DriveAsync(_scrubber.LookAsync(Stop)));

        Assert.Equal([Count, 0, 0], CountIn("content/nobody/"));
        Assert.Equal([Count, 0, 0], _cluster.Regions.Regions.Select(region => (int)region.Figures.Strays.Count));
        Assert.Equal(3, _cluster.Regions.Regions[0].Figures.Strays.Names.Count);
        Assert.All(_cluster.Regions.Regions, region => Assert.True(_scrubber.IsComplete(region)));
    }

    [Fact]
    public async Task Blobs_of_a_subscriber_who_is_just_being_made_are_copied()
    {
        await _cluster.DriveAsync(_supervisor.FormAsync(Stop));
        await using (var register = _cluster.NewRegister(new LedgerKeys(new LedgerId("ann")).Existence.Key.Value))
        {
            await _cluster.DriveAsync(register.AcquireAsync(Stop).AsTask());
            await _cluster.DriveAsync(register.WriteAsync("a creation has begun"u8.ToArray(), _cluster.Ids.NextId(), Stop).AsTask());
        }

        await LeaveAsync(number => $"content/ann/{HashOf(number)}");

        await _cluster.DriveAsync(_scrubber.LookAsync(Stop));

        Assert.Equal([Count, Count, Count], CountIn("content/ann/"));
    }

    /// <summary>Blanks beside and over them would take as much room everywhere as whoever left them took in one region.</summary>
    [Fact]
    public async Task Names_of_subscribers_that_somebody_made_up_leave_nothing_in_the_other_regions()
    {
        await _cluster.DriveAsync(_supervisor.FormAsync(Stop));
        await LeaveAsync(number => $"heads/nobody{number}");

        await _cluster.DriveAsync(_scrubber.LookAsync(Stop));

        Assert.Equal([Count, 0, 0], CountIn("heads/nobody"));
        Assert.Equal(Count, _cluster.Regions.Regions[0].Figures.Strays.Count);
    }

    private async Task LeaveAsync(Func<int, string> name)
    {
        for (var number = 0; number < Count; number++)
            await _cluster.Stores[0].TryWriteAsync(new BlobKey(name(number)), ContentOf(number), null, Stop);
    }

    private IEnumerable<int> CountIn(string prefix) =>
        _cluster.Stores.Select(store => store.TakeSnapshot()!.Keys.Count(key => key.Value.StartsWith(prefix, StringComparison.Ordinal)));

    private static byte[] ContentOf(int number) => Encoding.UTF8.GetBytes(number.ToString(CultureInfo.InvariantCulture));

    private static string HashOf(int number) => Convert.ToHexStringLower(SHA256.HashData(ContentOf(number)));
}
