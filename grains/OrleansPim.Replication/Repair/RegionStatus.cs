using OrleansPim.Replication.Regions;

namespace OrleansPim.Replication.Repair;

/// <summary>Represents the status of a region as seen by its supervisor.</summary>
/// <param name="Region">The region, with its standing.</param>
/// <param name="IsAvailable">Whether its store responded to the last inspection.</param>
/// <param name="Reason">The reason why the region is not responding or has no vote. Empty if it is healthy.</param>
/// <param name="Rebuild">The progress of its rebuild, or <see langword="null"/> if none is running.</param>
public sealed record RegionStatus(Region Region, bool IsAvailable, string Reason, RebuildProgress? Rebuild)
{
    /// <summary>
    /// Gets a value indicating whether a rebuild without automatic admission has finished, so that all data in the region is verified and it may be admitted.
    /// </summary>
    public bool IsVerified { get; init; }
}
