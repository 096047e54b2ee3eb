namespace OrleansPim.Drills.Targets;

/// <summary>The servers that store the regions of a dedicated drill cluster. Each stands in for one cloud provider.</summary>
internal interface IRegionProviders
{
    /// <summary>Whether a server stores the region. A folder has no provider.</summary>
    bool HasProvider(string region);

    /// <summary>Kills the region's server for good, and deletes its data and credentials.</summary>
    Task DestroyAsync(string region, CancellationToken cancellationToken);

    /// <summary>Starts a new server with an empty bucket and a new credential. Each silo uses it for the region from its next start.</summary>
    /// <returns>The cause of a failure; <see langword="null"/> on success.</returns>
    Task<string?> MoveAsync(string region, CancellationToken cancellationToken);
}
