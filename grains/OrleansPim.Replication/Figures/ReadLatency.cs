namespace OrleansPim.Replication.Figures;

/// <summary>How fast a region answers the reads of this process.</summary>
/// <remarks>Thread-safe. Two samples that arrive together may lose one, which only delays the estimate.</remarks>
internal sealed class ReadLatency
{
    /// <summary>A slower sample moves the estimate by this fraction of the difference. A faster one replaces it: pauses only add time.</summary>
    private const int Smoothing = 8;

    private long _ticks = long.MaxValue;
    private long _avoidedUntil = long.MinValue;

    /// <summary>The time of one small read; <see cref="TimeSpan.MaxValue"/> before the first.</summary>
    public TimeSpan Estimate => new(Interlocked.Read(ref _ticks));

    /// <summary>The timestamp until which other regions are asked first.</summary>
    public long AvoidedUntil
    {
        get => Interlocked.Read(ref _avoidedUntil);
        set => Interlocked.Exchange(ref _avoidedUntil, value);
    }

    /// <summary>Adds the time of one read of a register.</summary>
    public void Add(TimeSpan sample)
    {
        var (known, ticks) = (Interlocked.Read(ref _ticks), Math.Max(sample.Ticks, 0));
        Interlocked.Exchange(ref _ticks, ticks < known ? ticks : known + ((ticks - known) / Smoothing));
    }
}
