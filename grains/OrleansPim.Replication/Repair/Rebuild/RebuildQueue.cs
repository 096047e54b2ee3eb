using System.Collections.Concurrent;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Rebuild;

/// <summary>Rebuilds the quarantined regions of this process, one at a time and each in its turn.</summary>
/// <remarks>Begun by one inspection at a time; thread-safe for readers of how far it is.</remarks>
internal sealed class RebuildQueue(RegionSet regions, ConfigurationRegister configurationRegister, RegionOrders orders, RepairContext context)
{
    private readonly ConcurrentDictionary<Region, string> _brokeOff = [];
    private RegionRebuild? _rebuild;
    private Region? _rebuilding;
    private int _lastRebuilt = -1;

    /// <summary>The rebuild that runs, or the last one.</summary>
    public Task Running { get; private set; } = Task.CompletedTask;

    /// <summary>How far the rebuild of a region is; <see langword="null"/> if none runs.</summary>
    public RebuildProgress? ProgressOf(Region region) => ReferenceEquals(_rebuilding, region) && !Running.IsCompleted ? _rebuild!.Progress : null;

    /// <summary>Why the last rebuild of a region broke off, to be put behind another sentence; <see langword="null"/> if it did not.</summary>
    public string? FailureOf(Region region) => _brokeOff.GetValueOrDefault(region);

    /// <summary>Begins the next rebuild that is due, unless one runs; only while a quorum votes.</summary>
    /// <param name="findings">From the last look.</param>
    /// <param name="byItself">Whether that needs no order.</param>
    /// <param name="cancellationToken">Stops the rebuild; a later one goes on from there.</param>
    public void Start(IReadOnlyList<MarkerFinding> findings, bool byItself, CancellationToken cancellationToken)
    {
        if (!Running.IsCompleted || configurationRegister.Known is not { } configuration)
            return;
        for (var step = 1; step <= findings.Count; step++)
        {
            // From the one after the last: a store that cannot be made again now would otherwise keep the others from it for ever.
            var index = (_lastRebuilt + step) % findings.Count;
            var region = regions.Regions[index];
            if (!region.Standing.IsQuarantined
                || !configuration.MayVote(region.Name)
                || findings[index].State == MarkerState.Unavailable
                || !orders.MayRebuild(region.Name, byItself && !configuration.Withholds(region.Name)))
                continue;
            _lastRebuilt = index;
            _rebuilding = region;

            // From here on it is what the others make of it.
            if (region.Standing is { IsWithheld: true } withheld)
                region.Judge(withheld with { IsWithheld = false });
            _rebuild = NewRebuild(region);
            Running = RebuildAsync(region, _rebuild, configuration, cancellationToken);
            return;
        }
    }

    /// <summary>Prepares a rebuild; no store is called yet.</summary>
    public RegionRebuild NewRebuild(Region region) => new(region, regions, configurationRegister, context);

    private async Task RebuildAsync(Region region, RegionRebuild rebuild, ClusterConfiguration configuration, CancellationToken cancellationToken)
    {
        RegionTraffic.AttributeTo(TrafficCause.Repair);
        try
        {
            if (!orders.Admits(region.Name))
            {
                await rebuild.FillStoreAsync(configuration, cancellationToken);
                orders.Verify(region.Name);
                _brokeOff.TryRemove(region, out _);
                return;
            }

            var admitted = await rebuild.RunAsync(configuration, cancellationToken);
            region.Judge(RegionStanding.Voting(admitted.Incarnations[region.Name]));
            orders.Forget(region.Name);
            _brokeOff.TryRemove(region, out _);
            await rebuild.CatchUpAsync(cancellationToken);
        }
        catch (Exception exception) when (exception is ReplicationException or RegionUnavailableException or OperationCanceledException)
        {
            // The next inspection resumes it.
            _brokeOff[region] = $" Its rebuild was interrupted and will resume: {exception.Message}";
            RepairLog.RebuildBrokeOff(context.Logger, region.Name, exception.Message);
        }
        catch (Exception exception)
        {
            // Nobody awaits a rebuild, so a fault of ours in it is reported here; the next inspection tries again.
            RepairLog.InspectionBroke(context.Logger, exception);
        }
    }
}
