using OrleansPim.Client.Photos;
using OrleansPim.Client.Queries;
using OrleansPim.Client.Sharing;
using OrleansPim.Client.Uploads;

namespace OrleansPim.Client;

/// <summary>The operations that a front end needs on one subscriber, as an interface that tests can substitute.</summary>
/// <remarks>
/// <see cref="SubscriberClient"/> is the default implementation, and adds the operations for operators. <c>OrleansPim.Client.Testing</c> provides an in-memory
/// service that returns the same results.
/// </remarks>
public interface ISubscriberClient
{
    /// <summary>Gets the subscriber id.</summary>
    SubscriberId Id { get; }

    /// <inheritdoc cref="SubscriberClient.History"/>
    SubscriberHistory History { get; }

    /// <inheritdoc cref="SubscriberClient.Access"/>
    SubscriberAccess Access { get; }

    /// <inheritdoc cref="SubscriberClient.Push"/>
    SubscriberPush Push { get; }

    /// <inheritdoc cref="SubscriberClient.Feeds"/>
    SubscriberFeeds Feeds { get; }

    /// <summary>Gets the client for deltas with bodies, multi-get, time ranges and search.</summary>
    SubscriberQueries Queries { get; }

    /// <summary>Gets the client for the records (metadata) of photos, and for albums.</summary>
    SubscriberPhotos Photos { get; }

    /// <summary>Gets the client for invitations and busy time.</summary>
    SubscriberScheduling Scheduling { get; }

    /// <summary>Gets the client for the collections shared by and with the subscriber.</summary>
    SubscriberShares Shares { get; }

    /// <summary>Gets the client for resumable uploads of photos and videos.</summary>
    SubscriberUploads Uploads { get; }

