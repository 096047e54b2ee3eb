using OrleansPim.Silo.Runtime;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Silo.Hosting;

/// <summary>Goal: a process ends within the time that its orchestrator was told. Method: parts that never end, and the real ones of a silo.</summary>
public sealed class StopLimitTests : IDisposable
{
    private readonly TestClock _clock = new();
    private readonly CancellationTokenSource _stopping = new();

    public void Dispose() => _stopping.Dispose();

    [Fact]
    public async Task Part_that_never_ends_is_waited_for_until_the_time_of_the_stop_is_over()
    {
        using var limit = new StopLimit(_clock, _stopping.Token);
        var held = limit.HoldAsync(new TaskCompletionSource().Task);

        _clock.Advance(TimeSpan.FromDays(1));
        Assert.False(limit.HasPassed);
        await _stopping.CancelAsync();
        _clock.Advance(StopLimit.ShutdownTimeout - TimeSpan.FromSeconds(1));
        Assert.False(held.IsCompleted);
        _clock.Advance(TimeSpan.FromSeconds(1));

        Assert.False(await held);
        Assert.True(limit.HasPassed);
    }

    [Fact]
    public async Task What_a_part_throws_is_heard()
    {
        using var limit = new StopLimit(_clock, _stopping.Token);

        Assert.True(await limit.HoldAsync(Task.CompletedTask));
        await Assert.ThrowsAsync<InvalidOperationException>(() => limit.HoldAsync(Task.FromException(new InvalidOperationException())));
    }
}
