using OrleansPim.Replication.Register.Acquiring;

namespace OrleansPim.Replication.Register.Leading;

/// <summary>One proposer's leadership under one ballot: phase 2 of Paxos, with one <see cref="ReplicaLane"/> for each replica.</summary>
/// <remarks>
/// <para>Invariants:</para>
/// <para>1. At most one write is in flight: <c>_startedIndex - _chosenIndex</c> is 0 or 1.</para>
/// <para>
/// 2. The first write that a quorum does not acknowledge ends the leadership permanently, so no other value follows it under this ballot (rule B1).
/// </para>
/// <para>
/// 3. A lane sends a value only after <see cref="Send"/> has registered that under the lock. So a write that was reported as having no effect is never sent.
/// </para>
/// <para>Thread-safe. The lock is never held during a call to a store.</para>
/// </remarks>
internal sealed class Leadership : IDisposable
{
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _ended = new();
    private readonly RegisterContext _context;
    private readonly ReplicaLane[] _lanes;
    private PendingWrite? _pending;
    private int _startedIndex;
    private int _chosenIndex;
    private Ballot _higherPromise;
    private bool _isFenced;
    private bool _hasEnded;

    /// <summary>Begins a leadership.</summary>
    /// <param name="context">The register.</param>
    /// <param name="ballot">The ballot, which a quorum has promised.</param>
    /// <param name="adopted">The highest accepted value that the acquisition found.</param>
    /// <param name="isCreating">See <see cref="IsCreating"/>.</param>
    /// <param name="firstAnswers">Each replica's response during the acquisition, which may still be pending.</param>
    public Leadership(RegisterContext context, Ballot ballot, AcceptedAt adopted, bool isCreating, IReadOnlyList<Task<ReplicaAnswer>> firstAnswers)
    {
        _context = context;
        IsCreating = isCreating;
        Ballot = ballot;
        Adopted = adopted;
        Version = adopted.Version;
        _lanes = new ReplicaLane[context.Regions.Regions.Count];
        for (var index = 0; index < _lanes.Length; index++)
            _lanes[index] = new ReplicaLane(this, context, index, firstAnswers[index]);
    }

    /// <summary>The ballot, which no other leadership uses.</summary>
    public Ballot Ballot { get; }

    /// <summary>The accepted value from which this leadership continues.</summary>
    public AcceptedAt Adopted { get; }

    /// <summary>Whether the acquisition created the register or finished its creation. Its own blanks may then be overwritten at once.</summary>
    public bool IsCreating { get; }

    /// <summary>The newest version that is chosen or in flight.</summary>
    public long Version { get; private set; }

    /// <summary>Cancelled when the leadership ends.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>Whether a write may be sent: the leadership has not ended, and no store has changed its incarnation since the acquisition (rule V3).</summary>
    public bool IsAlive => !_hasEnded && Array.TrueForAll(_lanes, lane => lane.IsSameIncarnation);

    /// <summary>Whether a higher ballot was seen.</summary>
    public bool IsFenced => _isFenced;

    /// <summary>The highest promise that <see cref="Heed"/> has found above <see cref="Ballot"/>; zero if there was none.</summary>
    public Ballot HigherPromise
    {
        get
        {
            lock (_gate)
                return _higherPromise;
        }
    }

    /// <summary>The number of writes started. A hole that is observed now may be filled once a write with a higher index is chosen (rule B4).</summary>
    public int StartedIndex
    {
        get
        {
            lock (_gate)
                return _startedIndex;
        }
    }

    /// <summary>The index of the newest write that a quorum has accepted.</summary>
    public int ChosenIndex
    {
        get
        {
            lock (_gate)
                return _chosenIndex;
        }
    }

    /// <summary>The number of replicas that lack the newest value.</summary>
    public int Lagging => _lanes.Count(lane => lane.IsLagging);

    /// <summary>Sends one value to all replicas and waits for a quorum.</summary>
    /// <returns>The outcome, and an error message unless the value was chosen.</returns>
    public async ValueTask<(WriteOutcome Outcome, string Description)> WriteAsync(long version, Guid writeId, ReadOnlyMemory<byte> payload)
    {
        PendingWrite pending;
        lock (_gate)
        {
            // The leadership may have ended since the caller checked. Its lanes would then never report, and the write would wait forever.
            if (_hasEnded)
                return (WriteOutcome.Fenced, "The leadership has ended.");
            if (_pending is not null)
                throw new InvalidOperationException("A register has at most one write in flight.");
            Version = version;
            var target = new LaneTarget(++_startedIndex, new AcceptedAt(Ballot, version), writeId, payload);
            _pending = pending = new PendingWrite(target, _context.Regions.Quorum);
        }

        foreach (var lane in _lanes)
            lane.Push(pending.Target);
        var outcome = await pending.Outcome;
        lock (_gate)
        {
            // A failed write stays in _pending, where Send finds it and blocks it (invariant 3).
            if (outcome == WriteOutcome.Chosen)
            {
                _pending = null;
                _chosenIndex = pending.Target.Index;
            }
        }

        if (outcome != WriteOutcome.Chosen || _isFenced)
            End();
        else
            FillHoles();
        return (outcome, outcome == WriteOutcome.Chosen ? string.Empty : pending.Describe());
    }

