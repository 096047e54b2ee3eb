using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Silo.Regions.Start;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Regions;

/// <summary>Notices when the region stores of a running node are all gone, and stops it.</summary>
/// <remarks>Judges nothing else: who has a vote is decided by the supervisor, from markers and the configuration.</remarks>
internal sealed class LossWatch(RegionSet regions, NodeStop stop, TimeProvider time, RegionSupervisor? supervisor = null) : IPeriodicJob
{
    /// <summary>How many looks in a row must find everything gone: one could meet folders that are being moved.</summary>
    private const int LooksThatProveLoss = 2;

    private int _lost;

    public TimeSpan Period => TimeSpan.FromSeconds(2);

    /// <summary>Looks at every store once, all at the same time.</summary>
    public async Task<IReadOnlyList<StoreFinding>> LookAsync(CancellationToken cancellationToken) => await Task.WhenAll(
        regions.Regions.Select(region => StoreProbe.LookAsync(region.Store, time, cancellationToken)));

    /// <summary>Looks once, and stops the node if everything was gone the last time too.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // The supervisor reads the markers every second anyway, and a listing costs as much as a write.
        var hasQuorum = supervisor?.Statuses.Count(status => status.IsAvailable && status.Region.Standing.HasVote) >= regions.Quorum.Size;
        _lost = !hasQuorum && IsEverythingLost(await LookAsync(cancellationToken)) ? _lost + 1 : 0;
        if (_lost == LooksThatProveLoss)
        {
            stop.Because(
                NodeExitCode.DataMissing,
                "All region stores were deleted while the node was running. It stops instead of starting empty, because phones would then "
                + "delete their own copies. Restore the regions' folders or containers, then restart. If they are permanently lost, "
                + "`pim doctor` prints the next command.");
        }
    }

    /// <summary>
    /// Also true when the first store to be deleted was being remade while the others went: it is quarantined, and nothing is left
    /// that it could be rebuilt from.
    /// </summary>
    private bool IsEverythingLost(IReadOnlyList<StoreFinding> findings)
    {
        // Before and after a resize, the settings list two stores that are not the deployment's.
        var listed = supervisor?.Configuration?.Incarnations;
        var stores = regions.Regions.Zip(findings, (region, finding) => (Region: region, Finding: finding))
            .Where(store => listed is null || listed.Count >= findings.Count || listed.ContainsKey(store.Region.Name)).ToList();
        var gone = stores.Count(store => store.Finding is StoreFinding.Missing or StoreFinding.Empty);
        var worthless = stores.Count(store =>
            store.Finding is StoreFinding.Formed or StoreFinding.Inhabited && store.Region.Standing is { IsQuarantined: true, IsWithheld: false });
        return gone > stores.Count / 2 && gone + worthless == stores.Count;
    }
}
