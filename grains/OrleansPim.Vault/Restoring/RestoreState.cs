using OrleansPim.Replication.Regions;
using OrleansPim.Vault.Sorted;

namespace OrleansPim.Vault.Restoring;

/// <summary>The progress that all processes of a full restore share. It records ranges, not shards, so a restore can resume with other shards.</summary>
/// <param name="Current">The first phase.</param>
/// <param name="History">The last pass of the second phase.</param>
/// <param name="Expected">About how many subscribers the vault has.</param>
/// <param name="Incomplete">The most subscribers that one pass found to lack changes. Two passes may name the same subscriber.</param>
/// <remarks>Immutable. A range is recorded only after all of its subscribers are on a quorum, and in the last pass only if they lack nothing.</remarks>
internal sealed record RestoreState(PhaseState Current, PhaseState History, long Expected, long Incomplete)
{
    private const int MaximumSkipped = 20;

    /// <summary>A claim that was not renewed for this long has ended. A wrong clock only makes two shards restore the same range.</summary>
    private static readonly TimeSpan ClaimLifetime = TimeSpan.FromMinutes(2);

    /// <summary>Before anything is done.</summary>
    public static RestoreState Empty { get; } = new(PhaseState.Empty, PhaseState.Empty, 0, 0);

    /// <summary>The first pass of the second phase.</summary>
    public PhaseState Photos { get; init; } = PhaseState.Empty;

    /// <summary>The id of the latest recovery at the time of this progress; <see langword="null"/> if version 0.4.0 recorded it.</summary>
    public Guid? Recovery { get; init; }

    /// <summary>The creation time of the vault with which the first phase began.</summary>
    public DateTimeOffset? VaultCreatedAt { get; init; }

    /// <summary>The time of the newest pack in the oldest and the newest vault that the first phase used. They differ if one is an older copy.</summary>
    public VaultEnds? VaultEnds { get; init; }

    /// <summary>The ranges on whose first phase shards are working.</summary>
    public IReadOnlyList<RangeClaim> Claims { get; init; } = [];

    /// <summary>The shards that have gone through the vault, and left subscribers with pending data.</summary>
    public IReadOnlyList<ShardGap> Gaps { get; init; } = [];

    /// <summary>The newest packs without which a range was restored. A process that resumes the restore may never read them.</summary>
    public IReadOnlyList<string>? SkippedPacks { get; init; }

    public PhaseState Of(RestorePhase phase) => phase switch
    {
        RestorePhase.Current => Current,
        RestorePhase.Photos => Photos,
        _ => History,
    };

    /// <summary>Whether the regions have all subscribers, and everything that their ledgers name.</summary>
    public bool IsComplete() => Current.Covers(IdRange.All) && History.Covers(IdRange.All);

    /// <summary>The number of subscribers to restore, which is exact once the first phase is done.</summary>
    public long CountAll() => Current.Covers(IdRange.All) ? Current.Subscribers : Math.Max(Expected, Current.Subscribers);

    /// <summary>The number of subscribers with pending data once all shards have gone through the vault; 0 until then.</summary>
    public long CountLacking() => FindUnfinished(RestorePhase.History, shards: 1).Any() ? 0 : Gaps.Sum(gap => gap.Subscribers);

    /// <summary>The indexes of the shards that have not gone through a pass.</summary>
    public IEnumerable<int> FindUnfinished(RestorePhase phase, int shards)
    {
        List<IdRange> passed = [.. Of(phase).Done, .. phase == RestorePhase.History ? Gaps.Select(gap => gap.Range) : []];
        return Enumerable.Range(0, shards).Where(index => IdRange.Shard(index, shards).Except(passed).Any());
    }

