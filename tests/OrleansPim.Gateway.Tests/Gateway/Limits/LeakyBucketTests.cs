using OrleansPim.Contracts.Limits;

namespace OrleansPim.Tests.Gateway.Limits;

/// <summary>Goal: a bucket allows its capacity at once, and then its rate. Method: a bucket that leaks two units a second.</summary>
public sealed class LeakyBucketTests
{
    private readonly LeakyBucket _bucket = new(2, At(1));

    [Fact]
    public void Refused_amount_is_not_counted_and_fits_once_enough_has_leaked()
    {
        Assert.True(_bucket.TryAdd(10, At(0), capacity: 10));
        Assert.False(_bucket.TryAdd(4, At(1), capacity: 10));
        Assert.True(_bucket.TryAdd(4, At(2), capacity: 10));
        Assert.Equal(At(7), _bucket.EmptyAt);
    }

    [Fact]
    public void Neither_idle_time_nor_a_refund_allows_more_than_the_capacity()
    {
        _bucket.Add(1, At(0));

        Assert.False(_bucket.TryAdd(11, At(100), capacity: 10));
        Assert.Equal(0, _bucket.Add(-5, At(100)));
    }

    [Fact]
    public void Ceiling_bounds_the_debt()
    {
        _bucket.Add(1_000, At(0), ceiling: 6);

        Assert.Equal(At(3), _bucket.EmptyAt);
    }

    [Fact]
    public void New_rate_applies_to_the_present_level()
    {
        _bucket.Add(10, At(0));
        _bucket.Leak = 4;

        Assert.Equal(2, _bucket.LevelAt(At(2)));
    }

    private static TimeSpan At(int seconds) => TimeSpan.FromSeconds(seconds);
}
