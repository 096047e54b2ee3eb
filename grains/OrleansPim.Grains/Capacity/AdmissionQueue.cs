using OrleansPim.Replication;

namespace OrleansPim.Grains.Capacity;

/// <summary>Limits how much a silo loads from the regions at once, and refuses at once what would wait too long.</summary>
/// <remarks>
/// Work is counted in units: reading a head takes one, loading a ledger takes more as the ledger grows. Waiting work is admitted by priority, and
/// in order of arrival within a priority. One load takes at most a quarter of the capacity. All <em>large</em> loads, those of several units, take
/// at most three quarters, and other work passes those that wait for this share. One revocation at a time may exceed the capacity. Thread-safe.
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

    // The waiting loads of one unit and of several units, each indexed by priority.
    private readonly Line[] _small = NewLines(), _large = NewLines();
    private int _running;
    private int _runningLarge;
    private long _arrivals;
    private Ticket? _overdraft;

    // A moving average of how long a unit is held, over about the last `capacity` units.
    private double _holdSeconds;

    /// <summary>How many openings wait.</summary>
    public int Length
    {
        get
        {
            lock (_gate)
                return _small.Concat(_large).Sum(line => line.Tickets.Count);
        }
    }

    /// <summary>How many units are in progress.</summary>
    public int Running => Volatile.Read(ref _running);

    /// <summary>The most units that one load takes.</summary>
    public int MaximumUnits { get; } = Math.Max(1, capacity / 4);

    /// <summary>Takes a place in the queue. Await <see cref="WaitAsync"/> before the work, and call <see cref="Leave"/> in any case.</summary>
    /// <returns><see langword="null"/> if the silo is overloaded.</returns>
    public Ticket? TryEnter(OpenPriority priority, int units)
    {
        var ticket = new Ticket(Math.Clamp(units, 1, MaximumUnits)) { Priority = priority };
        lock (_gate)
        {
            var (count, ahead) = (0, 0L);
            for (var level = (int)priority; level < _small.Length; level++)
            {
                (count, ahead) = (count + _small[level].Tickets.Count, ahead + _small[level].Units);
                if (ticket.IsLarge)
                    (count, ahead) = (count + _large[level].Tickets.Count, ahead + _large[level].Units);
            }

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
        await OneScheduler.WaitForSignalAsync(ticket.Admitted.Task, Timeout, time);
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

    /// <summary>Reduces admitted work to one unit.</summary>
    public void Shrink(Ticket ticket)
    {
        lock (_gate)
        {
            CountRunning(ticket, -1);
            ticket.Units = 1;
            CountRunning(ticket, 1);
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
                CountRunning(ticket, -1);
                _overdraft = _overdraft == ticket ? null : _overdraft;
                _holdSeconds += (time.GetElapsedTime(ticket.AdmittedAt).TotalSeconds - _holdSeconds) * ticket.Units / capacity;
            }

            Admit();
        }
    }

    private static Line[] NewLines() => [.. Enum.GetValues<OpenPriority>().Select(_ => new Line())];

    // Stops at the first that does not fit the capacity, so small work never starves large work.
    private void Admit()
    {
        while (FindNext() is { } ticket)
        {
            if (_running + ticket.Units > capacity)
            {
                if (ticket.Priority != OpenPriority.Revocation || _overdraft is not null)
                    return;
                _overdraft = ticket;
            }

            Dequeue(ticket);
            CountRunning(ticket, 1);
            ticket.AdmittedAt = time.GetTimestamp();
            ticket.Admitted.SetResult(true);
        }
    }

    private Ticket? FindNext()
    {
        var isShareTaken = false;
        for (var level = _small.Length - 1; level >= 0; level--)
        {
            var (small, large) = (_small[level].Tickets.First?.Value, _large[level].Tickets.First?.Value);
            isShareTaken |= large is { Priority: not OpenPriority.Revocation } && _runningLarge + large.Units > capacity - MaximumUnits;
            if ((large is null || isShareTaken || small?.Arrival < large.Arrival ? small : large) is { } next)
                return next;
        }

        return null;
    }

    private void CountRunning(Ticket ticket, int sign)
    {
        _running += sign * ticket.Units;
        _runningLarge += ticket.IsLarge ? sign * ticket.Units : 0;
    }

    private Line LineOf(Ticket ticket) => (ticket.IsLarge ? _large : _small)[(int)ticket.Priority];

    private void Enqueue(Ticket ticket)
    {
        ticket.Arrival = ++_arrivals;
        LineOf(ticket).Tickets.AddLast(ticket.Node);
        LineOf(ticket).Units += ticket.Units;
    }

    private void Dequeue(Ticket ticket)
    {
        LineOf(ticket).Tickets.Remove(ticket.Node);
        LineOf(ticket).Units -= ticket.Units;
    }

    /// <summary>Waiting work in order of arrival, and the sum of its units.</summary>
    private sealed class Line
    {
        public LinkedList<Ticket> Tickets { get; } = [];

        public long Units { get; set; }
    }

    /// <summary>A place in the queue. Only the queue changes it.</summary>
    internal sealed class Ticket
    {
        public Ticket(int units) => (Units, Node) = (units, new LinkedListNode<Ticket>(this));

        public int Units { get; set; }

        public bool IsLarge => Units > 1;

        public long Arrival { get; set; }

        public LinkedListNode<Ticket> Node { get; }

        public OpenPriority Priority { get; set; }

        public long AdmittedAt { get; set; }

        public TaskCompletionSource<bool> Admitted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
