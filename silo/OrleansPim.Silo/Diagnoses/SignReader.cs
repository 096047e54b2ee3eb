using Microsoft.Extensions.Options;
using OrleansPim.Replication.Repair;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Diagnoses;

/// <summary>Gathers the signs of all regions, from what others have measured.</summary>
/// <remarks>Touches no store. Reads are one at a time.</remarks>
internal sealed class SignReader(
    ConfiguredRegions regions,
    RegionSupervisor supervisor,
    RegionScrubber scrubber,
    SupervisorOptions supervision,
    IOptions<NodeOptions> options,
    TimeProvider time)
{
    private readonly RegionRecord[] _records = [.. regions.Set.Regions.Select((region, index) =>
        new RegionRecord(region, regions.HealthOf(region.Name), RegionPlace.Of(options.Value.Regions[index], options.Value.PathOf(options.Value.Regions[index])), time))];

    /// <summary>The signs now, in the order of the configuration.</summary>
    public IReadOnlyList<RegionSigns> Read()
    {
        // A gateway compares nothing, so it cannot tell that another region may be refilled from this one.
        var compares = options.Value.Role.HoldsLedgers();
        return [.. supervisor.Statuses.Select((status, index) => _records[index].Read(status) with
        {
            IsCompared = compares && scrubber.IsComplete(status.Region),
            IsUnlisted = supervisor.Configuration?.Incarnations.ContainsKey(status.Region.Name) == false,
            RebuildsByItself = supervision.RebuildsByItself,
            Credential = regions.CredentialOf(status.Region.Name),
        })];
    }
}
