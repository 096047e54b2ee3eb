using Azure;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using OrleansPim.Replication.Stores;
using BlobInfo = OrleansPim.Replication.Stores.BlobInfo;

namespace OrleansPim.Stores.Azure;

/// <summary>Lists a container, page by page, with no request per blob.</summary>
/// <param name="container">The container.</param>
internal sealed class AzureListing(BlobContainerClient container)
{
    /// <summary>No blob has ever had this prefix, so Azure has no old versions to scan under it.</summary>
    private const string UnusedPrefix = "probe/";

    /// <summary>Requests a single page. Any page, even an empty one with a continuation, proves that the container exists.</summary>
    /// <exception cref="RequestFailedException">The container is missing, or could not be listed.</exception>
    public Task ProbeAsync(CancellationToken cancellationToken) =>
        ReadPageAsync(new GetBlobsOptions { Prefix = UnusedPrefix }, continuation: null, count: 1, cancellationToken);

    /// <summary>Tells whether the container has no blob of any name.</summary>
    public async Task<bool> IsEmptyAsync(CancellationToken cancellationToken)
    {
        await foreach (var _ in container.GetBlobsAsync(new GetBlobsOptions(), cancellationToken).ConfigureAwait(false))
            return false;
        return true;
    }

    /// <summary>Reads the page that follows <paramref name="after"/>, and records each empty page on the way in <paramref name="cursor"/>.</summary>
    public async Task<BlobPage> ReadAsync(string prefix, BlobKey? after, int limit, ListingCursor cursor, CancellationToken cancellationToken)
    {
        var options = OptionsFor(prefix, after);
        // One more entry is requested, because Azure's start is inclusive: the page begins with `after` if that blob exists.
        var count = Math.Min(limit + (after is null ? 0 : 1), AzureLimits.PageSize);
        var blobs = new List<BlobInfo>();
        while (cursor.EmptyPages < AzureLimits.EmptyPages)
        {
            var page = await ReadPageAsync(options, cursor.Continuation, count, cancellationToken).ConfigureAwait(false);
            Take(page.Values, prefix, after, blobs);
            if (string.IsNullOrEmpty(page.ContinuationToken) && blobs.Count <= limit)
                return new BlobPage(blobs, After: null);
            if (blobs.Count > 0)
            {
                var lines = blobs.Count <= limit ? blobs : blobs[..limit];
                return new BlobPage(lines, lines[^1].Key);
            }

            // Azure returns empty pages while it scans old versions and deleted blobs. They are skipped, because a BlobPage continues from a key.
            cursor.Advance(page.ContinuationToken!);
        }

        throw new RegionUnavailableException(
            RegionFailure.Unreachable, "The container's listing returns only empty pages. Check the lifecycle rules that delete old versions.");
    }

    private static void Take(IEnumerable<BlobItem> items, string prefix, BlobKey? after, List<BlobInfo> blobs)
    {
        BlobKey? last = null;
        foreach (var item in items)
        {
            if (!AzureBlobName.TryRead(item.Name, out var key) || !key.Value.StartsWith(prefix, StringComparison.Ordinal))
                continue;
            if (last is { } before && key.CompareTo(before) <= 0)
                throw OutOfOrder();
            last = key;
            if (after is { } start && key.CompareTo(start) <= 0)
                continue;
            var length = item.Properties.ContentLength ?? throw AzureFailure.Foreign();
            blobs.Add(new BlobInfo(key, AzureVersion.Of(item.Properties.ETag), length) { ModifiedAt = item.Properties.LastModified });
        }
    }

    private async Task<Page<BlobItem>> ReadPageAsync(GetBlobsOptions options, string? continuation, int count, CancellationToken cancellationToken)
    {
        await foreach (var page in container.GetBlobsAsync(options, cancellationToken).AsPages(continuation, count).ConfigureAwait(false))
            return page;
        throw AzureFailure.Foreign();
    }

    private static GetBlobsOptions OptionsFor(string prefix, BlobKey? after)
    {
        var options = new GetBlobsOptions { Prefix = AzureBlobName.Of(prefix) };
        // StartFrom must be within the prefix. For any other start, Take filters the keys.
        if (after is { } start && start.Value.StartsWith(prefix, StringComparison.Ordinal))
            options.StartFrom = AzureBlobName.Of(start.Value);
        return options;
    }

    private static RegionUnavailableException OutOfOrder() => new(
        RegionFailure.Unreachable, "The container does not list its blobs in order. Use an account without a hierarchical namespace.");
}
