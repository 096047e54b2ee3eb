namespace OrleansPim.Grains.Capacity;

/// <summary>One read of a head, or one opening of a ledger, on its way through the admission queue and the memory budget.</summary>
/// <remarks>Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class Admission(SiloCapacity capacity, MemoryBudget.Account account, OpenPriority priority) : IDisposable
{
    /// <summary>A load takes one unit of the queue for each so many bytes.</summary>
    private const int BytesPerUnit = 128 * 1024;

    private const int MaximumUnits = 32;

    /// <summary>The memory that a load needs at its peak, as a multiple of the bytes that it reads.</summary>
    private const int PeakFactor = 2;

    private OpenPriority _priority = priority;
    private AdmissionQueue.Ticket? _ticket;

    /// <summary>The memory that is reserved for the load, in bytes.</summary>
    public long Reserved { get; private set; }

    /// <summary>A call of this priority waits for the same work.</summary>
    public void Promote(OpenPriority other)
    {
        if (other <= _priority)
            return;
        _priority = other;
        if (_ticket is not null)
            capacity.Queue.Promote(_ticket, other);
    }

    /// <summary>Waits until the head may be read.</summary>
    /// <exception cref="UnavailableException">The silo is overloaded.</exception>
    public Task BeforeHeadAsync() => EnterAsync(1);

    /// <summary>Waits until so many bytes may be loaded, and reserves the memory for them.</summary>
    /// <exception cref="UnavailableException">The silo is overloaded, or the ledger is larger than the whole budget.</exception>
    public async Task BeforeLoadAsync(long length)
    {
        var budget = capacity.Memory;
        if (length > budget.Limit)
        {
            // Without a wait, so that the gateway logs the reason.
            capacity.CountRefusal(_priority);
            throw new UnavailableException(
                $"The subscriber needs {length:N0} bytes of memory, but this silo's whole budget is {budget.Limit:N0}. Nothing is lost. "
                + "Raise the heap limit or Pim:Silo:MemoryBudgetBytes.");
        }

        await EnterAsync((int)Math.Clamp(length / BytesPerUnit, 1, MaximumUnits));
        var bytes = Math.Min(MemoryBudget.ActivationBytes + (length * PeakFactor), budget.Limit);
        if (!await budget.TryReserveAsync(account, bytes))
            throw capacity.Refuse(_priority, "The silo is overloaded: active subscribers use its whole memory budget.");
        Reserved = bytes;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Reserved = 0;
        if (_ticket is not null)
            capacity.Queue.Leave(_ticket);
        _ticket = null;
    }

    private async Task EnterAsync(int units)
    {
        if (_ticket?.Units >= units)
            return;
        Dispose();
        _ticket = capacity.Queue.TryEnter(_priority, units);
        if (_ticket is null || !await capacity.Queue.WaitAsync(_ticket))
            throw capacity.Refuse(_priority, "The silo is overloaded: too many subscribers are waiting to be loaded.");
    }
}
