namespace OrleansPim.Contracts.Limits;

/// <summary>Counts events for each key, in a fixed window that starts with the key's first event.</summary>
/// <remarks>
/// Thread-safe. A full table drops the quarter of its keys with the lowest counts, the oldest first. So a flood of keys never locks out a new key, and it
/// resets a key only if three quarters of the table have counts at least as high.
/// </remarks>
/// <param name="window">How long a count lasts.</param>
/// <param name="capacity">The maximum number of keys.</param>
/// <param name="time">The clock.</param>
internal sealed class KeyedCounter<TKey>(TimeSpan window, int capacity, TimeProvider time)
    where TKey : notnull
{
    private readonly Lock _lock = new();
    private readonly Dictionary<TKey, (long Count, long Since)> _entries = [];

    /// <summary>Returns the number of events in the key's current window.</summary>
    public long CountOf(TKey key)
    {
        lock (_lock)
            return CountAt(time.GetTimestamp(), _entries.GetValueOrDefault(key));
    }

    /// <summary>Counts an event, and tells whether it is among the first <paramref name="limit"/> of its window.</summary>
    public bool TryTake(TKey key, int limit) => Add(key) <= limit;

    /// <summary>Counts events, and returns the key's new count.</summary>
    public long Add(TKey key, long count = 1)
    {
        lock (_lock)
        {
            var now = time.GetTimestamp();
            if (!_entries.TryGetValue(key, out var entry))
                _entries.MakeRoom(capacity, other => (CountAt(now, other), other.Since));
            return (_entries[key] = CountAt(now, entry) == 0 ? (count, now) : (entry.Count + count, entry.Since)).Count;
        }
    }

    /// <summary>Returns the time until the key's window ends; zero without a window.</summary>
    public TimeSpan RemainingWindowOf(TKey key)
    {
        lock (_lock)
            return _entries.TryGetValue(key, out var entry) && time.GetElapsedTime(entry.Since) is var age && age < window ? window - age : TimeSpan.Zero;
    }

    /// <summary>Ends all windows, and returns their counts.</summary>
    public (TKey Key, long Count)[] Drain()
    {
        lock (_lock)
        {
            var counts = _entries.Select(entry => (entry.Key, entry.Value.Count)).ToArray();
            _entries.Clear();
            return counts;
        }
    }

    /// <summary>Ends the key's window.</summary>
    public void Reset(TKey key)
    {
        lock (_lock)
            _entries.Remove(key);
    }

    private long CountAt(long now, (long Count, long Since) entry) => time.GetElapsedTime(entry.Since, now) < window ? entry.Count : 0;
}
