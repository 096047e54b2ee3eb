using System.Security.Cryptography;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Regions;
using OrleansPim.TestKit.Stores;
using OrleansPim.Tests.Replication.Repair.Scrubbing;

namespace OrleansPim.Tests.Replication.Repair;

/// <summary>Goal: work of thousands of requests ends although some fail. Method: all regions fail one request in 200, each with luck of its own.</summary>
public sealed class FailuresInPassingTests
{
    private const double Rate = 1 / 200.0;
    private const int Segments = 1_000;
    private const int Heads = 100;

    private static readonly CancellationToken Stop = CancellationToken.None;

    private readonly SimulatedCluster _cluster = new(3, seed: 42, isFormed: false);
    private readonly List<FlakyRegionStore> _stores = [];

    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public async Task A_rebuild_ends_in_one_go(int luck)
    {
        var keys = await StoreAsync();
        _cluster.Wipe(0);
        var regions = NewProcess(luck);
        var supervisor = NewSupervisor(regions);

        await _cluster.DriveAsync(supervisor.InspectAsync(Stop));
        await _cluster.DriveAsync(supervisor.WaitForRebuildAsync());

        Assert.True(regions.Regions[0].Standing.HasVote, supervisor.Statuses[0].Reason);
        Assert.InRange(_stores.Sum(store => store.Failed), 5, long.MaxValue);
        var there = _cluster.Stores[0].TakeSnapshot()!;
        Assert.All(keys, key => Assert.True(there.ContainsKey(key), $"{key} is missing"));
    }

    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public async Task A_comparison_and_a_verification_end_and_leave_nothing_missing(int luck)
    {
        var keys = await StoreAsync();
        foreach (var key in keys.Take(Segments / 10))
            _cluster.Delete(1, key.Value);
        var regions = NewProcess(luck);
        var supervisor = NewSupervisor(regions);
        await _cluster.DriveAsync(supervisor.InspectAsync(Stop));
        var scrubber = new RegionScrubber(
            regions, supervisor, _cluster.Ids, _cluster.Time, _cluster.Options, new SupervisorOptions(), NullLogger.Instance);

        await _cluster.DriveAsync(scrubber.ScrubNowAsync(Stop));

        Assert.Equal(ScrubStage.Done, scrubber.Progress.Stage);
        Assert.InRange(_stores.Sum(store => store.Failed), 5, long.MaxValue);
        var there = _cluster.Stores[1].TakeSnapshot()!;
        Assert.All(keys, key => Assert.True(there.ContainsKey(key), $"{key} is missing"));
    }

    [Fact]
    public async Task A_region_that_fails_now_and_then_stays_available()
    {
        await StoreAsync();
        var supervisor = NewSupervisor(NewProcess(luck: 1));

        for (var second = 0; second < 1_000; second++)
        {
            await _cluster.DriveAsync(supervisor.InspectAsync(Stop));
            Assert.All(supervisor.Statuses, status => Assert.True(status.IsAvailable, $"after {second} s: {status.Reason}"));
            _cluster.Time.Advance(TimeSpan.FromSeconds(1));
        }
    }

    [Fact]
    public async Task What_is_written_meanwhile_is_missed_nowhere()
    {
        await StoreAsync();
        var regions = NewProcess(luck: 1);
        await _cluster.DriveAsync(NewSupervisor(regions).InspectAsync(Stop));
        var blobs = new ImmutableBlobs(regions, new LedgerOptions(), _cluster.Time, NullLogger.Instance);

        for (var number = Segments; number < 2 * Segments; number++)
        {
            var content = StoredSegments.ContentOf(number);
            var key = new BlobKey($"segments/s/{Convert.ToHexStringLower(SHA256.HashData(content))}");
            await _cluster.DriveAsync(blobs.WriteAsync(key, content, Stop));
        }

        Assert.InRange(_stores.Sum(store => store.Failed), 5, long.MaxValue);
        Assert.All(regions.Regions, region => Assert.Equal((false, 0), (region.HasMissedWrites, region.Figures.Missed.Count)));
    }

    private async Task<IReadOnlyList<BlobKey>> StoreAsync()
    {
        await _cluster.DriveAsync(NewSupervisor(_cluster.Regions).FormAsync(Stop));
        return await StoredSegments.PutAsync(_cluster, Segments, Heads);
    }

    private RegionSet NewProcess(int luck)
    {
        _stores.AddRange(_cluster.Faults.Select((store, index) => new FlakyRegionStore(store, Rate, (luck * 100) + index)));
        return new RegionSet([.. _stores.Select((store, index) => new Region(_cluster.Regions.Regions[index].Name, store, _cluster.Seals))]);
    }

    private RegionSupervisor NewSupervisor(RegionSet regions) =>
        new(regions, _cluster.Ids, _cluster.Time, _cluster.Options, new SupervisorOptions(), NullLogger.Instance);
}
