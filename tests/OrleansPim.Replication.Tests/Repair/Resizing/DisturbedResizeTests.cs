using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair.Witness;
using OrleansPim.TestKit.Simulation;
using static OrleansPim.Tests.Replication.Repair.Resizing.ResizeWorld;

namespace OrleansPim.Tests.Replication.Repair.Resizing;

/// <summary>Goal: a resize can be cancelled at any step, and survives a store that is rolled back or lost. Method: simulated stores and processes.</summary>
public sealed class DisturbedResizeTests
{
    private const int ManyPhotos = 1_100;

    [Theory, InlineData("silent"), InlineData("full"), InlineData("deleted")]
    public void Growth_is_cancelled_by_its_coordinator_after_a_voting_newcomer_failed(string failure)
    {
        var world = new ResizeWorld(Three);
        var process = world.Start(Five);
        Assert.Null(world.Order(process, Five));
        Assert.True(world.TryAwait(() => world.MarkerAt(3)?.ConfigurationId > 1));

        Cancel(world, process, failure);
    }

    [Theory, InlineData("healthy"), InlineData("silent"), InlineData("full"), InlineData("deleted")]
    [Trait("Category", "Slow")]
    public void Growth_is_cancelled_at_any_step(string failure)
    {
        for (var step = 0; ; step++)
        {
            var world = new ResizeWorld(Three);
            var process = world.Start(Five);
            Assert.Null(world.Order(process, Five));
            if (!world.TryAdvance(process, step))
            {
                Assert.True(step >= 15, $"Only {step} steps were found.");
                return;
            }

            Cancel(world, process, failure);
        }
    }

    [Fact]
    public void Cancelling_waits_for_an_empty_store_in_place_of_a_silent_newcomer_if_another_region_lacks_a_register()
    {
        var world = new ResizeWorld(Three);
        var process = world.Start(Five);
        Assert.Null(world.Order(process, Five));
        Assert.True(world.TryAwait(() => process.Supervisor.Configuration!.Resize?.Step is not null));
        world.Fail(2, 3);
        world.Write(process, "heads/young", "v1");
        world.Pass(3);
        world.Fail();
        Assert.True(world.TryAwait(() => Three.All(region => world.MarkerAt(region)!.ConfigurationId > 1)));
        world.Fail(3);

        Assert.Null(world.Order(process, Three));

        Assert.True(world.TryAwait(() => process.Resizer.State is { IsRunning: false } or { Failure: not null }));
        Assert.Contains("r3", process.Resizer.State.Failure, StringComparison.Ordinal);
        world.Stores[3].Remove();
        world.Fail();
        world.Finish(process, Three);
        Assert.Equal("v1", world.Read(process, "heads/young"));
    }

    [Fact]
    public void Cancelled_growth_stops_filling_the_new_store()
    {
        var (world, process) = BeginLongFill();

        world.Resize(process, Three);
        world.Run(process.Supervisor.WaitForRebuildAsync);

        Assert.InRange(world.PhotosIn(3), 1, ManyPhotos - 1);
    }

    [Fact]
    public void Lost_voter_is_rebuilt_without_waiting_for_the_photos_of_a_joining_region()
    {
        var (world, process) = BeginLongFill();
        var lost = world.MarkerAt(1)!.Incarnation;

        world.Stores[1].Remove();

        Assert.True(world.TryAwait(() => world.MarkerAt(1) is not null));
        Assert.InRange(world.PhotosIn(3), 1, ManyPhotos - 1);
        Assert.True(world.TryAwait(() => process.Regions.Regions[1].Standing is { HasVote: true } standing && standing.Incarnation != lost));
    }

    [Fact]
    public void Step_does_not_end_with_a_store_that_was_rolled_back_to_just_before_its_new_marker()
    {
        var world = new ResizeWorld(Three);
        var process = world.Start(Five);
        Assert.Null(world.Order(process, Five));
        Assert.True(world.TryAwait(() => process.Supervisor.Configuration!.Resize is { Voters.Count: 4, Step: not null }));
        var (id, marker) = (process.Supervisor.Configuration!.NewestId, world.Stores[4].Peek(StoreMarker.Key)!.Value);
        Assert.True(world.TryAwait(() => world.MarkerAt(4)!.ConfigurationId == id));

        // The counter stays, as in a copy that is younger than the witness's interval.
        world.Stores[4].Damage(StoreMarker.Key, _ => marker.Content.ToArray());
        world.Finish(process, Five);

        Assert.Equal(id, world.MarkerAt(4)!.ConfigurationId);
    }

