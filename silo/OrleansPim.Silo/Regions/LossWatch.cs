using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Silo.Regions.Start;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Regions;

/// <summary>Notices when the region stores of a running node are all gone, and stops it.</summary>
/// <remarks>It does not decide which stores vote. The supervisor does that, from the markers and the configuration.</remarks>
internal sealed class LossWatch(RegionSet regions, NodeStop stop, TimeProvider time, RegionSupervisor? supervisor = null) : IPeriodicJob
{
    /// <summary>The number of consecutive probes that must find all stores gone. A single probe could coincide with a move of the folders.</summary>
    private const int LooksThatProveLoss = 2;

    private int _lost;

    public TimeSpan Period => TimeSpan.FromSeconds(2);

    /// <summary>Probes all stores concurrently.</summary>
    public async Task<IReadOnlyList<StoreFinding>> LookAsync(CancellationToken cancellationToken) => await Task.WhenAll(
        regions.Regions.Select(region => StoreProbe.LookAsync(region.Store, time, cancellationToken)));

    /// <summary>Checks the stores, and stops the node if all are gone for the second time in a row.</summary>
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
    /// Whether no usable store remains. A store that was recreated while the others were being deleted is not usable: it is quarantined,
    /// and has no source for its rebuild.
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
