namespace OrleansPim.Clustering.Membership;

/// <summary>A monotonic clock for the internal loops of Orleans. It does not jump back with the system clock.</summary>
/// <remarks>
/// Orleans' timers wait until a precomputed wall-clock time. If the clock is set back by an hour, a silo stops probing, reading the membership table and
/// sending heartbeats for an hour, so crashed silos go undetected. This clock follows the wall clock forwards, even in large jumps. After a jump back,
/// it runs slightly slower until the wall clock has caught up. Thread-safe.
/// </remarks>
/// <param name="wall">The wall clock.</param>
internal sealed class SteadyClock(TimeProvider wall) : TimeProvider
{
    /// <summary>While this clock is ahead of the wall clock, it loses one hour in this many.</summary>
    public const int Slowness = 8;

    private readonly Lock _gate = new();
    private long _readAt = wall.GetTimestamp();
    private DateTimeOffset _last = wall.GetUtcNow();

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow()
    {
        lock (_gate)
        {
            var readAt = wall.GetTimestamp();
            var passed = wall.GetElapsedTime(_readAt, readAt);
            var steady = _last + passed - passed / Slowness;
            var told = wall.GetUtcNow();
            _readAt = readAt;
            _last = told > steady ? told : steady;
            return _last;
        }
    }

    /// <inheritdoc/>
    public override TimeZoneInfo LocalTimeZone => wall.LocalTimeZone;

    /// <inheritdoc/>
    public override long TimestampFrequency => wall.TimestampFrequency;

    /// <inheritdoc/>
    public override long GetTimestamp() => wall.GetTimestamp();

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        wall.CreateTimer(callback, state, dueTime, period);
}
