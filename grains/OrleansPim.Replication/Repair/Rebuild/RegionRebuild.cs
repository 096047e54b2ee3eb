using System.Collections.Concurrent;
using System.Collections.Frozen;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Rebuild;

/// <summary>Makes a store that forgot whole again, under a new incarnation, and gives it back its vote.</summary>
/// <remarks>
/// <para>
/// The order is the safety argument. First the store gets a marker of an incarnation that the configuration does not know: from then on
/// nobody, in any process and after any restart, takes it for a vote. Then every register is accepted again by a quorum of the
/// others under a fresh ballot, above every promise that this store ever took part in: whatever promise it forgot, a majority
/// of the others remembers a higher one. Only then is the record written into the store, read back and verified. Last, the
/// configuration is changed to name the new incarnation. What is committed meanwhile makes the store a laggard, not a liar.
/// The first step and the last are those of <see cref="StoreRenewal"/>.
/// </para>
/// <para>Resumable: the marker of a rebuild that broke off is used again, and blobs that are there and whole are skipped.</para>
/// </remarks>
internal sealed class RegionRebuild(
    Region target,
    RegionSet regions,
    ConfigurationRegister configuration,
    RepairContext context,
    RegionName? place = null)
{
    /// <summary>How often the other stores are listed again for what was made meanwhile, before the store is admitted all the same.</summary>
    private const int MaximumPasses = 5;

    /// <summary>How often a stretch is looked at within a pass: the second look verifies what was filled in after the first.</summary>
    private const int LooksAtAStretch = 2;

    private readonly StoreRenewal _renewal = new(target.Name, place ?? target.Name, configuration, context);
    private readonly BlobInventory _inventory = new(context);
    private readonly ListingPace _listingPace = new();
    private readonly ConcurrentDictionary<BlobKey, bool> _nowhereIntact = [];
    private readonly ConcurrentDictionary<BlobKey, bool> _archived = [];
    private readonly DateTimeOffset _startedAt = context.Time.GetUtcNow();
    private readonly long _began = context.Time.GetTimestamp();
    private long _total;
    private long _done;

    /// <inheritdoc cref="BlobRefill.Leaving"/>
    public Region? Leaving { get; init; }

    /// <summary>How far it is.</summary>
    public RebuildProgress Progress
    {
        get
        {
            // What was made since it was counted is done as well.
            var done = Interlocked.Read(ref _done);
            return new RebuildProgress(Math.Max(done, Interlocked.Read(ref _total)), done, _startedAt);
        }
    }

    /// <summary>Rebuilds and admits the store.</summary>
    /// <param name="known">The configuration, in which another incarnation of the store is named.</param>
    /// <param name="cancellationToken">Stops it; a later call goes on from there.</param>
    /// <returns>The configuration that names the new incarnation.</returns>
    /// <exception cref="ReplicationException">The other stores do not suffice now.</exception>
    /// <exception cref="RegionUnavailableException">The store does not answer.</exception>
    public async Task<ClusterConfiguration> RunAsync(ClusterConfiguration known, CancellationToken cancellationToken)
    {
        var incarnation = await FillStoreAsync(known, cancellationToken);
        var admitted = await _renewal.AdmitAsync(incarnation, known, cancellationToken);
        RepairLog.RebuildEnds(context.Logger, target.Name, Interlocked.Read(ref _done), context.Time.GetUtcNow() - _startedAt);
        return admitted;
    }

    /// <summary>Begins the store's new incarnation and nothing more: from now on no process takes it for a vote, and none after a restart.</summary>
    /// <inheritdoc cref="RunAsync"/>
    public Task BeginAsync(ClusterConfiguration known, CancellationToken cancellationToken) => _renewal.BeginAsync(target, known, cancellationToken);

    /// <summary>Rebuilds the store and verifies it, and leaves it without a vote.</summary>
    /// <returns>The incarnation that may be admitted.</returns>
    /// <inheritdoc cref="RunAsync"/>
    public async Task<StoreIncarnation> FillStoreAsync(ClusterConfiguration known, CancellationToken cancellationToken)
    {
        var renewed = await _renewal.BeginAsync(target, known, cancellationToken);
        var incarnation = renewed.Standing.Incarnation;
        RepairLog.RebuildBegins(context.Logger, target.Name, incarnation);
        var view = await NewViewAsync(renewed, known, cancellationToken);
        var refill = new BlobRefill(renewed, view, context) { Leaving = Leaving };
        await RemoveRemnantsAsync(refill, cancellationToken);
        using var batch = new RefillBatch(renewed, view, refill, context.Time, cancellationToken);
        for (var pass = 1; pass <= MaximumPasses; pass++)
        {
            // The first pass goes over everything, since what lies in the store may be older than what it forgot; the others find what was made behind it.
            if (!await FillPassAsync(refill, batch, cancellationToken))
                break;
        }

        // A newcomer has no vote on the configuration before it is named. It holds it all the same: if another store forgets right after, two still know it.
        if (_renewal.IsOfNewcomer)
            await refill.FillBlobAsync(ConfigurationRegister.Name.Key, cancellationToken);
        return incarnation;
    }

    /// <summary>Brings over what was made between the last listing and the admission; the store votes by now.</summary>
    /// <exception cref="ReplicationException">The other stores do not suffice now; scrubbing will do it.</exception>
    public async Task CatchUpAsync(CancellationToken cancellationToken)
    {
        var refill = new BlobRefill(target, regions, context) { Leaving = Leaving };
        var walk = new KeyWalk(regions, context);
        while (await walk.NextAsync(cancellationToken) is { } stretch)
        {
            foreach (var key in FindMissing(stretch, await ListTargetAsync(stretch, cancellationToken), FrozenSet<BlobKey>.Empty))
                await TryBringAsync(key, refill.FillVotingAsync(key, cancellationToken));
            await walk.RestAsync(cancellationToken);
        }

        target.Figures.Missed.ForgetUntil(_began);
        foreach (var key in _archived.Keys)
            target.MissWrite(key, context.Time.GetTimestamp());
    }

    // Here alone stores that forgot vote under their new incarnations already: with everybody else they have no vote, and a register of
    // which fewer than a quorum hold a record could never be finished (rule V2b) while they say nothing. The others that forgot
    // are marked as well, or two rebuilds would wait for each other.
    private async Task<RegionSet> NewViewAsync(Region renewed, ClusterConfiguration known, CancellationToken cancellationToken)
    {
        var view = new List<Region>();
        foreach (var region in regions.Regions)
        {
            var isForgetful = region != target && region.Standing.IsQuarantined && known.MayVote(region.Name);
            view.Add(region == target ? renewed
                : region.Standing.IsWithheld ? NewWitness(region)
                : isForgetful ? await TryRenewAsync(region, known, cancellationToken) : region);
        }

        return new RegionSet(view) { ConfigurationId = regions.ConfigurationId };
    }

    // An operator took its vote away, and it forgot nothing: here it says what it knows.
    private static Region NewWitness(Region region)
    {
        var view = region.NewView();
        view.Judge(RegionStanding.Voting(region.Standing.Incarnation));
        return view;
    }

    private async Task<Region> TryRenewAsync(Region region, ClusterConfiguration known, CancellationToken cancellationToken)
    {
        try
        {
            return await _renewal.BeginAsync(region, known, cancellationToken);
        }
        catch (Exception exception) when (exception is ReplicationException or RegionUnavailableException)
        {
            // Its own rebuild will tell why.
            return region;
        }
    }

    // What only this store holds was never on a quorum. Left there, it would be a record of an incarnation that is over: nobody may
    // overwrite it, and nobody could ever create that register.
    private async Task RemoveRemnantsAsync(BlobRefill refill, CancellationToken cancellationToken)
    {
        var walk = new KeyWalk(regions, context);
        while (await walk.NextAsync(cancellationToken) is { } stretch)
        {
            Interlocked.Add(ref _total, stretch.Keys.Count(IsFilledIn));
            var all = stretch.Keys.ToHashSet();
            foreach (var blob in await _inventory.ListBlobsAsync(target, stretch, _listingPace, cancellationToken))
            {
                if (!all.Contains(blob.Key) && !stretch.Strays.Contains(blob.Key) && BlobCatalog.MethodOf(blob.Key) == RepairMethod.Register)
                    await refill.RemoveRemnantAsync(blob.Key, cancellationToken);
            }

            await walk.RestAsync(cancellationToken);
        }
    }

    private async Task<Dictionary<BlobKey, BlobInfo>> ListTargetAsync(KeyStretch stretch, CancellationToken cancellationToken) =>
        (await _inventory.ListBlobsAsync(target, stretch, _listingPace, cancellationToken)).ToDictionary(blob => blob.Key);

    private List<BlobKey> FindMissing(KeyStretch stretch, Dictionary<BlobKey, BlobInfo> there, IReadOnlySet<BlobKey> doubtful) =>
        [.. stretch.Keys.Where(key => IsFilledIn(key) && (doubtful.Contains(key) || !there.ContainsKey(key)) && !IsSkipped(key))];

    private bool IsSkipped(BlobKey key) => _nowhereIntact.ContainsKey(key) || _archived.ContainsKey(key);

    private static bool IsFilledIn(BlobKey key) => BlobCatalog.MethodOf(key) != RepairMethod.OfTheStore;

    private async Task<bool> FillPassAsync(BlobRefill refill, RefillBatch batch, CancellationToken cancellationToken)
    {
        var found = false;
        var walk = new KeyWalk(regions, context);
        while (await walk.NextAsync(cancellationToken) is { } stretch)
        {
            if (await FillStretchAsync(refill, batch, stretch, cancellationToken))
                found = true;
            else
                await walk.RestAsync(cancellationToken);
        }

        return found;
    }

    // What is still not as it should be at the second look is done one by one and read back, and the next pass looks at it again.
    private async Task<bool> FillStretchAsync(BlobRefill refill, RefillBatch batch, KeyStretch stretch, CancellationToken cancellationToken)
    {
        for (var look = 1; look <= LooksAtAStretch; look++)
        {
            var there = await ListTargetAsync(stretch, cancellationToken);
            var missing = FindMissing(stretch, there, batch.FindUnverified(there.Values));
            if (missing.Count == 0)
                return look > 1;
            await FillMissingAsync(refill, batch, missing, there, cancellationToken);
        }

        return true;
    }

    // What the store does not hold is made in batches; what it holds may be anything, and is looked at one by one.
    private async Task FillMissingAsync(
        BlobRefill refill, RefillBatch batch, List<BlobKey> keys, Dictionary<BlobKey, BlobInfo> there, CancellationToken cancellationToken)
    {
        var single = keys.Where(there.ContainsKey).ToList();
        foreach (var chunk in keys.Where(key => !there.ContainsKey(key)).Chunk(RefillBatch.Size))
            single.AddRange(await batch.FillBatchAsync(chunk, CountOne));
        using var pace = new RebuildPace();
        await pace.ForEachAsync(single, context.Time, key => FillOneAsync(refill, batch, key, cancellationToken), cancellationToken);
    }

    private async Task FillOneAsync(BlobRefill refill, RefillBatch batch, BlobKey key, CancellationToken cancellationToken)
    {
        if (await TryBringAsync(key, refill.FillBlobAsync(key, cancellationToken)))
            batch.Vouch(key);
        CountOne();
    }

    // A blob that is damaged wherever it lies has no vote that could be missed, and most likely nobody names it: a copy of yesterday brings back
    // what was collected since, damage included. Without the store all the rest would stay one copy short for as long as the damage lies there. A
    // register of which that is so was marked in the store, or came after everything in it was verified.
    private async Task<bool> TryBringAsync(BlobKey key, Task bring)
    {
        try
        {
            await bring;
            return true;
        }
        catch (CorruptReplicasException exception) when (BlobCatalog.MethodOf(key) != RepairMethod.OfTheStore)
        {
            if (_nowhereIntact.TryAdd(key, true))
                RepairLog.RebuiltWithout(context.Logger, target.Name, key, exception.Message);
            return false;
        }
        catch (ArchivedBlobException exception)
        {
            // It carries no vote either, and rehydration takes hours. Beyond the limit, blobs are not remembered and each pass tries them again.
            if (_archived.Count < MissedWrites.MaximumCount && _archived.TryAdd(key, true))
                RepairLog.RebuiltWithoutArchived(context.Logger, target.Name, key, exception.Message);
            target.MissWrite(key, context.Time.GetTimestamp());
            return false;
        }
    }

    private void CountOne() => Interlocked.Increment(ref _done);
}
