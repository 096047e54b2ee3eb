using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Seals;

namespace OrleansPim.Replication.Repair.Rebuild;

/// <summary>
/// The first and last steps of a <see cref="RegionRebuild"/>: the new marker that takes a store's vote away, and the admission that restores it.
/// </summary>
/// <param name="target">The region that is rebuilt.</param>
/// <param name="place">The region that the target succeeds in the configuration: the target itself, unless it replaces another region.</param>
/// <param name="configuration">The register that lists the voting incarnations.</param>
/// <param name="context">The clock and the ids.</param>
internal sealed class StoreRenewal(RegionName target, RegionName place, ConfigurationRegister configuration, RepairContext context)
{
    /// <summary>Whether the target replaces another region.</summary>
    public bool IsOfNewcomer => place != target;

    /// <summary>Gives a store a marker with an incarnation that the configuration does not list. The store is the target, or another quarantined one.</summary>
    /// <returns>A view in which the store votes under that incarnation, but its holes prove nothing (rule V3).</returns>
    public async Task<Region> BeginAsync(Region region, ClusterConfiguration known, CancellationToken cancellationToken)
    {
        // The registers' timeouts do not cover direct requests to the store.
        var store = new TimedRegionStore(region.Store, context.Clock);
        await store.CreateAsync(cancellationToken);
        return NewView(region, store, await MarkAsync(region, store, known, cancellationToken));
    }

    /// <summary>Like <see cref="BeginAsync"/>, but writes nothing.</summary>
    /// <returns><see langword="null"/> unless the store has the marker of this incarnation, and waits for its admission.</returns>
    public async Task<Region?> TryJoinAsync(Region region, StoreIncarnation incarnation, ClusterConfiguration known, CancellationToken cancellationToken) =>
        await MarkerReader.ReadAsync(region, context.Clock, cancellationToken) is { State: MarkerState.Found, Marker: { } marker }
        && marker.Incarnation == incarnation && marker.Replaces == IncarnationIn(known, place) && !region.Distrusts(incarnation)
            ? NewView(region, new TimedRegionStore(region.Store, context.Clock), incarnation)
            : null;

    /// <summary>Changes the configuration to list the target's new incarnation.</summary>
    /// <remarks>Transient failures are retried, because the whole rebuild depends on this step. Each attempt starts from the current configuration.</remarks>
    public async Task<ClusterConfiguration> AdmitAsync(
        StoreIncarnation incarnation, bool lacksContent, ClusterConfiguration known, CancellationToken cancellationToken) =>
        await new BoundedRetry(context).RunAsync(async () => await AdmitOnceAsync(incarnation, lacksContent, known, cancellationToken), cancellationToken);

    /// <summary>Records in the configuration that this incarnation of the target has all its content. A later incarnation is not affected.</summary>
    public async Task CompleteAsync(StoreIncarnation incarnation, CancellationToken cancellationToken) => await new BoundedRetry(context).RunAsync(
        async () =>
        {
            await configuration.LookAsync(cancellationToken);
            return await configuration.ChangeAsync(
                before => before?.WithContent(target, incarnation) ?? throw new CorruptReplicasException("The configuration is missing."), cancellationToken);
        },
        cancellationToken);

    private static Region NewView(Region region, TimedRegionStore store, StoreIncarnation incarnation)
    {
        var renewed = region.NewIncarnation(store);
        renewed.Judge(RegionStanding.Voting(incarnation) with { IsRenewed = true, IsForgetful = true });
        return renewed;
    }

