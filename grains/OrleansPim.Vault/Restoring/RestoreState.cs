using OrleansPim.Vault.Sorted;

namespace OrleansPim.Vault.Restoring;

/// <summary>The progress that all processes of a full restore share. It records ranges, not shards, so a restore can resume with other shards.</summary>
/// <param name="Current">The first phase.</param>
/// <param name="History">The second phase.</param>
/// <param name="Expected">About how many subscribers the vault has.</param>
/// <param name="Incomplete">How often a subscriber was found to lack something.</param>
/// <remarks>Immutable. A range is recorded only after all of its subscribers are on a quorum.</remarks>
internal sealed record RestoreState(PhaseState Current, PhaseState History, long Expected, long Incomplete)
{
    private const int MaximumSkipped = 20;

    /// <summary>Before anything is done.</summary>
    public static RestoreState Empty { get; } = new(new PhaseState([], 0, null), new PhaseState([], 0, null), 0, 0);

    /// <summary>The newest packs without which a range was restored. A process that resumes the restore may never read them.</summary>
    public IReadOnlyList<string>? SkippedPacks { get; init; }

    public PhaseState Of(RestorePhase phase) => phase == RestorePhase.Current ? Current : History;

    /// <summary>Whether both phases are done for all subscribers.</summary>
    public bool IsComplete() => Current.Covers(IdRange.All) && History.Covers(IdRange.All);

    /// <summary>The number of subscribers to restore, which is exact once the first phase is done.</summary>
    public long CountAll() => Current.Covers(IdRange.All) ? Current.Subscribers : Math.Max(Expected, Current.Subscribers);

    /// <summary>The indexes of the shards that have not finished a phase.</summary>
    public IEnumerable<int> FindUnfinished(RestorePhase phase, int shards) =>
        Enumerable.Range(0, shards).Where(index => !Of(phase).Covers(IdRange.Shard(index, shards)));

    /// <summary>Records that a process begins a phase. The rate is measured from now on, so that a pause before a resume does not count.</summary>
    public RestoreState Begin(RestorePhase phase, DateTimeOffset now) =>
        With(phase, Of(phase) with { BeganAt = now, PositionsBefore = Of(phase).CountPositions() });

    /// <summary>Records a range. Recording it again changes nothing.</summary>
    public RestoreState Add(RestorePhase phase, RestoredRange done) => Of(phase) is var before && before.Covers(done.Range)
        ? this
        : With(phase, before with { Done = IdRange.Join([.. before.Done, done.Range]), Subscribers = before.Subscribers + done.Subscribers }) with
        {
            Incomplete = Incomplete + done.Incomplete,
        };

    /// <summary>Records packs that could not be used.</summary>
    public RestoreState Skip(IReadOnlyList<string> packs) => packs.Count == 0
        ? this
        : this with { SkippedPacks = [.. packs.Union(SkippedPacks ?? [], StringComparer.Ordinal).Order(StringComparer.Ordinal).TakeLast(MaximumSkipped)] };

    private RestoreState With(RestorePhase phase, PhaseState state) => phase == RestorePhase.Current ? this with { Current = state } : this with { History = state };
}

/// <summary>The progress of one phase.</summary>
/// <param name="Done">The ranges that are done, in order.</param>
/// <param name="Subscribers">The number of subscribers in them.</param>
/// <param name="BeganAt">When a process last began the phase.</param>
internal sealed record PhaseState(IReadOnlyList<IdRange> Done, long Subscribers, DateTimeOffset? BeganAt)
{
    private static readonly TimeSpan LongestEstimate = TimeSpan.FromDays(3650);

    /// <summary>The number of positions that were done at <see cref="BeganAt"/>.</summary>
    public long PositionsBefore { get; init; }

    public long CountPositions() => Done.Sum(range => range.To - range.From);

    public bool Covers(IdRange range) => !range.Except(Done).Any();

    /// <summary>The time that the rest will take at the rate so far; <see langword="null"/> before the first range.</summary>
    public TimeSpan? EstimateRemaining(DateTimeOffset now) => CountPositions() is var done && done > PositionsBefore && BeganAt is { } began
        ? TimeSpan.FromSeconds(Math.Clamp((now - began).TotalSeconds * (IdRange.Positions - done) / (done - PositionsBefore), 0, LongestEstimate.TotalSeconds))
        : null;
}

/// <summary>The phases of a full restore.</summary>
internal enum RestorePhase
{
    /// <summary>The account, contacts, calendars, tasks and the list of photos. Phones sync afterwards.</summary>
    Current,

    /// <summary>The history before each subscriber's base, and the photos.</summary>
    History,
}

/// <summary>Where the processes of a full restore and the silos meet.</summary>
/// <remarks>Every call throws <see cref="Replication.Errors.ReplicationException"/> if the regions fail.</remarks>
internal interface IRestoreBoard
{
    /// <summary>Changes the shared progress, and returns it. The change is pure, and may be applied more than once.</summary>
    Task<RestoreState> ChangeAsync(Func<RestoreState, RestoreState> change, CancellationToken cancellationToken);

    /// <summary>The subscribers whose requests silos refused lately, newest first.</summary>
    Task<IReadOnlyList<string>> ReadWaitingAsync(CancellationToken cancellationToken);
}
