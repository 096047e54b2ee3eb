using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.Items;

/// <summary>Keeps what a subscriber has inline, and so in memory, within its limit: what comes beyond it becomes content, and is read back when it is asked for.</summary>
/// <remarks>
/// Content is what photos have always been: every release reads such items, and garbage, verification, restores and holds know it. So memory is
/// bounded without another stored form, for one more round trip of a change beyond the limit.
/// </remarks>
internal sealed class InlineBodies(ContentChunks chunks)
{
    /// <summary>How many bodies are read or written at a time.</summary>
    public const int Concurrency = 16;

    /// <summary>In bytes.</summary>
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

    /// <summary>The request with its bodies as content, if they would not fit.</summary>
    /// <exception cref="ReplicationException">Nothing was done.</exception>
    public async ValueTask<ChangeRequest> KeepLimitAsync(Ledger<SubscriberState> ledger, ChangeRequest request, CancellationToken cancellationToken)
    {
        if (LengthToMoveOut(ledger, request) == 0)
            return request;
        var condemnationsSeen = ledger.Condemnations;
        return request with { Changes = await Task.WhenAll(request.Changes.Select(change => MoveOutAsync(change, condemnationsSeen, cancellationToken))) };
    }

    /// <summary>A past that is to come back, with its bodies as content if they would not fit beside what is there now.</summary>
    /// <param name="past">The past.</param>
    /// <param name="now">What is there now.</param>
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

    /// <summary>The items of an answer with the short bodies that are content.</summary>
    /// <remarks>One that is lost everywhere stays out of its item, which tells where it should be: whoever fetches it there hears of the loss.</remarks>
    /// <exception cref="QuorumUnavailableException">One cannot be read now.</exception>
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
