using Google.Protobuf;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Decides when the outbox is due. Pure.</summary>
internal static class OutboxRules
{
    /// <summary>The bit of a stored status that says that the event shows it.</summary>
    public const byte Shown = 128;

    /// <summary>How long other activations wait for the holder of the lease.</summary>
    public static readonly TimeSpan LeaseDuration = TimeSpan.FromMinutes(3);

    /// <summary>The wait after the first pass that left messages waiting. It doubles up to <see cref="LongestWait"/>.</summary>
    public static readonly TimeSpan FirstWait = TimeSpan.FromSeconds(15);

    public static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(30);

    /// <summary>The longest time that the sweeper leaves a subscriber alone, since a new job may have ended the wait.</summary>
    public static readonly TimeSpan LongestSleep = TimeSpan.FromMinutes(10);

    /// <summary>How long a quiet update waits for further replies.</summary>
    public static readonly TimeSpan UpdateDelay = TimeSpan.FromMinutes(1);

    public static DeliveryStatus StatusOf(byte stored) => (DeliveryStatus)(stored & ~Shown);

    /// <summary>The value of <c>SCHEDULE-STATUS</c>.</summary>
    public static string TextOf(DeliveryStatus status) => FormattableString.Invariant($"{(int)status / 10}.{(int)status % 10}");

    /// <summary>The time until a pass may begin; <see langword="null"/> if one may begin now.</summary>
    /// <param name="state">The outbox.</param>
    /// <param name="ownLease">The lease of the asking activation, which need not wait for itself.</param>
    /// <param name="now">The time.</param>
    public static TimeSpan? FindWait(StoredScheduling state, ByteString? ownLease, DateTimeOffset now)
    {
        if (state.Jobs.Count == 0 || (state.Delivery is { Lease.IsEmpty: false } held && held.Lease == ownLease))
            return null;
        return Remaining(state.Delivery?.UntilUnixMs ?? 0, now) ?? (state.Jobs.All(job => FindDelay(job, now) is not null) ? UpdateDelay : null);
    }

    /// <summary>The time for which a quiet update still waits; <see langword="null"/> if the job is due.</summary>
    public static TimeSpan? FindDelay(StoredJob job, DateTimeOffset now) =>
        job.IsUpdate ? Remaining(job.CreatedUnixMs + (long)UpdateDelay.TotalMilliseconds, now) : null;

    public static bool IsExpired(StoredJob job, DateTimeOffset now) =>
        now.ToUnixTimeMilliseconds() - job.CreatedUnixMs > SchedulingLimits.DeliveryPeriod.TotalMilliseconds;

    /// <summary>The wait after a pass that left messages waiting.</summary>
    public static StoredDelivery Postpone(int attempts, DateTimeOffset now) => new()
    {
        Attempts = attempts + 1,
        UntilUnixMs = (now + TimeSpan.FromTicks(Math.Min(FirstWait.Ticks << Math.Clamp(attempts, 0, 16), LongestWait.Ticks))).ToUnixTimeMilliseconds(),
    };

    // A time further ahead than any wait comes from a wrong clock.
    private static TimeSpan? Remaining(long untilUnixMs, DateTimeOffset now) =>
        untilUnixMs - now.ToUnixTimeMilliseconds() is > 0 and var left && left <= 2 * LongestWait.TotalMilliseconds ? TimeSpan.FromMilliseconds(left) : null;
}
