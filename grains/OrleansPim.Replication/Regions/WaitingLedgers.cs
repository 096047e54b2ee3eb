namespace OrleansPim.Replication.Regions;

/// <summary>The ledgers for which this process refused a request because a full restore has not written their data yet.</summary>
/// <remarks>Only a hint for the order of the restore, so ids beyond the limit are dropped. Thread-safe.</remarks>
internal sealed class WaitingLedgers
{
    /// <summary>The most ids that are kept between two calls of <see cref="Take"/>.</summary>
    public const int Maximum = 64;

    private readonly Lock _gate = new();
    private readonly List<string> _ids = [];

    /// <summary>Records that a request for a ledger was refused.</summary>
    public void Add(string ledger)
    {
        lock (_gate)
        {
            if (_ids.Count < Maximum && !_ids.Contains(ledger))
                _ids.Add(ledger);
        }
    }

    /// <summary>Returns the recorded ids, oldest first, and forgets them.</summary>
    public IReadOnlyList<string> Take()
    {
        lock (_gate)
        {
            string[] ids = [.. _ids];
            _ids.Clear();
            return ids;
        }
    }
}
