using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Register.Acquiring;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Ledger.Terms;

/// <summary>A process's access to the register that lists the terms in force. Every process that writes heads has one, whether it keeps heads or not.</summary>
/// <remarks>
/// <para>
/// Any process may end any term at any time, which only costs reads. So a register that cannot be decided is overwritten with the empty list. It must never
/// continue from what remains of it, because that may list an ended term. A writer that has lost a race removes the keepers of its terms altogether, so that
/// neither it nor its rivals have anything left to write.
/// </para>
/// <para>
/// Concurrent changes of one process form a batch, which takes a read, the promises and a write. Invariant: a change completes with a list that was current
/// after its call. So a change joins a batch only (1) before a read, or (2) before a write, which a newer list would fence. Thread-safe.
/// </para>
/// </remarks>
internal sealed class TermRegister(RegionSet regions, IIdSource ids, TimeProvider time, RegisterOptions options, ILogger logger)
{
    public const string Key = "trust/terms";

    public static readonly RegisterName Name = new(new BlobKey(Key));

    private const int MaximumAttempts = 16;
    private const int FirstContendedAttempt = 2;
    private const int MaximumRemovedKeepers = 1024;

    /// <summary>How many round trips a rival may need from its promises to its write.</summary>
    private const int MaximumReadsForRival = 2;

    private readonly Lock _gate = new();
    private readonly AsyncLock _turn = new();
    private readonly RestingBallots _ballots = new(capacity: 2);
    private readonly RecentReads _reads = new();
    private readonly HashSet<ulong> _removed = [];
    private readonly List<Request> _waiting = [];

    // Allows one acquisition attempt. A second would fence the winner of the race, whose write may make this one needless.
    private readonly RegisterOptions _yielding = options.LimitAcquireAttempts(1);
    private TermList? _known;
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
    public Task EnterAsync(ulong keeper, string name) => ChangeAsync(new Request((list, _) => list.Enter(keeper, name, IsGone)));

    /// <summary>Ends a term that a stored head names. A term that is known to have ended costs no request.</summary>
    /// <exception cref="QuorumUnavailableException">The term may still be in force.</exception>
    public async ValueTask EndAsync(Term term, int slice)
    {
        if (HasEnded(term, slice))
            return;
        await ChangeAsync(new Request((list, isContended) => list.End(term, slice, name => isContended || IsGone(name))) { Ends = (term, slice) });
    }

