using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc9110Http;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.Dav.Rfc4918WebDav;

/// <summary>COPY and MOVE of an item when the source or the destination is not the subscriber's own collection, but a share or a feed.</summary>
/// <remarks>No commit covers two ledgers. The item is stored before it is deleted, so an interrupted move leaves it in both collections.</remarks>
internal sealed class CrossTransfer(PimClient client, CollectionDirectory directory, RequestIdSource requestIds)
{
    /// <returns>Whether the item is new at its destination; <see langword="null"/> if both collections are the subscriber's own, and nothing was done.</returns>
    public async ValueTask<bool?> TryAsync(DavCall call, Destination destination, bool isCopy)
    {
        var (source, target) = (call.Path, destination.Path);
        var receiver = await directory.OpenAsync(client.Create(source.Owner, call.Subscriber.Policy), target.Collection, call.Cancellation);
        if (call.Subscriber.Source is null && receiver.Source is null)
            return null;
        if (call.Subscriber.Source is not null && !isCopy)
            throw HttpRefusal.Refused(Preconditions.NeedPrivileges, "You cannot move items out of a collection that you do not own. Copy them instead.");
        if (source.Kind != DavPathKind.Item || target.Kind != DavPathKind.Item || target.Collection.Kind != source.Collection.Kind || source.Href == target.Href)
            throw HttpRefusal.Forbidden(
                "Only single items can be copied or moved to or from this collection. "
                + "The destination must be a different URL in a collection of the same kind.");
        var item = await call.Subscriber.GetItemAsync(source.Collection, source.Item, call.Cancellation) ?? throw HttpRefusal.NotFound();
        if (await WriteCondition.ReadAsync(call) is var condition && (condition.MustNotExist || (condition.IfMatch ?? item.Info.ETag) != item.Info.ETag))
            throw HttpRefusal.PreconditionFailed();
        var move = new MoveItem
        {
            Collection = source.Collection,
            Name = source.Item,
            Destination = target.Collection,
            DestinationName = target.Item,
            Overwrite = destination.MayOverwrite,
            Copy = isCopy,
        };
        var result = await CommitAsync(call.Http, call.Subscriber, receiver, item, move, requestIds.Next(), call.Device, call.Cancellation);
        return result.Refusal is { } refusal ? throw Refusals.Translate(refusal, source.Owner, target.Collection) : result.Outcomes[0].Created;
    }

    /// <summary>Stores the item at its destination, then deletes the source unless it is a copy. Both ledgers get the same request id.</summary>
    /// <returns>The result of the put. For a move, it has the sequence number of the deletion.</returns>
    /// <exception cref="HttpRefusal">409: the source changed in the meantime, and was kept.</exception>
    public static async Task<ChangeResult> CommitAsync(
        HttpContext http, SubscriberClient sender, SubscriberClient receiver, Item item, MoveItem move, RequestId id, DeviceId device,
        CancellationToken cancellationToken)
    {
        RequestBudget.Of(http).ReserveItem(item.Info.Length);
        var request = new ChangeRequest { RequestId = id, Device = device, Changes = [await NewPutAsync(sender, receiver, item, move, cancellationToken)] };
        var stored = await receiver.ChangeAsync(request, cancellationToken);
        if (move.Copy || !stored.IsCommitted)
            return stored;
        var delete = new DeleteItem { Collection = move.Collection, Name = move.Name, IfMatch = item.Info.ETag };
        var deleted = await sender.ChangeAsync(request with { Changes = [delete] }, cancellationToken);
        return deleted.Refusal is { Reason: RefusalReason.PreconditionFailed }
            ? throw new HttpRefusal(
                StatusCodes.Status409Conflict, "The item changed during the move. It was copied, and the changed version remains at the source.")
            : stored with { Sequence = deleted.Sequence };
    }

    private static async Task<PutItem> NewPutAsync(
        SubscriberClient sender, SubscriberClient receiver, Item item, MoveItem move, CancellationToken cancellationToken)
    {
        var body = await ItemBody.ReadAsync(sender, item, cancellationToken);
        var isInline = body.Length <= PutItem.MaximumInlineLength || receiver.Source is not null;
        using var stream = BodyReader.Open(body);
        return new PutItem
        {
            Collection = move.Destination,
            Name = move.DestinationName,
            Body = isInline ? body.ToArray() : null,
            Content = isInline ? null : await receiver.WriteContentAsync(stream, cancellationToken),
            ContentType = item.Info.ContentType,
            Uid = item.Info.Uid,
            Component = item.Info.Component,
            MustNotExist = !move.Overwrite,
        };
    }
}
