using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Pacing;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Recovery;

/// <summary>Recovers a deployment in which no quorum votes, from the union of the data that remains in its stores.</summary>
/// <remarks>
/// <para>
/// Safety follows from the order of the steps. First, each store gets the marker of a new incarnation, so no process counts its votes or a paused process's new
/// blobs. Then every blob is copied to all stores, registers under the new incarnation (<see cref="RegisterUnion"/>). The old configuration is copied last, and
/// names none of these incarnations. One change of the configuration then grants the votes and records the recovery, so no subscriber is served before it has
/// been checked.
/// </para>
/// <para>
/// Any process resumes a recovery by starting it again: the incarnations are reused, and older data never replaces newer data. Concurrent recoveries have the
/// same result. Stores that the quorum does not need are rebuilt as after any loss.
/// </para>
/// </remarks>
internal sealed class RegionRecovery(RepairContext context)
{
    private const int PageSize = 1_000;

    private readonly ConfigurationRegisterRenewal _renewal = new(context);
    private long _done;

    /// <summary>The number of blobs that have been merged.</summary>
    public long Done => Interlocked.Read(ref _done);

    /// <summary>Runs or resumes the recovery.</summary>
    /// <param name="survivors">The remaining data, from a recent search.</param>
    /// <param name="recovery">The recovery to record in the configuration.</param>
    /// <param name="cancellationToken">Stops the recovery. A later call resumes it.</param>
    /// <returns>The configuration that gives the stores their votes.</returns>
    /// <exception cref="ReplicationException">It cannot be done now, or another process was faster.</exception>
    /// <exception cref="RegionUnavailableException">A store does not answer, or takes no writes.</exception>
    public async Task<ClusterConfiguration> RunAsync(Survivors survivors, ClusterRecovery recovery, CancellationToken cancellationToken)
    {
        var (members, markers) = (new List<Region>(), new List<StoreMarker>());
        survivors.Stores[0].Region.Seals.Learn(survivors.Configuration.Keys with { Version = survivors.Version });

        // Empty stores come first: while they are missing, a process takes another store's loss of its vote for a total loss, and stops.
        foreach (var store in survivors.Members().OrderByDescending(store => store.IsEmpty))
        {
            markers.Add(await MarkAsync(store, survivors, cancellationToken));
            members.Add(Join(store.Region, markers[^1].Incarnation));
        }

        await UniteAsync(members, survivors, cancellationToken);
        foreach (var member in members)
            await ConfirmAsync(member, cancellationToken);
        await _renewal.RunAsync(members, survivors, cancellationToken);
        return await new BoundedRetry(context).RunAsync(
            async () => await ChooseAsync(members, markers, survivors, recovery, cancellationToken), cancellationToken);
    }

    // The write names the version that the search read. If another process has marked the store since, the search is outdated.
    private async Task<StoreMarker> MarkAsync(SurvivingStore store, Survivors survivors, CancellationToken cancellationToken)
    {
        var (region, configuration) = (store.Region, survivors.Configuration);
        var named = configuration.Incarnations[region.Name];

        // An old copy may have the marker of an earlier recovery, whose incarnation has ended.
        if (store.Marker is { Role: MarkerRole.Survivor } begun && begun.Replaces == named && begun.ConfigurationId == configuration.ConfigurationId)
            return begun;
        if (store.MarkerVersion is null)
            await region.Store.CreateAsync(cancellationToken);
        var marker = new StoreMarker(
            configuration.Deployment, region.Name, new StoreIncarnation(context.Ids.NextId()), named, survivors.NextVersion)
        {
            Role = MarkerRole.Survivor,
            ConfigurationId = configuration.ConfigurationId,

            // The secret stays: if the integrity key is lost, a recovery that is interrupted here can open the key ring in no other way.
            Secret = store.Marker?.Secret ?? (configuration.NeedsSecrets ? StoreMarker.NewSecret() : null),
        };
        return await region.Store.TryWriteAsync(StoreMarker.Key, marker.ToBytes(region.Seals.Sealer), store.MarkerVersion, cancellationToken) is not null
            ? marker
            : throw new QuorumUnavailableException($"Another process concurrently wrote the marker of region {region.Name}.");
    }

