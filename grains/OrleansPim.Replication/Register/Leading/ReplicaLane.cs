using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Replication.Register.Leading;

/// <summary>Delivers the newest value of one leadership to one replica, and retries until the leadership ends (rule B3).</summary>
/// <remarks>
/// <para>Invariants:</para>
/// <para>1. At most one delivery is in flight, and only the newest target waits behind it. So a slow region neither delays commits nor builds a queue.</para>
/// <para>2. A commit never waits for a lane that will not send. A failure is reported at once, and so is a target that is pushed in BackingOff, Closing or
/// Closed.</para>
/// <para>3. The loop runs in every state except Idle and Closed.</para>
/// <code>
///          a new value, or a hole may be filled                 no response, or no vote
///   Idle ─────────────────────────────────────────► Delivering ─────────────────────────► BackingOff
///        ◄─────────────────────────────────────────     │      ◄─────────────────────────
///          delivered, a hole, or leadership ended       │       after a delay that doubles
///                                                       │ a higher ballot
///                                                       ▼
///                                                    Closing ──► Closed
/// </code>
/// </remarks>
internal sealed class ReplicaLane
{
    private readonly Lock _gate = new();
    private readonly Leadership _leadership;
    private readonly RegisterContext _context;
    private readonly int _index;
    private readonly ReplicaWriter _writer;
    private LaneTarget? _target;
    private LaneTarget? _delivered;
    private LaneState _state;
    private Lag _lag;
    private int _queuedIndex;
    private Task _loop = Task.CompletedTask;

    public ReplicaLane(Leadership leadership, RegisterContext context, int index, Task<ReplicaAnswer> firstAnswer)
    {
        _leadership = leadership;
        _context = context;
        _index = index;
        _writer = new ReplicaWriter(leadership, context, index, firstAnswer);
    }

    /// <summary>Whether the store still has the incarnation that it had when the leadership began.</summary>
    public bool IsSameIncarnation => _writer.IsSameIncarnation;

    /// <summary>Completes when the lane's loop stops. Never faults.</summary>
    public Task Idle
    {
        get
        {
            lock (_gate)
                return _loop;
        }
    }

    /// <summary>Whether a request to the replica is in flight.</summary>
    public bool IsDelivering
    {
        get
        {
            lock (_gate)
                return _state == LaneState.Delivering;
        }
    }

    /// <summary>Whether the replica lacks the newest value.</summary>
    public bool IsLagging
    {
        get
        {
            lock (_gate)
                return !ReferenceEquals(_target, _delivered);
        }
    }

    // Whether the register needs a check, but does not count as under-replicated. There are two cases:
    // 1. The store has a new incarnation. This lane can no longer deliver. The rebuild supplies the value, or else the check does.
    // 2. The replica lacks only a value that the fenced leader did not get chosen. That value was not acknowledged, and the next leader overwrites it.
    private bool IsSuperseded => !IsSameIncarnation || (_leadership.IsFenced && _leadership.ChosenIndex <= (Volatile.Read(ref _delivered)?.Index ?? 0));

    private Region Region => _context.Regions.Regions[_index];

    /// <summary>Sets the newest value as the target.</summary>
    public void Push(LaneTarget target)
    {
        bool willNotSend;
        lock (_gate)
        {
            _target = target;
            willNotSend = _state is LaneState.BackingOff or LaneState.Closing or LaneState.Closed;
            StartIfIdle();
        }

        // Invariant 2.
        if (willNotSend)
            _leadership.Fail(_index, target, $"{Region.Name} {_writer.Failure}");
    }

    /// <summary>Called after a write was chosen: restarts the lane if its hole may now be filled (rule B4).</summary>
    public void ResumeIfFillable()
    {
        lock (_gate)
        {
            if (!ReferenceEquals(_target, _delivered) && _writer.MayFill)
                StartIfIdle();
        }
    }

    /// <summary>Called after the leadership has ended: if the replica still lags, queues the register for repair, because no lane will update it.</summary>
    public void ReportLag()
    {
        // A delivery in flight may still succeed. This method is called again when the loop stops.
        lock (_gate)
        {
            if (_state is not (LaneState.Idle or LaneState.Closed) || ReferenceEquals(_target, _delivered))
                return;
        }

        if (IsSuperseded)
            Region.Repairs.Add(_context.Name.Key);
        else
            Region.MissWrite(_context.Name.Key, _context.Clock.Timestamp);
    }

    private void StartIfIdle()
    {
        if (_state != LaneState.Idle)
            return;
        _state = LaneState.Delivering;
        _loop = RunAsync();
    }

