using System.Runtime.CompilerServices;

namespace OrleansPim.Replication.Stores;

/// <summary>Lists a region store across its pages.</summary>
internal static class RegionListing
{
    /// <summary>Lists all blobs with a prefix, in key order. An empty page does not end the listing.</summary>
    /// <exception cref="RegionUnavailableException">The listing is incomplete.</exception>
    public static async IAsyncEnumerable<BlobInfo> ListAllAsync(
        this IRegionStore store, string prefix, int pageSize, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var page in ReadPagesAsync(after => store.ListAsync(prefix, after, pageSize, cancellationToken).AsTask()))
        {
            foreach (var blob in page.Blobs)
                yield return blob;
        }
    }

    /// <summary>Reads all pages on demand. <paramref name="read"/> returns the page after a key, or the first page for <see langword="null"/>.</summary>
    public static async IAsyncEnumerable<BlobPage> ReadPagesAsync(Func<BlobKey?, Task<BlobPage>> read)
    {
        BlobKey? after = null;
        do
        {
            var page = await read(after);
            yield return page;
            after = page.After;
        }
        while (after is not null);
    }
}
