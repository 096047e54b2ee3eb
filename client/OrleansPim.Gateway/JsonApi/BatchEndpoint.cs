using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Extensions.Options;
using OrleansPim.Gateway.Dav.Rfc4918Locking;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Commits a batch. Every change is validated before anything is stored, and a refusal names its change.</summary>
internal sealed class BatchEndpoint(LockGuard locks, CollectionDirectory directory, RecentDeletions deletions, IOptions<GatewayOptions> options)
{
    private static readonly ETag NoItemsTag = new(new string('0', ETag.Length));

    public async Task<Ok<BatchResultModel>> ChangeAsync(HttpContext http)
    {
        var call = JsonCall.Of(http);
        var batch = await JsonBody.ReadAsync<BatchModel>(http, JsonApiLimits.BatchBytes, "batch");
        if (batch.Changes.Count is 0 or > ChangeRequest.MaximumChanges)
            throw HttpRefusal.BadRequest($"A batch must have 1 to {ChangeRequest.MaximumChanges} changes.");
        var id = JsonParameters.ReadRequestId(batch.RequestId);
        var changes = batch.Changes.Select((model, index) => Read(call, model, index)).ToList();
        CheckShares(changes);
        call = await call.OpenAsync(directory, changes[0].Collection);
        if (call.Subscriber.Source is null)
            await PlaceAsync(call, changes);
        var result = await CommitAsync(call, new ChangeRequest { RequestId = id, Device = call.Device, Changes = changes });
        if (result.Refusal is { } refusal)
        {
            var refused = changes[refusal.Index];
            var target = refused is MoveItem move && call.Subscriber.Source is null ? move.Destination : refused.Collection;
            throw RefusedException.Of(refusal, call.Subscriber.Id, target, refusal.Index);
        }

        if (changes.Exists(change => change is DeleteItem or DeleteCollection))
            deletions.Note(call.Subscriber, call.Device);
        return TypedResults.Ok(new BatchResultModel(
            result.Sequence, [.. result.Outcomes.Select(outcome => new OutcomeModel(outcome.Created, outcome.FormatETag()))]));
    }

    /// <summary>Refuses a batch that mixes a share's items with other changes, because no commit covers two subscribers' ledgers.</summary>
    private static void CheckShares(List<Change> changes)
    {
        if (changes.Count == 1 || !changes.Exists(change => IsShared(change.Collection) || (change is MoveItem move && IsShared(move.Destination))))
            return;
        var index = changes.FindIndex(change => change is not (PutItem or DeleteItem) || change.Collection != changes[0].Collection);
        if (index >= 0)
        {
            throw RefusedException.At(index, HttpRefusal.BadRequest(
                "A batch that changes another subscriber's collection must be a single change, or only put and delete items in that collection."));
        }

        static bool IsShared(CollectionId collection) => ShareId.Of(collection) is not null;
    }

    /// <summary>Moves an item into a collection that is not in the subscriber's ledger.</summary>
    private static async Task<ChangeResult> MoveAcrossAsync(JsonCall call, SubscriberClient receiver, MoveItem move, ChangeRequest request)
    {
        var item = await call.Subscriber.GetItemAsync(move.Collection, move.Name, call.Cancellation);
        if (item is not null && (move.IfMatch ?? item.Info.ETag) == item.Info.ETag)
            return await CrossTransfer.CommitAsync(call.Http, call.Subscriber, receiver, item, move, request.RequestId, call.Device, call.Cancellation);

        // This may be the retry of a finished move. A deletion whose condition cannot hold succeeds only if the grain has already committed this request id.
        var probe = new DeleteItem { Collection = move.Collection, Name = move.Name, IfMatch = NoItemsTag };
        var result = await call.Subscriber.ChangeAsync(request with { Changes = [probe] }, call.Cancellation);
        if (!result.IsCommitted)
            return result;
        var moved = await receiver.GetItemAsync(move.Destination, move.DestinationName, call.Cancellation);
        return result with { Outcomes = [new ChangeOutcome(Created: !move.Overwrite, moved?.Info.ETag) { ResyncStamp = moved?.Info.ResyncStamp ?? 0 }] };
    }

    private Change Read(JsonCall call, ChangeModel? model, int index)
    {
        try
        {
            var change = ChangeReader.Read(model, options.Value);
            locks.Check(call.Subscriber.Id, [change]);
            return change;
        }
        catch (HttpRefusal refusal)
        {
            throw RefusedException.At(index, refusal);
        }
    }

    private async Task<ChangeResult> CommitAsync(JsonCall call, ChangeRequest request)
    {
        try
        {
            return request.Changes is [MoveItem move] && call.Subscriber.Source is null
                && await directory.OpenAsync(call.Subscriber, move.Destination, call.Cancellation) is { Source: not null } receiver
                ? await MoveAcrossAsync(call, receiver, move, request)
                : await call.Subscriber.ChangeAsync(request, call.Cancellation);
        }
        catch (HttpRefusal refusal)
        {
            throw RefusedException.At(0, refusal);
        }
        catch (InvalidException invalid)
            when (request.Changes.Count == 1
                && invalid.Reason is not (InvalidReason.RequestId or InvalidReason.ContentMissing or InvalidReason.CredentialRevoked
                or InvalidReason.AccountDeleted or InvalidReason.AccountSuspended))
        {
            throw RefusedException.At(0, FailureAnswer.Translate(invalid));
        }
    }

    /// <summary>Uploads the bodies that do not fit into one commit, unless they would exceed the quota.</summary>
    /// <remarks>The grain checks all other conditions, so the retry of a committed batch gets the first response although its items exist by now.</remarks>
    private async Task PlaceAsync(JsonCall call, List<Change> changes)
    {
        var room = ChangeRequest.InlineBytesFor(changes);

        // The forecast knows only puts and deletions of items. For other batches, the grain alone enforces the quota.
        var isChecked = changes.Exists(change => change is MoveItem or TransferCollection or DeleteCollection);
        for (var index = 0; index < changes.Count; index++)
        {
            if (changes[index] is not PutItem { Body: { } body } put)
                continue;
            if (body.Length == 0 || body.Length <= Math.Min(room, PutItem.MaximumInlineLength))
            {
                room -= body.Length;
                continue;
            }

            if (!isChecked)
                await CheckQuotaAsync(call, changes);
            isChecked = true;
            CallContext.SetForPhotos(put.Collection.Kind == CollectionKind.Photos);
            using var stream = new MemoryStream(body, writable: false);
            changes[index] = put with { Body = null, Content = await call.Subscriber.WriteContentAsync(stream, call.Cancellation) };
        }
    }

    private async Task CheckQuotaAsync(JsonCall call, List<Change> changes)
    {
        try
        {
            await StorageRoom.CheckAsync(call.Subscriber, options.Value.SubscriberQuota, changes, call.Cancellation);
        }
        catch (HttpRefusal refusal)
        {
            var largest = changes.Index().MaxBy(change => (change.Item as PutItem)?.Body?.Length ?? 0);
            if (largest.Item is PutItem put)
                PhotoAttempt.Announce(call.Http, call.Subscriber, call.Device, put.Collection, put.Name, put.Body?.Length);
            throw RefusedException.At(largest.Index, refusal);
        }
    }
}
