using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;

namespace OrleansPim.Replication.Repair.Standing;

/// <summary>Suspends a region's vote on an operator's order, and restores the vote if no quorum remains without it.</summary>
/// <remarks>
/// Orders are stored in the configuration register, so the second of two concurrent orders sees the first. The region's store is not changed. It has lost
/// no data (rule V3), so it still votes on the configuration, and a process that has not seen the order may safely count it.
/// </remarks>
internal sealed class QuarantineOrders(RegionSet regions, ConfigurationRegister configuration, RegionOrders orders, RepairContext context)
{
    private static readonly UpdateLoop Loop = new(attempts: 10);

    /// <summary>Suspends a region's vote in every process, until an operator has the region rebuilt.</summary>
    /// <param name="region">The region.</param>
    /// <param name="isUnderUnknownKey">Whether this process cannot use the store anyway, so that the order leaves no fewer votes than it has now.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The reason for a refusal; <see langword="null"/> if the vote is suspended.</returns>
    /// <exception cref="ReplicationException">The outcome is unknown; repeat the call.</exception>
    public Task<string?> WithholdAsync(Region region, bool isUnderUnknownKey, CancellationToken cancellationToken) => Loop.RunAsync<string?>(
        async _ =>
        {
            var findings = await configuration.LookAsync(cancellationToken);
            string? obstacle = null;
            var after = await (isUnderUnknownKey
                ? configuration.ChangeOnQuorumAsync(Change, regions.Version + ClusterRecovery.VersionMargin, cancellationToken)
                : configuration.ChangeAsync(Change, cancellationToken));
            if (obstacle is null)
                Withhold(region, isUnderUnknownKey, after);
            return obstacle;

            // Rule B6. If the key is found again, the store's records must outrank neither this order nor the changes that follow it.
            ClusterConfiguration Change(ClusterConfiguration? before) =>
                (obstacle = FindObstacle(region, isUnderUnknownKey, before, findings)) is not null ? before!
                : before!.Withholding(region.Name) with { Version = before.Version + (isUnderUnknownKey ? ClusterRecovery.VersionMargin : 0) };
        },
        cancellationToken);

    /// <summary>Restores suspended votes if so many other regions have lost data that no quorum remains.</summary>
    /// <param name="findings">The results of the last inspection.</param>
    /// <param name="known">The configuration.</param>
    /// <param name="byItself">Whether a vote may be restored without an operator's order.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async Task YieldAsync(IReadOnlyList<MarkerFinding> findings, ClusterConfiguration known, bool byItself, CancellationToken cancellationToken)
    {
        // A region that is only unreachable is not counted, because it returns without a rebuild.
        var voters = regions.Widest;
        var forgetful = voters.Regions.Count(region => region.Standing is { IsQuarantined: true, IsWithheld: false });
        var held = regions.Regions
            .Where((region, index) => region.Standing.IsWithheld && findings[index].IsListedIn(known) && orders.MayRebuild(region.Name, byItself))
            .Select(region => region.Name).ToList();
        if (held.Count == 0 || voters.Regions.Count - forgetful - known.Withheld.Keys.Count(known.Withholds) >= voters.Quorum.Size)
            return;
        try
        {
            await configuration.ChangeAsync(before => before!.Releasing(held), cancellationToken);
            RepairLog.Yielded(context.Logger, string.Join(", ", held));
        }
        catch (ReplicationException exception)
        {
            RepairLog.ConfigurationUnreadable(context.Logger, LogLevel.Error, exception.Message);
        }
    }

    private string? FindObstacle(Region region, bool isUnderUnknownKey, ClusterConfiguration? before, IReadOnlyList<MarkerFinding> findings)
    {
        if (before?.MayVote(region.Name) != true)
            return $"Region {region.Name} has no vote to suspend.";
        if (isUnderUnknownKey)
            return null;

        // An unreachable region keeps its vote, but cannot be part of a quorum now.
        var left = regions.Regions.Where(
            (other, index) => other != region && other.Standing.HasVote && !before.Withholds(other.Name) && findings[index].IsListedIn(before));
        if (left.Count(other => !before.LacksContent(other.Name)) is var complete && complete < regions.Quorum.Size && complete < left.Count())
            return $"Region {left.First(other => before.LacksContent(other.Name)).Name} is still being rebuilt, and region {region.Name} may have "
                + "the only copy of some photos. Wait until the rebuild is complete.";
        return left.Count() >= regions.Quorum.Size ? null
            : $"Without region {region.Name}, fewer than {regions.Quorum.Size} regions would respond and vote, so nothing could be stored.";
    }

    private void Withhold(Region region, bool isUnderUnknownKey, ClusterConfiguration after)
    {
        for (var seen = region.Standing; (seen.HasVote || (isUnderUnknownKey && !seen.IsQuarantined)) && after.Withholds(region.Name);
            seen = region.Standing)
        {
            if (region.TryJudge(seen, RegionStanding.Withheld(seen.HasVote ? seen.Incarnation : after.Incarnations[region.Name])))
                RepairLog.Quarantined(context.Logger, region.Name, region.Standing.Reason);
        }
    }
}
