using System.Runtime.CompilerServices;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.Listing;

/// <summary>Lists a region store across its pages.</summary>
internal static class RegionListing
{
    /// <summary>Lists all blobs with a prefix, in key order. An empty page does not end the listing.</summary>
    /// <exception cref="RegionUnavailableException">The listing is incomplete.</exception>
    public static async IAsyncEnumerable<BlobInfo> ListAllAsync(
        this IRegionStore store, string prefix, int pageSize, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        BlobKey? after = null;
        do
        {
            (var blobs, after) = await store.ListAsync(prefix, after, pageSize, cancellationToken).ConfigureAwait(false);
            foreach (var blob in blobs)
                yield return blob;
        }
        while (after is not null);
    }
}
