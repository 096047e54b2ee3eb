using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Replication.Register.Leading;

/// <summary>Carries the newest value of one leadership to one replica, however long that takes (rule B3).</summary>
/// <remarks>
/// One operation at a time, and only the newest target waits behind it: a slow region neither delays a commit nor queues without
/// bound. A failure is reported at once, so that the commit can be judged, and tried again later until the leadership ends.
/// <code>
///            a new value, or a hole may be filled              no answer, or no vote
///   Resting ────────────────────────────────────► Carrying ─────────────────────────► Waiting
///           ◄────────────────────────────────────    │     ◄─────────────────────────
///            delivered, a hole, or leadership over   │      after a delay that doubles
///                                                    │ a higher ballot
///                                                    ▼
///                                                 Closing ──► Closed
/// </code>
/// A value that is handed over in Waiting, Closing or Closed has failed at once. Only in Resting and Closed is nothing on its way.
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
    private Task _loop = Task.CompletedTask;

    public ReplicaLane(Leadership leadership, RegisterContext context, int index, Task<ReplicaAnswer> firstAnswer)
    {
        _leadership = leadership;
        _context = context;
        _index = index;
        _writer = new ReplicaWriter(leadership, context, index, firstAnswer);
    }

    /// <summary>Whether the store still has the incarnation in which its promise was counted.</summary>
    public bool IsSameIncarnation => _writer.IsSameIncarnation;

    /// <summary>Completes when there is nothing to do now; never fails.</summary>
    public Task Idle
    {
        get
        {
            lock (_gate)
                return _loop;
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

    // What a fenced leader did not get chosen was acknowledged to nobody, and its successor writes over it: the register is checked, and nothing is missing.
    private bool IsOvertaken => _leadership.IsFenced && _leadership.ChosenIndex <= (Volatile.Read(ref _delivered)?.Index ?? 0);

    private Region Region => _context.Regions.Regions[_index];

    /// <summary>Hands over the newest value.</summary>
    public void Push(LaneTarget target)
    {
        bool willNotSend;
        lock (_gate)
        {
            _target = target;
            willNotSend = _state is LaneState.Waiting or LaneState.Closing or LaneState.Closed;
            StartIfIdle();
        }

        // A lane that waits after a failure sends nothing for a while, so the commit must not count on it.
        if (willNotSend)
            _leadership.Fail(_index, target, $"{Region.Name} {_writer.Failure}");
    }

    /// <summary>A write was chosen: a hole that was waiting for it may be filled now.</summary>
    public void Nudge()
    {
        lock (_gate)
        {
            if (!ReferenceEquals(_target, _delivered) && _writer.MayFill)
                StartIfIdle();
        }
    }

    /// <summary>The leadership has ended: what the replica lacks now, no lane carries any more, so the scrubber has to check the register.</summary>
    public void GiveUp()
    {
        // One that is still on its way may arrive; it is asked again when its loop ends.
        lock (_gate)
        {
            if (_state is not (LaneState.Resting or LaneState.Closed) || ReferenceEquals(_target, _delivered))
                return;
        }

        if (IsOvertaken)
            Region.Repairs.Add(_context.Name.Key);
        else
            Region.MissWrite(_context.Name.Key, _context.Clock.Timestamp);
    }

    private void StartIfIdle()
    {
        if (_state != LaneState.Resting)
            return;
        _state = LaneState.Carrying;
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
                    await WaitAsync(delay);
                    delay = delay * 2 < _context.Options.LaneMaximumDelay ? delay * 2 : _context.Options.LaneMaximumDelay;
                }
            }

            if (_leadership.Ended.IsCancellationRequested)
                _leadership.GiveUp();
        }
        catch (OperationCanceledException) when (_leadership.Ended.IsCancellationRequested)
        {
            Stop();
        }
        catch (Exception exception)
        {
            // Nobody awaits a lane, so a fault in it is handed to the writer instead of being lost.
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
            var mustRest = _state == LaneState.Closing || _leadership.Ended.IsCancellationRequested
                || ReferenceEquals(_target, _delivered)
                || (_writer.IsHole && !_writer.MayFill && _writer.HasReportedHole(_target!));
            if (!mustRest)
                return _target;
            End();
            return null;
        }
    }

    private bool Report(LaneStep step, LaneTarget target)
    {
        if (step is LaneStep.Accepted or LaneStep.AcceptedThenFenced)
        {
            lock (_gate)
                _delivered = target;
            CatchUp();
            _leadership.Accept(_index, target);
        }

        if (step is LaneStep.Unavailable or LaneStep.Hole)
            FallBehind(step);
        if (step is LaneStep.Fenced or LaneStep.AcceptedThenFenced)
            _leadership.Fence(_index, Rest(isForGood: true), $"{Region.Name} {_writer.Failure}");
        else if (step is LaneStep.Unavailable)
            _leadership.Fail(_index, Rest(isForGood: false), $"{Region.Name} {_writer.Failure}");
        else if (step is LaneStep.Hole)
            _leadership.Fail(_index, target, $"{Region.Name} {_writer.Failure}");

        return step is LaneStep.Accepted;
    }

    // Sends nothing from here on. A newer value may have been handed over while the last one was on its way: it counts on this
    // lane, so it is the one that has failed; what is handed over later is refused where it is handed over.
    private LaneTarget Rest(bool isForGood)
    {
        lock (_gate)
        {
            _state = isForGood ? LaneState.Closing : LaneState.Waiting;
            return _target!;
        }
    }

    private async Task WaitAsync(TimeSpan delay)
    {
        try
        {
            await _context.Clock.DelayAsync(delay, _leadership.Ended);
        }
        finally
        {
            lock (_gate)
                _state = LaneState.Carrying;
        }
    }

    // Counted from the first failure on, since a replica that is merely slower than the others lacks every value for a moment. A hole rests
    // until the next write, which may never come: where it is one because the store took nothing, nobody else would look for it either.
    private void FallBehind(LaneStep step)
    {
        if (step is LaneStep.Hole && _lag == Lag.Failed)
            Region.MissWrite(_context.Name.Key, _context.Clock.Timestamp);
        else if (!IsOvertaken)
            Region.Figures.Missed.Add(_context.Name.Key, _context.Clock.Timestamp);
        if (_lag != Lag.Failed)
            _lag = step is LaneStep.Unavailable ? Lag.Failed : Lag.Hole;
    }

    private void CatchUp()
    {
        Region.Figures.Missed.Remove(_context.Name.Key);
        if (_lag != Lag.None)
            Region.Figures.Repairs.Add(RepairReason.Lane);
        _lag = Lag.None;
    }

    private void Stop()
    {
        lock (_gate)
            End();
        _leadership.GiveUp();
    }

    // Under the lock.
    private void End() => _state = _state == LaneState.Closing ? LaneState.Closed : LaneState.Resting;

    /// <summary>Why the replica lacks the newest value.</summary>
    private enum Lag
    {
        /// <summary>It does not, or is merely slower than the others.</summary>
        None,

        /// <summary>It had no usable record.</summary>
        Hole,

        /// <summary>It could not be reached, or refused.</summary>
        Failed,
    }
}