    [Theory, InlineData(true, 3, 3, 5), InlineData(true, 4, 8, 12), InlineData(false, 0, 0, 12)]
    public void Store_is_rolled_back_during_a_resize(bool grows, int region, int copiedAt, int steps) =>
        Assert.True(TryRollBack(grows, region, copiedAt, steps));

    [Theory, InlineData(true, 0), InlineData(true, 3), InlineData(true, 4), InlineData(false, 0), InlineData(false, 4)]
    [Trait("Category", "Slow")]
    public void Store_is_rolled_back_from_any_step_to_any_earlier_one(bool grows, int region)
    {
        for (var (copiedAt, steps) = (0, int.MaxValue); steps > 1; copiedAt += 4)
        {
            for (steps = 1; TryRollBack(grows, region, copiedAt, steps); steps += 2)
            {
                // The attempt makes its own assertions.
            }
        }
    }

    private static (ResizeWorld World, Process Process) BeginLongFill()
    {
        var world = new ResizeWorld(Three);
        world.AddPhotos(ManyPhotos);
        var process = world.Start(Five);
        var first = world.Network.Add(new NetworkRule(request => request.Region == 3 && request.Key.Value.StartsWith("content/", StringComparison.Ordinal), 1));
        Assert.Null(world.Order(process, Five));
        Assert.True(world.TryAwait(() => first.Count > 0));
        first.Release();
        world.Pass(0.2);
        return (world, process);
    }

    private static void Cancel(ResizeWorld world, Process process, string failure)
    {
        if (failure == "silent")
            world.Fail(3, 4);
        else if (failure == "full")
            world.Network.Add(new NetworkRule(request => request is { Region: >= 3, Verb: "write" }));
        else if (failure == "deleted")
            world.Stores[3].Remove();
        world.Write(process, Head, "v2");

        Assert.Null(world.OrderAtMostTwice(process, Three));
        world.Finish(process, Three);

        world.Fail(0, 3, 4);
        Assert.Equal("v2", world.Read(process, Head));
        Assert.Equal("v2", world.Read(world.StartOutdated(Three), Head));
    }

    // Returns false if the resize has fewer steps.
    private static bool TryRollBack(bool grows, int region, int copiedAt, int steps)
    {
        var (world, target) = (new ResizeWorld(grows ? Three : Five), grows ? Five : Three);
        var process = world.Start(Five);
        Assert.Null(world.Order(process, target));
        world.TryAdvance(process, copiedAt);
        var copy = world.Stores[region].TakeSnapshot();
        if (!world.TryAdvance(process, steps))
            return false;

        // A copy that is younger than the last raise of its counter is beyond rollback detection (docs/concepts/limits.md), so it may keep its old marker.
        var isUnseen = world.Stores[region].Peek(WitnessRecord.Key) is { } counter && copy?.GetValueOrDefault(WitnessRecord.Key).Version == counter.Version;
        world.Stores[region].Restore(copy);
        world.Finish(process, target);

        // A rollback after the step's last check is found by the next inspection.
        world.Pass(3);
        Assert.True(world.TryAwait(() => process.Regions.Widest.AllVote && !process.Regions.Regions[region].LacksContent));
        Assert.All(target, member => Assert.True(world.HasIntactPhoto(member), $"r{member}, {copiedAt} + {steps}"));
        Assert.All(target.Where(member => member != region || !isUnseen), member => Assert.True(
            world.MarkerAt(member)!.ConfigurationId == process.Regions.ConfigurationId, $"r{member}, {copiedAt} + {steps}"));
        world.Fail(grows ? [1, 2] : [1, 3, 4]);
        Assert.Equal("v1", world.Read(world.StartOutdated(target), Head));
        return true;
    }
}
