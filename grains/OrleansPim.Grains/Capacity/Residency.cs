namespace OrleansPim.Grains.Capacity;

/// <summary>Keeps one activation's charge in the memory budget up to date, and handles the budget's eviction requests.</summary>
/// <remarks>Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class Residency : IDisposable
{
    private readonly SiloCapacity _capacity;
    private readonly MemoryBudget.Account _account;
    private readonly Func<long> _measure;
    private readonly Func<Pin> _getPin;
    private readonly Func<Eviction, Task<bool>> _evictAsync;

    // Completed by the budget, on any thread, with the cause. Replaced only while the budget cannot ask.
    private TaskCompletionSource<Eviction> _request = NewRequest();
    private Task? _listening;
    private long _borrowed;
    private int _oversizedLoans;
    private bool _isEnded;

    /// <param name="capacity">The silo's limits.</param>
    /// <param name="measure">The activation's memory beyond <see cref="MemoryBudget.ActivationBytes"/>.</param>
    /// <param name="getPin">Returns what keeps the activation from ending.</param>
    /// <param name="evictAsync">Drops what it can; returns whether the whole activation ends.</param>
    public Residency(SiloCapacity capacity, Func<long> measure, Func<Pin> getPin, Func<Eviction, Task<bool>> evictAsync)
    {
        (_capacity, _measure, _getPin, _evictAsync) = (capacity, measure, getPin, evictAsync);
        _account = new MemoryBudget.Account(cause => _request.TrySetResult(cause));
    }

    /// <summary>The silo's limits.</summary>
    public SiloCapacity Capacity => _capacity;

    /// <summary>The activation's replays of past states.</summary>
    public ReplayQueue Replays => field ??= new ReplayQueue(this);

    private long Bytes => _isEnded ? 0 : MemoryBudget.ActivationBytes + _measure() + _borrowed;

    /// <summary>Starts one read of a head or one opening.</summary>
    public Admission Admit(OpenPriority priority)
    {
        Listen();
        return new Admission(_capacity, _account, priority);
    }

    /// <summary>Reserves the memory that a change adds to the open ledger. The next <see cref="Touch"/> replaces the reservation.</summary>
    /// <exception cref="UnavailableException">The silo is overloaded.</exception>
    public async ValueTask ReserveAsync(long bytes)
    {
        Listen();
        var isReserved = await _capacity.Memory.TryReserveAsync(_account, Bytes + bytes, static () => OpenPriority.Write);
        if (_isEnded)
            Touch();
        if (!isReserved)
            throw _capacity.Refuse(OpenPriority.Write, SiloCapacity.BudgetIsFull);
    }

    /// <summary>Reserves memory until the result is disposed.</summary>
    /// <remarks>
    /// The memory may be kept for minutes, so the charge rises to at most half of the share of large subscribers; the others need the rest. Only one
    /// subscriber at a time may borrow more, and its excess is not charged.
    /// </remarks>
    /// <exception cref="UnavailableException">The silo is overloaded.</exception>
    public async Task<IDisposable> BorrowAsync(long bytes, OpenPriority priority)
    {
        Listen();
        var counted = Math.Clamp((_capacity.Memory.LargeShare / 2) - Bytes, 0, bytes);
        var isOversized = counted < bytes;
        var isGranted = await _capacity.Memory.TryReserveAsync(_account, Bytes + counted, () => priority)
            && (!isOversized || _capacity.TryStartOversized(this));
        if (isGranted)
            (_borrowed, _oversizedLoans) = (_borrowed + counted, _oversizedLoans + (isOversized ? 1 : 0));
        Touch();
        return isGranted ? new Loan(this, counted, isOversized) : throw _capacity.Refuse(priority, SiloCapacity.BudgetIsFull);
    }

    /// <summary>Charges what the activation holds now, and makes it the most recently used.</summary>
    public void Touch()
    {
        Listen();
        _capacity.Memory.Charge(_account, Bytes, _getPin());
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _isEnded = true;
        _capacity.EndOversized(this);
        _capacity.Memory.EndEviction(_account, 0);
    }

    private static TaskCompletionSource<Eviction> NewRequest() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Awaiting brings the request to the grain's scheduler. The wait must not keep the context of the call that happens to start it.
    private void Listen()
    {
        if (_listening is { IsCompleted: false })
            return;
        using var flow = ExecutionContext.SuppressFlow();
        _listening = ListenAsync();
    }

    private async Task ListenAsync()
    {
        while (await _request.Task is var cause && !_isEnded)
        {
            var (before, ends) = (Bytes, false);
            try
            {
                ends = await _evictAsync(cause);
            }
            finally
            {
                if (cause != Eviction.Idle && (ends || Bytes < before))
                    _capacity.CountEviction();
                _request = NewRequest();
                _capacity.Memory.EndEviction(_account, ends ? 0 : Bytes, _getPin());
            }
        }
    }

    private sealed class Loan(Residency residency, long bytes, bool isOversized) : IDisposable
    {
        private bool _isReturned;

        public void Dispose()
        {
            if (_isReturned)
                return;
            (_isReturned, residency._borrowed) = (true, residency._borrowed - bytes);
            if (isOversized && --residency._oversizedLoans == 0)
                residency._capacity.EndOversized(residency);
            residency.Touch();
        }
    }
}
