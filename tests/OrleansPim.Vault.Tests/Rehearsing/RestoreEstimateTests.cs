using OrleansPim.Vault.Rehearsing;

namespace OrleansPim.Tests.Vault.Rehearsing;

/// <summary>Goal: the estimate promises no more than processes and regions can do. Method: the same work on different capacities.</summary>
public sealed class RestoreEstimateTests
{
    private static readonly RestoreWork Million = new(TimeSpan.Zero, TimeSpan.FromSeconds(42_000), Subscribers: 1_000_000, BaseShare: 1);

    [Fact]
    public void Cores_that_no_process_uses_do_not_shorten_a_restore()
    {
        var eight = Million.On(new RestoreCapacity(Shards: 8, Cores: 32, IsCloud: true));

        Assert.Equal(eight, Million.On(new RestoreCapacity(Shards: 8, Cores: 16, IsCloud: true)));
        Assert.InRange(eight / Million.On(new RestoreCapacity(Shards: 32, Cores: 32, IsCloud: true)), 3, 4);
    }

    [Fact]
    public void Cloud_regions_take_more_time_than_embedded_ones() =>
        Assert.InRange(Million.On(new RestoreCapacity(1, 1, IsCloud: true)) / Million.On(new RestoreCapacity(1, 1, IsCloud: false)), 1.3, 2);

    [Fact]
    public void No_number_of_shards_beats_the_write_limit_of_a_bucket() =>
        Assert.InRange(Million.On(new RestoreCapacity(Shards: 1_000, Cores: 1_000, IsCloud: true)).TotalMinutes, 21, 23);
}