    /// <summary>Writes all of the subscriber's own items as the ZIP archive that the gateway imports, holding one chunk in memory.</summary>
    /// <param name="destination">Receives the archive by asynchronous writes. It need not be seekable, and is not disposed.</param>
    /// <param name="cancellationToken">Cancels the export.</param>
    /// <exception cref="PimException">Something cannot be read. The archive then lacks its directory, so that nobody takes it for complete.</exception>
    Task ExportAsync(Stream destination, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SubscriberClient.DeleteAccountAsync"/>
    Task<AccountDeletion> DeleteAccountAsync(CancellationToken cancellationToken = default);

    /// <summary>Validates and stores a contact, event, task, photo or video of any allowed size, or stores no item at all.</summary>
    /// <param name="write">The item's place and the conditions.</param>
    /// <param name="body">The bytes, which are stored unchanged. A stream is read to its end and is not disposed; a photo is never buffered whole.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The new ETag in <see cref="ChangeResult.Outcomes"/>, or a <see cref="ChangeResult.Refusal"/>, for example for a stale ETag.</returns>
    /// <exception cref="InvalidException">
    /// <see cref="InvalidReason.Format"/>, <see cref="InvalidReason.TooLarge"/> or <see cref="InvalidReason.UploadInterrupted"/>, among others.
    /// </exception>
    /// <exception cref="UnknownOutcomeException">The item may have been stored. Retry with <see cref="ItemWrite.RequestId"/>.</exception>
    Task<ChangeResult> WriteItemAsync(ItemWrite write, Stream body, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="WriteItemAsync(ItemWrite, Stream, CancellationToken)"/>
    Task<ChangeResult> WriteItemAsync(ItemWrite write, byte[] body, CancellationToken cancellationToken = default);

    /// <summary>Reads an item of any size into memory.</summary>
    /// <returns>The item, always with its <see cref="Item.Body"/>, or <see langword="null"/> if it does not exist.</returns>
    Task<Item?> ReadItemAsync(CollectionId collection, ItemName name, CancellationToken cancellationToken = default);

    /// <summary>Opens an item of any size as a stream, which downloads the body as it is read.</summary>
    /// <returns>The stream, or <see langword="null"/> if the item does not exist.</returns>
    Task<ItemStream?> OpenItemAsync(CollectionId collection, ItemName name, CancellationToken cancellationToken = default);

    /// <summary>Yields the changes since a position, and ends. There is always at least one page, even if nothing changed.</summary>
    /// <param name="collection">The collection to sync.</param>
    /// <param name="position">The <see cref="ChangePage.Position"/> of the last applied page, or <see langword="null"/> to get all current items.</param>
    /// <param name="device">The device that syncs. If its position reveals a data loss, it is reported to operators.</param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    /// <exception cref="InvalidException">
    /// <see cref="InvalidReason.PositionExpired"/>, <see cref="InvalidReason.Position"/> or <see cref="InvalidReason.CollectionMissing"/>.
    /// </exception>
    /// <exception cref="InvalidOperationException"><see cref="PimClientOptions.PositionKey"/> is not set.</exception>
    IAsyncEnumerable<ChangePage> CatchUpAsync(CollectionId collection, string? position, DeviceId device, CancellationToken cancellationToken = default);

    /// <summary>
    /// Yields the changes since a position, and then further changes as they happen. It waits out outages and holds, and ends only by cancellation or an
    /// exception, such as the revocation of a signed-in device.
    /// </summary>
    /// <inheritdoc cref="CatchUpAsync"/>
    IAsyncEnumerable<ChangePage> FollowAsync(CollectionId collection, string? position, DeviceId device, CancellationToken cancellationToken = default);

    /// <summary>Gets the subscriber's devices, collections, shares, mass deletions and storage use.</summary>
    Task<SubscriberInfo> GetInfoAsync(ReadConsistency consistency, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SubscriberClient.GetProfileAsync"/>
    Task<SubscriberProfile> GetProfileAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SubscriberClient.SetProfileAsync"/>
    Task SetProfileAsync(RequestId requestId, DeviceId device, SubscriberProfile profile, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SubscriberClient.AddDeviceAsync(RequestId, DeviceId, CancellationToken)"/>
    Task<AddDeviceResult> AddDeviceAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SubscriberClient.RevokeDeviceAsync(RequestId, DeviceId, CancellationToken)"/>
    Task<bool> RevokeDeviceAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SubscriberClient.ChangeAsync(ChangeRequest, CancellationToken)"/>
    Task<ChangeResult> ChangeAsync(ChangeRequest request, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SubscriberClient.ChangeAsync(DeviceId, IReadOnlyList{Change}, CancellationToken)"/>
    Task<ChangeResult> ChangeAsync(DeviceId device, IReadOnlyList<Change> changes, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SubscriberClient.GetCollectionsAsync"/>
    Task<IReadOnlyList<CollectionInfo>> GetCollectionsAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SubscriberClient.ListAsync"/>
    Task<ItemPage?> ListAsync(ListRequest request, CancellationToken cancellationToken = default);

    /// <summary>Lists a whole collection, ordered by name. Concurrent changes may or may not be included.</summary>
    /// <param name="request">The collection and the starting position. The request's limit is the page size.</param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    /// <exception cref="InvalidException">
    /// <see cref="InvalidReason.CollectionMissing"/>: the collection does not exist. A missing collection is never reported as empty.
    /// </exception>
    IAsyncEnumerable<Item> ListItemsAsync(ListRequest request, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SubscriberClient.GetItemAsync"/>
    Task<Item?> GetItemAsync(CollectionId collection, ItemName name, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SubscriberClient.GetItemsAsync"/>
    Task<IReadOnlyList<Item?>> GetItemsAsync(CollectionId collection, IReadOnlyList<ItemName> names, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SubscriberClient.SyncAsync"/>
    Task<SyncPage?> SyncAsync(SyncRequest request, CancellationToken cancellationToken = default);

    /// <summary>Yields a collection's changes as they happen, until canceled.</summary>
    /// <param name="request">The starting position: the result of <see cref="SyncRequest.After"/> for the last processed page.</param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    /// <returns>
    /// Pages with changes. While the subscriber is unavailable or on hold, the enumeration waits and then resumes. It ends on its own only after a page whose
    /// <see cref="SyncPage.Token"/> is not <see cref="SyncTokenState.Valid"/>. After <see cref="SyncTokenState.TooOld"/>, start over.
    /// </returns>
    /// <exception cref="InvalidException"><see cref="InvalidReason.CollectionMissing"/>: the collection does not exist or was deleted.</exception>
    IAsyncEnumerable<SyncPage> WatchAsync(SyncRequest request, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SubscriberClient.FindSequenceAsync"/>
    Task<long> FindSequenceAsync(DateTimeOffset time, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SubscriberClient.RestoreAsync"/>
    /// <remarks><see cref="SubscriberRestores"/> builds the common requests.</remarks>
    Task<RestoreResult> RestoreAsync(RestoreRequest request, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SubscriberClient.PreviewRestoreAsync"/>
    Task<RestoreResult> PreviewRestoreAsync(RestoreRequest request, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SubscriberClient.WriteContentAsync"/>
    Task<ContentReference> WriteContentAsync(Stream content, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="SubscriberClient.ReadContentAsync"/>
    IAsyncEnumerable<ReadOnlyMemory<byte>> ReadContentAsync(ContentReference content, CancellationToken cancellationToken = default);
}