    /// <summary>The progress that still counts. A recovery may have lost what was written before it, and 0.4.0 recorded ranges that lack photos.</summary>
    public RestoreState Under(Recoveries recoveries)
    {
        if (recoveries.Latest is not { } latest || latest.Id == Recovery)
            return this;
        var current = recoveries.LastRestore switch
        {
            // After the first phase, a recovery treats the subscribers like those of any deployment.
            { Cause: RecoveryCause.Returning, Outlook: not null } restore => new PhaseState([IdRange.All], restore.Back, Current.BeganAt),
            _ when latest.IsFromVault && Recovery is null => Current,
            _ => PhaseState.Empty,
        };
        return this with { Recovery = latest.Id, Current = current, Photos = PhaseState.Empty, History = PhaseState.Empty, Gaps = [] };
    }

    /// <summary>Records the time of the newest pack with which a process joins the first phase, unless that phase is done.</summary>
    public RestoreState UseVaultThrough(DateTimeOffset? newest) => newest is not { } end || Current.Covers(IdRange.All)
        ? this
        : this with { VaultEnds = new VaultEnds(VaultEnds?.Earliest < end ? VaultEnds.Earliest : end, VaultEnds?.Latest > end ? VaultEnds.Latest : end) };

    /// <summary>Records that a process begins a pass. The rate is measured from now on, so that a pause before a resume does not count.</summary>
    public RestoreState Begin(RestorePhase phase, DateTimeOffset now) =>
        With(phase, Of(phase) with { BeganAt = now, PositionsBefore = Of(phase).CountPositions() });

    /// <summary>Records a range, unless a subscriber in it has pending data. Recording it again changes nothing.</summary>
    public RestoreState Add(RestorePhase phase, RestoredRange done) => Of(phase).Covers(done.Range)
        ? this
        : With(phase, done.Pending > 0 ? Of(phase) : Of(phase).Add(done)) with
        {
            Incomplete = Math.Max(Incomplete, Of(phase).Incomplete + done.Incomplete),
        };

    /// <summary>Records how many subscribers of a shard have pending data, in place of what earlier runs found there.</summary>
    public RestoreState Leave(IdRange shard, long pending) => this with
    {
        Gaps = [.. Gaps.Where(gap => gap.Range.Overlap(shard) == 0), .. pending > 0 ? [new ShardGap(shard, pending)] : Array.Empty<ShardGap>()],
    };

    /// <summary>Gives a shard its own range, or else the next unfinished one on which no other shard works. Without one, the shard has no claim.</summary>
    public RestoreState ClaimNext(IdRange shard, int shards, DateTimeOffset now)
    {
        var others = Claims.Where(claim => claim.Shard != shard && (now - claim.At).Duration() < ClaimLifetime).ToList();
        var free = Enumerable.Range(0, shards).Select(index => IdRange.Shard(index, shards))
            .Where(range => !Current.Covers(range) && !others.Exists(claim => range == shard ? claim.Range == range : claim.Range.Overlap(range) > 0))
            .OrderBy(range => range != shard).Take(1);
        return this with { Claims = [.. others, .. free.Select(range => new RangeClaim(range, shard, now))] };
    }

    /// <summary>Renews the claim of a shard, if it has one.</summary>
    public RestoreState Renew(IdRange shard, DateTimeOffset now) => Claims.Any(claim => claim.Shard == shard)
        ? this with { Claims = [.. Claims.Select(claim => claim.Shard == shard ? claim with { At = now } : claim)] }
        : this;

    /// <summary>Records packs that could not be used.</summary>
    public RestoreState Skip(IReadOnlyList<string> packs) => packs.Count == 0
        ? this
        : this with { SkippedPacks = [.. packs.Union(SkippedPacks ?? [], StringComparer.Ordinal).Order(StringComparer.Ordinal).TakeLast(MaximumSkipped)] };

    private RestoreState With(RestorePhase phase, PhaseState state) => phase switch
    {
        RestorePhase.Current => this with { Current = state },
        RestorePhase.Photos => this with { Photos = state },
        _ => this with { History = state },
    };
}

