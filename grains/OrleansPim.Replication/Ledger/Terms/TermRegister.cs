using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Register.Acquiring;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Ledger.Terms;

/// <summary>A process's access to the register that lists the terms in force. Every process that writes heads has one, whether it keeps heads or not.</summary>
/// <remarks>
/// Any process may end any term at any time, which only costs reads. So a register that cannot be decided is overwritten with the empty list. It must never
/// continue from what remains of it, because that may list an ended term. Concurrent changes of one process share a write. A writer that has lost a race
/// removes the keepers of its terms altogether, so that neither it nor its rivals have anything left to write. Thread-safe.
/// </remarks>
internal sealed class TermRegister(RegionSet regions, IIdSource ids, TimeProvider time, RegisterOptions options, ILogger logger)
{
    public const string Key = "trust/terms";

    public static readonly RegisterName Name = new(new BlobKey(Key));

    private const int MaximumAttempts = 16;
    private const int FirstContendedAttempt = 2;
    private const int MaximumRemovedKeepers = 1024;

    private readonly Lock _gate = new();
    private readonly AsyncLock _turn = new();
    private readonly RestingBallots _ballots = new(capacity: 2);
    private readonly HashSet<ulong> _removed = [];

    // Allows one acquisition attempt. A second would fence the winner of the race, whose write may make this one needless.
    private readonly RegisterOptions _yielding = options.LimitAcquireAttempts(1);
    private TermList? _known;
    private Batch? _next;
    private Guid? _clearedIn;

    /// <summary>Changes a list, and returns whether anything changed.</summary>
    private delegate bool Change(TermList list, bool isContended);

    public RegionSet Regions => regions;

    /// <summary>Whether the silo with a name is known to have left its cluster. A wrong answer only costs reads or writes.</summary>
    public Func<string, bool> IsGone { get; set; } = static _ => false;

    /// <summary>Reads the list linearizably. The read may settle, because a value that two regions agree on may be a replay (rule V2d).</summary>
    /// <exception cref="ReplicationException">It cannot be read now, or is damaged.</exception>
    public async Task<TermList> ReadAsync(CancellationToken cancellationToken)
    {
        await using var register = NewRegister(options);
        return TermList.Read(await register.ReadAsync(cancellationToken));
    }

    /// <summary>Lists a new keeper.</summary>
    /// <exception cref="QuorumUnavailableException">It may or may not be listed, so its id must not be used.</exception>
    public Task EnterAsync(ulong keeper, string name) => ChangeAsync((list, _) => list.Enter(keeper, name, IsGone));

    /// <summary>Ends a term that a stored head names. A term that is known to have ended costs no request.</summary>
    /// <exception cref="QuorumUnavailableException">The term may still be in force.</exception>
    public async ValueTask EndAsync(Term term, int slice)
    {
        lock (_gate)
        {
            if (_removed.Contains(term.Keeper) || _known?.NumberOf(term.Keeper, slice) > term.Number)
                return;
        }

        // A keeper is listed before a head names it. So its absence proves its removal, but only in a list that was read after that head.
        if ((await ChangeAsync((list, isContended) => list.End(term, slice, name => isContended || IsGone(name)))).Lists(term.Keeper))
            return;
        lock (_gate)
        {
            if (_removed.Count == MaximumRemovedKeepers)
                _removed.Clear();
            _removed.Add(term.Keeper);
        }
    }

    /// <summary>Ends all terms. No silo begins one during a recovery or a full restore, so one write serves all their subscribers.</summary>
    /// <exception cref="QuorumUnavailableException">Terms may still be in force.</exception>
    public async ValueTask EndAllAsync()
    {
        var recovery = (regions.Recovery ?? regions.Restore)?.Id;
        lock (_gate)
        {
            if (recovery is not null && recovery == _clearedIn)
                return;
        }

        await ChangeAsync(static (list, _) => list.Clear());
        lock (_gate)
            _clearedIn = recovery;
    }

    private static bool Apply(List<Change> changes, TermList list, int attempt) =>
        changes.Aggregate(false, (isChanged, change) => change(list, attempt >= FirstContendedAttempt) | isChanged);

    private static bool IsRetried(ReplicationException failure) =>
        failure is FencedException or OutcomeUnknownException or QuorumUnavailableException { IsLostRace: true } or CorruptReplicasException;

    private QuorumRegister NewRegister(RegisterOptions limits) => new(Name, regions, ids, time, limits, logger) { Ballots = _ballots };

    // The first caller of a batch to get the turn runs it for all, so nobody waits for more than two batches. A batch's reads begin after its last call.
    private async Task<TermList> ChangeAsync(Change change)
    {
        Batch batch;
        lock (_gate)
            (batch = _next ??= new Batch()).Changes.Add(change);
        await _turn.TakeAsync(CancellationToken.None);
        try
        {
            if (TryClose(batch))
                await RunAsync(batch);
        }
        finally
        {
            _turn.Release();
        }

        // The caller has not written its head yet, so every failure means that nothing has happened to the ledger.
        return batch.Changed ?? throw new QuorumUnavailableException($"{Name} cannot be changed now. {batch.Failure?.Message}", batch.Failure);
    }

    private bool TryClose(Batch batch)
    {
        lock (_gate)
        {
            if (_next != batch)
                return false;
            _next = null;
            return true;
        }
    }

    private async Task RunAsync(Batch batch)
    {
        try
        {
            var loop = new UpdateLoop(MaximumAttempts) { Retries = IsRetried, BeforeRetryAsync = PrepareRetryAsync };
            batch.Changed = await loop.RunAsync(attempt => WriteAsync(batch.Changes, attempt), CancellationToken.None);
            lock (_gate)
                _known = batch.Changed;
        }
        catch (ReplicationException exception)
        {
            batch.Failure = exception;
        }
    }

    private async Task<TermList> WriteAsync(List<Change> changes, int attempt)
    {
        await using var register = NewRegister(_yielding);
        var list = TermList.Read(await register.ReadAsync(CancellationToken.None));
        if (Apply(changes, list, attempt) && Apply(changes, list = TermList.Read(await register.AcquireAsync(CancellationToken.None)), attempt))
            await register.WriteAsync(list.Write(), ids.NextId(), CancellationToken.None);
        return list;
    }

    private Task PrepareRetryAsync(int attempt, ReplicationException failure, CancellationToken cancellationToken) =>
        failure is CorruptReplicasException ? EmptyAsync(failure) : Task.Delay(options.LaneDelay * attempt * ids.NextFraction(), time, cancellationToken);

    private async Task EmptyAsync(ReplicationException cause)
    {
        await using var register = NewRegister(_yielding);
        await register.OverwriteWithEmptyAsync(CancellationToken.None);
        TermLog.Emptied(logger, cause.Message);
    }

    private sealed class Batch
    {
        public List<Change> Changes { get; } = [];

        /// <summary>A chosen list that includes the changes; <see langword="null"/> if there is none.</summary>
        public TermList? Changed { get; set; }

        public ReplicationException? Failure { get; set; }
    }
}