    private Region Join(Region region, StoreIncarnation incarnation)
    {
        var member = region.NewIncarnation(new RetryingRegionStore(region, context));
        member.Judge(RegionStanding.Voting(incarnation));
        return member;
    }

    private static async Task ConfirmAsync(Region member, CancellationToken cancellationToken)
    {
        if (!await ReplicaReader.HasMarkerAsync(member, member.Standing, cancellationToken))
            throw new QuorumUnavailableException($"The store of region {member.Name} was recreated, or marked by another process, during this operation.");
    }

    private async Task UniteAsync(List<Region> members, Survivors survivors, CancellationToken cancellationToken)
    {
        var registers = new RegisterUnion(members, survivors.Configuration.ConfigurationId, survivors.NextVersion, context);
        var blobs = new BlobUnion(members, context);
        var window = RequestWindow.ForBackground();
        BlobKey? after = null;
        do
        {
            var pages = await Task.WhenAll(members.Select(member => member.Store.ListAsync(string.Empty, after, PageSize, cancellationToken).AsTask()));

            // Keys beyond the end of the shortest page have not been listed in every store yet.
            after = pages.Where(page => page.After is not null).Min(page => page.After);
            var holders = pages.SelectMany((page, index) => page.Blobs.Select(blob => (blob.Key, Member: members[index])))
                .Where(line => after is not { } end || line.Key.CompareTo(end) <= 0)
                .Where(line => BlobCatalog.MethodOf(line.Key) != RepairMethod.OfTheStore)
                .ToLookup(line => line.Key, line => line.Member);
            await window.ForEachAsync([.. holders], context.Time, async line =>
            {
                await (BlobCatalog.MethodOf(line.Key) == RepairMethod.Register
                    ? registers.UniteAsync(new RegisterName(line.Key), cancellationToken)
                    : blobs.UniteAsync(line.Key, [.. line], cancellationToken));
                Interlocked.Increment(ref _done);
            }, cancellationToken);
        }
        while (after is not null);
        await window.ForEachAsync(registers.Unproven.Judge(), context.Time, name => registers.UniteProvenAsync(name, cancellationToken), cancellationToken);
    }

    private async Task<ClusterConfiguration> ChooseAsync(
        List<Region> members, List<StoreMarker> markers, Survivors survivors, ClusterRecovery recovery, CancellationToken cancellationToken)
    {
        var everybody = survivors.Stores.Select(store => store.Region.NewIncarnation(store.Region.Store)).ToList();
        var register = new ConfigurationRegister(new RegionSet(everybody), context.Ids, context.Time, context.Options, context.Logger);

        // A member that is silent during this inspection gets its vote too, so its secret must open the key ring (rule K2).
        register.RememberMarkers(markers);
        await register.LookAsync(cancellationToken);
        return await register.ChangeAsync(
            before => before is null ? throw new CorruptReplicasException("The configuration is missing.") : Continue(before, everybody, members, recovery),
            cancellationToken);
    }

    private ClusterConfiguration Continue(ClusterConfiguration before, List<Region> regions, List<Region> members, ClusterRecovery recovery)
    {
        if (members.TrueForAll(member => before.Incarnations.TryGetValue(member.Name, out var named) && named == member.Standing.Incarnation))
            return before;

        // Each region that took no part gets an incarnation that no store has, so it is rebuilt.
        var incarnations = regions.ToDictionary(
            region => region.Name,
            region => members.Find(member => member.Name == region.Name)?.Standing.Incarnation ?? new StoreIncarnation(context.Ids.NextId()));
        return before.Recovering(recovery) with { Incarnations = incarnations, Change = null };
    }
}
