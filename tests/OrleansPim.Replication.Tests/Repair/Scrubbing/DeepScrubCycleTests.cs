using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Progress;
using OrleansPim.Replication.Repair.Scrubbing;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Replication.Repair.Scrubbing;

/// <summary>Goal: every blob is verified within the interval, however many there are. Method: a second, and stores that are said to hold so many.</summary>
public sealed class DeepScrubCycleTests
{
    private const int Blobs = 1_000;
    private static readonly CancellationToken Stop = CancellationToken.None;

    private readonly SimulatedCluster _cluster = new(3, seed: 71);
    private readonly SupervisorOptions _options = new();
    private readonly DeepScrubCycle _cycle;

    public DeepScrubCycleTests()
    {
        var clock = new ReplicaClock(_cluster.Time, _cluster.Options.ReplicaTimeout);
        var context = new RepairContext(_cluster.Ids, _cluster.Time, _cluster.Options, clock, NullLogger.Instance);
        _cycle = new DeepScrubCycle(_cluster.Regions, context, new SharedProgress(_cluster.Regions, context, cluster: null), _options);
    }

    [Theory]
    [InlineData(10_000, 20)]
    [InlineData(5_000_000, 115)]
    [InlineData(30_000_000, 694)]
    public async Task A_second_brings_the_cycle_as_far_as_half_an_interval_asks_for(long blobs, int perStore)
    {
        await StoredSegments.PutAsync(_cluster, Blobs);
        await _cluster.DriveAsync(_cycle.AdvanceAsync(_cluster.Regions.Regions, blobs, Stop));
        var before = Verified;
        _cluster.Time.Advance(TimeSpan.FromSeconds(1));

        await _cluster.DriveAsync(_cycle.AdvanceAsync(_cluster.Regions.Regions, blobs, Stop));

        Assert.InRange(Verified - before, 3 * perStore, (3 * perStore) + 6);
    }

    [Fact]
    public async Task Stores_that_do_not_answer_are_asked_once_and_not_for_every_blob_that_is_due()
    {
        await StoredSegments.PutAsync(_cluster, Blobs);
        await _cluster.DriveAsync(_cycle.AdvanceAsync(_cluster.Regions.Regions, blobs: 1, Stop));
        for (var region = 0; region < 3; region++)
            _cluster.Faults[region].Latency = TimeSpan.FromDays(1);
        _cluster.Time.Advance(TimeSpan.FromSeconds(1));
        var began = _cluster.Time.GetUtcNow();

        await _cluster.DriveAsync(_cycle.AdvanceAsync(_cluster.Regions.Regions, blobs: 1_000_000_000, Stop));

        Assert.InRange(_cluster.Time.GetUtcNow() - began, _cluster.Options.ReplicaTimeout, 2 * _cluster.Options.ReplicaTimeout);
    }

    [Fact]
    public async Task The_budget_limits_the_bytes_and_the_age_of_the_oldest_range_shows_the_delay()
    {
        await StoredSegments.PutAsync(_cluster, Blobs);
        _options.VerificationBytesPerSecond = 33;

        for (var second = 0; second < 200; second++)
        {
            await _cluster.DriveAsync(_cycle.AdvanceAsync(_cluster.Regions.Regions, Blobs, Stop));
            _cluster.Time.Advance(TimeSpan.FromSeconds(1));
        }

        // A blob has about 11 bytes, so the budget pays for one blob of each store in a second. The last batch may be unpaid.
        Assert.InRange(Verified, 3 * 190, 3 * (220 + DeepScrubCycle.MaximumBatch));
        Assert.InRange(_cycle.OldestAge, TimeSpan.FromSeconds(200), TimeSpan.MaxValue);
    }

    private long Verified => _cluster.Regions.Regions.Sum(region => region.Figures.Scrubbed[ScrubOutcome.Verified]);
}
