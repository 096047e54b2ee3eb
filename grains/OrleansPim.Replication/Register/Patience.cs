using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Register;

/// <summary>Asks again what failed in passing, and stops where nothing is answered any more.</summary>
/// <remarks>
/// A service that fails one request in some hundred is whole, and work of thousands of requests has to end with it. The <see cref="Silence"/> is shared by all who ask the
/// same: where nothing succeeds for longer than a replica timeout, that is what is known of it, and from then on no request is tried again
/// until one succeeds. So a region that is gone costs its time once, and not with every blob. Thread-safe.
/// </remarks>
internal sealed class Patience(Silence silence)
{
    /// <summary>How often one request is tried at most.</summary>
    public const int MaximumTries = 8;

    /// <summary>In replica timeouts: one that was waited for to its end is tried once more.</summary>
    private const double Limit = 1.25;

    /// <summary>How often a throttled request is sent at most while a caller waits.</summary>
    public const int MaximumBriefTries = 4;

    /// <summary>The upper limit of the first pause after throttling. It doubles with each failure, and a pause takes at least half of it.</summary>
    private static readonly TimeSpan FirstBriefDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>A waiting caller gives up at once if the store asks for a longer pause.</summary>
    private static readonly TimeSpan LongestBriefRetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>Makes one that shares with nobody.</summary>
    public Patience()
        : this(new Silence())
    {
    }

    /// <summary>Whether a lost race for a register is retried here. Otherwise it is thrown at once, and counts as a response.</summary>
    public bool RetriesLostRaces { get; init; } = true;

    /// <summary>Asks until there is an answer, or a failure that will not pass.</summary>
    /// <param name="ask">Tries once.</param>
    /// <param name="context">The clock, the ids and the delays.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <exception cref="ReplicationException">As it came last.</exception>
    /// <exception cref="RegionUnavailableException">The same.</exception>
    public async ValueTask<T> AskAsync<T>(Func<Attempt, ValueTask<T>> ask, RepairContext context, CancellationToken cancellationToken)
    {
        var attempt = new Attempt(IsFirst: true, context.Clock.ReplicaTimeout);
        for (var failures = 0; ; failures++)
        {
            TimeSpan delay;
            var beganAt = context.Clock.Timestamp;
            try
            {
                var answer = await ask(attempt);
                silence.End();
                return answer;
            }
            catch (QuorumUnavailableException exception) when (exception.IsLostRace && !RetriesLostRaces)
            {
                silence.End();
                throw;
            }
            catch (Exception exception) when (MayPass(exception))
            {
                if (failures + 1 == MaximumTries || !IsWorthWhile(exception, beganAt, context.Clock))
                    throw;
                delay = DelayAfter(failures, exception as RegionUnavailableException, context);
                attempt = new Attempt(IsFirst: false, context.Clock.ReplicaTimeout / (exception is RegionUnavailableException { Reason: RegionFailure.TimedOut } ? 2 : 1));
            }

            await context.Clock.DelayAsync(delay, cancellationToken);
        }
    }

    /// <summary>Retries a request for which a caller waits: once and at once after a transient failure, and after growing pauses while throttled.</summary>
    /// <param name="ask">Sends the request once.</param>
    /// <param name="time">The clock.</param>
    /// <param name="cancellationToken">The caller's deadline, which also ends a pause.</param>
    /// <exception cref="RegionUnavailableException">The last attempt failed, or the failure is not transient.</exception>
    public static async ValueTask<T> AskBrieflyAsync<T>(Func<ValueTask<T>> ask, TimeProvider time, CancellationToken cancellationToken)
    {
        for (var failures = 0; ; failures++)
        {
            try
            {
                return await ask();
            }
            catch (RegionUnavailableException exception) when (MayPass(exception) && BriefDelayAfter(failures, exception, time) is { } delay)
            {
                if (delay > TimeSpan.Zero)
                    await Task.Delay(delay, time, cancellationToken);
            }
        }
    }

    /// <summary>Whether the same request may succeed a moment later.</summary>
    public static bool MayPass(Exception failure) => failure is RegionUnavailableException unavailable
        ? unavailable.Reason is RegionFailure.Unreachable or RegionFailure.TimedOut or RegionFailure.Busy
        : failure is ReplicationException and not CorruptReplicasException;

    // A store that says how busy it is has not fallen silent.
    private bool IsWorthWhile(Exception failure, long beganAt, ReplicaClock clock) =>
        clock.ElapsedSince(silence.Extend(beganAt)) < clock.ReplicaTimeout * Limit || IsBusy(failure);

    // Random, so that those who failed together do not come back together; from the id source, so that it can be replayed.
    private static TimeSpan DelayAfter(int failures, RegionUnavailableException? failure, RepairContext context)
    {
        var delay = (context.Options.LaneDelay * (1 << failures) * context.Ids.NextFraction()) + (failure?.RetryAfter ?? TimeSpan.Zero);
        var longest = IsBusy(failure) ? context.Options.LaneMaximumDelay : context.Clock.ReplicaTimeout / 4;
        return delay < longest ? delay : longest;
    }

    // Null means that the request is not sent again.
    private static TimeSpan? BriefDelayAfter(int failures, RegionUnavailableException failure, TimeProvider time)
    {
        if (!IsBusy(failure) && failure.RetryAfter is null)
            return failures == 0 ? TimeSpan.Zero : null;
        if (failures + 1 == MaximumBriefTries || failure.RetryAfter > LongestBriefRetryAfter)
            return null;

        // The jitter is a Fibonacci hash of the timestamp (Knuth, TAOCP 6.4): requests that fail microseconds apart get unrelated pauses.
        var share = unchecked((ulong)time.GetTimestamp() * 0x9E3779B97F4A7C15) / (double)ulong.MaxValue;
        return (FirstBriefDelay * (1 << failures) * ((1 + share) / 2)) + (failure.RetryAfter ?? TimeSpan.Zero);
    }

    private static bool IsBusy(Exception? failure) => failure is RegionUnavailableException { Reason: RegionFailure.Busy };
}

/// <summary>One try of a request.</summary>
/// <param name="IsFirst">Whether nothing was sent before: otherwise something may have been done already.</param>
/// <param name="Timeout">How long a store may take for it: after one that was waited for in vain, only as long as it takes to tell the request's fault from the store's.</param>
internal readonly record struct Attempt(bool IsFirst, TimeSpan Timeout);
