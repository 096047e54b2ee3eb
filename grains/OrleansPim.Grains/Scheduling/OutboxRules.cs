using Google.Protobuf;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Decides when the outbox is due. Pure.</summary>
internal static class OutboxRules
{
    /// <summary>The flag in a stored status byte that is set once the status has been written into the event.</summary>
    public const byte Shown = 128;

    /// <summary>How long other activations wait for the holder of the lease.</summary>
    public static readonly TimeSpan LeaseDuration = TimeSpan.FromMinutes(3);

    /// <summary>The wait after the first pass that left messages waiting. It doubles up to <see cref="LongestWait"/>.</summary>
    public static readonly TimeSpan FirstWait = TimeSpan.FromSeconds(15);

    public static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(30);

    /// <summary>The longest time that the sweeper leaves a subscriber alone, since a new job may have ended the wait.</summary>
    public static readonly TimeSpan LongestSleep = TimeSpan.FromMinutes(3);

    /// <summary>The wait that tells the sweeper that the account is suspended, or scheduling is off. No other wait has this length.</summary>
    public static readonly TimeSpan Paused = TimeSpan.FromMinutes(15);

    /// <summary>How long a quiet update, which passes replies on to the other guests without a notice, waits for further replies.</summary>
    public static readonly TimeSpan UpdateDelay = TimeSpan.FromMinutes(1);

    public static DeliveryStatus StatusOf(byte stored) => (DeliveryStatus)(stored & ~Shown);

    /// <summary>The value of <c>SCHEDULE-STATUS</c>.</summary>
    public static string TextOf(DeliveryStatus status) => FormattableString.Invariant($"{(int)status / 10}.{(int)status % 10}");

    public static int CountWaiting(StoredJob job) => job.Statuses.Count(status => StatusOf(status) == DeliveryStatus.Waiting);

    /// <summary>Whether no pass has finished an attempt of this job yet.</summary>
    public static bool IsNew(StoredJob job) => job.Statuses.All(status => status < Shown);

    /// <summary>Whether a mail of an event may have left without the event showing its status yet.</summary>
    public static bool MayOweStatuses(StoredScheduling state, string uid) => state.Jobs.Any(
        job => job is { IsUpdate: false, Hold: null } && job.Uid == uid
            && (state.Delivery is { Lease.IsEmpty: false } || job.Statuses.Any(status => status < Shown)));

    /// <summary>The time until a pass may begin; <see langword="null"/> if one may begin now.</summary>
    /// <param name="state">The outbox.</param>
    /// <param name="ownLease">The lease of the asking activation, which need not wait for itself.</param>
    /// <param name="now">The time.</param>
    public static TimeSpan? FindWait(StoredScheduling state, ByteString? ownLease, DateTimeOffset now)
    {
        if (state.Jobs.Count == 0)
            return null;
        if (state.Delivery is { Lease.IsEmpty: false } held)
            return held.Lease == ownLease ? null : Remaining(held.UntilUnixMs, now);
        return state.Jobs.Min(job => job.Hold is not null ? LongestSleep : FindDelay(state, job, now) ?? TimeSpan.Zero) is { Ticks: > 0 } wait ? wait : null;
    }

    /// <summary>The jobs of a pass: those that are due, and the other jobs of their events, which keep their order.</summary>
    public static List<StoredJob> SelectDue(StoredScheduling state, DateTimeOffset now)
    {
        var released = state.Jobs.Where(job => job.Hold is null).ToList();
        var due = released.FindAll(job => FindDelay(state, job, now) is null);
        var events = due.Select(job => job.Uid).ToHashSet(StringComparer.Ordinal);
        return released.FindAll(job => events.Contains(job.Uid) && (!job.IsUpdate || due.Contains(job)));
    }

    /// <summary>Whether the time of the next retry has come.</summary>
    public static bool IsRetryDue(StoredScheduling state, DateTimeOffset now) => Remaining(state.Delivery?.RetryUnixMs ?? 0, now) is null;

    public static bool IsExpired(StoredJob job, DateTimeOffset now) =>
        now.ToUnixTimeMilliseconds() - Math.Max(job.CreatedUnixMs, job.ConfirmedUnixMs) > SchedulingLimits.DeliveryPeriod.TotalMilliseconds;

    /// <summary>The wait after a pass that left messages waiting.</summary>
    public static StoredDelivery Postpone(int attempts, DateTimeOffset now) => new()
    {
        Attempts = attempts + 1,
        RetryUnixMs = (now + TimeSpan.FromTicks(Math.Min(FirstWait.Ticks << Math.Clamp(attempts, 0, 16), LongestWait.Ticks))).ToUnixTimeMilliseconds(),
    };

    /// <summary>The time until the next mail with notices may leave; <see langword="null"/> if one may leave now.</summary>
    public static TimeSpan? FindNoticeDelay(StoredScheduling state, DateTimeOffset now) => Remaining(state.NoticePace?.NextUnixMs ?? 0, now);

    private static TimeSpan? FindDelay(StoredScheduling state, StoredJob job, DateTimeOffset now) => job.IsNotice ? FindNoticeDelay(state, now) : Remaining(
        !IsNew(job) ? state.Delivery?.RetryUnixMs ?? 0 : job.IsUpdate ? job.CreatedUnixMs + (long)UpdateDelay.TotalMilliseconds : 0, now);

    // Null if the time has come, or is so far ahead that a wrong clock must have set it.
    private static TimeSpan? Remaining(long untilUnixMs, DateTimeOffset now) =>
        untilUnixMs - now.ToUnixTimeMilliseconds() is > 0 and var left && left <= 2 * LongestWait.TotalMilliseconds ? TimeSpan.FromMilliseconds(left) : null;
}