    private async Task<StoreIncarnation> MarkAsync(
        Region region, TimedRegionStore store, ClusterConfiguration known, CancellationToken cancellationToken)
    {
        var blob = await store.ReadAsync(StoreMarker.Key, cancellationToken);

        // Another deployment has other keys, so a marker under an unknown key protects its store too.
        if (blob is { } shown && StoreMarker.JudgeSeal(shown.Content.Span, region.Seals) is SealFinding.Good or SealFinding.UnknownKey
            && StoreMarker.TryRead(shown.Content.Span) is { } other && (other.Deployment != known.Deployment || other.Region != region.Name))
        {
            throw new CorruptReplicasException(
                $"The store configured for region {region.Name} belongs to region {other.Region} of deployment {other.Deployment:N}, "
                + "so it is left unchanged. Correct the settings that point to it. "
                + $"Only if its data is no longer needed, delete it; region {region.Name} is then rebuilt.");
        }

        if (blob is { } found && StoreMarker.TryRead(found.Content.Span, region.Seals) is { } marker)
        {
            if (marker.Role is not (MarkerRole.Retired or MarkerRole.Survivor) && marker.Replaces == known.Incarnations[PlaceOf(region)]
                && marker.ConfigurationId >= known.NewestId && !region.Distrusts(marker.Incarnation))
                return marker.Incarnation;

            // Another process has admitted the store, and this process has not inspected it since. A new marker would take its vote again. That extra loss
            // could exceed the tolerated number, and make the configuration unreadable.
            if (marker.Incarnation == known.Incarnations[PlaceOf(region)] && !region.Distrusts(marker.Incarnation))
                throw new QuorumUnavailableException($"Another process has rebuilt region {region.Name} in the meantime.");
        }

        // The configuration is read after the marker, which proves that the marker to be overwritten has no vote. Otherwise a process that missed an admission
        // could take the vote from an intact store while another store is lost.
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
            ConfigurationId = now.NewestId,
            Secret = now.NeedsSecrets ? StoreMarker.NewSecret() : null,
        };

    private RegionName PlaceOf(Region region) => region.Name == target ? place : region.Name;

    private static StoreIncarnation? IncarnationIn(ClusterConfiguration? known, RegionName region) =>
        known is not null && known.Incarnations.TryGetValue(region, out var incarnation) ? incarnation : null;

    private async Task<ClusterConfiguration> AdmitOnceAsync(
        StoreIncarnation incarnation, bool lacksContent, ClusterConfiguration known, CancellationToken cancellationToken)
    {
        await configuration.LookAsync(cancellationToken);

        // A replacement region takes no part in this register before its admission. NewcomerPromotion gives it the newest value afterwards.
        if (!IsOfNewcomer)
            await configuration.RefillAsync(target, cancellationToken);
        return await configuration.ChangeAsync(
            before => before is null ? throw new CorruptReplicasException("The configuration is missing.")
                : Admit(before, incarnation, known) is var after && lacksContent && !ReferenceEquals(after, before) ? after.WithoutContent(target) : after,
            cancellationToken);
    }

    // The process may have been paused for any time, so the admission has three conditions:
    // 1. The configuration still lists the incarnation that the new one replaces. So an ended incarnation never returns (see StoreMarker.MayLiveUnder).
    // 2. The configuration still expects this store: its replacement was not canceled, and the region is not being retired.
    // 3. No step of a resize has begun since, which the new marker might not record (rule V4).
    private ClusterConfiguration Admit(ClusterConfiguration before, StoreIncarnation incarnation, ClusterConfiguration known)
    {
        if (IncarnationIn(before, target) == incarnation)
            return before;
        if (IncarnationIn(before, place) != known.Incarnations[place])
            throw new QuorumUnavailableException($"Region {target} was admitted under another incarnation in the meantime.");
        if (before.NewestId != known.NewestId)
            throw new QuorumUnavailableException($"The voting regions changed during the rebuild of region {target}.");
        var change = new RegionChange(place, target);
        if (IsOfNewcomer && before.Change == change)
            return before.Replaced(change, incarnation);
        return !IsOfNewcomer && before.Change?.Old != target
            ? before.With(target, incarnation)
            : throw new QuorumUnavailableException($"Region {target} is no longer replacing {place}, or region {place} is being replaced.");
    }
}
