using System.Security.Cryptography;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Replication.Repair;

/// <summary>Goal: a store that throttles is given time, and is not taken for a failed one. Method: refuse requests, and record when they arrive.</summary>
public sealed class ThrottlingTests
{
    private static readonly CancellationToken Stop = CancellationToken.None;

    private readonly SimulatedCluster _cluster = new(3, seed: 43);
    private int _asked;

    [Fact]
    public async Task Two_throttled_writes_of_a_blob_are_not_a_missed_write()
    {
        var store = new HookedRegionStore(_cluster.Faults[0]) { BeforeWrite = (_, _, _) => RefuseTwice() };
        var regions = _cluster.NewProcess(_cluster.Seals, index => index == 0 ? store : _cluster.Faults[index]);
        byte[] content = [1, 2, 3];
        var key = new BlobKey($"content/s/{Convert.ToHexStringLower(SHA256.HashData(content))}");

        // With one other region gone, the quorum waits for the throttled one.
        _cluster.Lose(1);
        await _cluster.DriveAsync(new ImmutableBlobs(regions, new LedgerOptions(), _cluster.Time, NullLogger.Instance).WriteAsync(key, content, Stop));

        Assert.True(_cluster.Stores[0].TakeSnapshot()!.ContainsKey(key));
        Assert.Equal((3, 0), (_asked, regions.Regions[0].Figures.Missed.Count));
    }

    [Fact]
    public async Task Two_throttled_reads_of_the_marker_leave_the_region_available()
    {
        var region = new Region(new RegionName("r0"), new HookedRegionStore(_cluster.Faults[0]) { AfterRead = _ => RefuseTwice() }, _cluster.Seals);

        var finding = await _cluster.DriveAsync(MarkerReader.ReadAsync(region, new ReplicaClock(_cluster.Time, _cluster.Options.ReplicaTimeout), Stop));

        Assert.Equal((MarkerState.Found, 3), (finding.State, _asked));
    }

    [Fact]
    public async Task Pauses_grow_and_differ_between_requests()
    {
        var runs = new List<double[]>();
        for (var run = 0; run < 5; run++)
            runs.Add(await PausesAsync(new RegionUnavailableException(RegionFailure.Busy, "Busy.")));

        Assert.All(runs, pauses => Assert.Collection(
            pauses, first => Assert.InRange(first, 50, 101), second => Assert.InRange(second, 100, 201), third => Assert.InRange(third, 200, 401)));
        Assert.NotEqual(1, runs.Select(pauses => pauses[0]).Distinct().Count());
    }

    [Fact]
    public async Task A_short_Retry_After_is_obeyed_and_a_long_one_ends_the_attempts()
    {
        static RegionUnavailableException Asking(int seconds) => new(RegionFailure.Busy, "Busy.") { RetryAfter = TimeSpan.FromSeconds(seconds) };

        Assert.InRange((await PausesAsync(Asking(1))).Min(), 1_050, 1_101);
        Assert.Empty(await PausesAsync(Asking(2)));
    }

    [Fact]
    public async Task A_lost_connection_is_retried_once_without_a_pause() =>
        Assert.Equal(0, Assert.Single(await PausesAsync(new RegionUnavailableException(RegionFailure.Unreachable, "Lost."))));

    private void RefuseTwice()
    {
        if (++_asked <= 2)
            throw new RegionUnavailableException(RegionFailure.Busy, "Busy.");
    }

    // Without a synchronization context the retries run inside Advance, so the simulated times are exact.
    private Task<double[]> PausesAsync(RegionUnavailableException failure) => Task.Run(async () =>
    {
        var times = new List<DateTimeOffset>();
        var asking = Retry.BrieflyAsync<int>(
            () =>
            {
                times.Add(_cluster.Time.GetUtcNow());
                throw failure;
            },
            _cluster.Time,
            Stop).AsTask();
        for (var step = 0; step < 10_000 && !asking.IsCompleted; step++)
            _cluster.Time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Same(failure, await Assert.ThrowsAsync<RegionUnavailableException>(() => asking));
        return times.Zip(times.Skip(1), (before, after) => (after - before).TotalMilliseconds).ToArray();
    });
}
