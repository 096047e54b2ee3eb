using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Replacement;

/// <summary>Makes a replacement store (a <i>newcomer</i>) an ordinary member, once the configuration names it.</summary>
/// <remarks>
/// A newcomer's marker gives it no vote on the configuration, because the other regions decide without it until it is named. It first gets the current
/// configuration, and then a member's marker of the same incarnation. Any process finishes an interrupted promotion. The same applies to a store that took part
/// in a recovery. Not thread-safe.
/// </remarks>
internal sealed class NewcomerPromotion(RegionSet regions, ConfigurationRegister configuration, RepairContext context)
{
    /// <summary>Explains why a newcomer has no vote yet, and what to do if a process lists it instead of the region that it replaces.</summary>
    public const string NotNamed =
        "The store is meant to replace a region but is not a member yet. "
        + "If the settings already list it as a region, list the region that it is to replace instead, and restart.";

    /// <summary>Promotes any newcomer that the configuration names. The next inspection repeats a promotion that fails.</summary>
    public async Task PromoteAsync(IReadOnlyList<MarkerFinding> findings, ClusterConfiguration known, CancellationToken cancellationToken)
    {
        for (var index = 0; index < findings.Count; index++)
        {
            if (findings[index] is not { State: MarkerState.Found, Marker: { Role: MarkerRole.Newcomer or MarkerRole.Survivor } marker } || !IsNamed(marker, known))
                continue;
            try
            {
                await PromoteAsync(regions.Regions[index], cancellationToken);
            }
            catch (Exception exception) when (exception is ReplicationException or RegionUnavailableException)
            {
                RepairLog.NotPromoted(context.Logger, marker.Region, exception.Message);
            }
        }
    }

    /// <summary>Gives the store the configuration and a member's marker. The caller must have inspected the markers.</summary>
    /// <exception cref="ReplicationException">The others do not suffice now, or the store did not take it.</exception>
    /// <exception cref="RegionUnavailableException">The store does not answer.</exception>
    public async Task PromoteAsync(Region region, CancellationToken cancellationToken)
    {
        // The store votes on the configuration only once this process knows that the configuration lists it, so the markers are inspected again.
        await configuration.LookAsync(cancellationToken);
        await configuration.RefillAsync(region.Name, cancellationToken);
        var store = new RetryingRegionStore(region, context);
        if (await store.ReadAsync(StoreMarker.Key, cancellationToken) is { } found
            && StoreMarker.TryRead(found.Content.Span, region.Seals) is { Role: MarkerRole.Newcomer or MarkerRole.Survivor } marker
            && configuration.Known is { } known && IsNamed(marker, known))
        {
            // The marker records the version that names it, so a process with an older configuration can tell that this incarnation is later.
            var member = marker with { Role = MarkerRole.Member, Since = known.Version };
            await store.TryWriteAsync(StoreMarker.Key, member.ToBytes(region.Seals.Sealer), found.Version, cancellationToken);
        }
    }

    /// <summary>Whether the configuration names the incarnation of a newcomer.</summary>
    public static bool IsNamed(StoreMarker marker, ClusterConfiguration known) =>
        marker.Deployment == known.Deployment && known.Incarnations.TryGetValue(marker.Region, out var named) && named == marker.Incarnation;
}
