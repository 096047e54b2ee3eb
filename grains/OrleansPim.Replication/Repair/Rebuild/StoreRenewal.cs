using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Rebuild;

/// <summary>The two ends of a rebuild: the marker that takes a store's vote away for everybody, and the admission that gives it one.</summary>
/// <param name="target">The region that is rebuilt.</param>
/// <param name="place">Whose place in the configuration it takes: another one's if it replaces a region.</param>
/// <param name="configuration">Names the incarnations that count.</param>
/// <param name="context">The clock and the ids.</param>
internal sealed class StoreRenewal(RegionName target, RegionName place, ConfigurationRegister configuration, RepairContext context)
{
    /// <summary>Whether the target takes another region's place.</summary>
    public bool IsOfNewcomer => place != target;

    /// <summary>Gives a store the marker of an incarnation that the configuration does not know: the target's, or that of another one that forgot.</summary>
    /// <returns>A view in which it votes under that incarnation, as one that forgot.</returns>
    public async Task<Region> BeginAsync(Region region, ClusterConfiguration known, CancellationToken cancellationToken)
    {
        // The deadlines of the registers do not cover what is asked of the store itself.
        var renewed = region.NewIncarnation(new TimedRegionStore(region.Store, context.Clock));
        await renewed.Store.CreateAsync(cancellationToken);
        var incarnation = await MarkAsync(region, renewed.Store, known, cancellationToken);
        renewed.Judge(RegionStanding.Voting(incarnation) with { IsRenewed = true, IsForgetful = true });
        return renewed;
    }

    /// <summary>Has the configuration name the target's new incarnation.</summary>
    /// <remarks>All of the work was for this, so it is tried again too: each attempt begins with what the configuration is then.</remarks>
    public async Task<ClusterConfiguration> AdmitAsync(
        StoreIncarnation incarnation, ClusterConfiguration known, CancellationToken cancellationToken) =>
        await new Patience().AskAsync(async _ => await AdmitOnceAsync(incarnation, known, cancellationToken), context, cancellationToken);

    private async Task<StoreIncarnation> MarkAsync(
        Region region, IRegionStore store, ClusterConfiguration known, CancellationToken cancellationToken)
    {
        var blob = await store.ReadAsync(StoreMarker.Key, cancellationToken);
        if (blob is { } found && StoreMarker.TryRead(found.Content.Span, region.Seals) is { } marker)
        {
            if (marker.Deployment != known.Deployment || marker.Region != region.Name)
                throw new CorruptReplicasException(
                    $"The store configured for region {region.Name} belongs to region {marker.Region} of deployment {marker.Deployment:N}, "
                    + "so it is left unchanged. Correct the settings that point to it. "
                    + $"Only if its data is no longer needed, delete it; region {region.Name} is then rebuilt.");
            if (marker.Role is not (MarkerRole.Retired or MarkerRole.Survivor) && marker.Replaces == known.Incarnations[PlaceOf(region)] && !region.Distrusts(marker.Incarnation))
                return marker.Incarnation;

            // Somebody else admitted it, and this process has not judged it anew yet. Marked once more it would lose its vote, and would be one loss
            // more than there was: beside as many as may be lost nobody could read the configuration any more.
            if (marker.Incarnation == known.Incarnations[PlaceOf(region)] && !region.Distrusts(marker.Incarnation))
                throw new QuorumUnavailableException($"Another process has rebuilt region {region.Name} in the meantime.");
        }

        // After the marker was read: what is written over it now is an incarnation that has no vote. A process that missed an admission
        // would otherwise take the vote from a store that is whole, beside another that forgot.
        var now = await configuration.ReadAsync(cancellationToken);
        if (IncarnationIn(now, PlaceOf(region)) != known.Incarnations[PlaceOf(region)])
            throw new QuorumUnavailableException($"Another process has rebuilt region {region.Name} in the meantime.");
        if (now!.Change?.Old == region.Name)
            throw new QuorumUnavailableException($"Region {region.Name} is being replaced by region {now.Change.New}.");
        var incarnation = new StoreIncarnation(context.Ids.NextId());
        var bytes = NewMarker(region, now, incarnation).ToBytes(region.Seals.Sealer);
        return await store.TryWriteAsync(StoreMarker.Key, bytes, blob?.Version, cancellationToken) is not null
            ? incarnation
            : throw new QuorumUnavailableException($"Another process concurrently wrote the marker of region {region.Name}.");
    }

    private StoreMarker NewMarker(Region region, ClusterConfiguration now, StoreIncarnation incarnation) =>
        new(now.Deployment, region.Name, incarnation, now.Incarnations[PlaceOf(region)], now.Version)
        {
            Role = PlaceOf(region) == region.Name ? MarkerRole.Member : MarkerRole.Newcomer,
        };

    private RegionName PlaceOf(Region region) => region.Name == target ? place : region.Name;

    private static StoreIncarnation? IncarnationIn(ClusterConfiguration? known, RegionName region) =>
        known is not null && known.Incarnations.TryGetValue(region, out var incarnation) ? incarnation : null;

    private async Task<ClusterConfiguration> AdmitOnceAsync(
        StoreIncarnation incarnation, ClusterConfiguration known, CancellationToken cancellationToken)
    {
        await configuration.LookAsync(cancellationToken);

        // A newcomer is asked for nothing before it is named, and gets the newest after that (NewcomerPromotion).
        if (!IsOfNewcomer)
            await configuration.RefillAsync(target, cancellationToken);
        return await configuration.ChangeAsync(
            before => before is null ? throw new CorruptReplicasException("The configuration is missing.") : Admit(before, incarnation, known),
            cancellationToken);
    }

    // Only in the place of the incarnation that it replaces: an incarnation that was over once never comes back (see StoreMarker.MayLiveUnder). And only
    // while the configuration is still about to: a replacement may have been given up, or a region retired, while this process slept.
    private ClusterConfiguration Admit(ClusterConfiguration before, StoreIncarnation incarnation, ClusterConfiguration known)
    {
        if (IncarnationIn(before, target) == incarnation)
            return before;
        if (IncarnationIn(before, place) != known.Incarnations[place])
            throw new QuorumUnavailableException($"Region {target} was admitted under another incarnation in the meantime.");
        var change = new RegionChange(place, target);
        if (IsOfNewcomer && before.Change == change)
            return before.Replaced(change, incarnation);
        return !IsOfNewcomer && before.Change?.Old != target
            ? before.With(target, incarnation)
            : throw new QuorumUnavailableException($"Region {target} is no longer replacing {place}, or region {place} is being replaced.");
    }
}
