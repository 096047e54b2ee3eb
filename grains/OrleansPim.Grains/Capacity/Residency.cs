namespace OrleansPim.Grains.Capacity;

/// <summary>Keeps one activation's charge in the memory budget up to date, and handles the budget's eviction requests.</summary>
/// <remarks>Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class Residency : IDisposable
{
    private readonly SiloCapacity _capacity;
    private readonly MemoryBudget.Account _account;
    private readonly Func<long> _measure;
    private readonly Func<Task<bool>> _evictAsync;

    // Completed by the budget, on any thread, with whether memory is short. Replaced only while the budget cannot ask.
    private TaskCompletionSource<bool> _request = NewRequest();
    private Task? _listening;
    private bool _isEnded;

    /// <param name="capacity">The silo's limits.</param>
    /// <param name="measure">The activation's memory beyond <see cref="MemoryBudget.ActivationBytes"/>.</param>
    /// <param name="evictAsync">Drops what it can; returns whether the whole activation ends.</param>
    public Residency(SiloCapacity capacity, Func<long> measure, Func<Task<bool>> evictAsync)
    {
        (_capacity, _measure, _evictAsync) = (capacity, measure, evictAsync);
        _account = new MemoryBudget.Account(isForRoom => _request.TrySetResult(isForRoom));
    }

    private long Bytes => _isEnded ? 0 : MemoryBudget.ActivationBytes + _measure();

    /// <summary>Starts one read of a head or one opening.</summary>
    public Admission Admit(OpenPriority priority)
    {
        Listen();
        return new Admission(_capacity, _account, priority);
    }

    /// <summary>Charges what the activation holds now, and makes it the most recently used.</summary>
    public void Touch()
    {
        Listen();
        _capacity.Memory.Charge(_account, Bytes);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _isEnded = true;
        _capacity.Memory.EndEviction(_account, 0);
    }

    private static TaskCompletionSource<bool> NewRequest() => new(TaskCreationOptions.RunContinuationsAsynchronously);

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
        while (await _request.Task is var isForRoom && !_isEnded)
        {
            var (before, ends) = (Bytes, false);
            try
            {
                ends = await _evictAsync();
            }
            finally
            {
                if (isForRoom && (ends || Bytes < before))
                    _capacity.CountEviction();
                _request = NewRequest();
                _capacity.Memory.EndEviction(_account, ends ? 0 : Bytes);
            }
        }
    }
}
