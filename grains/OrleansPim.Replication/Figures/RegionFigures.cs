namespace OrleansPim.Replication.Figures;

/// <summary>Provides operators with this process's statistics for one region.</summary>
/// <remarks>This type is thread-safe.</remarks>
public sealed class RegionFigures
{
    private volatile BlobSample _strays = BlobSample.None;
    private volatile BlobSample _undecided = BlobSample.None;
    private long _lastScrubMilliseconds;
    private long _lastDeepScrubMilliseconds;

    /// <summary>Gets the number of repaired replicas, by reason.</summary>
    public Tally<RepairReason> Repairs { get; } = new();

    /// <summary>Gets the scrub results for this region, by outcome.</summary>
    public Tally<ScrubOutcome> Scrubbed { get; } = new();

    /// <summary>Gets the integrity violations found in the region's store.</summary>
    public Tally<IntegrityViolation> Violations { get; } = new();

    /// <summary>Gets the writes that the region is known to have missed.</summary>
    public MissedWrites Missed { get; } = new();

    /// <summary>
    /// Gets the unknown blobs that the last scrub found here: no version of the service writes them, or they belong to no subscriber. They are left in place.
    /// </summary>
    public BlobSample Strays { get => _strays; internal set => _strays = value; }

    /// <summary>Gets the records that the last scrub found missing or damaged here, and whose value the other regions cannot determine.</summary>
    public BlobSample Undecided { get => _undecided; internal set => _undecided = value; }

    /// <summary>Gets the time since which all of this region was compared with nothing left missing, or <see langword="null"/> if unknown.</summary>
    public DateTimeOffset? LastScrub => ToTime(ref _lastScrubMilliseconds);

    /// <summary>
    /// Gets the time since which every blob in this region was read in full and verified or repaired, or <see langword="null"/> if that has not happened yet.
    /// </summary>
    public DateTimeOffset? LastDeepScrub => ToTime(ref _lastDeepScrubMilliseconds);

    /// <summary>Whether the region answers reads in time.</summary>
    internal Promptness Reads { get; } = new();

    /// <summary>How long reads take.</summary>
    internal ReadLatency Latency { get; } = new();

    /// <summary>Whether the region answers requests for promises in time.</summary>
    internal Promptness Promises { get; } = new();

    /// <summary>Records that every key here was compared, and nothing was left missing.</summary>
    internal void CompleteScrub(DateTimeOffset since) => Interlocked.Exchange(ref _lastScrubMilliseconds, since.ToUnixTimeMilliseconds());

    /// <summary>Records that every blob here was read, and verified or repaired.</summary>
    internal void CompleteDeepScrub(DateTimeOffset since) => Interlocked.Exchange(ref _lastDeepScrubMilliseconds, since.ToUnixTimeMilliseconds());

    private static DateTimeOffset? ToTime(ref long milliseconds) =>
        Interlocked.Read(ref milliseconds) is > 0 and var time ? DateTimeOffset.FromUnixTimeMilliseconds(time) : null;
}

/// <summary>Tracks whether a region answered its last request in time. Callers do not wait for a late region until it is prompt again.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class Promptness
{
    private volatile bool _isLate;

    /// <summary>Whether the last answer was late, or is still to come.</summary>
    public bool IsLate => _isLate;

    /// <summary>Records that the region answered, or that a wait for it timed out.</summary>
    public void Learn(bool isLate)
    {
        if (_isLate != isLate)
            _isLate = isLate;
    }
}
