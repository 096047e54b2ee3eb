using OrleansPim.Formats.Editing;

namespace OrleansPim.Client.Sharing;

/// <summary>Puts and deletes items in another subscriber's collection. It keeps the owner's alarms, and uploads nothing for a refused request.</summary>
/// <param name="owner">Whose collection it is.</param>
/// <param name="pass">Who writes.</param>
/// <param name="collection">Its address at the owner.</param>
internal sealed class SharedWrites(SubscriberClient owner, SharePass pass, CollectionId collection)
{
    /// <summary>How often the alarms are read again because an item was changed between the read and the commit.</summary>
    private const int MaximumAttempts = 3;

    public async Task<ChangeResult> ChangeAsync(ChangeRequest request, CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < MaximumAttempts; attempt++)
        {
            var changes = request.Changes.Select(change => change with { Collection = collection }).ToList();
            var guarded = await KeepAlarmsAsync(changes, cancellationToken).ConfigureAwait(false);
            var result = await CommitAsync(request, changes, cancellationToken).ConfigureAwait(false);
            if (result.Refusal is not { Reason: RefusalReason.PreconditionFailed } refusal || !guarded.Contains(refusal.Index))
                return result;
        }

        throw new UnavailableException("The item is being changed concurrently. Retry later.");
    }

    /// <exception cref="InvalidException">The collection can only be read, or the sender has uploaded too much that was not stored.</exception>
    public async Task<ChunkId> WriteChunkAsync(byte[] chunk, CancellationToken cancellationToken)
    {
        var answer = await owner.ReadSharedAsync(new SharedRead { Pass = pass, UploadLength = chunk.Length }, cancellationToken).ConfigureAwait(false);
        if (answer.Standing == ShareStanding.Paused)
            throw new UnavailableException("The share is paused until its owner confirms it.");
        return answer.Grant?.Access == ShareAccess.ReadWrite
            ? await owner.WriteChunkAsync(chunk, cancellationToken).ConfigureAwait(false)
            : throw new InvalidException(InvalidReason.CollectionId, "This collection is read-only.");
    }

    /// <summary>Rewrites the puts that replace an event or task, and binds those without a condition to the version that was read.</summary>
    /// <returns>The indexes of the changes that got such a condition.</returns>
    private async Task<HashSet<int>> KeepAlarmsAsync(List<Change> changes, CancellationToken cancellationToken)
    {
        var (guarded, changed) = (new HashSet<int>(), new HashSet<ItemName>());
        var names = changes.OfType<PutItem>().Where(put => !put.MustNotExist).Select(put => put.Name).Distinct().ToList();
        if (collection.Kind != CollectionKind.Calendar || names.Count == 0 || changes.Count > ChangeRequest.MaximumChanges)
            return guarded;
        var read = new SharedRead { Pass = pass, Consistency = ReadConsistency.Linearizable, Names = names };
        if (await owner.ReadSharedAsync(read, cancellationToken).ConfigureAwait(false) is not { Grant.Access: ShareAccess.ReadWrite, Items: { } items })
            return guarded;
        for (var index = 0; index < changes.Count; index++)
        {
            var isFirst = changed.Add(changes[index] is DeleteItem delete ? delete.Name : ((PutItem)changes[index]).Name);
            if (changes[index] is not PutItem { MustNotExist: false } put)
                continue;
            var stored = items[names.IndexOf(put.Name)];
            if (isFirst && put.IfMatch is null && (stored is not null || !put.MustExist))
            {
                put = put with { IfMatch = stored?.Info.ETag, MustNotExist = stored is null, MustExist = false };
                guarded.Add(index);
            }

            changes[index] = stored is null ? put : await KeepAlarmsAsync(stored, put, cancellationToken).ConfigureAwait(false);
        }

        return guarded;
    }

    private async Task<PutItem> KeepAlarmsAsync(Item stored, PutItem put, CancellationToken cancellationToken)
    {
        // The owner's grain refuses a put without exactly one of the two.
        if (put.Body is null == put.Content is null)
            return put;
        var next = await owner.ReadBodyAsync(put.Body, put.Content, cancellationToken).ConfigureAwait(false);
        try
        {
            var kept = KeptAlarms.Apply(await owner.ReadBodyAsync(stored.Body, stored.Info.Content, cancellationToken).ConfigureAwait(false), next);
            return ReferenceEquals(kept, next) ? put : put with { Body = kept, Content = null };
        }
        catch (ItemTooLargeException tooLarge)
        {
            throw new InvalidException(InvalidReason.TooLarge, $"The item is too large with the owner's reminders, which must be kept. {tooLarge.Message}");
        }
    }

    private async Task<ChangeResult> CommitAsync(ChangeRequest request, List<Change> changes, CancellationToken cancellationToken)
    {
        var (room, uploads) = (ChangeRequest.InlineBytesFor(changes), new List<byte[]>());
        for (var index = 0; index < changes.Count; index++)
        {
            if (changes[index] is not PutItem { Body: { Length: > 0 } body, Content: null } put)
                continue;
            if (body.Length <= Math.Min(room, PutItem.MaximumInlineLength))
            {
                room -= body.Length;
                continue;
            }

            uploads.Add(body);
            changes[index] = put with { Body = null, Content = ContentWriter.Describe(body) };
        }

        request = request with { Changes = changes };
        if (uploads.Count > 0 && await owner.FindRefusalAsync(pass, request, cancellationToken).ConfigureAwait(false) is { } refusal)
            return new ChangeResult { Sequence = 0, Refusal = refusal };
        foreach (var chunk in uploads.SelectMany(ContentWriter.Cut))
            await WriteChunkAsync(chunk.ToArray(), cancellationToken).ConfigureAwait(false);
        return await owner.ChangeAsync(pass, request, cancellationToken).ConfigureAwait(false);
    }
}
