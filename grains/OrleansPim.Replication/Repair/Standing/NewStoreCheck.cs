using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Standing;

/// <summary>Checks that the store of a region that is to join the deployment holds nothing, because filling it would overwrite and delete blobs.</summary>
internal static class NewStoreCheck
{
    /// <summary>Returns why the store must not be filled; <see langword="null"/> if it is empty, or does not exist yet.</summary>
    public static async Task<string?> FindObstacleAsync(Region region, MarkerFinding finding, RepairContext context, CancellationToken cancellationToken)
    {
        if (finding.State is MarkerState.Missing)
            return null;
        if (finding.State is MarkerState.Unavailable)
            return $"The store of region {region.Name} is not responding: {finding.Reason}";
        if (finding.State is not MarkerState.Absent)
            return $"The store of region {region.Name} must be new: "
                + (finding.Marker is not { } other ? finding.Reason
                    : other.Region == region.Name ? "it has a marker from an earlier use. If that data is no longer needed, delete the store."
                    : $"it belongs to region {other.Region}.");
        try
        {
            await foreach (var first in new RetryingRegionStore(region, context).ListAllAsync(string.Empty, pageSize: 1, cancellationToken))
                return $"The store of region {region.Name} must be empty, but contains {first.Key}.";
            return null;
        }
        catch (RegionUnavailableException exception)
        {
            return $"The store of region {region.Name} is not responding: {exception.Message}";
        }
    }
}
