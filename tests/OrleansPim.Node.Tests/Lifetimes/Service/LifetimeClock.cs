namespace OrleansPim.Tests.Lifetimes.Service;

/// <summary>The system's clock plus the time that the lifetime has skipped. Timers run in real time. Thread-safe.</summary>
internal sealed class LifetimeClock : TimeProvider
{
    private long _skippedTicks;

    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    private TimeSpan Skipped => new(Interlocked.Read(ref _skippedTicks));

    public void Skip(TimeSpan time) => Interlocked.Add(ref _skippedTicks, time.Ticks);

    public override DateTimeOffset GetUtcNow() => System.GetUtcNow() + Skipped;

    public override long GetTimestamp() => System.GetTimestamp() + (long)(Skipped.TotalSeconds * TimestampFrequency);
}
