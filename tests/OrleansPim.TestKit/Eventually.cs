namespace OrleansPim.TestKit;

/// <summary>Polls for a condition that depends on another thread or process, which a fake clock does not control.</summary>
public static class Eventually
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan StepPause = TimeSpan.FromMilliseconds(5);

    /// <summary>Long enough for a busy machine. A test that reaches it has failed.</summary>
    public static TimeSpan Deadline { get; } = TimeSpan.FromMinutes(2);

    /// <summary>Waits until a condition holds.</summary>
    /// <param name="what">The expected state, for the failure message: "the region votes again".</param>
    /// <param name="condition">Evaluated until it returns <see langword="true"/>.</param>
    /// <param name="explain">Returns details for the failure message, such as a log.</param>
    /// <param name="deadline">Replaces <see cref="Deadline"/>.</param>
    /// <exception cref="TimeoutException">The condition did not hold in time.</exception>
    public static async Task HoldsAsync(string what, Func<Task<bool>> condition, Func<string>? explain = null, TimeSpan? deadline = null)
    {
        var (begun, limit) = (TimeProvider.System.GetTimestamp(), deadline ?? Deadline);
        for (var pause = FirstPause; !await condition(); pause = TimeSpan.FromTicks(Math.Min(2 * pause.Ticks, LongestPause.Ticks)))
        {
            if (TimeProvider.System.GetElapsedTime(begun) > limit)
                throw new TimeoutException($"Not within {limit.TotalSeconds:0} s: {what}. {explain?.Invoke()}");
            await Task.Delay(pause, TimeProvider.System);
        }
    }

    /// <inheritdoc cref="HoldsAsync(string, Func{Task{bool}}, Func{string}?, TimeSpan?)"/>
    public static Task HoldsAsync(string what, Func<bool> condition, Func<string>? explain = null) =>
        HoldsAsync(what, () => Task.FromResult(condition()), explain);

    /// <summary>Advances a fake clock in steps until a condition holds. Between the steps, other threads get real time to follow.</summary>
    /// <exception cref="TimeoutException">The condition did not hold in time.</exception>
    public static async Task AdvanceUntilAsync(this TestClock clock, TimeSpan step, string what, Func<bool> condition)
    {
        for (var begun = TimeProvider.System.GetTimestamp(); !condition(); await Task.Delay(StepPause, TimeProvider.System))
        {
            if (TimeProvider.System.GetElapsedTime(begun) > Deadline)
                throw new TimeoutException($"Not within {Deadline.TotalSeconds:0} s: {what}.");
            clock.Advance(step);
        }
    }
}
