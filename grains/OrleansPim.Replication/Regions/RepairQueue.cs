using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Regions;

/// <summary>The keys that the scrubber must check in one region, and whether it must compare everything instead.</summary>
/// <remarks>
/// Every request gets a ticket, a growing number. A repair removes only requests up to the ticket with which it began, so a write that is missed again
/// during its repair stays queued. This type is thread-safe.
/// </remarks>
internal sealed class RepairQueue
{
    /// <summary>The maximum number of keys. If the queue overflows, a comparison of the whole region is requested instead.</summary>
    public const int Capacity = MissedWrites.MaximumCount;

    private readonly Lock _gate = new();
    private readonly Dictionary<BlobKey, long> _keys = [];
    private long _ticket;
    private long? _comparison;

    /// <summary>Whether nothing waits for the scrubber.</summary>
    public bool IsEmpty
    {
        get
        {
            lock (_gate)
                return _keys.Count == 0 && _comparison is null;
        }
    }

    /// <summary>The ticket of the pending request for a comparison, or <see langword="null"/> if there is none.</summary>
    public long? Comparison
    {
        get
        {
            lock (_gate)
                return _comparison;
        }
    }

    /// <summary>Queues a key that may be missing or outdated.</summary>
    public void Add(BlobKey key)
    {
        if (key == MissedWrites.ScrubProgress)
            return;
        lock (_gate)
        {
            if (_keys.Count < Capacity || _keys.ContainsKey(key))
                _keys[key] = ++_ticket;
            else
                _comparison = ++_ticket;
        }
    }

    /// <summary>Requests a comparison, because the region may lack keys that this process cannot name.</summary>
    public void RequestComparison()
    {
        lock (_gate)
            _comparison = ++_ticket;
    }

    /// <summary>Returns the queued keys, and the ticket for <see cref="CompleteKeys"/>.</summary>
    public (IReadOnlyList<BlobKey> Keys, long Ticket) Peek()
    {
        lock (_gate)
            return ([.. _keys.Keys], _ticket);
    }

    /// <summary>Removes the keys that were not queued again after the ticket was issued.</summary>
    public void CompleteKeys(long ticket)
    {
        lock (_gate)
        {
            foreach (var (key, _) in _keys.Where(entry => entry.Value <= ticket).ToList())
                _keys.Remove(key);
        }
    }

    /// <summary>Removes the request for a comparison, unless it was renewed after the ticket was issued.</summary>
    public void CompleteComparison(long ticket)
    {
        lock (_gate)
        {
            if (_comparison <= ticket)
                _comparison = null;
        }
    }
}
