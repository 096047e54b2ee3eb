using System.Security.Cryptography;
using Google.Protobuf;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Grains.History;

/// <summary>
/// Keeps a restore, undo or revert from lowering the <c>SEQUENCE</c> of an event or task, which other calendars would then ignore, and from dropping
/// <see cref="LaterReplies"/>.
/// </summary>
/// <remarks>
/// It edits the target state (the past) before the restore writes anything, so its entries are ordinary puts. An edited item keeps the tag of its version
/// (<see cref="ItemTag.OfVersion"/>), so retries, previews and later undos still recognize it.
/// </remarks>
/// <param name="chunks">The subscriber's content.</param>
/// <param name="condemnationsSeen">The head's count of condemnations, read before the restore began.</param>
/// <param name="time">The time of the restore.</param>
internal sealed class RestoredEvents(ContentChunks chunks, long condemnationsSeen, DateTimeOffset time)
{
    /// <summary>The longest item that is read into memory. A longer one is restored byte for byte.</summary>
    public const int MaximumLength = 16 * 1024 * 1024;

    /// <summary>The most bytes of bodies that are read in parallel. Longer items are edited one at a time.</summary>
    private const int MaximumParallelBytes = 1024 * 1024;

    /// <summary>How many batches of items are edited in one turn of the grain's scheduler.</summary>
    private const int BatchesPerTurn = 4;

    /// <summary>Returns the past with the bodies that the restore writes. Their content is on a quorum.</summary>
    public async Task<SubscriberState> MarkAsync(
        SubscriberState now, SubscriberState past, RestoreScope scope, IReadOnlyList<RestoreDifference> differences, CancellationToken cancellationToken)
    {
        var places = differences.Where(place => place.Collection.Kind == CollectionKind.Calendar).ToList();
        var leaving = new Dictionary<string, StoredItem>(StringComparer.Ordinal);
        await Slices.ForEachAsync(places.SelectMany(place => FindLeaving(now, past, place)), item => leaving[item.Uid] = item, cancellationToken);
        var edits = new List<(CollectionId Collection, StoredItem Present, StoredItem Earlier)>();
        await Slices.ForEachAsync(leaving.Count == 0 ? [] : places, Add, cancellationToken);
        var batches = 0;
        foreach (var some in edits.Chunk(InlineBodies.Concurrency)
            .SelectMany(some => some.Sum(edit => edit.Present.Length + edit.Earlier.Length) > MaximumParallelBytes ? some.Chunk(1) : [some]))
        {
            var items = await Task.WhenAll(some.Select(edit => MarkAsync(edit.Present, edit.Earlier, scope, cancellationToken)));
            foreach (var (edit, marked) in some.Zip(items).Where(pair => pair.Second is not null))
            {
                var collection = past.FindCollection(edit.Collection)!;
                past = past.With(collection with { Items = collection.Items.Put(marked!) });
            }

            cancellationToken.ThrowIfCancellationRequested();
            if (++batches % BatchesPerTurn == 0)
                await Task.Yield();
        }

        return past;

        void Add(RestoreDifference place)
        {
            var target = now.FindCollection(place.Collection);
            if (StoredVersion.At(past, place)?.Item is not { Uid.Length: > 0 } item
                || (target is not null && !RestoreComparison.IsToComeBack(target, item, scope)))
                return;

            // The item may have been renamed, or moved to another calendar.
            var present = target?.Items.FindByUid(item.Uid) is { } holder ? target.Items.Find(holder) : leaving.GetValueOrDefault(item.Uid);
            if (present is not null && ItemTag.Of(present) != ItemTag.Of(item))
                edits.Add((place.Collection, present, item));
        }
    }

    /// <summary>The present items that the restore overwrites or removes in a place.</summary>
    private static IEnumerable<StoredItem> FindLeaving(SubscriberState now, SubscriberState past, RestoreDifference place) => place.Item is null
        ? (past.FindCollection(place.Collection) is null ? now.FindCollection(place.Collection)?.Items.Items : null) ?? []
        : StoredVersion.At(now, place)?.Item is { } item ? [item] : [];

    private async Task<StoredItem?> MarkAsync(StoredItem present, StoredItem earlier, RestoreScope scope, CancellationToken cancellationToken)
    {
        var marked = earlier.Clone();
        marked.Version = ItemTag.OfVersion(earlier).ToStored();

        // The restore changes only the name or the properties, so the present body stays.
        if (RestoreComparison.IsSameVersion(present, earlier) && !scope.TakesBackAnswers(present, earlier))
            return WithBody(marked, ItemTag.Of(present), present.Length, present.Body, present.Content);
        if (await TryReadAsync(present, cancellationToken) is not { } stored || await TryReadAsync(earlier, cancellationToken) is not { } old)
            return null;
        var answered = KeepsReplies(present, earlier, scope) ? LaterReplies.CopyInto(old.ToArray(), stored.ToArray()) : null;
        if ((EventStamps.Raise(stored.Span, answered is null ? old.Span : answered, time.UtcDateTime) ?? answered) is not { } body)
            return null;

        if (earlier.Content is null && body.Length <= PutItem.MaximumInlineLength)
            return WithBody(marked, ItemTag.Of(body), body.Length, UnsafeByteOperations.UnsafeWrap(body), content: null);
        var content = new StoredContent { Sha256 = ByteString.CopyFrom(SHA256.HashData(body)) };
        for (var start = 0; start < body.Length; start += ContentReference.ChunkLength)
        {
            var chunk = body[start..Math.Min(start + ContentReference.ChunkLength, body.Length)];
            await chunks.WriteAsync(chunk, condemnationsSeen, cancellationToken);
            content.Chunks.Add(BlobHash.Of(chunk).ToByteString());
        }

        return WithBody(marked, ItemTag.Of(body), body.Length, ByteString.Empty, content);
    }

    private static bool KeepsReplies(StoredItem present, StoredItem earlier, RestoreScope scope) =>
        present.HasOrganizer && Math.Max(present.Length, earlier.Length) <= SchedulingLimits.BodyLength
        && !scope.DistrustsAnswers && !scope.TakesBackAnswers(present, earlier);

    private static StoredItem WithBody(StoredItem item, ItemTag tag, long length, ByteString body, StoredContent? content)
    {
        (item.TagHigh, item.TagLow, item.Length, item.Body, item.Content) = (tag.High, tag.Low, length, body, content);
        return item;
    }

    /// <returns><see langword="null"/> if the body is too long or damaged, which must not prevent the restore that replaces it.</returns>
    private async Task<ReadOnlyMemory<byte>?> TryReadAsync(StoredItem item, CancellationToken cancellationToken)
    {
        if (item.Content is null)
            return item.Body.Memory;
        if (item.Length > MaximumLength)
            return null;
        var (body, length) = (new byte[item.Length], 0);
        try
        {
            foreach (var hash in SubscriberState.ChunksOf(item.Content))
            {
                if (await chunks.ReadAsync(new ChunkId(hash.ToString()), cancellationToken) is not { } chunk || !chunk.AsSpan().TryCopyTo(body.AsSpan(length)))
                    return null;
                length += chunk.Length;
            }
        }
        catch (CorruptReplicasException exception) when (!exception.IsTooNew)
        {
            return null;
        }

        return body.AsMemory(0, length);
    }
}
