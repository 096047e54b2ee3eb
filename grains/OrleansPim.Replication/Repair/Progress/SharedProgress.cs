using Google.Protobuf;
using Google.Protobuf.Collections;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Repair.Wire;

namespace OrleansPim.Replication.Repair.Progress;

/// <summary>The progress of all background passes, which the silos of a deployment share through one register.</summary>
/// <remarks>
/// A silo claims a range that is due, works on it for one step, and records how far it got. Claims and results are hints: doing a range twice is harmless.
/// Without a <see cref="ClusterView"/>, and while the register cannot be written, the progress is kept in memory and this process does all the work. One call
/// at a time; <see cref="State"/> may be read from any thread.
/// </remarks>
internal sealed class SharedProgress
{
    /// <summary>How long a silo works on a range before it records its progress. A crash repeats at most this much work.</summary>
    public static readonly TimeSpan Step = TimeSpan.FromSeconds(30);

    /// <summary>How long a claim keeps other silos away, unless its owner is known to be gone.</summary>
    public static readonly TimeSpan Lease = 4 * Step;

    /// <summary>How often a silo reads the register while it is not waiting for a comparison.</summary>
    public static readonly TimeSpan IdlePoll = TimeSpan.FromMinutes(1);

    /// <summary>How far the clocks of silos may differ. A result that is dated further in the future is discarded, so its work is due again.</summary>
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromMinutes(1);

    /// <summary>How often a write is repeated that failed or missed a region.</summary>
    private static readonly TimeSpan RewriteDelay = TimeSpan.FromSeconds(10);

    /// <summary>The share of its interval after which a range is due, which leaves time to finish it within the interval.</summary>
    private const double DueShare = 0.9;

    private readonly RegionSet _regions;
    private readonly RepairContext _context;
    private readonly ProgressRegister<ScrubState> _register;
    private readonly ScrubMembers? _members;
    private readonly string _self;
    private volatile ScrubState _state;
    private long? _readAt;
    private long? _writtenAt;
    private bool _isDetached;
    private bool _hasUnsavedSalt;

    /// <summary>Initializes a new instance, in which everything is due, without accessing any store.</summary>
    public SharedProgress(RegionSet regions, RepairContext context, ClusterView? cluster)
    {
        (_regions, _context) = (regions, context);
        _register = new ProgressRegister<ScrubState>(new RegisterName(MissedWrites.ScrubProgress), ScrubState.Parser, Serialize, regions, context);
        _members = cluster is null ? null : new ScrubMembers(cluster, context.Clock);
        _self = cluster?.Self ?? "local";
        _state = Sanitize(new ScrubState { CreatedAt = Now });
    }

    /// <summary>The progress as last read or written. It must not be modified.</summary>
    public ScrubState State => _state;

    /// <summary>The time, in Unix milliseconds.</summary>
    public long Now => _context.Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Returns the age of a result, or <see cref="TimeSpan.MaxValue"/> if there is none or it is dated in the future.</summary>
    public TimeSpan AgeOf(RangeResult? result) =>
        result is { At: > 0 } && TimeSpan.FromMilliseconds(Now - result.At) is var age && age >= -ClockTolerance ? age : TimeSpan.MaxValue;

    /// <summary>Whether the work that produced a result must be repeated now, so that it is done once in every interval.</summary>
    public bool IsDue(RangeResult? result, TimeSpan interval) => AgeOf(result) >= interval * DueShare;

    /// <summary>Returns a random salt. A comparison's result is valid only under the salt that it was made with, so a new one makes all due.</summary>
    public ulong NewSalt() => Fold(_context.Ids.NextId());

    /// <summary>Reduces an id to 64 bits.</summary>
    public static ulong Fold(Guid id)
    {
        var bytes = id.ToByteArray();
        return BitConverter.ToUInt64(bytes, 0) ^ BitConverter.ToUInt64(bytes, sizeof(ulong));
    }

    /// <summary>Joins at the first call. Later calls read the progress of other silos when that is due, and react to members that crashed.</summary>
    /// <param name="usable">The regions that respond and vote; at least a quorum.</param>
    /// <param name="poll">The maximum age of <see cref="State"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task SynchronizeAsync(IReadOnlyList<Region> usable, TimeSpan poll, CancellationToken cancellationToken)
    {
        if (_members is null)
            return;
        _register.AreAllRegionsUsable = usable.Count == _regions.Regions.Count;
        if (_writtenAt is null)
        {
            foreach (var region in await _register.FindBehindAsync(usable, cancellationToken))
                region.Repairs.RequestComparison();
        }
        else if (Since(_readAt) >= poll)
        {
            await ReadAsync(cancellationToken);
        }

        var isListed = _state.Members.ContainsKey(_self) && Since(_writtenAt) < ScrubMembers.Renewal;
        var mustRewrite = (_isDetached || _register is { IsLagging: true, AreAllRegionsUsable: true }) && Since(_writtenAt) >= RewriteDelay;
        if (_members.FindGone(_state, Now).Count > 0 || !isListed || mustRewrite)
            await ChangeAsync(static _ => { }, cancellationToken);
    }

    /// <summary>Removes this process from the members, so that its end does not count as a crash.</summary>
    public async Task LeaveAsync(CancellationToken cancellationToken)
    {
        if (_members is null || _writtenAt is null)
            return;
        await ChangeAsync(state => state.Members.Remove(_self), cancellationToken);

        // A hole becomes a blank first, and is filled by the next write (rule B4).
        if (_register.IsLagging && !_isDetached)
            await ChangeAsync(state => state.Members.Remove(_self), cancellationToken);
    }

