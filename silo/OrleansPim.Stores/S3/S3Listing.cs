using System.Runtime.CompilerServices;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.S3;

/// <summary>Lists the blobs of a bucket, and skips objects whose names belong to no key.</summary>
internal static class S3Listing
{
    /// <summary>Reads the page that follows <paramref name="after"/>, and records each empty page on the way in <paramref name="cursor"/>.</summary>
    public static async Task<BlobPage> ReadAsync(
        S3Bucket bucket, string prefix, BlobKey? after, int limit, ListingCursor cursor, CancellationToken cancellationToken)
    {
        // For a start outside the prefix, BlobsOf filters the keys. Extra entries are requested because the probe's objects are listed but skipped.
        var start = after is { } key && key.Value.StartsWith(prefix, StringComparison.Ordinal) ? S3ObjectName.Of(key.Value) : null;
        var count = Math.Min(limit + S3Probe.MostObjects, S3Limits.PageSize);
        while (cursor.EmptyPages < S3Limits.EmptyPages)
        {
            var page = await bucket.ListAsync(S3ObjectName.Of(prefix), start, cursor.Continuation, count, cancellationToken).ConfigureAwait(false);
            var blobs = BlobsOf(page, prefix, after);
            if (page.Continuation is null && blobs.Count <= limit)
                return new BlobPage(blobs, After: null);
            if (blobs.Count > 0)
            {
                var lines = blobs.Count <= limit ? blobs : blobs[..limit];
                return new BlobPage(lines, lines[^1].Key);
            }

            // S3 returns empty pages while it scans delete markers. They are skipped, because a BlobPage continues from a key.
            if (page.Continuation == cursor.Continuation)
                break;
            cursor.Advance(page.Continuation!);
        }

        throw new RegionUnavailableException(
            RegionFailure.Unreachable, "The bucket's listing returns only empty pages. Check the lifecycle rules that remove old versions and delete markers.");
    }

    /// <summary>Reads all objects whose names have a prefix, whether or not they belong to a key.</summary>
    public static async IAsyncEnumerable<S3Bucket.S3Line> ReadAllAsync(
        S3Bucket bucket, string prefix, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        string? continuation = null;
        do
        {
            var page = await bucket.ListAsync(prefix, after: null, continuation, S3Limits.PageSize, cancellationToken).ConfigureAwait(false);
            foreach (var line in page.Lines)
                yield return line;
            if (continuation is not null && page.Continuation == continuation)
                throw S3Failure.Foreign("Its listing makes no progress.");
            continuation = page.Continuation;
        }
        while (continuation is not null);
    }

    private static List<BlobInfo> BlobsOf(S3Bucket.S3Page page, string prefix, BlobKey? after)
    {
        var blobs = new List<BlobInfo>(page.Lines.Count);
        BlobKey? last = null;
        foreach (var line in page.Lines)
        {
            if (S3ObjectName.KeyOf(line.Name) is not { } key || !key.Value.StartsWith(prefix, StringComparison.Ordinal))
                continue;
            if (last is { } before && key.CompareTo(before) <= 0)
                throw new RegionUnavailableException(RegionFailure.Unreachable, "The bucket does not list its objects in order.");
            last = key;
            if (after is not { } start || key.CompareTo(start) > 0)
                blobs.Add(new BlobInfo(key, line.Version, line.Length) { ModifiedAt = line.ModifiedAt });
        }

        return blobs;
    }
}
