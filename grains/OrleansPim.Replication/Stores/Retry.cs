namespace OrleansPim.Replication.Stores;

/// <summary>The loop that repeats failed requests to the regions and the vault. Its callers differ only in their pauses, and in when they give up.</summary>
internal static class Retry
{
    /// <summary>The most attempts of a throttled request for which a caller waits.</summary>
    public const int MaximumBriefAttempts = 4;

    /// <summary>The upper limit of the first pause after throttling. It doubles with each failure, and a pause takes at least half of it.</summary>
    private static readonly TimeSpan FirstBriefPause = TimeSpan.FromMilliseconds(100);

    /// <summary>A waiting caller gives up at once if the store asks for a longer pause.</summary>
    private static readonly TimeSpan LongestBriefRetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>Repeats a request until it succeeds, or until <paramref name="pauseAfter"/> gives up.</summary>
    /// <param name="attempt">Sends the request once.</param>
    /// <param name="pauseAfter">Takes a failure and the number of earlier ones. Returns the pause, or <see langword="null"/> to throw the failure.</param>
    /// <param name="time">The clock.</param>
    /// <param name="cancellationToken">Cancels a pause.</param>
    public static async ValueTask<T> RunAsync<T>(
        Func<ValueTask<T>> attempt, Func<Exception, int, TimeSpan?> pauseAfter, TimeProvider time, CancellationToken cancellationToken)
    {
        for (var failures = 0; ; failures++)
        {
            try
            {
                return await attempt();
            }
            catch (Exception exception) when (pauseAfter(exception, failures) is { } pause)
            {
                await Task.Delay(pause, time, cancellationToken);
            }
        }
    }

    /// <summary>Repeats a request for which a caller waits: once and at once after a transient failure, and after growing pauses while throttled.</summary>
    public static ValueTask<T> BrieflyAsync<T>(Func<ValueTask<T>> attempt, TimeProvider time, CancellationToken cancellationToken) =>
        RunAsync(attempt, (exception, failures) => BriefPauseAfter(exception, failures, time), time, cancellationToken);

    private static TimeSpan? BriefPauseAfter(Exception exception, int failures, TimeProvider time)
    {
        if (exception is not RegionUnavailableException { IsTransient: true } failure)
            return null;
        if (failure is { Answer: not StoreAnswer.Throttled, RetryAfter: null })
            return failures == 0 ? TimeSpan.Zero : null;
        if (failures + 1 == MaximumBriefAttempts || failure.RetryAfter > LongestBriefRetryAfter)
            return null;

        // The jitter is a Fibonacci hash of the timestamp (Knuth, TAOCP 6.4): requests that fail microseconds apart get unrelated pauses.
        var share = unchecked((ulong)time.GetTimestamp() * 0x9E3779B97F4A7C15) / (double)ulong.MaxValue;
        return (FirstBriefPause * (1 << failures) * ((1 + share) / 2)) + (failure.RetryAfter ?? TimeSpan.Zero);
    }
}
