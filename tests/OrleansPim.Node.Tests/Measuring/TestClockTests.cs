using OrleansPim.TestKit;

namespace OrleansPim.Tests.Measuring;

public sealed class TestClockTests
{
    private static readonly DateTimeOffset Start = new(2026, 5, 4, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public async Task A_wait_by_a_clock_that_nobody_moves_any_more_ends()
    {
        var clock = new TestClock(Start, patience: 2, tick: TimeSpan.FromMilliseconds(10));

        await Task.Delay(TimeSpan.FromSeconds(5), clock, TestContext.Current.CancellationToken);

        Assert.True(clock.GetUtcNow() >= Start.AddSeconds(5));
    }
}
