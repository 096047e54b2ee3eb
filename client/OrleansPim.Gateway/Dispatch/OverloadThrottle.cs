using System.Security.Cryptography;

namespace OrleansPim.Gateway.Dispatch;

/// <summary>Refuses newly arriving polls at the gateway while the silos refuse most of them anyway, which saves a grain call and an activation for each.</summary>
/// <remarks>
/// Client-side adaptive throttling: the gateway passes on about twice as much as the silos accept. One overloaded silo among three therefore
/// does not cause refusals for the others. Thread-safe; one for a process.
/// </remarks>
internal sealed class OverloadThrottle(TimeProvider time)
{
    /// <summary>The throttle closes when the silos have refused so many more calls than they accepted.</summary>
    public const int Threshold = 16;

    /// <summary>The excess shrinks by <see cref="Threshold"/> in this time, so a closed throttle reopens within it.</summary>
    public static readonly TimeSpan Recovery = TimeSpan.FromSeconds(1);

    private const int ShortestRetry = 2, LongestRetry = 30;

    private readonly Lock _gate = new();
    private double _excess;
    private long _changedAt;

    /// <summary>Lets a poll pass, unless the throttle is closed.</summary>
    /// <exception cref="UnavailableException">It is closed.</exception>
    public void Enter()
    {
        if (Add(0) > Threshold)
        {
            throw new UnavailableException("The silos are overloaded.")
            {
                RetryAfter = TimeSpan.FromSeconds(RandomNumberGenerator.GetInt32(ShortestRetry, LongestRetry + 1)),
            };
        }
    }

    /// <summary>Records how a silo answered a poll that had passed.</summary>
    public void Record(bool wasRefused) => Add(wasRefused ? 1 : -1);

    private double Add(int change)
    {
        lock (_gate)
        {
            var now = time.GetTimestamp();
            var left = Math.Max(0, _excess - (Threshold * (time.GetElapsedTime(_changedAt, now) / Recovery)));
            (_excess, _changedAt) = (Math.Clamp(left + change, 0, 2 * Threshold), now);
            return _excess;
        }
    }
}
