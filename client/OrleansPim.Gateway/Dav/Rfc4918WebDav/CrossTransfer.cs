using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc9110Http;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Rfc4918WebDav;

/// <summary>COPY and MOVE of an item between a subscriber's own collection and one that comes from elsewhere.</summary>
/// <remarks>No commit covers two ledgers: the item is stored before it is deleted, so what breaks off leaves it in both.</remarks>
internal sealed class CrossTransfer(PimClient client, CollectionDirectory directory)
{
    /// <returns>Whether the item is new at its destination; <see langword="null"/> if both collections are the subscriber's own, and nothing was done.</returns>
    public async ValueTask<bool?> TryAsync(DavCall call, Destination destination, bool isCopy)
    {
        var (source, target) = (call.Path, destination.Path);
        var receiver = await directory.OpenAsync(client.Subscriber(source.Owner), target.Collection, call.Cancellation);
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
        var put = await NewPutAsync(call, receiver, item, destination);
        var result = await receiver.ChangeAsync(call.Device, [put], call.Cancellation);
        if (result.Refusal is { } refusal)
            throw Refusals.Translate(refusal, source.Owner, target.Collection);
        if (isCopy)
            return result.Outcomes[0].Created;
        var delete = new DeleteItem { Collection = source.Collection, Name = source.Item, IfMatch = item.Info.ETag };
        return (await call.Subscriber.ChangeAsync(call.Device, [delete], call.Cancellation)).Refusal is { Reason: RefusalReason.PreconditionFailed }
            ? throw new HttpRefusal(
                StatusCodes.Status409Conflict, "The item changed during the move. It was copied, and the changed version remains at the source.")
            : result.Outcomes[0].Created;
    }

    private static async Task<PutItem> NewPutAsync(DavCall call, SubscriberClient receiver, Item item, Destination destination)
    {
        var body = await ItemBody.ReadAsync(call.Subscriber, item, call.Cancellation);
        var isInline = body.Length <= PutItem.MaximumInlineLength || receiver.Source is not null;
        using var stream = BodyReader.Open(body);
        return new PutItem
        {
            Collection = destination.Path.Collection,
            Name = destination.Path.Item,
            Body = isInline ? body.ToArray() : null,
            Content = isInline ? null : await receiver.WriteContentAsync(stream, call.Cancellation),
            ContentType = item.Info.ContentType,
            Uid = item.Info.Uid,
            Component = item.Info.Component,
            MustNotExist = !destination.MayOverwrite,
        };
    }
}
