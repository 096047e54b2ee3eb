using System.Collections.Concurrent;
using System.Collections.Frozen;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Pacing;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Encryption;
using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Repair.Progress;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Rebuild;

/// <summary>Does this silo's share of one pass of a rebuild, a step at a time.</summary>
/// <remarks>One call at a time; <see cref="Unrecorded"/> from any thread.</remarks>
internal sealed class RangeFill
{
    /// <summary>How often a stretch (a run of consecutive keys) is listed in the store. The second listing verifies the writes after the first.</summary>
    private const int ChecksPerStretch = 2;

    /// <summary>The number of ledgers that are open at once while their bodies are copied.</summary>
    private const int OpenLedgers = 8;

    private readonly Region _target;
    private readonly RegionStanding _standing;
    private readonly RepairContext _context;
    private readonly BlobRefill _refill;
    private readonly RefillBatch _batch;
    private readonly ContestedRegisters _contested;
    private readonly LeftoverGarbage _leftovers;
    private readonly ListingPace _listingPace = new();
    private readonly RequestWindow _window = RequestWindow.ForBackground();
    private readonly ConcurrentDictionary<BlobKey, bool> _skipped = [];
    private long _unrecorded;

    /// <summary>Initializes a new instance without accessing any store.</summary>
    /// <param name="pass">The pass.</param>
    /// <param name="target">The store, voting under the incarnation that is being filled.</param>
    /// <param name="regions">All regions, including that one.</param>
    /// <param name="leaving">See <see cref="BlobRefill.Leaving"/>.</param>
    /// <param name="context">The clock, the ids and the limits.</param>
    /// <param name="cancellationToken">Stops the work.</param>
    public RangeFill(RebuildPass pass, Region target, RegionSet regions, Region? leaving, RepairContext context, CancellationToken cancellationToken)
    {
        (Pass, _target, _standing, Regions, Sources, _context) = (pass, target, target.Standing, regions, regions, context);
        _refill = new BlobRefill(target, regions, context) { Leaving = leaving };
        _batch = new RefillBatch(target, regions, _refill, context.Time, cancellationToken);
        _contested = new ContestedRegisters(target.Name, context);
        _leftovers = new LeftoverGarbage(regions, context);
    }

    /// <summary>The pass.</summary>
    public RebuildPass Pass { get; }

    /// <summary>All regions, with the store voting.</summary>
    public RegionSet Regions { get; }

    /// <summary>The regions to list. Before the vote, a store that is being rebuilt must have no vote in them.</summary>
    public RegionSet Sources { get; init; }

    /// <inheritdoc cref="RegionRebuild.Host"/>
    public RebuildHost? Host { get; init; }

    /// <summary>Is called for each blob that was skipped because it is archived, or its key is missing.</summary>
    public Action<BlobKey>? OnUnavailable { get; init; }

    /// <inheritdoc cref="BlobRefill.Restart"/>
    public ConversionRestart? Restart { get => _refill.Restart; init => _refill.Restart = value; }

    /// <summary>Returns whether the deployment no longer wants the store, which ends the work.</summary>
    public Func<bool>? IsDismissed { get; init; }

    /// <summary>The number of keys that the current step has filled so far.</summary>
    public long Unrecorded => Pass.Checked() is null ? Interlocked.Read(ref _unrecorded) : 0;

