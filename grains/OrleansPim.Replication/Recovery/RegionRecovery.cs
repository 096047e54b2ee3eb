using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Pacing;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Rebuild;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Recovery;

/// <summary>Has a deployment in which no quorum votes go on from what its stores still hold together.</summary>
/// <remarks>
/// <para>
/// The order is the safety argument. First each store gets the marker of a new incarnation: from then on no process takes it for a vote, and what a sleeper
/// makes where nothing was does not count. Then every blob that any of them holds is brought to all of them, registers under their new incarnation
/// (<see cref="RegisterUnion"/>). The configuration comes last, as it was, and names none of these incarnations: still nobody serves anything. Only the change of it
/// gives them their votes, and says with the same write that a recovery is under way, so nobody is ever served before each subscriber was looked at.
/// </para>
/// <para>
/// Resumable at every step by beginning it again, in any process: the incarnations of one that broke off are used again, and nothing is ever replaced by
/// something older. Two at once do the same. Stores that are not needed for the quorum are rebuilt as after any loss.
/// </para>
/// </remarks>
internal sealed class RegionRecovery(RepairContext context)
{
    private const int PageSize = 1_000;

    private readonly ConfigurationRegisterRenewal _renewal = new(context);
    private long _done;

    /// <summary>How many blobs were brought together.</summary>
    public long Done => Interlocked.Read(ref _done);

    /// <summary>Goes on from what is left.</summary>
    /// <param name="survivors">What is left, from a look of a moment ago.</param>
    /// <param name="recovery">What the configuration is to say.</param>
    /// <param name="cancellationToken">Stops it; a later call goes on from there.</param>
    /// <returns>The configuration that gives the stores their votes.</returns>
    /// <exception cref="ReplicationException">It cannot be done now, or another process was faster.</exception>
    /// <exception cref="RegionUnavailableException">A store does not answer, or takes no writes.</exception>
    public async Task<ClusterConfiguration> RunAsync(Survivors survivors, ClusterRecovery recovery, CancellationToken cancellationToken)
    {
        var (members, markers) = (new List<Region>(), new List<StoreMarker>());
        survivors.Stores[0].Region.Seals.Learn(survivors.Configuration.Keys with { Version = survivors.Version });

        // The empty ones first: as long as they are missing, a process takes a store that loses its vote for the end of everything, and stops.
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

    // Under the token of the look: if another process has marked it since, perhaps as a whole store that votes, that look is worth nothing.
    private async Task<StoreMarker> MarkAsync(SurvivingStore store, Survivors survivors, CancellationToken cancellationToken)
    {
        var (region, configuration) = (store.Region, survivors.Configuration);
        var named = configuration.Incarnations[region.Name];
        if (store.Marker is { Role: MarkerRole.Survivor } begun && begun.Incarnation != named && begun.ConfigurationId == configuration.ConfigurationId)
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

            // Beyond the end of the shortest page nothing is known of that store yet.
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

        // The others are named by an incarnation that no store has, so they are rebuilt.
        var incarnations = regions.ToDictionary(
            region => region.Name,
            region => members.Find(member => member.Name == region.Name)?.Standing.Incarnation ?? new StoreIncarnation(context.Ids.NextId()));
        return before.Recovering(recovery) with { Incarnations = incarnations, Change = null };
    }
}
