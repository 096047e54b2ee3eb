using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Replication.Repair.Rebuild;

/// <summary>Goal: a rebuilt region has an idle leader's last write, and is not reported as behind. Method: write before and during its admission.</summary>
public sealed class IdleLeaderTests
{
    private const string Head = "heads/ann";
    private const int Lost = 1;

    private static readonly CancellationToken Stop = CancellationToken.None;

    private readonly SimulatedCluster _cluster = new(3, seed: 80, isFormed: false);
    private readonly RegionSet _regions;
    private readonly RegionSupervisor _supervisor;
    private Task _arrival = Task.CompletedTask;

    public IdleLeaderTests()
    {
        _regions = _cluster.NewProcess(_cluster.Seals, index => new HookedRegionStore(_cluster.Faults[index])
        {
            Way = key => key.Value == Head && index != Lost ? _arrival : Task.CompletedTask,
        });
        _supervisor = NewSupervisor(_regions);
    }

    private Region Region => _regions.Regions[Lost];

    [Fact]
    public Task Write_that_the_rebuild_supplied_does_not_count_as_missed_again() => GrainScheduler.RunAsync(async () =>
    {
        await using var leader = await WriteDuringLossAsync();
        Assert.Equal(1, Region.Figures.Missed.Count);

        await RebuildAsync(_supervisor);
        await AwaitRetryAsync();

        AssertComplete("v1"u8);
    });

    [Fact]
    public Task Write_that_is_chosen_after_the_rebuild_and_its_comparison_is_repaired() => GrainScheduler.RunAsync(async () =>
    {
        await using var leader = await WriteDuringLossAsync();
        var scrubber = new RegionScrubber(_regions, _supervisor, _cluster.Ids, _cluster.Time, _cluster.Options, new SupervisorOptions(), NullLogger.Instance);
        var other = new RegionSet([.. _cluster.Faults.Select((store, index) => new Region(new RegionName($"r{index}"), store, _cluster.Seals))]);
        for (var inspection = 0; inspection < 5 && !other.Regions[Lost].Standing.HasVote; inspection++)
            await RebuildAsync(NewSupervisor(other));
        await _cluster.DriveAsync(leader.AcquireAsync(Stop).AsTask());
        await _cluster.DriveAsync(scrubber.LookAsync(Stop));
        await AwaitRetryAsync();
        await _cluster.DriveAsync(leader.AcquireAsync(Stop).AsTask());
        await AwaitRetryAsync();

        // This process learns of the other one's rebuild, and compares the regions, while the write is in flight.
        var arrival = new TaskCompletionSource();
        _arrival = arrival.Task;
        var writing = leader.WriteAsync("v2"u8.ToArray(), _cluster.Ids.NextId(), Stop).AsTask();
        await _cluster.DriveAsync(_supervisor.InspectAsync(Stop));
        await _cluster.DriveAsync(scrubber.LookAsync(Stop));
        Assert.Equal((false, false, true), (writing.IsCompleted, Region.HasMissedWrites, scrubber.IsComplete(Region)));
        arrival.SetResult();
        await _cluster.DriveAsync(writing);
        await AwaitRetryAsync();
        await _cluster.DriveAsync(scrubber.LookAsync(Stop));

        AssertComplete("v2"u8);
    });

    private RegionSupervisor NewSupervisor(RegionSet regions) =>
        new(regions, _cluster.Ids, _cluster.Time, _cluster.Options, new SupervisorOptions(), NullLogger.Instance);

    private async Task<QuorumRegister> WriteDuringLossAsync()
    {
        await _cluster.DriveAsync(_supervisor.FormAsync(Stop));
        var leader = _cluster.NewRegister(Head, _regions);
        await _cluster.DriveAsync(leader.AcquireAsync(Stop).AsTask());
        _cluster.Wipe(Lost);
        Region.Quarantine(Region.Standing.Incarnation, "Its file is missing.");
        await _cluster.DriveAsync(leader.WriteAsync("v1"u8.ToArray(), _cluster.Ids.NextId(), Stop).AsTask());
        await AwaitRetryAsync();
        return leader;
    }

    private async Task RebuildAsync(RegionSupervisor supervisor)
    {
        await _cluster.DriveAsync(supervisor.InspectAsync(Stop));
        await _cluster.DriveAsync(supervisor.WaitForRebuildAsync());
    }

    // Longer than a lane waits between two retries, and the scrubber between two comparisons.
    private Task AwaitRetryAsync() => _cluster.DriveAsync(Task.Delay(TimeSpan.FromSeconds(15), _cluster.Time, Stop));

    private void AssertComplete(ReadOnlySpan<byte> value)
    {
        Assert.True(Region.Standing.HasVote);
        Assert.Equal(value, _cluster.RecordAt(Lost, Head)!.Payload.Span);
        Assert.Equal(0, Region.Figures.Missed.Count);
    }
}