    /// <summary>Works on a range for about <see cref="SharedProgress.Step"/>.</summary>
    /// <param name="keys">The range.</param>
    /// <param name="mayPostpone">How many contested registers the result may name. If there are more, the step waits until they are filled.</param>
    /// <param name="cancellationToken">Stops the work.</param>
    /// <exception cref="ReplicationException">The other stores do not suffice now, or the incarnation has ended.</exception>
    /// <exception cref="RegionUnavailableException">The store does not respond.</exception>
    public async Task<PassStep> StepAsync(KeyRange keys, int mayPostpone, CancellationToken cancellationToken)
    {
        var (walk, began, done) = (new KeyWalk(Sources, _context) { Range = keys }, _context.Clock.Timestamp, keys);
        for (var before = DescribeSources(); await walk.NextAsync(cancellationToken) is { } stretch; before = DescribeSources())
        {
            EnsureVote();
            var isIdle = !await FillAsync(stretch, cancellationToken);
            if (Pass == RebuildPass.CheckContent)
                EnsureNothingWasMissed(stretch, before);
            Interlocked.Add(ref _unrecorded, stretch.Keys.Count(IsReplicated));
            done = keys with { Last = stretch.Last };
            if (_contested.IsFull || _context.Clock.ElapsedSince(began) >= SharedProgress.Step)
                break;
            if (isIdle)
                await walk.RestAsync(cancellationToken);
        }

        if (_contested.Count > Math.Max(mayPostpone, 0))
            await FillPostponedAsync([], cancellationToken);
        if (Restart is not null)
            await Restart.RunIfDueAsync(cancellationToken);
        await ConfirmAsync(cancellationToken);
        return new PassStep(done, Interlocked.Exchange(ref _unrecorded, 0), _contested.TakeAll());
    }

    /// <summary>Fills these registers and those that this instance has postponed, however long their leaders are busy.</summary>
    /// <inheritdoc cref="StepAsync"/>
    public Task FillPostponedAsync(IEnumerable<BlobKey> keys, CancellationToken cancellationToken)
    {
        foreach (var key in keys)
            _contested.Add(key);
        return _contested.RetryAllAsync(
            async key => await _batch.TryFillContestedAsync(key) && await TryFillOneAsync(key, cancellationToken), cancellationToken);
    }

    /// <summary>Fills one blob that no listing has to show.</summary>
    /// <inheritdoc cref="StepAsync"/>
    public async Task FillOneToEndAsync(BlobKey key, CancellationToken cancellationToken)
    {
        await FillOneAsync(key, cancellationToken);
        await FillPostponedAsync([], cancellationToken);
    }

    /// <summary>Throws unless the store still has the incarnation that is being filled.</summary>
    /// <inheritdoc cref="StepAsync"/>
    public async Task ConfirmAsync(CancellationToken cancellationToken)
    {
        await _refill.ConfirmIncarnationAsync(cancellationToken);
        EnsureVote();
    }

    private void EnsureVote()
    {
        if (!_standing.IsSameVote(_target.Standing))
            throw new QuorumUnavailableException($"Region {_target.Name} has lost its vote again.");
        if (IsDismissed?.Invoke() == true)
            throw new QuorumUnavailableException($"Region {_target.Name} is no longer one of the deployment's regions.");
    }

    // Returns whether there was anything to do.
    private async Task<bool> FillAsync(KeyStretch stretch, CancellationToken cancellationToken)
    {
        _skipped.Clear();
        _batch.Forget();
        if (Pass == RebuildPass.CopyBodies)
            return await CopyBodiesAsync(stretch, cancellationToken);
        var stored = await ListTargetAsync(stretch, cancellationToken);
        if (Pass is RebuildPass.FillAll or RebuildPass.FillLedgers)
            await RemoveRemnantsAsync(stretch, stored.Keys, cancellationToken);

        // A filling pass verifies every blob, because the store's old contents may be outdated.
        var missing = FindMissing(stretch, stored, Pass.Checked() is null ? stored.Keys.ToHashSet() : FrozenSet<BlobKey>.Empty);
        foreach (var key in await FindLeftoversAsync(stretch, missing.Where(key => !stored.ContainsKey(key)), cancellationToken))
            _skipped[key] = true;
        missing.RemoveAll(_skipped.ContainsKey);
        if (Pass == RebuildPass.CatchUp)
            await _window.ForEachAsync(missing, _context.Time, key => CatchUpOneAsync(key, cancellationToken), cancellationToken);
        else
            await FillAndVerifyAsync(stretch, missing, stored, cancellationToken);
        return missing.Count > 0;
    }

