using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;

namespace OrleansPim.Replication.Repair.Standing;

/// <summary>Takes votes away by order, and gives them back where nothing could be decided without them.</summary>
/// <remarks>
/// Orders meet in the configuration: it is one register, so of two orders at once the second is decided by what the first has left. The store
/// itself stays as it is. It forgot nothing (rule V3), so it goes on voting on the configuration, and who does not know of the order may count it.
/// </remarks>
internal sealed class QuarantineOrders(RegionSet regions, ConfigurationRegister configuration, RegionOrders orders, RepairContext context)
{
    private const int MaximumAttempts = 10;

    /// <summary>Takes a region's vote away in every process, until it is rebuilt by order.</summary>
    /// <param name="region">The region.</param>
    /// <param name="isUnderUnknownKey">Whether this process cannot use the store anyway, so that the order leaves no fewer votes than it has now.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>Why not; <see langword="null"/> if it was done.</returns>
    /// <exception cref="ReplicationException">It cannot be told whether it was done; ask again.</exception>
    public async Task<string?> WithholdAsync(Region region, bool isUnderUnknownKey, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            var findings = await configuration.LookAsync(cancellationToken);
            string? obstacle = null;
            try
            {
                var after = await (isUnderUnknownKey
                    ? configuration.ChangeOnQuorumAsync(Change, regions.Version + ClusterRecovery.VersionMargin, cancellationToken)
                    : configuration.ChangeAsync(Change, cancellationToken));
                if (obstacle is null)
                    Withhold(region, isUnderUnknownKey, after);
                return obstacle;
            }
            catch (ReplicationException exception) when (attempt < MaximumAttempts && exception is FencedException or OutcomeUnknownException)
            {
                // Another order came first, or this one did and nobody heard of it: the next attempt finds out.
            }

            // Rule B6. If the key is found again, the store's records must outrank neither this order nor the changes that follow it.
            ClusterConfiguration Change(ClusterConfiguration? before) =>
                (obstacle = FindObstacle(region, isUnderUnknownKey, before, findings)) is not null ? before!
                : before!.Withholding(region.Name) with { Version = before.Version + (isUnderUnknownKey ? ClusterRecovery.VersionMargin : 0) };
        }
    }

    /// <summary>Gives back what was taken away by order, if too many others forgot meanwhile: an order holds as long as a quorum votes without it.</summary>
    /// <param name="findings">From the last look.</param>
    /// <param name="known">The configuration.</param>
    /// <param name="byItself">Whether that needs no order.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async Task YieldAsync(IReadOnlyList<MarkerFinding> findings, ClusterConfiguration known, bool byItself, CancellationToken cancellationToken)
    {
        // One that only does not answer comes back by itself.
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

        // One that is silent keeps its vote, but nothing can be decided with it.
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
