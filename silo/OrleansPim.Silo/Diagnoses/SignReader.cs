using Microsoft.Extensions.Options;
using OrleansPim.Replication.Repair;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Diagnoses;

/// <summary>Collects the existing measurements of all regions for diagnosis.</summary>
/// <remarks>Accesses no store. Not thread-safe.</remarks>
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

    /// <summary>Returns the current measurements, in the order of the configuration.</summary>
    public IReadOnlyList<RegionSigns> Read()
    {
        // A gateway does not scrub, so it cannot know whether a region is complete enough to be the source of a rebuild.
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