    /// <summary>Waits until all lanes are idle, or the timeout expires. With paced stores, it does not wait for a lane whose delivery has failed.</summary>
    public async Task FlushAsync(TimeSpan timeout)
    {
        var (idle, options, began) = (Task.WhenAll(_lanes.Select(lane => lane.Idle)), _context.Options, _context.Clock.Timestamp);
        do
            await _context.Clock.TryWaitAsync(idle, options.IsPaced ? options.LaneDelay : timeout, Ended);
        while (options.IsPaced && !idle.IsCompleted && !Ended.IsCancellationRequested && _lanes.Any(lane => lane.IsDelivering)
            && _context.Clock.ElapsedSince(began) < timeout);
    }

    /// <summary>Ends the leadership. Writes that were already sent may still land; no further one is sent.</summary>
    public void End() => Retire();

    /// <inheritdoc cref="End"/>
    /// <returns>The ballot, if this call ended it, the register's value was accepted under it, and no write has failed or is in flight (rule T1).</returns>
    public RestingBallot? Retire()
    {
        RestingBallot? resting = null;
        lock (_gate)
        {
            if (_hasEnded)
                return null;
            _hasEnded = true;
            if (_pending is null && !_isFenced && (_chosenIndex > 0 || Adopted.Ballot == Ballot))
                resting = new RestingBallot(new AcceptedAt(Ballot, Version), _context.Regions.ConfigurationId);
            _pending?.Conclude();
        }

        // Outside the lock, because the lanes that the cancellation wakes take their own locks.
        _ended.Cancel();
        ReportLag();
        return resting;
    }

    /// <summary>Records the lagging replicas for repair. Called when the leadership ends, and again as each lane stops.</summary>
    /// <remarks>
    /// Each call covers all lanes. A store that fails at once records its missed write before the other stores have the value. A scrub that starts in between
    /// finds no difference, and clears that record.
    /// </remarks>
    public void ReportLag()
    {
        foreach (var lane in _lanes)
            lane.ReportLag();
    }

    /// <inheritdoc/>
    public void Dispose() => End();

    /// <summary>Registers that a lane is about to send the target.</summary>
    /// <returns><see langword="false"/> if the lane must not send it, because the leadership has ended or the write has failed.</returns>
    public bool Send(int replica, LaneTarget target)
    {
        lock (_gate)
        {
            // Invariant 3: the write may have been reported as having no effect before this lane got to it.
            if (_hasEnded || _pending is { IsLost: true })
                return false;
            PendingOf(target)?.Send(replica);
            return true;
        }
    }

    /// <summary>Registers that the replica definitely did not store the target.</summary>
    public void Withdraw(int replica, LaneTarget target)
    {
        lock (_gate)
            PendingOf(target)?.Withdraw(replica);
    }

    /// <summary>Registers that the replica has accepted the target.</summary>
    public void Accept(int replica, LaneTarget target)
    {
        lock (_gate)
            PendingOf(target)?.Accept(replica);
    }

    /// <summary>Registers that the delivery of the target to the replica failed for now.</summary>
    public void Fail(int replica, LaneTarget target, string failure)
    {
        lock (_gate)
            PendingOf(target)?.Fail(replica, failure, fenced: false);
    }

    /// <summary>Registers that the replica has promised a higher ballot (rule B5).</summary>
    public void Fence(int replica, LaneTarget target, string failure)
    {
        lock (_gate)
        {
            _isFenced = true;
            PendingOf(target)?.Fail(replica, failure, fenced: true);
        }

        EndIfIdle();
    }

    /// <summary>Fences this leader if a replica's response to a read shows a higher promise (rule B5). The response may arrive at any time.</summary>
    /// <remarks>
    /// A quorum would still accept this leader's writes. But the promise may be the only sign of a value under the higher ballot, which a store hides by a
    /// replay and can show again. That value would outrank every later write of this leader (model <c>wrong-value-only</c>).
    /// </remarks>
    public void Heed(ReplicaAnswer answer)
    {
        if (answer.Record is not { } record || record.Promised <= Ballot)
            return;
        lock (_gate)
            (_isFenced, _higherPromise) = (true, Ballot.Max(_higherPromise, record.Promised));
        EndIfIdle();
    }

    /// <summary>Handles an unexpected exception in a lane: ends the leadership, and passes the exception to the waiting writer.</summary>
    public void Break(Exception exception)
    {
        RegisterLog.LaneBroke(_context.Logger, exception, _context.Name);
        lock (_gate)
            _pending?.Break(exception);
        End();
    }

    // The other replicas may still choose a value that is in flight, so WriteAsync ends a fenced leadership after its outcome.
    private void EndIfIdle()
    {
        lock (_gate)
        {
            if (_pending is not null)
                return;
        }

        End();
    }

    private PendingWrite? PendingOf(LaneTarget target) =>
        _pending is { } pending && pending.Target.Index == target.Index ? pending : null;

    private void FillHoles()
    {
        foreach (var lane in _lanes)
            lane.ResumeIfFillable();
    }
}
