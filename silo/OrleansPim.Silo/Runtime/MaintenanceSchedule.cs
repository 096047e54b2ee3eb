namespace OrleansPim.Silo.Runtime;

/// <summary>Decides when a single node starts a job that deletes expired data, from the stored time of the job's last run.</summary>
/// <remarks>
/// A clock that jumps ahead makes recent data look expired, and makes the job due at the same moment. It cannot be told from a long downtime. So a job that
/// seems far overdue waits for <see cref="ClockDelay"/>, in which the clock can be corrected. All waits use the monotonic clock. Not thread-safe.
/// </remarks>
/// <param name="job">The job's name in the log.</param>
/// <param name="interval">The time between two runs.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Gets the warning about the clock.</param>
internal sealed partial class MaintenanceSchedule(string job, TimeSpan interval, TimeProvider time, ILogger logger)
{
    /// <summary>How often a job asks whether it is due.</summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(1);

    /// <summary>No job runs this soon after the start, when the node loads its subscribers.</summary>
    public static readonly TimeSpan StartDelay = TimeSpan.FromMinutes(10);

    /// <summary>The least time between two attempts. A run that fails, or cannot store its time, stays due.</summary>
    public static readonly TimeSpan RetryDelay = TimeSpan.FromHours(1);

    /// <summary>How long a job waits if it is overdue by more than <see cref="SuspectDelay"/>.</summary>
    public static readonly TimeSpan ClockDelay = TimeSpan.FromHours(6);

    private static readonly TimeSpan SuspectDelay = TimeSpan.FromDays(7);

    private readonly long _startedAt = time.GetTimestamp();
    private long? _attemptedAt;
    private long? _suspectSince;

    /// <summary>Whether the job is to run now. If so, this counts as an attempt.</summary>
    /// <param name="lastRun">When the job last ran; <see langword="null"/> if it never did.</param>
    /// <param name="isInterrupted">Whether that run has to be continued.</param>
    public bool TryBegin(DateTimeOffset? lastRun, bool isInterrupted = false)
    {
        var age = time.GetUtcNow() - lastRun;
        if (age is null || age <= interval + SuspectDelay)
        {
            _suspectSince = null;
        }
        else if (_suspectSince is null)
        {
            _suspectSince = time.GetTimestamp();
            LogSuspect(job, (int)age.Value.TotalDays, ClockDelay.TotalHours);
        }

        if ((age < interval && !isInterrupted) || IsWithin(_startedAt, StartDelay) || IsWithin(_attemptedAt, RetryDelay) || IsWithin(_suspectSince, ClockDelay))
            return false;
        _attemptedAt = time.GetTimestamp();
        return true;
    }

    private bool IsWithin(long? timestamp, TimeSpan delay) => timestamp is { } since && time.GetElapsedTime(since) < delay;

    [LoggerMessage(5747, LogLevel.Warning, "No {Job} is recorded for {Days} days. The next one starts in {Hours} hours. "
        + "If this machine's clock is ahead, correct it before then, or data that is still needed for restores will be deleted.")]
    private partial void LogSuspect(string job, int days, double hours);
}
