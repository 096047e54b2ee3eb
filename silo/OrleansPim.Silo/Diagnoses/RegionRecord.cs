using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Metering;

namespace OrleansPim.Silo.Diagnoses;

/// <summary>Keeps the recent observations of one region, because a single check can miss an intermittent failure.</summary>
/// <param name="region">Which region.</param>
/// <param name="health">The store's failures and latency.</param>
/// <param name="place">The store's location.</param>
/// <param name="time">The clock.</param>
internal sealed class RegionRecord(Region region, StoreHealth health, RegionPlace place, TimeProvider time)
{
    /// <summary>How long a failure counts as current. Retries are more frequent, so a lasting failure stays visible.</summary>
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(10);

    /// <summary>How long an archived blob is reported: it is noticed only when it is read, which may be rare.</summary>
    private static readonly TimeSpan ArchiveMemory = TimeSpan.FromHours(1);

    /// <summary>How long a failed inspection counts as current. Inspections run every second.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(3);

    /// <summary>The number of samples, one per second, over which latency is averaged.</summary>
    private const int PacedLooks = 5;
    private const int FewestAnswers = 3;

    // The failures in order of precedence: those that only an operator can fix come first.
    private static readonly RegionFailure[] Telling =
        [RegionFailure.Corrupt, RegionFailure.Full, RegionFailure.ReadOnly, RegionFailure.Denied, RegionFailure.Missing];

    private readonly DiskGauge? _disk = place.IsFolder ? new DiskGauge(place.Address) : null;
    private readonly Queue<(long Answers, TimeSpan Duration)> _paces = new(PacedLooks);
    private StoreTrouble? _damage;
    private StoreIncarnation _damaged;
    private (long At, string Reason, StoreIncarnation Incarnation)? _silence;

    /// <summary>Returns the region's measurements, except those that depend on other regions.</summary>
    public RegionSigns Read(RegionStatus status)
    {
        _disk?.Look();
        if (!status.IsAvailable)
            _silence = (time.GetTimestamp(), status.Reason, region.Standing.Incarnation);

        // A failed inspection of an earlier incarnation does not count against the rebuilt store.
        var isSilent = _silence is { } silence && time.GetElapsedTime(silence.At) < Silence && silence.Incarnation == region.Standing.Incarnation;
        var missed = region.Figures.Missed;
        return new RegionSigns(region.Name, place)
        {
            Answers = !isSilent,
            HasVote = region.Standing.HasVote,
            IsQuarantined = region.Standing.IsQuarantined,
            IsVerified = status.IsVerified,
            Reason = isSilent ? _silence!.Value.Reason : status.Reason.Length > 0 ? status.Reason : region.Standing.Reason,
            Rebuild = status.Rebuild,
            Trouble = FindTrouble(isSilent, status.Rebuild),
            Complaint = health.Troubles.MaxBy(trouble => trouble.At) is { } last && time.GetElapsedTime(last.At) < Memory ? last.Message : string.Empty,
            Archived = FindArchived(),
            Missing = missed.Count,
            Lag = missed.Oldest is { } since ? time.GetElapsedTime(since) : TimeSpan.Zero,
            Strays = region.Figures.Strays,
            Undecided = region.Figures.Undecided,
            Pace = ReadPace(),
            Disk = _disk?.Space,
        };
    }

    private string FindArchived() =>
        health.Troubles.FirstOrDefault(trouble => trouble.Failure == RegionFailure.Archived) is { } last && time.GetElapsedTime(last.At) < ArchiveMemory
            ? last.Message
            : string.Empty;

    private StoreTrouble? FindTrouble(bool isSilent, RebuildProgress? rebuild)
    {
        var troubles = health.Troubles;
        SeeDamage(troubles.FirstOrDefault(trouble => trouble.Failure == RegionFailure.Corrupt));
        return Telling.Select(failure => troubles.FirstOrDefault(trouble => trouble.Failure == failure))
            .FirstOrDefault(trouble => trouble is not null && IsPresent(trouble, isSilent, rebuild));
    }

    // Corruption does not heal, and shows only when the damaged part is read. So it is reported until a new incarnation or a complete deep scrub.
    private void SeeDamage(StoreTrouble? damage)
    {
        if (damage is null || damage == _damage)
            return;
        _damage = damage;
        _damaged = region.Standing.Incarnation;
    }

    private bool IsPresent(StoreTrouble trouble, bool isSilent, RebuildProgress? rebuild)
    {
        var age = time.GetElapsedTime(trouble.At);
        return trouble.Failure switch
        {
            RegionFailure.Corrupt => rebuild is null && !WasMissingSince(trouble) && !WasReadSince(age) && _damaged == region.Standing.Incarnation,

            // A rebuild recreates a folder. For a deleted container or bucket, it only retries until an operator acts.
            RegionFailure.Missing => isSilent && age < Memory && (rebuild is null || !place.IsFolder),
            _ => age < Memory,
        };
    }

    private bool WasMissingSince(StoreTrouble damage) =>
        health.Troubles.Any(trouble => trouble.Failure == RegionFailure.Missing && trouble.At > damage.At);

    private bool WasReadSince(TimeSpan age) => region.Figures.LastDeepScrub > time.GetUtcNow() - age;

    private TimeSpan? ReadPace()
    {
        if (_paces.Count == PacedLooks)
            _paces.Dequeue();
        _paces.Enqueue(health.Drain());
        var answers = _paces.Sum(pace => pace.Answers);
        return answers < FewestAnswers ? null : TimeSpan.FromTicks(_paces.Sum(pace => pace.Duration.Ticks) / answers);
    }
}
