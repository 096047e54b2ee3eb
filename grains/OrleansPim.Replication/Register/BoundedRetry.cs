using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Register;

/// <summary>The retry policy of background work, such as a rebuild or a scrub: a few attempts with growing pauses.</summary>
/// <remarks>
/// When nothing has succeeded for more than a replica timeout, retries stop until a request succeeds. All users of a region share its
/// <paramref name="silence"/>, which tracks how long requests have been failing. So a lost region delays them once, and not for every blob. Thread-safe.
/// </remarks>
internal sealed class BoundedRetry(RepairContext context, Silence? silence = null) : IRetryPolicy
{
    public const int MaximumAttempts = 8;

    /// <summary>How long requests may keep failing, in replica timeouts. It is above one, so that a request that timed out gets a second attempt.</summary>
    private const double LongestSilence = 1.25;

    private readonly Silence _silence = silence ?? new();

    /// <summary>Whether a lost race for a register is retried here. Otherwise it is thrown at once, and counts as a response.</summary>
    public bool RetriesLostRaces { get; init; } = true;

    /// <summary>Repeats an idempotent step that has its own timeouts, such as a decision of a register. The last failure is thrown.</summary>
    public ValueTask<T> RunAsync<T>(Func<ValueTask<T>> step, CancellationToken cancellationToken) => SendAsync(isWrite: true, _ => step(), cancellationToken);

    public async ValueTask<T> SendAsync<T>(bool isWrite, Func<TimeSpan, ValueTask<T>> attempt, CancellationToken cancellationToken)
    {
        var (timeout, sentAt) = (context.Clock.ReplicaTimeout, 0L);
        var result = await Retry.RunAsync(
            () =>
            {
                sentAt = context.Clock.Timestamp;
                return attempt(timeout);
            },
            (failure, failures) =>
            {
                // After a timeout, half the time is enough to tell a lost request from a lost store.
                timeout = context.Clock.ReplicaTimeout / (failure is RegionUnavailableException { Reason: RegionFailure.TimedOut } ? 2 : 1);
                return PauseAfter(failure, failures, sentAt);
            },
            context.Clock.Time, cancellationToken);
        _silence.End();
        return result;
    }

    // Returns the pause before the next attempt, or null to give up.
    private TimeSpan? PauseAfter(Exception exception, int failures, long sentAt)
    {
        if (exception is QuorumUnavailableException { IsLostRace: true } && !RetriesLostRaces)
        {
            _silence.End();
            return null;
        }

        var failure = exception as RegionUnavailableException;
        var isTransient = failure?.IsTransient ?? exception is ReplicationException and not CorruptReplicasException;
        if (!isTransient || failures + 1 == MaximumAttempts)
            return null;
        var isThrottled = failure?.Answer == StoreAnswer.Throttled;
        if (context.Clock.ElapsedSince(_silence.Extend(sentAt)) >= context.Clock.ReplicaTimeout * LongestSilence && !isThrottled)
            return null;
        var pause = (context.Options.LaneDelay * (1 << failures) * context.Ids.NextFraction()) + (failure?.RetryAfter ?? TimeSpan.Zero);
        var longest = isThrottled ? context.Options.LaneMaximumDelay : context.Clock.ReplicaTimeout / 4;
        return pause < longest ? pause : longest;
    }
}
