using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Metering;

namespace OrleansPim.Silo.Diagnoses;

/// <summary>What has to be remembered of one region to tell how it is now: a single look may meet a good moment of a bad store.</summary>
/// <param name="region">Which region.</param>
/// <param name="health">How its store fails and how fast it answers.</param>
/// <param name="place">Where it lies.</param>
/// <param name="time">The clock.</param>
internal sealed class RegionRecord(Region region, StoreHealth health, RegionPlace place, TimeProvider time)
{
    /// <summary>How long a failure tells of the present: what is tried again is tried more often.</summary>
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(10);

    /// <summary>How long an archived blob is reported: it is noticed only when it is read, which may be rare.</summary>
    private static readonly TimeSpan ArchiveMemory = TimeSpan.FromHours(1);

    /// <summary>How long silence does, which is asked for every second.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(3);

    /// <summary>So many looks give the pace, one a second.</summary>
    private const int PacedLooks = 5;
    private const int FewestAnswers = 3;

    // What only a person can mend comes first, and what has passed already last.
    private static readonly RegionFailure[] Telling =
        [RegionFailure.Corrupt, RegionFailure.Full, RegionFailure.ReadOnly, RegionFailure.Denied, RegionFailure.Missing];

    private readonly DiskGauge? _disk = place.IsFolder ? new DiskGauge(place.Address) : null;
    private readonly Queue<(long Answers, TimeSpan Duration)> _paces = new(PacedLooks);
    private StoreTrouble? _damage;
    private StoreIncarnation _damaged;
    private (long At, string Reason, StoreIncarnation Incarnation)? _silence;

    /// <summary>The signs, but for what is known of all regions together.</summary>
    public RegionSigns Read(RegionStatus status)
    {
        _disk?.Look();
        if (!status.IsAvailable)
            _silence = (time.GetTimestamp(), status.Reason, region.Standing.Incarnation);

        // What was rebuilt since answers, and its silence was that of the store before it.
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

    // Damage does not pass by itself, and shows only where somebody reads it: it stays until the store has a new incarnation, or was read whole.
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
