using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.Metering;

/// <summary>Tracks the failures and the latency of one region store, for health diagnosis.</summary>
/// <param name="time">The clock.</param>
/// <remarks>Thread-safe. Keeps only the last failure of each kind.</remarks>
public sealed class StoreHealth(TimeProvider time)
{
    private readonly StoreTrouble?[] _troubles = new StoreTrouble?[Enum.GetValues<RegionFailure>().Length];
    private long _answers;
    private long _ticks;

    /// <summary>Gets the last failure of each kind that has occurred.</summary>
    public IReadOnlyList<StoreTrouble> Troubles => [.. _troubles.OfType<StoreTrouble>()];

    /// <summary>Returns the number and total duration of the reads and writes that were answered since the previous call.</summary>
    public (long Answers, TimeSpan Duration) Drain() =>
        (Interlocked.Exchange(ref _answers, 0), TimeSpan.FromTicks(Interlocked.Exchange(ref _ticks, 0)));

    /// <summary>A read or a write was answered, or its caller stopped waiting.</summary>
    internal void Answer(TimeSpan duration)
    {
        Interlocked.Increment(ref _answers);
        Interlocked.Add(ref _ticks, duration.Ticks);
    }

    /// <summary>An operation failed.</summary>
    internal void Fail(RegionUnavailableException failure) => Volatile.Write(
        ref _troubles[(int)failure.Reason], new StoreTrouble(failure.Reason, failure.Message, time.GetTimestamp()) { IsClockSkew = failure.IsClockSkew });
}
