using System.Security.Cryptography;

namespace OrleansPim.Gateway.Requests;

/// <summary>Refuses newly arriving polls at the gateway, without a grain call, while the silos or this process cannot serve them.</summary>
/// <remarks>
/// Towards the silos this is client-side adaptive throttling: the gateway passes on about twice as much as they accept, so one overloaded silo among
/// three causes no refusals for the others. When this process lacks processor time, work waits in the thread pool, where no admission queue sees it;
/// so a backlog that stays there is the second signal. Thread-safe; one for a process.
/// </remarks>
/// <param name="time">The clock.</param>
/// <param name="backlog">How many work items wait for a processor; by default, those of the thread pool.</param>
internal sealed class OverloadThrottle(TimeProvider time, Func<long>? backlog = null)
{
    /// <summary>The most work items that may wait for a processor once the process is overloaded.</summary>
    public const int TargetBacklog = 64;

    /// <summary>The number of consecutive polls that must find the backlog above its target before any is refused, so that a burst is absorbed.</summary>
    public const int BurstPolls = 500;

    /// <summary>The throttle closes when the excess (the polls that the silos refused minus those that they accepted) is above this.</summary>
    public const int Threshold = 16;

    /// <summary>The excess shrinks by <see cref="Threshold"/> in this time, so a closed throttle reopens within it.</summary>
    public static readonly TimeSpan Recovery = TimeSpan.FromSeconds(1);

    // The range of the random Retry-After, in seconds.
    private const int ShortestRetry = 2, LongestRetry = 30;

    private readonly Lock _gate = new();
    private readonly LeakyBucket _excess = new(Threshold, Recovery);
    private int _backloggedPolls;
    private long? _shedAt;

    /// <summary>Lets a poll pass, unless the throttle is closed.</summary>
    /// <exception cref="UnavailableException">It is closed.</exception>
    public void Enter()
    {
        if (Add(0) > Threshold || IsBacklogged())
        {
            throw new UnavailableException("The service is overloaded.")
            {
                RetryAfter = TimeSpan.FromSeconds(RandomNumberGenerator.GetInt32(ShortestRetry, LongestRetry + 1)),
            };
        }
    }

    /// <summary>Records how a silo answered a poll that had passed.</summary>
    public void Record(bool wasRefused) => Add(wasRefused ? 1 : -1);

    private bool IsBacklogged()
    {
        var isLong = (backlog?.Invoke() ?? ThreadPool.PendingWorkItemCount) > TargetBacklog;
        lock (_gate)
        {
            _backloggedPolls = isLong ? Math.Min(_backloggedPolls + 1, BurstPolls + 1) : 0;
            var isShedding = _shedAt is { } last && time.GetElapsedTime(last) < Recovery;
            if (!isLong || (!isShedding && _backloggedPolls <= BurstPolls))
                return false;
            _shedAt = time.GetTimestamp();
            return true;
        }
    }

    private double Add(int change)
    {
        lock (_gate)
            return _excess.Add(change, time.GetMonotonicTime(), ceiling: 2 * Threshold);
    }
}
