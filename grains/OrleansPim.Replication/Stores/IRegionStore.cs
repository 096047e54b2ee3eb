namespace OrleansPim.Replication.Stores;

/// <summary>Represents the blob store of one region.</summary>
/// <remarks>
/// Implementations are thread-safe and linearizable per key. They never retry or cache, because the quorum layer handles failures. The storage runs no protocol
/// code: the protocol only requires it to read one blob, and to write one blob if its version is still the expected one.
/// </remarks>
public interface IRegionStore
{
    /// <summary>The maximum content length of a blob, in bytes: 4 MiB.</summary>
    const int MaximumContentLength = 4 * 1024 * 1024;

    /// <summary>The maximum number of entries that can be requested for one page of a listing.</summary>
    const int MaximumPageSize = 5_000;

    /// <summary>Gets the key of a rollback detection counter, the only blob that is rewritten every few seconds indefinitely.</summary>
    /// <remarks>
    /// It is used only if <see cref="KeepsVersions"/> is true. Such a store keeps this blob where it leaves no old versions, and omits it from listings.
    /// </remarks>
    static BlobKey Pulse { get; } = new("cluster/pulse");

    /// <summary>Gets a value indicating whether the store may retain every previous version of a blob. The default is false.</summary>
    bool KeepsVersions => false;

    /// <summary>Reads one blob.</summary>
    /// <returns>The blob, or <see langword="null"/> if the store is working and has no blob under this key.</returns>
    /// <exception cref="RegionUnavailableException">The store could not determine the result.</exception>
    /// <exception cref="OperationCanceledException">The wait was canceled.</exception>
    ValueTask<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken);

    /// <summary>Writes one blob if its version is still <paramref name="expected"/>.</summary>
    /// <param name="key">The key of the blob.</param>
    /// <param name="content">
    /// The content, of at most <see cref="MaximumContentLength"/> bytes. The caller may reuse the buffer once a result is returned, but never after a failure
    /// or cancellation, because the store may still be reading it.
    /// </param>
    /// <param name="expected">The version last read, or <see langword="null"/> to write only if the blob does not exist.</param>
    /// <param name="cancellationToken">Cancels the wait, but not a write that was already sent.</param>
    /// <returns>The new version, or <see langword="null"/> if another writer came first.</returns>
    /// <exception cref="RegionUnavailableException">The blob may or may not have been written.</exception>
    /// <exception cref="OperationCanceledException">The wait was canceled. The blob may or may not have been written.</exception>
    ValueTask<BlobVersion?> TryWriteAsync(
        BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken);

    /// <summary>Deletes one blob if its version is still <paramref name="expected"/>.</summary>
    /// <returns><see langword="true"/> if this call deleted the blob; <see langword="false"/> if it had changed or was absent.</returns>
    /// <exception cref="RegionUnavailableException">The blob may or may not have been deleted.</exception>
    /// <exception cref="OperationCanceledException">The wait was canceled. The blob may or may not have been deleted.</exception>
    ValueTask<bool> TryDeleteAsync(BlobKey key, BlobVersion expected, CancellationToken cancellationToken);

    /// <summary>Lists blobs in key order.</summary>
    /// <param name="prefix">The prefix of the keys to list. Empty to list all keys.</param>
    /// <param name="after">The key after which to start, or <see langword="null"/> for the first page.</param>
    /// <param name="limit">The maximum number of entries, from 1 to <see cref="MaximumPageSize"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>One page. A blob that exists throughout the listing appears in the listing exactly once.</returns>
    /// <exception cref="RegionUnavailableException">The store could not determine the result.</exception>
    ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, CancellationToken cancellationToken);

    /// <summary>Lists blobs in key order, and resumes where an interrupted attempt at the same request stopped.</summary>
    /// <param name="prefix">The prefix of the keys to list. Empty to list all keys.</param>
    /// <param name="after">The key after which to start, or <see langword="null"/> for the first page.</param>
    /// <param name="limit">The maximum number of entries, from 1 to <see cref="MaximumPageSize"/>.</param>
    /// <param name="cursor">The progress of earlier attempts. A store whose provider returns empty pages advances it; by default it is ignored.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>One page. A blob that has existed since before the first attempt is never skipped.</returns>
    /// <exception cref="RegionUnavailableException">The store could not determine the result.</exception>
    ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, ListingCursor cursor, CancellationToken cancellationToken) =>
        ListAsync(prefix, after, limit, cancellationToken);

    /// <summary>Creates an empty store if none exists. An existing store is left unchanged.</summary>
    /// <remarks>
    /// This is the only call that may recreate a missing store. Every other call on a missing store throws <see cref="RegionUnavailableException"/> with
    /// <see cref="RegionFailure.Missing"/>, because a missing store must not be treated as empty.
    /// </remarks>
    /// <exception cref="RegionUnavailableException">The store could not be created.</exception>
    ValueTask CreateAsync(CancellationToken cancellationToken);
}
