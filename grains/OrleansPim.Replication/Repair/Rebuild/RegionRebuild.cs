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

/// <summary>Refills a store that lost data, under a new incarnation, and restores its vote (rule V3).</summary>
/// <remarks>
/// <para>Safety follows from the order of the steps. <see cref="StoreRenewal"/> performs the first and the last.</para>
/// <para>
/// 1. The store gets a marker with an incarnation that the configuration does not list. From then on no process counts its votes, even after a restart.
/// </para>
/// <para>
/// 2. For each register, a quorum of the other stores promises a fresh ballot and confirms the chosen value. That ballot is above the ballot of every leader
/// that this store helped to elect, so the promises that the store lost no longer matter.
/// </para>
/// <para>3. Only then is the record written to the store, and verified.</para>
/// <para>4. The configuration is changed to list the new incarnation.</para>
/// <para>A value that is committed between steps 2 and 4 is on a quorum of the others, so the store merely lags, as any replica may.</para>
/// <para>Step 2 can lose the race against a busy leader. Such registers are postponed, and each pass ends by retrying them until none is left.</para>
/// <para>A rebuild is resumable: it reuses the marker of an interrupted one, and skips blobs that are already stored intact.</para>
/// </remarks>
internal sealed class RegionRebuild(
    Region target,
    RegionSet regions,
    ConfigurationRegister configuration,
    RepairContext context,
    RegionName? place = null)
{
    /// <summary>
    /// The maximum number of passes over all keys. Later passes find blobs that were created meanwhile; after the last, the store is admitted anyway.
    /// </summary>
    private const int MaximumPasses = 5;

    /// <summary>How often a pass checks one key range. The second check verifies what was written after the first.</summary>
    private const int ChecksPerStretch = 2;

    private readonly StoreRenewal _renewal = new(target.Name, place ?? target.Name, configuration, context);
    private readonly BlobInventory _inventory = new(context);
    private readonly ListingPace _listingPace = new();
    private readonly ConcurrentDictionary<BlobKey, bool> _withoutIntactCopy = [];
    private readonly ConcurrentDictionary<BlobKey, bool> _archived = [];
    private readonly ContestedRegisters _contested = new(target.Name, context);
    private readonly DateTimeOffset _startedAt = context.Time.GetUtcNow();
    private readonly long _began = context.Time.GetTimestamp();
    private long _total;
    private long _done;

    /// <inheritdoc cref="BlobRefill.Leaving"/>
    public Region? Leaving { get; init; }

    /// <summary>The progress so far.</summary>
    public RebuildProgress Progress
    {
        get
        {
            // Blobs that were created after the count are copied too, so the number done may exceed the total.
            var done = Interlocked.Read(ref _done);
            return new RebuildProgress(Math.Max(done, Interlocked.Read(ref _total)), done, _startedAt);
        }
    }

    /// <summary>Rebuilds and admits the store.</summary>
    /// <param name="known">The configuration, which lists the store's previous incarnation.</param>
    /// <param name="cancellationToken">Stops the rebuild. A later call resumes it.</param>
    /// <returns>The configuration that lists the new incarnation.</returns>
    /// <exception cref="ReplicationException">The other stores have no quorum now.</exception>
    /// <exception cref="RegionUnavailableException">The store does not respond.</exception>
    public async Task<ClusterConfiguration> RunAsync(ClusterConfiguration known, CancellationToken cancellationToken)
    {
        var incarnation = await FillStoreAsync(known, cancellationToken);
        var admitted = await _renewal.AdmitAsync(incarnation, known, cancellationToken);
        RepairLog.RebuildEnds(context.Logger, target.Name, Interlocked.Read(ref _done), context.Time.GetUtcNow() - _startedAt);
        return admitted;
    }

    /// <summary>Performs only step 1, which takes the store's vote away in all processes.</summary>
    /// <inheritdoc cref="RunAsync"/>
    public Task BeginAsync(ClusterConfiguration known, CancellationToken cancellationToken) => _renewal.BeginAsync(target, known, cancellationToken);

    /// <summary>Performs steps 1 to 3. The store still has no vote afterwards.</summary>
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
            // The first pass verifies every blob, because the store's old contents may be outdated. Later passes find blobs that were created meanwhile.
            if (!await FillPassAsync(refill, batch, cancellationToken))
                break;
        }

        // A replacement region has no vote on the configuration before its admission, but gets a copy. If another store is lost right after the admission, two
        // stores still have the configuration.
        if (_renewal.IsOfNewcomer)
        {
            await FillOneAsync(refill, batch, ConfigurationRegister.Name.Key, cancellationToken);
            await FillContestedAsync(refill, batch, cancellationToken);
        }

        return incarnation;
    }

    /// <summary>Copies the blobs that were created between the last listing and the admission. The store already has its vote.</summary>
    /// <exception cref="ReplicationException">The other stores have no quorum now. The scrub will copy the rest.</exception>
    public async Task CatchUpAsync(CancellationToken cancellationToken)
    {
        var refill = new BlobRefill(target, regions, context) { Leaving = Leaving };
        var walk = new KeyWalk(regions, context);
        using var pace = new RebuildPace();
        while (await walk.NextAsync(cancellationToken) is { } stretch)
        {
            var missing = FindMissing(stretch, await ListTargetAsync(stretch, cancellationToken), FrozenSet<BlobKey>.Empty);
            await pace.ForEachAsync(missing, context.Time, key => CatchUpOneAsync(refill, key, cancellationToken), cancellationToken);
            await walk.RestAsync(cancellationToken);
        }

        target.Figures.Missed.ForgetUntil(_began);
        foreach (var key in _archived.Keys)
            target.MissWrite(key, context.Time.GetTimestamp());
    }

    // The store votes already, so a contested register merely lags there. Its leader delivers it, or else the repair of missed writes does.
    private async Task CatchUpOneAsync(BlobRefill refill, BlobKey key, CancellationToken cancellationToken)
    {
        try
        {
            await TryCopyAsync(key, refill.FillVotingAsync(key, cancellationToken));
        }
        catch (QuorumUnavailableException exception) when (exception.IsLostRace)
        {
            target.Repairs.Add(key);
        }
    }

    // Only in this view do stores under rebuild vote, under their new incarnations. Rule V2b needs responses from all N stores, so without them a register with
    // records on fewer than a quorum could never be finished. Other quarantined stores get new markers too, or two rebuilds would wait for each other.
    private async Task<RegionSet> NewViewAsync(Region renewed, ClusterConfiguration known, CancellationToken cancellationToken)
    {
        var view = new List<Region>();
        foreach (var region in regions.Regions)
        {
            var isForgetful = region != target && region.Standing.IsQuarantined && known.MayVote(region.Name);
            view.Add(region == target ? renewed
                : region.Standing.IsWithheld ? NewVotingView(region)
                : isForgetful ? await TryRenewAsync(region, known, cancellationToken) : region);
        }

        return new RegionSet(view) { ConfigurationId = regions.ConfigurationId };
    }

    // An operator suspended this store's vote, but it lost no data, so its records count in the rebuild's view.
    private static Region NewVotingView(Region region)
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
            // That store's own rebuild will report the failure.
            return region;
        }
    }

    // Deletes the registers that only this store has; they were never on a quorum. A leftover record of an ended incarnation would be foreign, so no proposer
    // could overwrite it or ever create that register.
    private async Task RemoveRemnantsAsync(BlobRefill refill, CancellationToken cancellationToken)
    {
        var walk = new KeyWalk(regions, context);
        while (await walk.NextAsync(cancellationToken) is { } stretch)
        {
            Interlocked.Add(ref _total, stretch.Keys.Count(IsReplicated));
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

    private List<BlobKey> FindMissing(KeyStretch stretch, Dictionary<BlobKey, BlobInfo> stored, IReadOnlySet<BlobKey> unverified) =>
        [.. stretch.Keys.Where(key => IsReplicated(key) && (unverified.Contains(key) || !stored.ContainsKey(key)) && !IsSkipped(key))];

    private bool IsSkipped(BlobKey key) => _withoutIntactCopy.ContainsKey(key) || _archived.ContainsKey(key) || _contested.Contains(key);

    private static bool IsReplicated(BlobKey key) => BlobCatalog.MethodOf(key) != RepairMethod.OfTheStore;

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
            if (_contested.IsFull)
                await FillContestedAsync(refill, batch, cancellationToken);
        }

        await FillContestedAsync(refill, batch, cancellationToken);
        return found;
    }

    private Task FillContestedAsync(BlobRefill refill, RefillBatch batch, CancellationToken cancellationToken) => _contested.RetryAllAsync(
        async key => await batch.TryFillContestedAsync(key) && await TryFillOneAsync(refill, batch, key, cancellationToken), cancellationToken);

    // A stored blob that is still unverified at the second check is copied singly and read back. The next pass checks it again.
    private async Task<bool> FillStretchAsync(BlobRefill refill, RefillBatch batch, KeyStretch stretch, CancellationToken cancellationToken)
    {
        for (var check = 1; check <= ChecksPerStretch; check++)
        {
            var stored = await ListTargetAsync(stretch, cancellationToken);
            var missing = FindMissing(stretch, stored, batch.FindUnverified(stored.Values));
            if (missing.Count == 0)
                return check > 1;
            await FillMissingAsync(refill, batch, missing, stored, cancellationToken);
        }

        return true;
    }

    // Absent blobs are created in batches. An existing blob may have any content, so each is checked singly.
    private async Task FillMissingAsync(
        BlobRefill refill, RefillBatch batch, List<BlobKey> keys, Dictionary<BlobKey, BlobInfo> stored, CancellationToken cancellationToken)
    {
        var single = keys.Where(stored.ContainsKey).ToList();
        foreach (var chunk in keys.Where(key => !stored.ContainsKey(key)).Chunk(RefillBatch.Size))
            single.AddRange(await batch.FillBatchAsync(chunk, CountOne));
        using var pace = new RebuildPace();
        await pace.ForEachAsync(single, context.Time, key => FillOneAsync(refill, batch, key, cancellationToken), cancellationToken);
    }

    private async Task FillOneAsync(BlobRefill refill, RefillBatch batch, BlobKey key, CancellationToken cancellationToken)
    {
        if (!await TryFillOneAsync(refill, batch, key, cancellationToken))
            _contested.Add(key);
    }

    // Returns false if another proposer won the race for the register.
    private async Task<bool> TryFillOneAsync(BlobRefill refill, RefillBatch batch, BlobKey key, CancellationToken cancellationToken)
    {
        try
        {
            if (await TryCopyAsync(key, refill.FillBlobAsync(key, cancellationToken)))
                batch.Vouch(key);
            CountOne();
            return true;
        }
        catch (QuorumUnavailableException exception) when (exception.IsLostRace)
        {
            return false;
        }
    }

    // Skips a blob that has no intact copy. Otherwise that damage would keep the store out, and all other data one copy short, indefinitely. That is safe:
    // 1. An immutable blob carries no vote. It is also probably unreferenced: a store restored from a backup brings back collected blobs, damage included.
    // 2. A register was either marked undecided in the store (rule V2e), or created after the store's contents were verified.
    private async Task<bool> TryCopyAsync(BlobKey key, Task copy)
    {
        try
        {
            await copy;
            return true;
        }
        catch (CorruptReplicasException exception) when (BlobCatalog.MethodOf(key) != RepairMethod.OfTheStore)
        {
            if (_withoutIntactCopy.TryAdd(key, true))
                RepairLog.RebuiltWithout(context.Logger, target.Name, key, exception.Message);
            return false;
        }
        catch (ArchivedBlobException exception)
        {
            // An archived blob carries no vote either, and rehydration takes hours. Beyond the limit, blobs are not remembered and each pass retries them.
            if (_archived.Count < MissedWrites.MaximumCount && _archived.TryAdd(key, true))
                RepairLog.RebuiltWithoutArchived(context.Logger, target.Name, key, exception.Message);
            target.MissWrite(key, context.Time.GetTimestamp());
            return false;
        }
    }

    private void CountOne() => Interlocked.Increment(ref _done);
}