/// <summary>The progress of one pass.</summary>
/// <param name="Done">The ranges that are done, in order.</param>
/// <param name="Subscribers">The number of subscribers in them.</param>
/// <param name="BeganAt">When a process last began the pass.</param>
internal sealed record PhaseState(IReadOnlyList<IdRange> Done, long Subscribers, DateTimeOffset? BeganAt)
{
    /// <summary>Subscribers with pending data split the ranges. Beyond this many, a separate range is not recorded, and is examined again on a resume.</summary>
    private const int MaximumRanges = 2_048;

    private static readonly TimeSpan LongestEstimate = TimeSpan.FromDays(3650);

    public static PhaseState Empty { get; } = new([], 0, null);

    /// <summary>The number of positions in the id space (IdRange) that were done at <see cref="BeganAt"/>.</summary>
    public long PositionsBefore { get; init; }

    /// <summary>The number of subscribers in the recorded ranges that lack changes.</summary>
    public long Incomplete { get; init; }

    public long CountPositions() => Done.Sum(range => range.To - range.From);

    public bool Covers(IdRange range) => !range.Except(Done).Any();

    public PhaseState Add(RestoredRange done) => IdRange.Join([.. Done, done.Range]) is { Count: <= MaximumRanges } joined
        ? this with { Done = joined, Subscribers = Subscribers + done.Subscribers, Incomplete = Incomplete + done.Incomplete }
        : this;

    /// <summary>The time that the rest will take at the rate so far; <see langword="null"/> before the first range.</summary>
    public TimeSpan? EstimateRemaining(DateTimeOffset now) => CountPositions() is var done && done > PositionsBefore && BeganAt is { } began
        ? TimeSpan.FromSeconds(Math.Clamp((now - began).TotalSeconds * (IdRange.Positions - done) / (done - PositionsBefore), 0, LongestEstimate.TotalSeconds))
        : null;
}

/// <summary>A range for which a pass has run.</summary>
/// <param name="Range">The range.</param>
/// <param name="Subscribers">The number of its subscribers that were restored.</param>
/// <param name="Incomplete">The number of its subscribers that are missing changes.</param>
internal readonly record struct RestoredRange(IdRange Range, long Subscribers, long Incomplete)
{
    /// <summary>The number of its subscribers whose ledgers still name something that the regions lack.</summary>
    public long Pending { get; init; }
}

/// <summary>The times of the newest packs in the copies of a vault.</summary>
internal sealed record VaultEnds(DateTimeOffset Earliest, DateTimeOffset Latest);

/// <summary>Says that a shard works on the first phase of a range.</summary>
/// <param name="Range">The range.</param>
/// <param name="Shard">The shard's own range, which identifies it.</param>
/// <param name="At">When the shard last reported.</param>
internal sealed record RangeClaim(IdRange Range, IdRange Shard, DateTimeOffset At);

/// <summary>The number of subscribers in a shard's range that its last run left with pending data.</summary>
internal sealed record ShardGap(IdRange Range, long Subscribers);

/// <summary>The passes of a full restore, in their order. The first is phase 1, and the others are phase 2, the repair.</summary>
internal enum RestorePhase
{
    /// <summary>The account, contacts, calendars, tasks and the list of photos. Phones sync afterwards.</summary>
    Current,

    /// <summary>The photos of the current state.</summary>
    Photos,

    /// <summary>Everything that is still missing: the history before each subscriber's base, and the content of recent states.</summary>
    History,
}

/// <summary>The state that the processes of a full restore and the silos share: the progress, and the waiting subscribers.</summary>
/// <remarks>Every call throws <see cref="Replication.Errors.ReplicationException"/> if the regions fail.</remarks>
internal interface IRestoreBoard
{
    /// <summary>Changes the shared progress, and returns it. The change is pure, and may be applied more than once.</summary>
    Task<RestoreState> ChangeAsync(Func<RestoreState, RestoreState> change, CancellationToken cancellationToken);

    /// <summary>The subscribers whose requests silos refused lately because a pass has not reached them, newest first.</summary>
    Task<IReadOnlyList<string>> ReadWaitingAsync(RestorePhase phase, CancellationToken cancellationToken);
}
