using System.ComponentModel.DataAnnotations;

namespace OrleansPim.Replication.Ledger;

/// <summary>Specifies the limits of a ledger.</summary>
public sealed class LedgerOptions
{
    /// <summary>
    /// Gets or sets the tail length, in bytes, above which the head's tail is folded into a segment in the background. The range is 4 to 32 KiB; the default is
    /// 12 KiB.
    /// </summary>
    [Range(4 * 1024, 32 * 1024)]
    public int TailSoftLimit { get; set; } = 12 * 1024;

    /// <summary>
    /// Gets or sets the replay length, in bytes, below which no regular snapshot is written. Above it, a snapshot is due once the replay is longer than the
    /// previous snapshot. The range is 16 KiB to 16 MiB; the default is 256 KiB.
    /// </summary>
    [Range(16 * 1024, 16 * 1024 * 1024)]
    public int MinimumReplayLength { get; set; } = 256 * 1024;

    /// <summary>
    /// Gets or sets how long a region may take for one immutable blob before it is treated as unavailable. The range is 50 ms to 60 s; the default is 5 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.050", "00:01:00")]
    public TimeSpan BlobTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Gets or sets how long a read of an immutable blob waits for one region before it also queries the next. The range is 1 ms to 10 s; the default is 250
    /// ms.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.001", "00:00:10")]
    public TimeSpan HedgeDelay { get; set; } = TimeSpan.FromMilliseconds(250);

    /// <summary>After a pause of this length a ledger is no longer busy, and finishes its upkeep.</summary>
    internal TimeSpan IdleDelay { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>Shortens the collector's list of condemned blobs, so that the garbage of a simulation overflows it.</summary>
    internal int? CondemnedLength { get; init; }

    /// <summary>Whether the stores repeat their requests and time them out themselves. A write of a blob then waits for all regions.</summary>
    internal bool IsPaced { get; private set; }

    /// <summary>Returns a copy with <see cref="IsPaced"/>.</summary>
    internal LedgerOptions ForPacedStores(TimeSpan timeout)
    {
        var copy = (LedgerOptions)MemberwiseClone();
        (copy.IsPaced, copy.BlobTimeout) = (true, timeout);
        return copy;
    }
}