    /// <summary>Claims the most urgent range of a pass that no other silo is working on.</summary>
    /// <param name="pass">Selects the ranges of the pass.</param>
    /// <param name="urgency">Rates a range; <see langword="null"/> if it is not due. Of equally urgent ranges the first is claimed.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns><see langword="null"/> if there is none.</returns>
    public async Task<(KeyRange Keys, ScrubRange Range)?> ClaimAsync(
        Func<ScrubState, RepeatedField<ScrubRange>> pass, Func<ScrubState, KeyRange, ScrubRange, TimeSpan?> urgency, CancellationToken cancellationToken)
    {
        // Reading is much cheaper than writing, and the state in memory may be a minute old.
        if (Find(_state) is null)
            return null;
        await ReadAsync(cancellationToken);
        var claimed = Find(_state);
        if (claimed is null)
            return null;
        await ChangeAsync(
            state =>
            {
                new RangeMap(pass(state)).Release(_self);
                claimed = Find(state);
                if (claimed is { Range: var range })
                    (range.Owner, range.ClaimedAt) = (_self, Now);
            },
            cancellationToken);
        return claimed;

        (KeyRange Keys, ScrubRange Range)? Find(ScrubState state)
        {
            var due = new RangeMap(pass(state)).All.Where(one => !IsTaken(state, one.Range) && urgency(state, one.Keys, one.Range) is not null).ToList();
            return due.Count == 0 ? null : due.MaxBy(one => urgency(state, one.Keys, one.Range));
        }
    }

    /// <summary>Records the results of a step, and ends this process's claim in the pass.</summary>
    /// <param name="pass">Selects the ranges of the pass.</param>
    /// <param name="done">The keys that the step covered.</param>
    /// <param name="record">Updates the ranges that cover exactly those keys.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task RecordAsync(
        Func<ScrubState, RepeatedField<ScrubRange>> pass, KeyRange done, Action<IReadOnlyList<ScrubRange>> record, CancellationToken cancellationToken) =>
        ChangeAsync(
            state =>
            {
                var ranges = new RangeMap(pass(state));
                record(ranges.Cut(done));
                ranges.Release(_self);
                ranges.Compact();
            },
            cancellationToken);

    /// <summary>Changes the newest progress. <paramref name="change"/> may be called more than once.</summary>
    public async Task ChangeAsync(Action<ScrubState> change, CancellationToken cancellationToken)
    {
        IReadOnlyList<(string Member, bool IsDead)> gone = [];
        if (_members is null || !await TryStoreAsync(Apply, cancellationToken))
        {
            var before = _state;
            _state = Apply(before.Clone());
            _hasUnsavedSalt |= _members is not null && (_state.Salt != before.Salt || !_state.RegionSalts.Equals(before.RegionSalts));
        }

        _members?.Handle(gone);

        ScrubState Apply(ScrubState? stored)
        {
            var state = Sanitize(stored ?? new ScrubState { Salt = NewSalt(), CreatedAt = Now });
            gone = _members?.FindGone(state, Now) ?? [];
            foreach (var (member, _) in gone)
                state.Members.Remove(member);
            if (gone.Any(member => _members!.IsNew(member)))
                state.Salt = NewSalt();
            state.Members[_self] = Now;
            change(state);
            return state;
        }
    }

    private async Task<bool> TryStoreAsync(Func<ScrubState?, ScrubState> change, CancellationToken cancellationToken)
    {
        try
        {
            _state = await _register.ChangeAsync(
                stored =>
                {
                    // A comparison that became due while the register could not be written must not be forgotten.
                    if (_hasUnsavedSalt && stored is not null)
                        stored.Salt = NewSalt();
                    return change(stored);
                },
                cancellationToken);
            (_isDetached, _hasUnsavedSalt) = (false, false);
        }
        catch (ReplicationException exception)
        {
            if (!_isDetached)
                RepairLog.ProgressNotShared(_context.Logger, exception.Message);
            _isDetached = true;
        }

        _readAt = _writtenAt = _context.Clock.Timestamp;
        return !_isDetached;
    }

    // Detached means that the last access to the register failed. The state in memory may then have unsaved changes, so only a write may replace it.
    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        if (_members is null || _isDetached)
            return;
        try
        {
            _state = Sanitize(await _register.ReadAsync(cancellationToken) ?? new ScrubState { CreatedAt = Now });
        }
        catch (ReplicationException exception)
        {
            RepairLog.ProgressNotShared(_context.Logger, exception.Message);
            _isDetached = true;
        }

        _readAt = _context.Clock.Timestamp;
    }

    private ScrubState Sanitize(ScrubState state)
    {
        var latest = Now + (long)ClockTolerance.TotalMilliseconds;
        if (state.CreatedAt <= 0 || state.CreatedAt > latest)
            state.CreatedAt = Now;
        new RangeMap(state.Comparison).Sanitize(latest);
        new RangeMap(state.Verification).Sanitize(latest);
        new RangeMap(state.LossSearch).Sanitize(latest);
        return state;
    }

    // Only the names of unknown blobs can fill the register, and their counts are enough to alert an operator.
    private static byte[] Serialize(ScrubState state)
    {
        if (state.CalculateSize() > RegisterRecord.MaximumPayloadLength / 2)
        {
            foreach (var result in state.Comparison.SelectMany(range => range.Results.Values))
            {
                result.Strays?.Names.Clear();
                result.Undecided?.Names.Clear();
            }
        }

        return state.ToByteArray();
    }

    private bool IsTaken(ScrubState state, ScrubRange range) =>
        range.Owner != _self && state.Members.ContainsKey(range.Owner) && Math.Abs((double)Now - range.ClaimedAt) < Lease.TotalMilliseconds;

    private TimeSpan Since(long? timestamp) => timestamp is { } then ? _context.Clock.ElapsedSince(then) : TimeSpan.MaxValue;
}
