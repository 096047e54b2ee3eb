using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Dav.Rfc6638Scheduling;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Rfc9110Http;

/// <summary>DELETE: an item, which leaves a tombstone, or a collection with all that is in it.</summary>
internal sealed class DeleteMethod(RecentDeletions deletions) : IDavMethod
{
    public string Verb => "DELETE";

    public async Task HandleAsync(DavCall call)
    {
        var path = call.Path;

        // A client that thinks it deletes less than it does is stopped (RFC 4918 section 9.6.1).
        if (path.Kind == DavPathKind.Collection && DepthHeader.Read(call.Http.Request, Depth.Infinity) != Depth.Infinity)
            throw HttpRefusal.BadRequest("Depth must be infinity: a collection is deleted with all its members.");
        Change change = path.Kind switch
        {
            DavPathKind.Item => await NewItemChangeAsync(call),
            DavPathKind.Collection => new DeleteCollection { Collection = path.Collection },
            _ => throw HttpRefusal.Forbidden("You cannot delete this resource."),
        };
        var result = await call.Subscriber.ChangeAsync(call.Device, [change], call.Cancellation);
        if (result.Refusal is { Reason: RefusalReason.ItemMissing or RefusalReason.CollectionMissing })
            throw HttpRefusal.NotFound();
        if ((result.Refusal?.Reason, path.Collection) == (RefusalReason.DefaultCollection, CollectionId.Calendar)
            && await SchedulingBoxes.AreOfferedAsync(call))
        {
            throw HttpRefusal.Refused(Preconditions.DefaultCalendarNeeded, "The calendar that receives invitations cannot be deleted.");
        }

        if (result.Refusal is { } refusal)
            throw Refusals.Translate(refusal, path.Owner, path.Collection);
        deletions.Note(call.Subscriber, call.Device);
        call.Answer(StatusCodes.Status204NoContent);
    }

    private static async Task<Change> NewItemChangeAsync(DavCall call)
    {
        var path = call.Path;
        var condition = await WriteCondition.ReadAsync(call);
        if (condition.MustNotExist)
            throw HttpRefusal.PreconditionFailed();
        if (path.Collection.Kind == CollectionKind.Photos)
        {
            var item = await call.Subscriber.GetItemAsync(path.Collection, path.Item, call.Cancellation);
            if (item is null && condition.IfMatch is not null)
                throw HttpRefusal.PreconditionFailed();
            if (item is null)
                return new DeleteCollection { Collection = await CollectionLookup.RequireFolderAsync(call) };
        }
        return new DeleteItem { Collection = path.Collection, Name = path.Item, IfMatch = condition.IfMatch, Scheduling = ScheduleHeaders.ReadIntent(call) };
    }
}
