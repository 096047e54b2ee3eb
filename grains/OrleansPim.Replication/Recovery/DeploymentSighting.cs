namespace OrleansPim.Replication.Recovery;

/// <summary>Represents the observed high-water mark of all regions. It is meant to be stored outside the regions, for rollback detection.</summary>
/// <param name="Deployment">The id of the deployment.</param>
/// <param name="Version">The version of its configuration.</param>
/// <param name="Recovery">The latest recovery in that configuration, or <see langword="null"/> if there has been none.</param>
/// <param name="Stores">The high-water marks of the stores, by region.</param>
public sealed record DeploymentSighting(Guid Deployment, long Version, Guid? Recovery, IReadOnlyDictionary<string, StoreSighting> Stores)
{
    /// <summary>
    /// Determines whether all regions have been rolled back since this observation. If only one or two are rolled back, the regions detect that themselves.
    /// </summary>
    /// <param name="now">The current high-water mark.</param>
    /// <param name="quorum">The number of regions in a quorum.</param>
    /// <remarks>
    /// This method is pure. A recovery that started after this observation accounts for everything before it, and has raised the configuration version above
    /// any that could have been observed. An older software version that does not support recoveries, and drops them from the configuration, has not raised it
    /// that way.
    /// </remarks>
    public bool IsAheadOf(DeploymentSighting now, int quorum)
    {
        if (Deployment != now.Deployment)
            return false;
        if (now.Version < Version)
            return true;
        if (now.Recovery != Recovery)
            return false;
        var same = now.Stores.Where(line => Stores.TryGetValue(line.Key, out var seen) && seen.Incarnation == line.Value.Incarnation).ToList();
        return same.Count >= quorum && same.TrueForAll(line => line.Value.Counter < Stores[line.Key].Counter);
    }
}
