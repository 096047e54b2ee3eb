using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Seals;

namespace OrleansPim.Replication.Repair.Standing;

/// <summary>Grants and removes the votes of regions by comparing their markers with the configuration (rule V3).</summary>
internal sealed class RegionJudge(ConfigurationRegister configurationRegister, RegionOrders orders, RepairContext context)
{
    /// <summary>Why a region that the configuration does not list has no vote.</summary>
    public const string Unlisted = "It is no longer, or not yet, one of the deployment's regions. If it was replaced or has left, remove it from the settings "
        + "and restart. If it is to join, run `pim region resize`.";

    private const string Spare = "The number of regions is changing, and this region is waiting to join or has left.";

    /// <summary>Sets one region's standing. The marker must have been read after the configuration.</summary>
    public void Judge(Region region, MarkerFinding finding, ClusterConfiguration configuration)
    {
        if (!configuration.MayVote(region.Name))
        {
            Dismiss(region, configuration);
            return;
        }

        var incarnation = configuration.Incarnations[region.Name];
        var isSpare = configuration.IsSpare(region.Name);
        if (isSpare && region.Standing is { HasVote: true } voting)
            region.TryJudge(voting, new RegionStanding(false, false, voting.Incarnation, Spare));
        var seen = region.Standing;
        if (!isSpare && UnknownKeyCheck.KeyOf(finding, configuration) is { } key)
        {
            ExcludeUnderUnknownKey(region, seen, configuration, key);
            return;
        }

        if (finding.State == MarkerState.Unavailable || !finding.IsProven)
        {
            // The store cannot be verified now. It keeps its standing, unless its vote was suspended or its incarnation replaced meanwhile.
            if (seen.HasVote && seen.Incarnation == incarnation && configuration.Withholds(region.Name))
                Withhold(region, seen, incarnation);
            else if (seen.Incarnation != incarnation)
                region.TryJudge(seen, new RegionStanding(false, false, incarnation, finding.Reason));
            return;
        }

        var isRight = finding.Marker is { } marker && finding.State == MarkerState.Found
            && marker.Deployment == configuration.Deployment && marker.Incarnation == incarnation;
        if (isRight && !HasForgotten(seen, incarnation))
        {
            if (configuration.Withholds(region.Name))
            {
                Withhold(region, seen, incarnation);
                return;
            }

            // A suspension that is newer than this configuration stays in force.
            if (seen.IsWithheld && !ReferenceEquals(configuration, configurationRegister.Known))
                return;
            if (isSpare)
                region.TryJudge(seen, new RegionStanding(false, false, incarnation, Spare));
            else if ((!seen.HasVote || seen.Incarnation != incarnation) && region.TryJudge(seen, RegionStanding.Voting(incarnation)))
            {
                // Another process may have rebuilt the region. Stale requests in this process must not block its next rebuild.
                orders.Forget(region.Name);
                RepairLog.Votes(context.Logger, region.Name);
            }

            return;
        }

        if (!isSpare)
            Quarantine(region, seen, incarnation, finding);
        else if (!HasForgotten(seen, incarnation))
            region.TryJudge(seen, new RegionStanding(false, true, incarnation, "It is being filled before it joins the deployment."));
    }

    private static bool HasForgotten(RegionStanding seen, StoreIncarnation incarnation) => seen is { IsQuarantined: true, IsWithheld: false } && seen.Incarnation == incarnation;

    // Only a rebuild that an operator requested continues. Any other was due to an earlier finding, possibly of another store at this address.
    private void ExcludeUnderUnknownKey(Region region, RegionStanding seen, ClusterConfiguration configuration, UnknownKey key)
    {
        if (!(HasForgotten(seen, configuration.Incarnations[region.Name]) && configuration.Withholds(region.Name)))
            Exclude(region, seen, configuration, key.Describe(region.Name.Value));
    }

    private void Withhold(Region region, RegionStanding seen, StoreIncarnation incarnation)
    {
        if (!(seen.IsWithheld && seen.Incarnation == incarnation) && region.TryJudge(seen, RegionStanding.Withheld(incarnation)))
            RepairLog.Quarantined(context.Logger, region.Name, region.Standing.Reason);
    }

    // The store may be intact, so it is not quarantined: only an operator's request lets a rebuild overwrite it.
    private void Exclude(Region region, RegionStanding seen, ClusterConfiguration configuration, string reason)
    {
        var incarnation = configuration.Incarnations[region.Name];
        var isOrderNewer = seen.IsWithheld && !ReferenceEquals(configuration, configurationRegister.Known);
        if (configuration.Withholds(region.Name))
            Withhold(region, seen, incarnation);
        else if (!isOrderNewer && seen.Reason != reason && region.TryJudge(seen, new RegionStanding(false, false, incarnation, reason)))
            RepairLog.UnknownKey(context.Logger, reason);
    }

    /// <summary>Takes every vote away, since the settings are not those of the deployment, or lack the key of a store that may be newer.</summary>
    public static void Dismiss(RegionSet regions, string fault)
    {
        foreach (var region in regions.Regions)
        {
            var seen = region.Standing;
            if (seen.HasVote || seen.Reason != fault)
                region.TryJudge(seen, new RegionStanding(false, false, seen.Incarnation, fault));
        }
    }

    // The incarnation stays unchanged, and leaders continue without the region. It is not quarantined, because there is nothing to rebuild.
    private static void Dismiss(Region region, ClusterConfiguration configuration)
    {
        var seen = region.Standing;
        var reason = configuration.Change?.Old == region.Name
            ? $"It is being replaced by region {configuration.Change.New}."
            : Unlisted;
        var isOutside = configuration.Change?.Old != region.Name && configuration.Change?.New != region.Name;
        if (seen.HasVote || seen.IsQuarantined || seen.Reason != reason || seen.IsOutside != isOutside)
            region.TryJudge(seen, new RegionStanding(false, false, seen.Incarnation, reason) { IsOutside = isOutside });
    }

    private void Quarantine(Region region, RegionStanding seen, StoreIncarnation incarnation, MarkerFinding finding)
    {
        if (HasForgotten(seen, incarnation))
            return;
        var reason = finding.State == MarkerState.Found ? "Its marker has an incarnation that is not in the configuration." : finding.Reason;
        if (region.TryJudge(seen, new RegionStanding(false, true, incarnation, reason)))
            RepairLog.Quarantined(context.Logger, region.Name, reason);
    }
}
