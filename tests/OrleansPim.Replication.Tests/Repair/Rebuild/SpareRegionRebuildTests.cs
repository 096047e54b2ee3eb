using OrleansPim.Tests.Replication.Repair.Resizing;

namespace OrleansPim.Tests.Replication.Repair.Rebuild;

/// <summary>Goal: regions that the settings list, but that are no voters, do not delay a rebuild. Method: three voters among five simulated stores.</summary>
public sealed class SpareRegionRebuildTests
{
    [Fact]
    public void Two_overlapping_rebuilds_finish_although_the_settings_list_regions_that_are_no_voters()
    {
        var world = new ResizeWorld(ResizeWorld.Three);
        var regions = world.Start(ResizeWorld.Five).Regions.Regions;
        world.Stores[0].Remove();
        Assert.True(world.TryAwait(() => regions[0] is { LacksContent: true, Standing.HasVote: true }));

        world.Stores[1].Remove();

        Assert.True(world.TryAwait(() => regions[1].LacksContent));
        Assert.True(world.TryAwait(() => regions.Take(2).All(region => region is { LacksContent: false, Standing.HasVote: true })));
        Assert.All([0, 1], region => Assert.NotNull(world.Stores[region].Peek(ResizeWorld.Photo)));
    }
}