    private async Task RunAsync()
    {
        try
        {
            var delay = _context.Options.LaneDelay;
            while (TryTake() is { } target)
            {
                var step = await DeliverAsync(target);
                if (Report(step, target))
                {
                    delay = _context.Options.LaneDelay;
                    continue;
                }

                if (step is LaneStep.Unavailable)
                {
                    await BackOffAsync(delay);
                    delay = delay * 2 < _context.Options.LaneMaximumDelay ? delay * 2 : _context.Options.LaneMaximumDelay;
                }
            }

            if (_leadership.Ended.IsCancellationRequested)
                _leadership.ReportLag();
        }
        catch (OperationCanceledException) when (_leadership.Ended.IsCancellationRequested)
        {
            Stop();
        }
        catch (Exception exception)
        {
            // No caller handles a fault of the lane's task, so the waiting writer receives it.
            Stop();
            _leadership.Break(exception);
        }
    }

    private async ValueTask<LaneStep> DeliverAsync(LaneTarget target)
    {
        using var span = ReplicationTrace.StartDelivery(Region.Name.Value, target.Cause);
        return await _writer.DeliverAsync(target);
    }

    private LaneTarget? TryTake()
    {
        lock (_gate)
        {
            var mustStop = _state == LaneState.Closing || _leadership.Ended.IsCancellationRequested
                || ReferenceEquals(_target, _delivered)
                || (_writer.IsHole && !_writer.MayFill && _writer.HasReportedHole(_target!));
            if (!mustStop)
                return _target;
            LeaveLoop();
            return null;
        }
    }

    // Reports a delivery's result to the leadership. Returns true if the replica accepted the target and showed no higher ballot.
    private bool Report(LaneStep step, LaneTarget target)
    {
        if (step is LaneStep.Accepted or LaneStep.AcceptedThenFenced)
        {
            lock (_gate)
                _delivered = target;
            ClearLag();
            _leadership.Accept(_index, target);
        }

        if (step is LaneStep.Unavailable or LaneStep.Hole)
            RecordLag(step);
        if (step is LaneStep.Fenced or LaneStep.AcceptedThenFenced)
            _leadership.Fence(_index, SuspendSending(isPermanent: true), $"{Region.Name} {_writer.Failure}");
        else if (step is LaneStep.Unavailable)
            _leadership.Fail(_index, SuspendSending(isPermanent: false), $"{Region.Name} {_writer.Failure}");
        else if (step is LaneStep.Hole)
            _leadership.Fail(_index, target, $"{Region.Name} {_writer.Failure}");

        return step is LaneStep.Accepted;
    }

    // Stops sending, and returns the target to report as failed (invariant 2). That is the newest target: it may have been pushed during the failed delivery,
    // and its commit counts on this lane. Push itself reports any later target.
    private LaneTarget SuspendSending(bool isPermanent)
    {
        lock (_gate)
        {
            _state = isPermanent ? LaneState.Closing : LaneState.BackingOff;
            return _target!;
        }
    }

    private async Task BackOffAsync(TimeSpan delay)
    {
        try
        {
            await _context.Clock.DelayAsync(delay, _leadership.Ended);
        }
        finally
        {
            lock (_gate)
                _state = LaneState.Delivering;
        }
    }

    // Lag counts only from the first failure, because a replica that is merely the slowest lacks every value for a moment. A hole waits for the next write,
    // which may never come. So a hole that follows a failed delivery is also queued for repair, since nothing else would find it.
    private void RecordLag(LaneStep step)
    {
        if (step is LaneStep.Hole && _lag == Lag.Failed)
            Region.MissWrite(_context.Name.Key, _context.Clock.Timestamp);
        else if (!IsSuperseded)
            Region.Figures.Missed.Add(_context.Name.Key, _context.Clock.Timestamp);
        else if (!IsSameIncarnation)
            QueueCheck();
        if (_lag != Lag.Failed)
            _lag = step is LaneStep.Unavailable ? Lag.Failed : Lag.Hole;
    }

    // Once for each chosen value, not for each retry. A write that was in flight during the rebuild may be chosen after the rebuild and its comparison.
    private void QueueCheck()
    {
        var chosen = _leadership.ChosenIndex;
        if (chosen > _queuedIndex)
            Region.Repairs.Add(_context.Name.Key);
        _queuedIndex = chosen;
    }

    private void ClearLag()
    {
        Region.Figures.Missed.Remove(_context.Name.Key);
        if (_lag != Lag.None)
            Region.Figures.Repairs.Add(RepairReason.Lane);
        _lag = Lag.None;
    }

    private void Stop()
    {
        lock (_gate)
            LeaveLoop();
        _leadership.ReportLag();
    }

    // The caller holds the lock.
    private void LeaveLoop() => _state = _state == LaneState.Closing ? LaneState.Closed : LaneState.Idle;

    /// <summary>Why the replica lacks the newest value.</summary>
    private enum Lag
    {
        /// <summary>The replica is current, or merely slower than the others.</summary>
        None,

        /// <summary>The replica had no usable record.</summary>
        Hole,

        /// <summary>The replica was unreachable, or rejected the write.</summary>
        Failed,
    }
}
