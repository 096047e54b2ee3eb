using OrleansPim.Contracts.Limits;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Gateway.Limits;

/// <summary>Goal: each key has its own limit, whatever other keys do. Method: a small table on a fake clock.</summary>
public sealed class KeyedCounterTests
{
    private const int Capacity = 8;

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly TestClock _time = new();
    private readonly KeyedCounter<int> _counter;

    public KeyedCounterTests() => _counter = new(Window, Capacity, _time);

    [Fact]
    public void Refused_events_do_not_extend_the_window()
    {
        Assert.True(_counter.TryTake(1, limit: 1));
        _time.Advance(Window / 2);
        Assert.Equal((false, true), (_counter.TryTake(1, limit: 1), _counter.TryTake(2, limit: 1)));
        _time.Advance(Window / 2);

        Assert.Equal((true, false), (_counter.TryTake(1, limit: 1), _counter.TryTake(2, limit: 1)));
    }

    [Fact]
    public void Flood_of_keys_resets_no_higher_count_locks_out_no_key_and_stays_within_the_capacity()
    {
        Add(-1, times: 2);

        Assert.All(Enumerable.Range(0, 1_000), key => Assert.True(_counter.TryTake(key, limit: 1)));

        Assert.Equal(2, _counter.CountOf(-1));
        Assert.InRange(Enumerable.Range(-1, 1_001).Count(key => _counter.CountOf(key) > 0), 1, Capacity);
    }

    [Fact]
    public void New_key_is_still_limited_in_a_table_of_high_counts()
    {
        for (var key = 0; key < Capacity; key++)
            Add(key, times: 100);

        Assert.Equal((true, true, false), (_counter.TryTake(-1, limit: 1), _counter.TryTake(-2, limit: 1), _counter.TryTake(-1, limit: 1)));
    }

    [Fact]
    public void Expired_counts_are_dropped_before_current_ones()
    {
        for (var key = 1; key < Capacity; key++)
            Add(key, times: 100);
        _time.Advance(Window);

        Add(-1, times: 1);
        Add(-2, times: 1);

        Assert.Equal(1, _counter.CountOf(-1));
    }

    [Fact]
    public void Concurrent_callers_get_exactly_the_limit() =>
        Assert.Equal(100, ParallelEnumerable.Range(0, 10_000).Count(_ => _counter.TryTake(1, limit: 100)));

    private void Add(int key, int times)
    {
        for (var time = 0; time < times; time++)
            _counter.Add(key);
    }
}