    // Only a blob that another listed region lacks may be garbage. A silent region does not count, or its outage would make the pass read every ledger.
    // A writer may reference a skipped blob later. The filling pass fences that writer, and the checking pass asks the ledger again.
    private Task<HashSet<BlobKey>> FindLeftoversAsync(KeyStretch stretch, IEnumerable<BlobKey> absent, CancellationToken cancellationToken)
    {
        var held = stretch.KeysByRegion();
        return _leftovers.FindAsync(absent.Where(key => held.Keys.Any(region => Lacks(region, key))), held.Values, cancellationToken);

        bool Lacks(Region region, BlobKey key) => region.Name != _target.Name && !held[region].Contains(key) && !BlobCatalog.IsAwaitedBy(region, key);
    }

    // A stored blob that is still unverified at the second listing is copied singly and read back.
    private async Task FillAndVerifyAsync(KeyStretch stretch, List<BlobKey> keys, Dictionary<BlobKey, BlobInfo> stored, CancellationToken cancellationToken)
    {
        for (var check = 1; keys.Count > 0; check++)
        {
            // Absent blobs are created in batches. An existing blob may have any content, so each is checked singly.
            var single = keys.Where(stored.ContainsKey).ToList();
            foreach (var chunk in keys.Where(key => !stored.ContainsKey(key)).Chunk(RefillBatch.Size))
                single.AddRange(await _batch.FillBatchAsync(chunk));
            await _window.ForEachAsync(single, _context.Time, key => FillOneAsync(key, cancellationToken), cancellationToken);
            if (check == ChecksPerStretch)
                return;
            stored = await ListTargetAsync(stretch, cancellationToken);
            keys = FindMissing(stretch, stored, _batch.FindUnverified(keys.Where(stored.ContainsKey).Select(key => stored[key])));
        }
    }

    // Deletes the registers that only this store has; they were never on a quorum. A leftover record of an ended incarnation would be foreign, so no proposer
    // could overwrite it or ever create that register.
    private async Task RemoveRemnantsAsync(KeyStretch stretch, IEnumerable<BlobKey> stored, CancellationToken cancellationToken)
    {
        foreach (var key in stored.Except(stretch.Keys).Except(stretch.Strays).Where(key => BlobCatalog.MethodOf(key) == RepairMethod.Register))
            await _refill.RemoveRemnantAsync(key, cancellationToken);
    }

    private async Task<Dictionary<BlobKey, BlobInfo>> ListTargetAsync(KeyStretch stretch, CancellationToken cancellationToken) =>
        (await new BlobInventory(_context).ListBlobsAsync(_target, stretch, _listingPace, cancellationToken)).ToDictionary(blob => blob.Key);

    private List<BlobKey> FindMissing(KeyStretch stretch, Dictionary<BlobKey, BlobInfo> stored, IReadOnlySet<BlobKey> unverified) =>
        [.. stretch.Keys.Where(key => IsReplicated(key) && (unverified.Contains(key) || !stored.ContainsKey(key)) && !IsSkipped(key))];

    private bool IsSkipped(BlobKey key) => _skipped.ContainsKey(key) || _contested.Contains(key);

    private static bool IsReplicated(BlobKey key) => BlobCatalog.MethodOf(key) != RepairMethod.OfTheStore;

    private Dictionary<Region, (RegionStanding Standing, bool LacksContent)> DescribeSources() =>
        Sources.Widest.Regions.Where(region => region != _target).ToDictionary(region => region, region => (region.Standing, region.LacksContent));

