namespace OrleansPim.Grains.History;

/// <summary>Limits the <see cref="EntryChanges.BulkItems"/> that one call compares. A copy of a collection is a short entry, whatever its items.</summary>
/// <remarks>The first such entry is always admitted, so every call makes progress. Not thread-safe.</remarks>
internal sealed class ReplayBudget(int items)
{
    /// <summary>For a page of the history.</summary>
    public const int ForPage = 100_000;

    /// <summary>For an undo: enough to replace a full account twice.</summary>
    public const int ForUndo = 400_000;

    private readonly List<(long Sequence, int Items)> _entries = [];
    private long _spent;

    /// <summary>Whether an entry was refused.</summary>
    public bool IsExceeded => _entries.Count > 1 && _spent > items;

    /// <summary>Whether the entry may be listed. After a refusal, none may.</summary>
    public bool TrySpend(EntryChanges entry)
    {
        if (entry.BulkItems is > 0 and var cost)
        {
            _entries.Add((entry.Entry.Sequence, cost));
            _spent += cost;
        }

        return !IsExceeded;
    }

    /// <summary>After a refusal: the oldest entry above which all entries that were offered fit into a whole budget.</summary>
    public long FindStart()
    {
        var (sum, newestFirst) = (0L, _entries.OrderByDescending(entry => entry.Sequence).ToList());
        return newestFirst.Where((entry, index) => (sum += entry.Items) > items && index > 0).First().Sequence;
    }
}
