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

    /// <summary>Makes one that shares with nobody.</summary>
    public Patience()
        : this(new Silence())
    {
    }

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

    /// <summary>Asks a store once more, at once, where somebody waits: one request that failed in passing says nothing of a region.</summary>
    /// <exception cref="RegionUnavailableException">It failed twice, or will not pass.</exception>
    public static async ValueTask<T> AskTwiceAsync<T>(Func<ValueTask<T>> ask)
    {
        try
        {
            return await ask();
        }
        catch (RegionUnavailableException exception) when (MayPass(exception))
        {
            return await ask();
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
        var share = BitConverter.ToUInt16(context.Ids.NextId().ToByteArray()) / (double)ushort.MaxValue;
        var delay = (context.Options.LaneDelay * (1 << failures) * share) + (failure?.RetryAfter ?? TimeSpan.Zero);
        var longest = IsBusy(failure) ? context.Options.LaneMaximumDelay : context.Clock.ReplicaTimeout / 4;
        return delay < longest ? delay : longest;
    }

    private static bool IsBusy(Exception? failure) => failure is RegionUnavailableException { Reason: RegionFailure.Busy };
}

/// <summary>One try of a request.</summary>
/// <param name="IsFirst">Whether nothing was sent before: otherwise something may have been done already.</param>
/// <param name="Timeout">How long a store may take for it: after one that was waited for in vain, only as long as it takes to tell the request's fault from the store's.</param>
internal readonly record struct Attempt(bool IsFirst, TimeSpan Timeout);