    /// <summary>Ends the terms of all keepers that are gone, before a change has to wait for that. A failure is ignored.</summary>
    public async Task RemoveGoneAsync()
    {
        try
        {
            await ChangeAsync(new Request((list, _) => list.RemoveGone(IsGone)));
        }
        catch (QuorumUnavailableException)
        {
            // The next writer that meets one of these terms ends it, or reports the failure.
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

        await ChangeAsync(new Request(static (list, _) => list.Clear()));
        lock (_gate)
            _clearedIn = recovery;
    }

    private static bool Apply(List<Request> batch, TermList list, int attempt) =>
        batch.Aggregate(false, (isChanged, request) => request.Change(list, attempt >= FirstContendedAttempt) | isChanged);

    private static bool IsRetried(ReplicationException failure) =>
        failure is FencedException or OutcomeUnknownException or QuorumUnavailableException { IsLostRace: true } or CorruptReplicasException;

    private QuorumRegister NewRegister(RegisterOptions limits) => new(Name, regions, ids, time, limits, logger) { Ballots = _ballots };

    private bool HasEnded(Term term, int slice)
    {
        lock (_gate)
            return _removed.Contains(term.Keeper) || _known?.NumberOf(term.Keeper, slice) > term.Number;
    }

    // The first caller of a batch to get the turn runs it for all, so nobody waits for more than two batches.
    private async Task ChangeAsync(Request request)
    {
        lock (_gate)
            _waiting.Add(request);
        await _turn.TakeAsync(CancellationToken.None);
        try
        {
            if (!request.IsDone && request.Failure is null)
                await RunBatchAsync();
        }
        finally
        {
            _turn.Release();
        }

        // The caller has not written its head yet, so every failure means that nothing has happened to the ledger.
        if (!request.IsDone)
            throw new QuorumUnavailableException($"{Name} cannot be changed now. {request.Failure?.Message}", request.Failure);
    }

    private async Task RunBatchAsync()
    {
        var batch = new List<Request>();
        Admit(batch);
        if (batch.Count == 0)
            return;
        try
        {
            var loop = new UpdateLoop(MaximumAttempts) { Retries = IsRetried, BeforeRetryAsync = PrepareRetryAsync };
            var list = await loop.RunAsync(attempt => WriteAsync(batch, attempt), CancellationToken.None);
            Complete(batch, list);
        }
        catch (ReplicationException exception)
        {
            batch.ForEach(request => request.Failure = exception);
        }
    }

    // Moves the waiting requests into the batch, except those whose term an earlier batch has ended.
    private void Admit(List<Request> batch)
    {
        lock (_gate)
        {
            foreach (var request in _waiting)
            {
                request.IsDone = request.Ends is (var term, var slice) && HasEnded(term, slice);
                if (!request.IsDone)
                    batch.Add(request);
            }

            _waiting.Clear();
        }
    }

    private void Complete(List<Request> batch, TermList list)
    {
        lock (_gate)
        {
            _known = list;
            foreach (var request in batch)
            {
                // A keeper is listed before a head names it. So its absence proves its removal, but only in a list that was current after that head.
                if (request.Ends is (var term, _) && !list.Lists(term.Keeper))
                    RememberRemoval(term.Keeper);
                request.IsDone = true;
            }
        }
    }

    private void RememberRemoval(ulong keeper)
    {
        if (_removed.Count == MaximumRemovedKeepers)
            _removed.Clear();
        _removed.Add(keeper);
    }

    private async Task<TermList> WriteAsync(List<Request> batch, int attempt)
    {
        await using var register = NewRegister(_yielding);
        register.Uncontested = _reads;

        // A rival that has its promises may be about to write the same change. An acquisition would fence it, and both would start again.
        var rereads = 0;
        do
        {
            Admit(batch);
            var read = TermList.Read(await register.ReadAsync(CancellationToken.None));
            if (!Apply(batch, read, attempt))
                return read;
        }
        while (register.LastRead is { ShowsNewLeader: true } && rereads++ < MaximumReadsForRival);

        // The acquisition starts from that read. Rivals are common here, so it still waits for the promises of distant regions.
        register.Uncontested = null;
        var list = TermList.Read(await register.AcquireAsync(CancellationToken.None));
        if (!Apply(batch, list, attempt))
            return list;
        Admit(batch);
        Apply(batch, list, attempt);
        await register.WriteAsync(list.Write(), ids.NextId(), CancellationToken.None);
        return list;
    }

    // The first retry does not pause, because it usually only reads the winner's list.
    private Task PrepareRetryAsync(int attempt, ReplicationException failure, CancellationToken cancellationToken) => failure is CorruptReplicasException
        ? EmptyAsync(failure)
        : Task.Delay(options.LaneDelay * (attempt - 1) * ids.NextFraction(), time, cancellationToken);

    private async Task EmptyAsync(ReplicationException cause)
    {
        await using var register = NewRegister(_yielding);
        await register.OverwriteWithEmptyAsync(CancellationToken.None);
        TermLog.Emptied(logger, cause.Message);
    }

    /// <summary>One caller's change. Only the holder of the turn sets its outcome.</summary>
    private sealed class Request(Change change)
    {
        public Change Change => change;

        /// <summary>The term that it ends, if it ends a single one.</summary>
        public (Term Term, int Slice)? Ends { get; init; }

        /// <summary>Whether a chosen list includes the change.</summary>
        public bool IsDone { get; set; }

        public ReplicationException? Failure { get; set; }
    }
}
