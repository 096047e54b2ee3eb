using System.Buffers.Binary;
using System.Diagnostics.Metrics;
using OrleansPim.Replication;

namespace OrleansPim.Silo.Rollouts.Decisions;

/// <summary>The ids of a trial. They rise, so that no order depends on chance. Each round has other ones, which shows the values that depend on them.</summary>
internal sealed class TrialIds(int round) : IIdSource
{
    private long _count;

    public Guid NextId()
    {
        Span<byte> bytes = stackalloc byte[16];
        bytes[..10].Fill((byte)(0x51 + (round * 0x13)));
        var count = Interlocked.Increment(ref _count) + (round * 1_000_003L);
        BinaryPrimitives.WriteInt32BigEndian(bytes[12..], (int)count);
        return new Guid(bytes, bigEndian: true);
    }
}

/// <summary>The clock of a trial. Its date and time stand still; durations and timers are real.</summary>
internal sealed class StoppedClock(TimeProvider inner, DateTimeOffset now) : TimeProvider
{
    public override long TimestampFrequency => inner.TimestampFrequency;

    public override DateTimeOffset GetUtcNow() => now;

    public override long GetTimestamp() => inner.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        inner.CreateTimer(callback, state, dueTime, period);
}

/// <summary>The instruments of a trial, under a name that no exporter reads.</summary>
internal sealed class TrialMeters : IMeterFactory
{
    private readonly Meter _meter = new("Trial");

    public Meter Create(MeterOptions options) => _meter;

    public void Dispose() => _meter.Dispose();
}
