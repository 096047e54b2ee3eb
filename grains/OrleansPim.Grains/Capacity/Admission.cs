using OrleansPim.Replication.Ledger;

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

    /// <summary>The priority at which the work was refused; <see langword="null"/> if it was not.</summary>
    public OpenPriority? RefusedAt { get; private set; }

    /// <summary>Raises the priority, because a call of the given priority now waits for the same work.</summary>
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

    /// <summary>Waits until a head's blobs may be loaded, and reserves the memory for them.</summary>
    /// <param name="head">The head.</param>
    /// <param name="isPartial">Whether the bodies of packed items are left out.</param>
    /// <exception cref="UnavailableException">The silo is overloaded, or the ledger is larger than the whole budget.</exception>
    public Task BeforeLoadAsync(LedgerHead head, bool isPartial)
    {
        // Entries count half, because many replace each other. SiloCapacity.MaximumStateLength relies on this.
        var length = isPartial ? head.PartialLoadLength : head.LoadLength;
        if (length - (head.ReplayLength / 2) <= capacity.Memory.Limit || _priority >= OpenPriority.Deletion)
            return BeforeLoadAsync(length);

        // The exception has no RetryAfter, so that the gateway logs its reason.
        RefusedAt = _priority;
        capacity.CountRefusal(_priority);
        throw new UnavailableException(
            $"The subscriber needs {length:N0} bytes of memory, but this silo's whole budget is {capacity.Memory.Limit:N0}. Nothing is lost. "
            + "Raise the heap limit or Pim:Silo:MemoryBudgetBytes.");
    }

    /// <summary>Waits until so many bytes may be loaded, and reserves the memory for them.</summary>
    /// <exception cref="UnavailableException">The silo is overloaded.</exception>
    public async Task BeforeLoadAsync(long length)
    {
        var (budget, units) = (capacity.Memory, (int)Math.Clamp(length / BytesPerUnit, 1, MaximumUnits));
        var bytes = Math.Min(MemoryBudget.ActivationBytes + (length * PeakFactor), budget.LargeShare);
        await EnterAsync(units);
        if (!budget.TryReserve(account, bytes, _priority))
        {
            // Waiting for memory loads nothing, so other work gets the units meanwhile.
            capacity.Queue.Shrink(_ticket!);
            if (!await budget.TryReserveAsync(account, bytes, () => _priority))
                throw Refuse(SiloCapacity.BudgetIsFull);
        }

        Reserved = bytes;
        await EnterAsync(units);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (Reserved > 0)
            capacity.Memory.EndOverdraft(account);
        Reserved = 0;
        LeaveQueue();
    }

    private async Task EnterAsync(int units)
    {
        if (_ticket?.Units >= Math.Min(units, capacity.Queue.MaximumUnits))
            return;
        LeaveQueue();
        _ticket = capacity.Queue.TryEnter(_priority, units);
        if (_ticket is null || !await capacity.Queue.WaitAsync(_ticket))
            throw Refuse("The silo is overloaded: too many subscribers are waiting to be loaded.");
    }

    private void LeaveQueue()
    {
        if (_ticket is not null)
            capacity.Queue.Leave(_ticket);
        _ticket = null;
    }

    private UnavailableException Refuse(string reason)
    {
        RefusedAt = _priority;
        return capacity.Refuse(_priority, reason);
    }
}
