namespace OrleansPim.Replication.Ledger.Terms;

/// <summary>The terms and the kept heads of one entry in the <see cref="TermRegister"/>. Dropping the instance abandons them all.</summary>
/// <remarks>At the memory budget, new heads are refused. Phones poll in cycles, so LRU would evict each head before its next use. Thread-safe.</remarks>
internal sealed class Tenure
{
    private readonly KeptSlice[] _slices;
    private readonly long _budget;
    private long _size;
    private long _refusals;
    private long _confirmedAt;
    private uint _swept;

    public Tenure(ulong keeper, long version, long enteredAt, TermOptions options, TimeProvider time)
    {
        (Keeper, Version, _confirmedAt, _budget) = (keeper, version, enteredAt, options.Budget);
        _slices = [.. Enumerable.Range(0, LedgerId.Slices).Select(_ => new KeptSlice(this, options, time))];
    }

    /// <summary>The id of the entry.</summary>
    public ulong Keeper { get; }

    /// <summary>The version of the configuration from before the entry was written.</summary>
    public long Version { get; }

    /// <summary>The memory of the kept heads, in bytes.</summary>
    public long Size => Volatile.Read(ref _size);

    /// <summary>How many heads did not fit.</summary>
    public long Refusals => Interlocked.Read(ref _refusals);

    /// <summary>The timestamp at which the last successful read of the terms began. Read it before a head, because ended terms are dropped first.</summary>
    public long ConfirmedAt => Volatile.Read(ref _confirmedAt);

    /// <inheritdoc cref="KeptSlice.HasSuspect"/>
    public bool HasSuspect => Array.Exists(_slices, slice => slice.HasSuspect);

    public KeptSlice SliceOf(LedgerId id) => _slices[id.Slice];

    /// <summary>Whether a list has this keeper, with no term number lower than before. Other processes may remember a lower term as ended.</summary>
    public bool IsListedIn(TermList list) => _slices.Index().All(slice => list.NumberOf(Keeper, slice.Index) >= slice.Item.Number);

    /// <summary>Drops the heads of ended terms, and confirms the others.</summary>
    /// <param name="list">A list that has this keeper.</param>
    /// <param name="read">The number of its read.</param>
    /// <param name="beganAt">The timestamp at which that read began.</param>
    /// <inheritdoc cref="KeptSlice.Confirm"/>
    public LedgerId? Confirm(TermList list, long read, long beganAt)
    {
        for (var slice = 0; slice < _slices.Length; slice++)
        {
            if (_slices[slice].Confirm(list.NumberOf(Keeper, slice)!.Value, read) is { } stale)
                return stale;
        }

        Volatile.Write(ref _confirmedAt, beganAt);
        return null;
    }

    /// <summary>Frees the expired heads of the next slice if so many bytes do not fit. The caller holds no slice's lock.</summary>
    public void MakeRoom(int size)
    {
        if (Size + size > _budget)
            _slices[Interlocked.Increment(ref _swept) % LedgerId.Slices].DropExpired();
    }

    /// <summary>Counts a head's memory, if it fits.</summary>
    public bool TryCharge(int size)
    {
        if (Interlocked.Add(ref _size, size) <= _budget)
            return true;
        Release(size);
        Interlocked.Increment(ref _refusals);
        return false;
    }

    public void Release(long size) => Interlocked.Add(ref _size, -size);
}
