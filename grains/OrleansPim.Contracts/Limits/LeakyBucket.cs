namespace OrleansPim.Contracts.Limits;

/// <summary>The rate limiter: work raises a level, which falls at a constant rate. <see cref="KeyedCounter{TKey}"/> counts in fixed windows instead.</summary>
/// <remarks>All times are from one monotonic clock, such as <see cref="LimitExtensions.GetMonotonicTime"/>. Not thread-safe.</remarks>
/// <param name="leak">The amount by which the level falls in a period.</param>
/// <param name="period">The period.</param>
internal sealed class LeakyBucket(double leak, TimeSpan period)
{
    private double _level;
    private TimeSpan _changedAt;

    /// <summary>The amount by which the level falls in a period. A new value applies from the last change of the level.</summary>
    public double Leak { get; set; } = leak;

    /// <summary>The time at which the level reaches zero.</summary>
    public TimeSpan EmptyAt => _changedAt + (period * (_level / Leak));

    public double LevelAt(TimeSpan now) => Math.Clamp(_level - (Leak * ((now - _changedAt) / period)), 0, _level);

    /// <summary>Adds an amount, which may be negative, and returns the new level. The level stays between zero and <paramref name="ceiling"/>.</summary>
    public double Add(double amount, TimeSpan now, double ceiling = double.MaxValue)
    {
        (_level, _changedAt) = (Math.Clamp(LevelAt(now) + amount, 0, ceiling), now);
        return _level;
    }

    /// <summary>Adds an amount, unless the level would exceed <paramref name="capacity"/>.</summary>
    public bool TryAdd(double amount, TimeSpan now, double capacity)
    {
        if (LevelAt(now) + amount > capacity)
            return false;
        Add(amount, now);
        return true;
    }
}

/// <summary>The clock of limits, and the bound on their tables.</summary>
internal static class LimitExtensions
{
    /// <summary>Returns the clock's timestamp as the time since an arbitrary origin.</summary>
    public static TimeSpan GetMonotonicTime(this TimeProvider time) =>
        new((long)((Int128)time.GetTimestamp() * TimeSpan.TicksPerSecond / time.TimestampFrequency));

    /// <summary>Drops the least used quarter of a full table, so that a flood of keys neither locks out a new key nor resets a busy one.</summary>
    public static void MakeRoom<TKey, TValue, TUse>(this Dictionary<TKey, TValue> table, int capacity, Func<TValue, TUse> use)
        where TKey : notnull
    {
        if (table.Count < capacity)
            return;
        foreach (var (key, _) in table.OrderBy(entry => use(entry.Value)).Take((capacity + 3) / 4).ToList())
            table.Remove(key);
    }
}
