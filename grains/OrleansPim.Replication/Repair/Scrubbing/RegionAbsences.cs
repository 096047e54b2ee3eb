using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;

namespace OrleansPim.Replication.Repair.Scrubbing;

/// <summary>Tracks which regions can be scrubbed, and queues the repair that a region needs when it returns.</summary>
/// <remarks>One call of <see cref="Observe"/> at a time; <see cref="Usable"/> may be read from any thread.</remarks>
internal sealed class RegionAbsences(RegionSupervisor supervisor, ReplicaClock clock)
{
    /// <summary>An absence of this length is an outage. After a shorter one, such as a failed read of the marker, only the known misses are repaired.</summary>
    public static readonly TimeSpan Outage = TimeSpan.FromSeconds(10);

    private readonly Dictionary<Region, long> _awaySince = [];
    private volatile IReadOnlyList<Region> _usable = [];

    /// <summary>The regions that responded and voted at the last observation.</summary>
    public IReadOnlyList<Region> Usable => _usable;

    /// <summary>Evaluates the supervisor's last inspection.</summary>
    /// <returns><see cref="Usable"/>.</returns>
    public IReadOnlyList<Region> Observe()
    {
        var usable = new List<Region>();
        foreach (var (region, isAvailable, _, _) in supervisor.Statuses)
        {
            var standing = region.Standing;
            if (!isAvailable || !standing.HasVote)
            {
                _awaySince.TryAdd(region, clock.Timestamp);

                // Registers are not written to a suspended region. Any other quarantine ends with a new incarnation, which has no valid comparison.
                if (standing.IsWithheld)
                    region.Repairs.RequestComparison();
                continue;
            }

            usable.Add(region);
            if (!_awaySince.Remove(region, out var since))
                continue;
            region.QueueMissedWrites();
            if (clock.ElapsedSince(since) >= Outage)
                region.Repairs.RequestComparison();
        }

        return _usable = usable;
    }
}
