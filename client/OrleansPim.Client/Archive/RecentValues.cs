namespace OrleansPim.Client.Archive;

/// <summary>Remembers the values of at least the last <paramref name="count"/> keys that were used, and at most twice as many. Thread-safe.</summary>
internal sealed class RecentValues<TKey, TValue>(int count)
    where TKey : notnull
    where TValue : class
{
    private readonly Lock _lock = new();
    private Dictionary<TKey, TValue> _newer = [];
    private Dictionary<TKey, TValue> _older = [];

    public TValue? Find(TKey key)
    {
        lock (_lock)
        {
            if (_newer.TryGetValue(key, out var value))
                return value;
            if (_older.TryGetValue(key, out value))
                Set(key, value);
            return value;
        }
    }

    public void Set(TKey key, TValue value)
    {
        lock (_lock)
        {
            _newer[key] = value;
            if (_newer.Count >= count)
                (_older, _newer) = (_newer, []);
        }
    }
}
