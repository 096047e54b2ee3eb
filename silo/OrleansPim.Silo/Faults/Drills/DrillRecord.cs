namespace OrleansPim.Silo.Faults.Drills;

/// <summary>The results of the drills run against this node since its start, for the status page.</summary>
/// <remarks>Thread-safe, and in memory only. The reports on disk are the durable record.</remarks>
internal sealed class DrillRecord
{
    /// <summary>The number of most recent results that are kept.</summary>
    public const int MaximumCount = 50;

    private readonly Lock _gate = new();
    private readonly List<DrillResult> _results = [];

    /// <summary>The drills, newest first.</summary>
    public IReadOnlyList<DrillResult> Results
    {
        get
        {
            lock (_gate)
                return [.. _results];
        }
    }

    /// <summary>Records the result of a drill.</summary>
    public void Add(DrillResult result)
    {
        lock (_gate)
        {
            _results.Insert(0, result);
            if (_results.Count > MaximumCount)
                _results.RemoveAt(MaximumCount);
        }
    }
}