    // An acknowledged blob was on a quorum, so a quorum of complete stores shows it. Neither the target nor another store that lacks content is complete. If
    // all other stores were listed, any blob that they did not show is lost. A store that has lost its vote since the listing may not have been read.
    private void EnsureNothingWasMissed(KeyStretch stretch, Dictionary<Region, (RegionStanding Standing, bool LacksContent)> others)
    {
        var listed = others.Where(other => stretch.Listings.ContainsKey(other.Key) && other.Value.Standing.IsSameVote(other.Key.Standing)).ToDictionary();
        if (listed.Count < others.Count && listed.Values.Count(other => !other.LacksContent) < Sources.Quorum.Size)
        {
            throw new QuorumUnavailableException(
                $"Region {others.Keys.Except(listed.Keys).First().Name} does not respond or has no vote, and may have the only copy of some content.");
        }
    }

    // This pass only changes the order: a body that it cannot copy is copied with the photos.
    private async Task<bool> CopyBodiesAsync(KeyStretch stretch, CancellationToken cancellationToken)
    {
        var bodies = new List<BlobKey>();
        foreach (var ids in stretch.Keys.Select(key => BlobCatalog.LedgerOf(key, LedgerKeys.ExistencePrefix)).OfType<LedgerId>().Chunk(OpenLedgers))
        {
            bodies.AddRange((await Task.WhenAll(ids.Select(id => FindBodiesAsync(id, cancellationToken)))).SelectMany(found => found));
            if (bodies.Count >= RefillBatch.Size)
                await CopyAsync();
        }

        await CopyAsync();
        return true;

        async Task CopyAsync()
        {
            await _window.ForEachAsync(bodies, _context.Time, key => TryCopyAsync(key, _refill.FillBlobAsync(key, cancellationToken)), cancellationToken);
            bodies.Clear();
        }
    }

    private async Task<IReadOnlyList<BlobKey>> FindBodiesAsync(LedgerId id, CancellationToken cancellationToken)
    {
        try
        {
            return Host?.FindBodiesAsync is { } find ? await find(id, cancellationToken) : [];
        }
        catch (ReplicationException exception)
        {
            RepairLog.BodiesPostponed(_context.Logger, id, _target.Name, exception.Message);
            return [];
        }
    }

    // The store votes already, so a contested register merely lags there. Its leader delivers it, or else the repair of missed writes does.
    private async Task CatchUpOneAsync(BlobKey key, CancellationToken cancellationToken)
    {
        try
        {
            await TryCopyAsync(key, _refill.FillVotingAsync(key, cancellationToken));
        }
        catch (QuorumUnavailableException exception) when (exception.IsLostRace)
        {
            _target.Repairs.Add(key);
        }
    }

    private async Task FillOneAsync(BlobKey key, CancellationToken cancellationToken)
    {
        if (!await TryFillOneAsync(key, cancellationToken))
            _contested.Add(key);
    }

    // Returns false if another proposer won the race for the register.
    private async Task<bool> TryFillOneAsync(BlobKey key, CancellationToken cancellationToken)
    {
        try
        {
            if (await TryCopyAsync(key, _refill.FillBlobAsync(key, cancellationToken)))
                _batch.Vouch(key);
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
        catch (CorruptReplicasException exception) when (IsReplicated(key))
        {
            RepairLog.RebuiltWithout(_context.Logger, _target.Name, key, exception.Message);
        }
        catch (ArchivedBlobException exception)
        {
            // An archived blob carries no vote either, and rehydration takes hours.
            RepairLog.RebuiltWithoutArchived(_context.Logger, _target.Name, key, exception.Message);
            OnUnavailable?.Invoke(key);
        }
        catch (UndecryptableBlobException exception)
        {
            // Every copy stays as it is (rule K3).
            EncryptionLog.RebuiltWithoutKey(_context.Logger, _target.Name, key, exception.Message);
            OnUnavailable?.Invoke(key);
        }
        catch (QuorumUnavailableException exception) when (Pass is RebuildPass.CopyBodies or RebuildPass.FillContent)
        {
            // The remaining content may have only one copy now, and must not wait for a silent region. The CheckContent pass retries this blob.
            RepairLog.NotCompleted(_context.Logger, key, exception.Message);
        }

        _skipped[key] = true;
        return false;
    }
}
