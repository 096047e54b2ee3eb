using OrleansPim.Replication.Regions;

namespace OrleansPim.Replication.Repair.Standing;

/// <summary>Operators' requests (orders) for quarantined regions. They override the supervisor's automatic behaviour.</summary>
/// <remarks>Thread-safe. Requests are kept only in this process's memory. After a restart the automatic rebuild applies, which is always safe.</remarks>
internal sealed class RegionOrders
{
    private readonly Lock _gate = new();
    private readonly HashSet<RegionName> _held = [];
    private readonly Dictionary<RegionName, bool> _rebuilds = [];
    private readonly HashSet<RegionName> _verified = [];

    /// <summary>Requests a rebuild, with or without admitting the region to vote afterwards.</summary>
    public void Rebuild(RegionName region, bool admits)
    {
        lock (_gate)
        {
            _held.Remove(region);
            _rebuilds[region] = admits;
        }
    }

    /// <summary>Whether a quarantined region may be rebuilt now.</summary>
    /// <param name="region">Which region.</param>
    /// <param name="byItself">Whether a rebuild may start without an operator's request.</param>
    public bool MayRebuild(RegionName region, bool byItself)
    {
        lock (_gate)
            return _rebuilds.ContainsKey(region) || (byItself && !_held.Contains(region));
    }

    /// <summary>Whether a rebuild of the region ends with its vote.</summary>
    public bool Admits(RegionName region)
    {
        lock (_gate)
            return !_rebuilds.TryGetValue(region, out var admits) || admits;
    }

    /// <summary>Records that a rebuild without admission has verified the whole region.</summary>
    public void Verify(RegionName region)
    {
        lock (_gate)
        {
            _rebuilds.Remove(region);
            _held.Add(region);
            _verified.Add(region);
        }
    }

    /// <summary>Whether everything in the region was verified since it was quarantined.</summary>
    public bool IsVerified(RegionName region)
    {
        lock (_gate)
            return _verified.Contains(region);
    }

    /// <summary>Clears all requests for a region, once it votes again.</summary>
    public void Forget(RegionName region)
    {
        lock (_gate)
        {
            _held.Remove(region);
            _rebuilds.Remove(region);
            _verified.Remove(region);
        }
    }
}
