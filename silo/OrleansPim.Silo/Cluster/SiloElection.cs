namespace OrleansPim.Silo.Cluster;

/// <summary>Chooses the one silo of a cluster that runs a shared background task: the oldest active one.</summary>
/// <remarks>Thread-safe. Silos may disagree for a moment, and each cluster chooses its own, so the task must tolerate a second runner.</remarks>
internal sealed class SiloElection(ISiloStatusOracle silos)
{
    public bool IsElected => silos.SiloAddress.Equals(silos.GetApproximateSiloStatuses(onlyActive: true).Keys.Min());
}
