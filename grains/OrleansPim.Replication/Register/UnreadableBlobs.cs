using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Register;

/// <summary>Tells one unreadable blob from an outage of its store.</summary>
/// <remarks>
/// A blob is unreadable if the store lists it, and every read of it fails while every concurrent read of the marker succeeds. The finding may be wrong or
/// temporary, so it permits only one thing: to overwrite the listed version with data that the other regions prove. It is never evidence of absence or of loss.
/// </remarks>
internal static class UnreadableBlobs
{
    /// <summary>The number of reads after the listing. They are concurrent, so that the whole check fits into a replica timeout.</summary>
    private const int LastReads = 3;

    /// <summary>Reads a blob again after a failed read.</summary>
    /// <param name="store">The store.</param>
    /// <param name="key">The blob.</param>
    /// <param name="mayBeOfBlob">Selects the failures that the blob may cause. Any other failure ends the check.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The result of a read that succeeded after all.</returns>
    /// <exception cref="RegionUnavailableException">The reason is <see cref="RegionFailure.Unreadable"/> for the blob; any other for the store.</exception>
    public static async Task<Blob?> ReadAgainAsync(
        IRegionStore store, BlobKey key, Predicate<RegionUnavailableException> mayBeOfBlob, CancellationToken cancellationToken)
    {
        var first = await ReadBesideMarkerAsync(store, key, mayBeOfBlob, cancellationToken);
        if (first.Failure is not { } failure)
            return first.Blob;

        // Listed before the last reads, so that a write under this version replaces nothing newer than what they failed to return.
        if ((await store.ListAsync(key.Value, after: null, limit: 1, cancellationToken)).Blobs is not [var listed] || listed.Key != key)
            throw failure;
        var last = await Task.WhenAll(Enumerable.Range(0, LastReads).Select(_ => ReadBesideMarkerAsync(store, key, mayBeOfBlob, cancellationToken)));
        if (Array.Find(last, read => read.Failure is null) is { } success)
            return success.Blob;

        // DamagedVersion permits an overwrite. It stays null after a timeout, which may only mean a long blob on a slow connection.
        throw new RegionUnavailableException(RegionFailure.Unreadable, $"The store answers other requests, but not for this blob. {failure.Message}", failure)
        {
            DamagedVersion = last.All(read => read.Failure!.MayConcernOneBlob) ? listed.Version : null,
        };
    }

    private static async Task<Read> ReadBesideMarkerAsync(
        IRegionStore store, BlobKey key, Predicate<RegionUnavailableException> mayBeOfBlob, CancellationToken cancellationToken)
    {
        var (read, marker) = (TryReadAsync(store, key, cancellationToken), TryReadAsync(store, StoreMarker.Key, cancellationToken));
        await Task.WhenAll(read, marker);
        return (await read).Failure is { } failure && ((await marker).Blob is null || !mayBeOfBlob(failure)) ? throw failure : await read;
    }

    private static async Task<Read> TryReadAsync(IRegionStore store, BlobKey key, CancellationToken cancellationToken)
    {
        try
        {
            return new Read(await store.ReadAsync(key, cancellationToken), Failure: null);
        }
        catch (RegionUnavailableException failure)
        {
            return new Read(Blob: null, failure);
        }
    }

    private sealed record Read(Blob? Blob, RegionUnavailableException? Failure);
}
