using OrleansPim.Replication;

namespace OrleansPim.Grains.Capacity;

/// <summary>Limits how much a silo loads from the regions at once, and refuses at once what would wait too long.</summary>
/// <remarks>
/// Work is counted in units: reading a head takes one, loading a ledger takes more as the ledger grows. Waiting work is admitted by priority, and
/// in order of arrival within a priority. Thread-safe.
/// </remarks>
/// <param name="capacity">How many units may be in progress at once.</param>
/// <param name="time">The clock.</param>
internal sealed class AdmissionQueue(int capacity, TimeProvider time)
{
    /// <summary>The most openings of one priority or higher that wait.</summary>
    public const int MaximumLength = 1_024;

    /// <summary>A backlog of so many times the capacity is always accepted, since the first openings of a process are slow and predict nothing.</summary>
    public const int GuaranteedBacklog = 4;

    /// <summary>Beyond the guaranteed backlog, work that is predicted to wait longer than this is refused.</summary>
    public static readonly TimeSpan TargetWait = TimeSpan.FromSeconds(1.5);

    /// <summary>Work that has waited so long is refused, whatever was predicted.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly LinkedList<Ticket>[] _waiting = [[], [], []];
    private readonly long[] _waitingUnits = new long[3];
    private int _running;

    // A moving average of how long a unit is held, over about the last `capacity` units.
    private double _holdSeconds;

    /// <summary>How many openings wait.</summary>
    public int Length
    {
        get
        {
            lock (_gate)
                return _waiting.Sum(list => list.Count);
        }
    }

    /// <summary>Takes a place in the queue. Await <see cref="WaitAsync"/> before the work, and call <see cref="Leave"/> in any case.</summary>
    /// <returns><see langword="null"/> if the silo is overloaded.</returns>
    public Ticket? TryEnter(OpenPriority priority, int units)
    {
        var ticket = new Ticket(Math.Clamp(units, 1, capacity)) { Priority = priority };
        lock (_gate)
        {
            var (count, ahead) = (0, 0L);
            for (var level = (int)priority; level < _waiting.Length; level++)
                (count, ahead) = (count + _waiting[level].Count, ahead + _waitingUnits[level]);
            var isBacklogged = ahead >= (long)GuaranteedBacklog * capacity && ahead * _holdSeconds / capacity > TargetWait.TotalSeconds;
            if (count >= MaximumLength || isBacklogged)
                return null;
            Enqueue(ticket);
            Admit();
        }

        return ticket;
    }

    /// <summary>Waits until the work may start.</summary>
    /// <returns><see langword="false"/> after <see cref="Timeout"/>.</returns>
    public async ValueTask<bool> WaitAsync(Ticket ticket)
    {
        if (ticket.Admitted.Task.IsCompleted)
            return true;
        using var stop = new CancellationTokenSource();
        await Task.WhenAny(ticket.Admitted.Task, Task.Delay(Timeout, time, stop.Token));
        stop.CancelHere();
        return ticket.Admitted.Task.IsCompleted;
    }

    /// <summary>Raises the priority of waiting work, because a more urgent call now waits for it too.</summary>
    public void Promote(Ticket ticket, OpenPriority priority)
    {
        lock (_gate)
        {
            if (ticket.Node.List is null || ticket.Priority >= priority)
                return;
            Dequeue(ticket);
            ticket.Priority = priority;
            Enqueue(ticket);
            Admit();
        }
    }

    /// <summary>Gives up a place, or ends admitted work. Call it once for each ticket.</summary>
    public void Leave(Ticket ticket)
    {
        lock (_gate)
        {
            if (ticket.Node.List is not null)
            {
                Dequeue(ticket);
            }
            else
            {
                _running -= ticket.Units;
                _holdSeconds += (time.GetElapsedTime(ticket.AdmittedAt).TotalSeconds - _holdSeconds) * ticket.Units / capacity;
            }

            Admit();
        }
    }

    // Stops at the first that does not fit, so small work never starves large work.
    private void Admit()
    {
        for (var level = _waiting.Length - 1; level >= 0; level--)
        {
            while (_waiting[level].First?.Value is { } ticket)
            {
                if (_running + ticket.Units > capacity)
                    return;
                Dequeue(ticket);
                _running += ticket.Units;
                ticket.AdmittedAt = time.GetTimestamp();
                ticket.Admitted.SetResult();
            }
        }
    }

    private void Enqueue(Ticket ticket)
    {
        _waiting[(int)ticket.Priority].AddLast(ticket.Node);
        _waitingUnits[(int)ticket.Priority] += ticket.Units;
    }

    private void Dequeue(Ticket ticket)
    {
        _waiting[(int)ticket.Priority].Remove(ticket.Node);
        _waitingUnits[(int)ticket.Priority] -= ticket.Units;
    }

    /// <summary>A place in the queue. Only the queue changes it.</summary>
    internal sealed class Ticket
    {
        public Ticket(int units) => (Units, Node) = (units, new LinkedListNode<Ticket>(this));

        public int Units { get; }

        public LinkedListNode<Ticket> Node { get; }

        public OpenPriority Priority { get; set; }

        public long AdmittedAt { get; set; }

        public TaskCompletionSource Admitted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
