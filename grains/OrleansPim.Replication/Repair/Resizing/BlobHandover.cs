using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Pacing;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Repair.Rebuild;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Resizing;

/// <summary>Before a region leaves, makes sure that the regions that stay have every immutable blob, because the leaving ones may have its last copy.</summary>
/// <param name="voters">The voters before the step, all of which are sources.</param>
/// <param name="staying">Those of them that vote at the end of the resize.</param>
/// <param name="context">The clock, ids and options.</param>
/// <remarks>
/// A listing does not show damage, so the step that starts from five voters also reads one staying copy of each blob. That takes long, so a call continues
/// where the previous one failed. One call at a time.
/// </remarks>
internal sealed class BlobHandover(RegionSet voters, IReadOnlyList<Region> staying, RepairContext context)
{
    private IReadOnlyList<Region> _listed = [];
    private List<BlobRefill> _refills = [];
    private BlobKey? _after;

    /// <summary>Copies what the staying regions lack.</summary>
    /// <param name="listed">The voters that respond, which include all that stay. The others may be gone for good, and are not asked.</param>
    /// <param name="cancellationToken">Stops the work.</param>
    /// <exception cref="ReplicationException">Too few regions work now, or a blob that may be intact cannot be read.</exception>
    /// <exception cref="RegionUnavailableException">A region that stays does not respond.</exception>
    public async Task RunAsync(IReadOnlyList<Region> listed, CancellationToken cancellationToken)
    {
        // A region that has come back may have blobs in the part that is done.
        if (listed.Except(_listed).Any())
            _after = null;
        _listed = listed;
        _refills = [.. staying.Select(region => new BlobRefill(region, voters, context, RepairReason.Scrub) { Sources = listed })];
        var walk = new KeyWalk(voters, context) { Stores = listed, Range = new KeyRange(_after, null) };
        var leftovers = new LeftoverGarbage(voters, context);
        var window = RequestWindow.ForBackground();
        while (await walk.NextAsync(cancellationToken) is { } stretch)
        {
            var held = stretch.KeysByRegion();
            if (listed.FirstOrDefault(region => !held.ContainsKey(region)) is { } silent)
                throw new QuorumUnavailableException($"Region {silent.Name} could not be listed.");
            var blobs = stretch.Keys.Where(key => BlobCatalog.MethodOf(key) == RepairMethod.Immutable)
                .ToLookup(key => staying.All(region => held[region].Contains(key)));
            var lacking = blobs[false].Except(await leftovers.FindAsync(blobs[false], held.Values, cancellationToken)).ToList();
            await window.ForEachAsync(lacking, context.Time, key => CopyAsync(key, cancellationToken), cancellationToken);
            if (voters.Regions.Count == RegionResize.Stores && held.Count > staying.Count)
                await window.ForEachAsync([.. blobs[true]], context.Time, key => VerifyAsync(key, cancellationToken), cancellationToken);
            _after = stretch.Last ?? _after;
            await walk.RestAsync(cancellationToken);
        }
    }

    private async Task VerifyAsync(BlobKey key, CancellationToken cancellationToken)
    {
        if (await _refills[0].Store.ReadAsync(key, cancellationToken) is not { } copy || !BlobRefill.IsIntact(key, copy.Content.Span))
            await CopyAsync(key, cancellationToken);
    }

    private async Task CopyAsync(BlobKey key, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var refill in _refills)
                await refill.FillBlobAsync(key, cancellationToken);
        }
        catch (CorruptReplicasException exception) when (!exception.MayBeIntact)
        {
            // Every copy is damaged, so keeping the leaving region would save nothing.
            RepairLog.NotCompleted(context.Logger, key, exception.Message);
        }
    }
}
