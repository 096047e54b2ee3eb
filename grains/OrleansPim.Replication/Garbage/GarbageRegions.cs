using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Garbage;

/// <summary>Sends the deletes of one ledger's collection, and finds the <i>weak</i> regions: those that cannot be listed, or do not delete.</summary>
/// <remarks>Each weak region is named in the result's failures, so the ledger stays due. One call at a time.</remarks>
internal sealed class GarbageRegions(LedgerSettings settings, LedgerId id, DeletionCheck check, CollectedGarbage result)
{
    private const int Concurrency = 16;

    // Whether each probed region accepts deletes.
    private readonly Dictionary<Region, bool> _deletes = [];

    /// <summary>Lists the regions, and prepares the weak ones so that they keep no blob on the condemned list.</summary>
    /// <param name="head">A head that was read before this call.</param>
    /// <param name="referenced">The blobs that must stay.</param>
    /// <param name="cancellationToken">Stops the call between two requests.</param>
    /// <exception cref="Errors.QuorumUnavailableException">Fewer regions than a quorum can be listed.</exception>
    public async Task<GarbageCopies> ListAsync(LedgerHead head, Predicate<BlobKey> referenced, CancellationToken cancellationToken)
    {
        var listing = await LedgerListing.ReadQuorumAsync(settings, id, cancellationToken);
        foreach (var (region, reason) in listing.Unlisted)
            result.Failures.TryAdd(region.Name.Value, reason);
        foreach (var (region, blobs) in listing.Regions)
        {
            if (!_deletes.ContainsKey(region) && blobs.Values.Where(blob => !referenced(blob.Key)).Take(1).ToList() is [var garbage])
                _deletes[region] = await ProbeAsync(region, garbage.Version);
        }

        // The scrub copies a blob that is on a quorum back to the other regions. So deletes start only if the weak regions are a minority.
        var deleting = listing.Regions.Keys.Where(region => _deletes.GetValueOrDefault(region, true)).ToList();
        if (deleting.Count < settings.Regions.Quorum.Size)
            return new GarbageCopies(listing, []);
        var copies = new GarbageCopies(listing, deleting);
        if (listing.Unlisted.Count > 0)
            return copies;
        foreach (var region in listing.Regions.Keys.Except(deleting))
        {
            foreach (var key in head.Condemned.Where(key => listing.Regions[region].ContainsKey(key) && !copies.IsDeletable(key)).Order())
            {
                if (!await TryRenewAsync(region, key, cancellationToken))
                    break;
                copies.Renewed.Add((region, key));
            }
        }

        return copies;
    }

    /// <summary>Deletes the listed versions of the blobs in the regions that delete, once the check has agreed (rule G5).</summary>
    /// <returns>Whether another round can take blobs off the list: a copy was removed, or a region that passed the probe turned out to be weak.</returns>
    /// <exception cref="WrongDeletionException">The check failed, and nothing was deleted.</exception>
    public async Task<bool> DeleteAsync(GarbageCopies copies, HashSet<BlobKey> deletable, LedgerHead condemnation, CancellationToken cancellationToken)
    {
        var plan = copies.Deleting
            .Select(region => (Region: region, Copies: copies.Listing.Regions[region].Values.Where(blob => deletable.Contains(blob.Key)).ToList())).ToList();
        var keys = plan.SelectMany(part => part.Copies).Select(copy => copy.Key).ToHashSet();
        await check.BeforeDeleteAsync(condemnation, copies.Listing, keys, cancellationToken);
        var deleted = 0L;
        foreach (var (region, listed) in plan)
        {
            foreach (var batch in listed.OrderBy(blob => blob.Key).Chunk(Concurrency))
            {
                cancellationToken.ThrowIfCancellationRequested();
                var outcomes = await Task.WhenAll(batch.Select(copy => DeleteAsync(region, copy)));
                deleted += outcomes.Count(outcome => outcome.IsDeleted);
                result.AddDeletions(region.Name, batch.Zip(outcomes, (copy, outcome) => (outcome.IsDeleted ? copy.Length : 0, outcome)));
                if (Array.Exists(outcomes, outcome => outcome.Failure is not null))
                    _deletes[region] = false;
            }
        }

        return deleted > 0 || copies.Deleting.Any(region => !_deletes.GetValueOrDefault(region, true));
    }

    // Tests whether a region accepts deletes, with the hash zero. No content has that hash, so the delete removes nothing, however late it arrives.
    private async Task<bool> ProbeAsync(Region region, BlobVersion version)
    {
        try
        {
            using var timeout = new CancellationTokenSource(settings.RegisterOptions.ReplicaTimeout, settings.Time);
            await region.Store.TryDeleteAsync(new LedgerKeys(id).Content(default), version, timeout.Token);
            return true;
        }
        catch (RegionUnavailableException exception) when (!exception.IsTransient)
        {
            result.Failures.TryAdd(region.Name.Value, $"{exception.Reason}: {exception.Message}");
            return false;
        }
        catch (Exception exception) when (exception is RegionUnavailableException or OperationCanceledException)
        {
            // A transient failure says nothing. The real deletes are retried.
            return true;
        }
    }

    private async Task<DeletionOutcome> DeleteAsync(Region region, BlobInfo copy)
    {
        try
        {
            return new DeletionOutcome(await settings.NewStore(region).TryDeleteAsync(copy.Key, copy.Version, CancellationToken.None), Failure: null);
        }
        catch (RegionUnavailableException exception)
        {
            return new DeletionOutcome(false, $"{exception.Reason}: {exception.Message}");
        }
    }

    // Rule G2: gives the copy a new version, which no delete that was permitted so far can name. It creates no copy.
    // One attempt only: a retry would take a conflict with the same bytes for its own success.
    private async Task<bool> TryRenewAsync(Region region, BlobKey key, CancellationToken cancellationToken)
    {
        try
        {
            using var timeout = new ReplicaDeadline(settings.Time, settings.Options.BlobTimeout, cancellationToken);
            return await region.Store.ReadAsync(key, timeout.Token) is not { } copy
                || await region.Store.TryWriteAsync(key, copy.Content, copy.Version, timeout.Token) is not null;
        }
        catch (Exception exception) when (exception is RegionUnavailableException
            || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            // The region is already among the failures, and the blob stays on the list.
            return false;
        }
    }
}

/// <summary>What one round of a collection knows about the copies of a ledger's blobs. Valid until the next condemnation.</summary>
/// <param name="Listing">The copies.</param>
/// <param name="Deleting">The regions in which this round may delete: a quorum, or none.</param>
internal sealed record GarbageCopies(LedgerListing Listing, IReadOnlyList<Region> Deleting)
{
    /// <summary>The copies in weak regions that the collector overwrote after the listing.</summary>
    public HashSet<(Region, BlobKey)> Renewed { get; } = [];

    /// <summary>Whether a region that deletes has a copy.</summary>
    public bool IsDeletable(BlobKey key) => Deleting.Any(region => Listing.Regions[region].ContainsKey(key));

    /// <summary>Whether a store says that it wrote its copy after a time. A folder does not say.</summary>
    public bool IsWrittenAfter(BlobKey key, DateTimeOffset time) =>
        Listing.Regions.Values.Any(region => region.TryGetValue(key, out var copy) && copy.ModifiedAt > time);

    /// <summary>Whether rule G2 keeps a condemned blob on the list: some region may have a copy that a late delete can hit.</summary>
    public bool Keeps(BlobKey key) =>
        Listing.Unlisted.Count > 0 || Listing.Regions.Any(region => region.Value.ContainsKey(key) && !Renewed.Contains((region.Key, key)));
}
