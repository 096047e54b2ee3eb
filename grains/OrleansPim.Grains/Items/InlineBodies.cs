using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.Items;

/// <summary>Limits a subscriber's inline bodies, which stay in memory. Further bodies are stored as content blobs and read on demand.</summary>
/// <remarks>
/// Photos use the same format, so every version reads such items, and garbage collection, verification, restores and holds support them. The cost is one more
/// round trip for a change beyond the limit.
/// </remarks>
internal sealed class InlineBodies(ContentChunks chunks)
{
    /// <summary>How many bodies are read or written at a time.</summary>
    public const int Concurrency = 16;

    /// <summary>The limit for all inline bodies together, in bytes.</summary>
    public long Limit { get; init; } = SubscriberLimits.InlineBytes;

    /// <summary>How many bytes of a request's bodies have to become content, because they would not fit inline.</summary>
    public long LengthToMoveOut(Ledger<SubscriberState> ledger, ChangeRequest request)
    {
        var (added, movable) = (0L, 0L);
        foreach (var change in request.Changes)
        {
            var length = change is PutItem { Body: { } body } ? body.Length : 0;
            (added, movable) = (added + length, movable + (length >= ShortBody.MinimumContentLength ? length : 0));
        }

        return ledger.Decided.Size.InlineBytes + added <= Limit ? 0 : movable;
    }

    /// <summary>Stores a request's bodies as content if they would not fit inline, and returns the request to commit.</summary>
    /// <exception cref="ReplicationException">Nothing was done.</exception>
    public async ValueTask<ChangeRequest> KeepLimitAsync(Ledger<SubscriberState> ledger, ChangeRequest request, CancellationToken cancellationToken)
    {
        if (LengthToMoveOut(ledger, request) == 0)
            return request;
        var condemnationsSeen = ledger.Condemnations;
        return request with { Changes = await Task.WhenAll(request.Changes.Select(change => MoveOutAsync(change, condemnationsSeen, cancellationToken))) };
    }

    /// <summary>Stores the bodies to restore as content if they would not fit inline, and returns the adjusted past state.</summary>
    /// <param name="past">The state to restore.</param>
    /// <param name="now">The current state.</param>
    /// <param name="missing">The items of the past that are missing now, or different.</param>
    /// <param name="condemnationsSeen">How often blobs of the ledger were condemned before this call.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="ReplicationException">Nothing was done.</exception>
    public async Task<SubscriberState> KeepLimitAsync(
        SubscriberState past, SubscriberState now, IReadOnlyList<(CollectionId Collection, StoredItem Item)> missing, long condemnationsSeen, CancellationToken cancellationToken)
    {
        if (now.Size.InlineBytes + missing.Sum(one => (long)one.Item.Body.Length) <= Limit)
            return past;
        foreach (var group in missing.Where(one => ShortBody.MayMoveOut(one.Item)).Chunk(Concurrency))
        {
            await WriteAsync(group.Select(one => one.Item), condemnationsSeen, cancellationToken);
            foreach (var (id, item) in group)
            {
                var collection = past.FindCollection(id)!;
                past = past.With(collection with { Items = collection.Items.Put(ShortBody.ToContent(item)) });
            }
        }

        return past;
    }

    /// <summary>Puts the inline bodies of items on a quorum as content.</summary>
    public Task WriteAsync(IEnumerable<StoredItem> items, long condemnationsSeen, CancellationToken cancellationToken) =>
        Task.WhenAll(items.Select(item => chunks.WriteAsync(item.Body.ToByteArray(), condemnationsSeen, cancellationToken)));

    /// <summary>Loads the short bodies that are stored as content into the items of a response.</summary>
    /// <remarks>If a body is lost in all regions, its item has only the content reference. A caller that fetches that content gets the error.</remarks>
    /// <exception cref="QuorumUnavailableException">A body cannot be read now.</exception>
    public async ValueTask<IReadOnlyList<Item?>> FillAsync(IReadOnlyList<Item?> items, CancellationToken cancellationToken)
    {
        if (!items.Any(ShortBody.IsMissing))
            return items;
        var filled = items.ToArray();
        foreach (var group in Enumerable.Range(0, filled.Length).Where(index => ShortBody.IsMissing(filled[index])).Chunk(Concurrency))
        {
            var bodies = await Task.WhenAll(group.Select(index => TryReadAsync(filled[index]!.Info.Content!.Chunks[0], cancellationToken)));
            foreach (var (index, body) in group.Zip(bodies))
                filled[index] = filled[index]! with { Body = body };
        }

        return filled;
    }

    private async Task<byte[]?> TryReadAsync(ChunkId chunk, CancellationToken cancellationToken)
    {
        try
        {
            return await chunks.ReadAsync(chunk, cancellationToken);
        }
        catch (CorruptReplicasException)
        {
            return null;
        }
    }

    private async Task<Change> MoveOutAsync(Change change, long condemnationsSeen, CancellationToken cancellationToken)
    {
        if (change is not PutItem { Body: { Length: >= ShortBody.MinimumContentLength } body } put)
            return change;
        var chunk = await chunks.WriteAsync(body, condemnationsSeen, cancellationToken);
        return put with { Body = null, Content = new ContentReference { Sha256 = chunk.Value, Length = body.Length, Chunks = [chunk] } };
    }
}
