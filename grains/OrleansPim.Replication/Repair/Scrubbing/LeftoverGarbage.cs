using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Scrubbing;

/// <summary>Recognizes the garbage that a weak region kept after the others deleted it, so that a scrub does not copy erased data back.</summary>
/// <remarks>
/// A blob on a quorum is never leftover: the collector deletes in a quorum of regions or in none. A blob on fewer regions is leftover only if its ledger's
/// whole history was read, and does not reference it. A writer that references it later first puts it on a quorum (rule G4). One call at a time.
/// </remarks>
internal sealed class LeftoverGarbage(RegionSet regions)
{
    private (string Ledger, IReadOnlySet<BlobKey>? Live) _last;

    /// <summary>Returns the blobs that are to be copied, in their order.</summary>
    /// <param name="keys">Immutable blobs that some region lacks, in the order of their keys.</param>
    /// <param name="held">The keys that each region listed.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async Task<List<BlobKey>> ExceptAsync(IEnumerable<BlobKey> keys, IReadOnlyCollection<HashSet<BlobKey>> held, CancellationToken cancellationToken)
    {
        var wanted = new List<BlobKey>();
        foreach (var key in keys)
        {
            if (held.Count(there => there.Contains(key)) >= regions.Quorum.Size || await FindLiveAsync(key, cancellationToken) is not { } live
                || live.Contains(key))
                wanted.Add(key);
        }

        return wanted;
    }

    private async Task<IReadOnlySet<BlobKey>?> FindLiveAsync(BlobKey key, CancellationToken cancellationToken)
    {
        var ledger = LedgerKeys.FolderOf(key).ToString();
        if (regions.FindLiveBlobsAsync is not { } findAsync || !LedgerId.IsValid(ledger)
            || !CondemnedBlobs.Prefixes.Any(prefix => key.Value.StartsWith(prefix, StringComparison.Ordinal)))
            return null;
        if (_last.Ledger != ledger)
            _last = (ledger, await findAsync(ledger, cancellationToken));
        return _last.Live;
    }
}
