namespace OrleansPim.Client;

/// <summary>The operations that a front end needs on one subscriber, as an interface that tests can substitute.</summary>
/// <remarks>
/// <see cref="SubscriberClient"/> is the default implementation, and adds the operations for operators. <c>OrleansPim.Client.Testing</c> provides an in-memory
/// service that returns the same results. Members added in later versions have default implementations, so existing substitutes need no changes.
/// </remarks>
public interface ISubscriberClient
{
    /// <summary>Gets the subscriber id.</summary>
    SubscriberId Id { get; }

    /// <inheritdoc cref="SubscriberClient.ProvisionAsync(RequestId, DeviceId, CancellationToken)"/>
    Task<ProvisionResult> ProvisionAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken);

    /// <inheritdoc cref="SubscriberClient.AuthenticateAsync"/>
    Task<AuthenticationResult> AuthenticateAsync(string password, CancellationToken cancellationToken);

    /// <inheritdoc cref="SubscriberClient.GetProfileAsync"/>
    Task<SubscriberProfile> GetProfileAsync(CancellationToken cancellationToken) => throw new NotSupportedException("This substitute has no profile.");

    /// <inheritdoc cref="SubscriberClient.SetProfileAsync"/>
    Task SetProfileAsync(RequestId requestId, DeviceId device, SubscriberProfile profile, CancellationToken cancellationToken) =>
        throw new NotSupportedException("This substitute has no profile.");

    /// <inheritdoc cref="SubscriberClient.AddDeviceAsync(RequestId, DeviceId, CancellationToken)"/>
    Task<AddDeviceResult> AddDeviceAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken);

    /// <inheritdoc cref="SubscriberClient.RevokeDeviceAsync(RequestId, DeviceId, CancellationToken)"/>
    Task<bool> RevokeDeviceAsync(RequestId requestId, DeviceId device, CancellationToken cancellationToken);

    /// <inheritdoc cref="SubscriberClient.ChangeAsync(ChangeRequest, CancellationToken)"/>
    Task<ChangeResult> ChangeAsync(ChangeRequest request, CancellationToken cancellationToken);

    /// <inheritdoc cref="SubscriberClient.ChangeAsync(DeviceId, IReadOnlyList{Change}, CancellationToken)"/>
    Task<ChangeResult> ChangeAsync(DeviceId device, IReadOnlyList<Change> changes, CancellationToken cancellationToken) =>
        ChangeAsync(new ChangeRequest { RequestId = new RequestIdSource().Next(), Device = device, Changes = changes }, cancellationToken);

    /// <inheritdoc cref="SubscriberClient.GetCollectionsAsync"/>
    Task<IReadOnlyList<CollectionInfo>> GetCollectionsAsync(CancellationToken cancellationToken);

    /// <inheritdoc cref="SubscriberClient.ListAsync"/>
    Task<ItemPage?> ListAsync(ListRequest request, CancellationToken cancellationToken);

    /// <summary>Lists a whole collection, ordered by name. Concurrent changes may or may not be included.</summary>
    /// <param name="request">The collection and the starting position. The request's limit is the page size.</param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    /// <exception cref="InvalidException">
    /// <see cref="InvalidReason.CollectionMissing"/>: the collection does not exist. A missing collection is never reported as empty.
    /// </exception>
    IAsyncEnumerable<Item> ListItemsAsync(ListRequest request, CancellationToken cancellationToken) => ItemListing.ReadAsync(this, request, cancellationToken);

    /// <inheritdoc cref="SubscriberClient.GetItemAsync"/>
    async Task<Item?> GetItemAsync(CollectionId collection, ItemName name, CancellationToken cancellationToken) =>
        (await GetItemsAsync(collection, [name], cancellationToken).ConfigureAwait(false))[0];

    /// <inheritdoc cref="SubscriberClient.GetItemsAsync"/>
    Task<IReadOnlyList<Item?>> GetItemsAsync(CollectionId collection, IReadOnlyList<ItemName> names, CancellationToken cancellationToken);

    /// <inheritdoc cref="SubscriberClient.SyncAsync"/>
    Task<SyncPage?> SyncAsync(SyncRequest request, CancellationToken cancellationToken);

    /// <summary>Yields a collection's changes as they happen, until canceled.</summary>
    /// <param name="request">The starting position: the result of <see cref="SyncRequest.After"/> for the last processed page.</param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    /// <returns>
    /// Pages with changes. While the subscriber is unavailable or on hold, the enumeration waits and then resumes. It ends on its own only after a page whose
    /// <see cref="SyncPage.Token"/> is not <see cref="SyncTokenState.Valid"/>. After <see cref="SyncTokenState.TooOld"/>, start over.
    /// </returns>
    /// <exception cref="InvalidException"><see cref="InvalidReason.CollectionMissing"/>: the collection does not exist or was deleted.</exception>
    IAsyncEnumerable<SyncPage> WatchAsync(SyncRequest request, CancellationToken cancellationToken) => ChangeWatch.FollowAsync(this, request, TimeProvider.System, cancellationToken);

    /// <inheritdoc cref="SubscriberClient.FindSequenceAsync"/>
    Task<long> FindSequenceAsync(DateTimeOffset time, CancellationToken cancellationToken) => throw new NotSupportedException("This substitute has no history.");

    /// <inheritdoc cref="SubscriberClient.RestoreAsync"/>
    /// <remarks><see cref="SubscriberRestores"/> builds the common requests.</remarks>
    Task<RestoreResult> RestoreAsync(RestoreRequest request, CancellationToken cancellationToken) => throw new NotSupportedException("This substitute has no history.");

    /// <inheritdoc cref="SubscriberClient.WriteContentAsync"/>
    Task<ContentReference> WriteContentAsync(Stream content, CancellationToken cancellationToken);

    /// <inheritdoc cref="SubscriberClient.ReadContentAsync"/>
    IAsyncEnumerable<ReadOnlyMemory<byte>> ReadContentAsync(ContentReference content, CancellationToken cancellationToken);
}
