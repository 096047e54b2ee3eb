using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Repair.Witness;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Replication.Repair.Witness;

/// <summary>Goal: few versions tell as soon as many did that a store went back in time. Method: stores that keep versions are watched for a while, and copies put back.</summary>
public sealed class PulseTests
{
    private static readonly CancellationToken Stop = CancellationToken.None;
    private static readonly SupervisorOptions Watching = new() { RebuildsByItself = false };

    private readonly SimulatedCluster _cluster = new(3, seed: 5, isFormed: false);
    private readonly RegionSupervisor _supervisor;

    public PulseTests()
    {
        foreach (var store in _cluster.Stores)
            store.KeepsVersions = true;
        _supervisor = NewSupervisor(_cluster.Regions);
    }

    [Fact]
    public async Task A_store_that_keeps_versions_keeps_few_of_its_witness_and_goes_on_counting()
    {
        await WatchAsync(TimeSpan.FromHours(1));

        Assert.InRange(CounterOf(WitnessRecord.Key), 6, 12);
        Assert.InRange(CounterOf(IRegionStore.Pulse), 1_000, 1_800);
    }

    [Fact]
    public async Task A_process_that_finds_out_how_many_regions_there_are_takes_no_pulse_for_one()
    {
        await WatchAsync(TimeSpan.FromMinutes(2));

        // Of two stores that answer, one lost the configuration: only its witness tells which regions there are.
        _cluster.Delete(1, ConfigurationRegister.Name.Key.Value);
        _cluster.Lose(0);
        var later = NewSupervisor(_cluster.NewProcess());
        await _cluster.DriveAsync(later.InspectAsync(Stop));

        Assert.Null(later.SettingsFault);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_copy_of_a_few_seconds_ago_is_recognised_also_if_the_pulse_was_left_where_it_was(bool isWhole)
    {
        await WatchAsync(TimeSpan.FromMinutes(2));
        var copy = _cluster.Stores[1].TakeSnapshot();
        await WatchAsync(3 * Watching.WitnessInterval);
        _cluster.Stores[1].Restore(copy);

        // As a container that was restored to a point in time shows it: the lease that would have kept it from that was broken.
        if (!isWhole)
            _cluster.Stores[1].Lose(IRegionStore.Pulse);
        _cluster.Lose(0);
        var newcomer = _cluster.NewProcess();
        await _cluster.DriveAsync(NewSupervisor(newcomer).InspectAsync(Stop));

        Assert.False(newcomer.Regions[1].Standing.HasVote);
        _cluster.Heal(0);
        newcomer = _cluster.NewProcess();
        await _cluster.DriveAsync(NewSupervisor(newcomer).InspectAsync(Stop));
        Assert.True(newcomer.Regions[1].Standing.IsQuarantined);
        Assert.Contains("rolled back", newcomer.Regions[1].Standing.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_process_that_knows_of_no_pulse_counts_beside_the_others_and_accuses_nobody()
    {
        await WatchAsync(TimeSpan.FromMinutes(1));
        var older = new RegionSet([.. _cluster.Faults.Select((store, index) => new Region(new RegionName($"r{index}"), new HookedRegionStore(store), _cluster.Seals))]);
        var olderSupervisor = NewSupervisor(older);
        var before = CounterOf(WitnessRecord.Key);

        await WatchAsync(TimeSpan.FromMinutes(1), olderSupervisor);

        Assert.InRange(CounterOf(WitnessRecord.Key) - before, 10, 31);
        Assert.All(_cluster.Regions.Regions.Concat(older.Regions), region => Assert.True(region.Standing.HasVote, region.Standing.Reason));
        await WatchAsync(TimeSpan.FromMinutes(1));
        Assert.All(_cluster.Regions.Regions, region => Assert.True(region.Standing.HasVote, region.Standing.Reason));
    }

    private async Task WatchAsync(TimeSpan duration, RegionSupervisor? beside = null)
    {
        if (_supervisor.Configuration is null)
            await _cluster.DriveAsync(_supervisor.FormAsync(Stop));
        for (var passed = TimeSpan.Zero; passed < duration; passed += Watching.InspectionInterval)
        {
            await _cluster.DriveAsync(_supervisor.InspectAsync(Stop));
            if (beside is not null)
                await _cluster.DriveAsync(beside.InspectAsync(Stop));
            _cluster.Time.Advance(Watching.InspectionInterval);
        }
    }

    private long CounterOf(BlobKey key) => WitnessRecord.TryRead(_cluster.Stores[1].Peek(key)!.Value.Content.Span, out _)!.Counter;

    private RegionSupervisor NewSupervisor(RegionSet regions) =>
        new(regions, _cluster.Ids, _cluster.Time, _cluster.Options, Watching, NullLogger.Instance);
}
