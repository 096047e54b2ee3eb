namespace OrleansPim.Drills.Targets;

/// <summary>The system under test: a node, a local cluster or a remote cluster.</summary>
/// <param name="Silos">Its silos.</param>
/// <param name="Gateways">Where phones connect; at least one.</param>
/// <param name="Grains">How the client library finds the silos; <see langword="null"/> if the library is not used.</param>
/// <param name="Cluster">The name of the cluster in Orleans.</param>
/// <param name="Processes">Its processes; <see langword="null"/> where they cannot be reached.</param>
internal sealed record DrillTarget(
    SiloGroup Silos, IReadOnlyList<Uri> Gateways, ISiloDirectory? Grains, string Cluster, IClusterProcesses? Processes)
{
    /// <summary>The node, if it was started for drills alone; <see langword="null"/> otherwise.</summary>
    public ILoneNode? Node { get; init; }

    /// <summary>The regions' servers, if the cluster was started for one drill alone; <see langword="null"/> otherwise.</summary>
    public IRegionProviders? Providers { get; init; }
}
