namespace OrleansPim.Replication.Figures;

/// <summary>What this process has seen and done of one region, for operators.</summary>
/// <remarks>Thread-safe.</remarks>
public sealed class RegionFigures
{
    private volatile BlobSample _strays = BlobSample.None;
    private volatile BlobSample _undecided = BlobSample.None;
    private long _lastScrubMilliseconds;
    private long _lastDeepScrubMilliseconds;

    /// <summary>Replicas that were given what they lacked.</summary>
    public Tally<RepairReason> Repairs { get; } = new();

    /// <summary>What comparisons found here.</summary>
    public Tally<ScrubOutcome> Scrubbed { get; } = new();

    /// <summary>What the region's store held that cannot be true.</summary>
    public Tally<IntegrityViolation> Violations { get; } = new();

    /// <summary>What the region is known to lack.</summary>
    public MissedWrites Missed { get; } = new();

    /// <summary>What the last comparison found here that no release put there, or that is nobody's: it is left alone.</summary>
    public BlobSample Strays { get => _strays; internal set => _strays = value; }

    /// <summary>The records that it found missing or damaged here, and of which the other regions cannot tell what they were.</summary>
    public BlobSample Undecided { get => _undecided; internal set => _undecided = value; }

    /// <summary>When the last comparison ended that left nothing missing here; <see langword="null"/> if none did yet.</summary>
    public DateTimeOffset? LastScrub => ToTime(ref _lastScrubMilliseconds);

    /// <summary>When the whole content of every blob here was last read and proven or repaired; <see langword="null"/> if it was not yet.</summary>
    public DateTimeOffset? LastDeepScrub => ToTime(ref _lastDeepScrubMilliseconds);

    /// <summary>How fast reads are answered.</summary>
    internal Promptness Reads { get; } = new();

    /// <summary>How long reads take.</summary>
    internal ReadLatency Latency { get; } = new();

    /// <summary>How fast promises are given.</summary>
    internal Promptness Promises { get; } = new();

    /// <summary>A comparison left nothing missing here that was missing when it began.</summary>
    internal void CompleteScrub(long began, DateTimeOffset end)
    {
        Missed.ForgetUntil(began);
        Interlocked.Exchange(ref _lastScrubMilliseconds, end.ToUnixTimeMilliseconds());
    }

    /// <summary>Every blob here was read, and proven or repaired.</summary>
    internal void CompleteDeepScrub(DateTimeOffset end) => Interlocked.Exchange(ref _lastDeepScrubMilliseconds, end.ToUnixTimeMilliseconds());

    private static DateTimeOffset? ToTime(ref long milliseconds) =>
        Interlocked.Read(ref milliseconds) is > 0 and var time ? DateTimeOffset.FromUnixTimeMilliseconds(time) : null;
}

/// <summary>Whether a region answered in time when it was asked last: one that did not is not waited for until it does.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class Promptness
{
    private volatile bool _isLate;

    /// <summary>Whether the last answer was late, or is still to come.</summary>
    public bool IsLate => _isLate;

    /// <summary>It answered, or somebody gave up waiting for it.</summary>
    public void Learn(bool isLate)
    {
        if (_isLate != isLate)
            _isLate = isLate;
    }
}
