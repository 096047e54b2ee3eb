using System.Runtime.CompilerServices;

namespace OrleansPim.Client;

/// <summary>Whole items of any size, and sync by position strings.</summary>
public sealed partial class SubscriberClient
{
    /// <inheritdoc/>
    public async Task<ChangeResult> WriteItemAsync(ItemWrite write, byte[] body, CancellationToken cancellationToken)
    {
        using var stream = new MemoryStream(body, writable: false);
        return await WriteItemAsync(write with { Length = write.Length ?? body.Length }, stream, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task<ChangeResult> WriteItemAsync(ItemWrite write, Stream body, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(body);
        PutItem put;
        try
        {
            put = await ItemUpload.PrepareAsync(this, write, body, _policy.Options.MaximumItemLength, cancellationToken).ConfigureAwait(false);
        }
        catch (UnknownOutcomeException exception)
        {
            // Only a chunk is in doubt, and no item refers to it.
            throw new UnavailableException($"The upload failed, and the item was not stored. {exception.Message}", exception)
            {
                RetryAfter = CallPolicy.RetryAfterOf(exception),
            };
        }

        var request = new ChangeRequest
        {
            RequestId = write.RequestId ?? _requestIds.Next(),
            IsRepeated = write.RequestId is not null,
            Device = write.Device,
            Changes = [put with { IfMatch = write.IfMatch, MustNotExist = write.MustNotExist }],
            Batch = _batch,
        };
        return await ChangeAsync(request, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task<Item?> ReadItemAsync(CollectionId collection, ItemName name, CancellationToken cancellationToken) =>
        await FindItemAsync(collection, name, cancellationToken).ConfigureAwait(false) is { } item
            ? item with { Body = await ReadBodyAsync(item.Body, item.Info.Content, cancellationToken).ConfigureAwait(false) }
            : null;

    /// <inheritdoc/>
    public async Task<ItemStream?> OpenItemAsync(CollectionId collection, ItemName name, CancellationToken cancellationToken) =>
        await FindItemAsync(collection, name, cancellationToken).ConfigureAwait(false) is { } item ? new ItemStream(this, item) : null;

    /// <inheritdoc/>
    public async IAsyncEnumerable<ChangePage> CatchUpAsync(
        CollectionId collection, string? position, DeviceId device, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var positions = new SyncPositions(_policy.Options.PositionKey, Id, collection);
        while (true)
        {
            var page = positions.ToPage(await SyncAsync(positions.ToRequest(position, device), cancellationToken).ConfigureAwait(false));
            yield return page;
            if (!page.HasMore)
                yield break;
            position = page.Position;
        }
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<ChangePage> FollowAsync(
        CollectionId collection, string? position, DeviceId device, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var positions = new SyncPositions(_policy.Options.PositionKey, Id, collection);
        await foreach (var page in WatchAsync(positions.ToRequest(position, device), cancellationToken).ConfigureAwait(false))
            yield return positions.ToPage(page);
    }

    // A share's items are in its owner's ledger, so their absence from this one proves nothing.
    private async Task<Item?> FindItemAsync(CollectionId collection, ItemName name, CancellationToken cancellationToken) =>
        await GetItemAsync(collection, name, cancellationToken).ConfigureAwait(false)
        ?? (ShareId.Of(collection) is null || SourceOf(collection) is not null
            ? null
            : throw new InvalidException(InvalidReason.CollectionMissing, $"{collection.ToPath()} is a share. Open it with SubscriberShares.OpenAsync."));
}
