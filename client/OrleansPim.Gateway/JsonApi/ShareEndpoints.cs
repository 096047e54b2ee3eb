using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Client.Sharing;
using OrleansPim.Gateway.Dav.Sharing;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Grants, revokes, accepts, leaves and copies shares. Every request is safe to retry. All except a copy return the list of shares.</summary>
internal sealed class ShareEndpoints(PimClient client, RequestIdSource requestIds)
{
    public const int MaximumBytes = 4 * 1024;

    public async Task<Ok<SharesModel>> ListAsync(HttpContext http)
    {
        var call = JsonCall.Of(http);
        var (grants, links) = SubscriberShares.Of(await call.Subscriber.GetInfoAsync(ReadConsistency.Bounded, call.Cancellation));
        var received = await client.SharesOf(call.Subscriber).ListAsync(links, call.Cancellation);
        var missing = links.ExceptBy(received.Select(share => share.Link.Id), link => link.Id);
        var ended = await client.SharesOf(call.Subscriber).ListEndedAsync(missing, call.Cancellation);
        return TypedResults.Ok(new SharesModel([.. grants.Select(ModelOf)], [.. received.Select(ModelOf)], [.. ended.Select(ModelOf)]));
    }

    public async Task<Ok<ShareCopyModel>> CopyAsync(HttpContext http, [TextParameter("The id of a received share.")] string share)
    {
        var call = JsonCall.Of(http);
        var copy = await client.SharesOf(call.Subscriber).CopyAsync(call.Device, ShareId.Read(share) ?? throw HttpRefusal.NotFound(), call.Cancellation)
            ?? throw HttpRefusal.NotFound();
        return copy.Refusal is { } refusal
            ? throw Refusals.Translate(refusal, call.Subscriber.Id, copy.Collection)
            : TypedResults.Ok(new ShareCopyModel(CollectionAddress.KindText(copy.Collection.Kind), copy.Collection.Name, copy.Copied, copy.Known));
    }

    public async Task<Ok<SharesModel>> GiveAsync(HttpContext http)
    {
        var call = JsonCall.Of(http);
        var model = await JsonBody.ReadAsync<GiveModel>(http, MaximumBytes, "share");
        var collection = CollectionAddress.Read(model.Kind, model.Collection);
        var share = new GiveShare(collection, ShareRefusals.ReadPerson(model.With), JsonWords.Read<ShareAccess>(model.Access, "access"));
        return await client.SharesOf(call.Subscriber).GiveAsync(requestIds.Next(), call.Device, share, call.Cancellation) is { } refusal
            ? throw ShareRefusals.Translate(refusal)
            : await ListAsync(http);
    }

    public async Task<Ok<SharesModel>> EndAsync(
        HttpContext http, [KindParameter] string? kind, [CollectionParameter] string? collection,
        [TextParameter("The user name of the other subscriber.", IsRequired = true)] string? with)
    {
        var call = JsonCall.Of(http);
        var share = new EndShare(CollectionAddress.Read(kind, collection), ShareRefusals.ReadPerson(with));
        await client.SharesOf(call.Subscriber).EndAsync(requestIds.Next(), call.Device, share, call.Cancellation);
        return await ListAsync(http);
    }

    public async Task<Ok<SharesModel>> AnswerAsync(HttpContext http, [TextParameter("The id of a received share.")] string share)
    {
        var call = JsonCall.Of(http);
        var model = await JsonBody.ReadAsync<ShareAnswerModel>(http, MaximumBytes, "reply");
        var state = model is { State: null, Reminders: not null } ? null : (ShareState?)JsonWords.Read<ShareReply>(model.State, "state");
        var (shares, id) = (client.SharesOf(call.Subscriber), ShareId.Read(share) ?? throw HttpRefusal.NotFound());
        var isThere = (model.Reminders is not { } isOn || await shares.SwitchRemindersAsync(id, isOn, call.Cancellation))
            && (state is null || await shares.AnswerAsync(requestIds.Next(), call.Device, id, state.Value, call.Cancellation));
        return isThere ? await ListAsync(http) : throw HttpRefusal.NotFound();
    }

    private static GivenModel ModelOf(ShareGrant grant) => new(
        CollectionAddress.KindText(grant.Collection.Kind), grant.Collection.Name, grant.With.Value,
        JsonWords.Of(grant.Access), JsonWords.Of(grant.State), JsonWords.Of(grant.Standing));

    private static ReceivedModel ModelOf(ReceivedShare share) => new(
        share.Link.Id.ToString(), CollectionAddress.KindText(share.Link.Address.Kind), share.Link.Address.Name, share.Link.Owner.Value, share.Link.Name,
        JsonWords.Of(share.Link.Access), JsonWords.Of(share.Link.State), share.HasReminders);

    private static EndedShareModel ModelOf(EndedShare share) => new(
        share.Link.Id.ToString(), CollectionAddress.KindText(share.Link.Address.Kind), share.Link.Owner.Value, share.Link.Name, share.Deletion.At,
        share.Deletion.CopyUntil);
}

/// <summary>All shares of a subscriber.</summary>
/// <param name="Given">The shares that the subscriber has granted.</param>
/// <param name="Received">The shares that other subscribers have granted to this one.</param>
/// <param name="Ended">The received shares whose owners' accounts were deleted in the last 30 days.</param>
internal sealed record SharesModel(IReadOnlyList<GivenModel> Given, IReadOnlyList<ReceivedModel> Received, IReadOnlyList<EndedShareModel> Ended);

/// <summary>A share whose owner's account is deleted.</summary>
/// <param name="Id">The share's id.</param>
/// <param name="Kind">addressBook or calendar.</param>
/// <param name="Owner">The owner's user name.</param>
/// <param name="Name">The owner's name for the collection.</param>
/// <param name="DeletedAt">When the account was deleted.</param>
/// <param name="CopyUntil">Until when it can be copied; null if an operator deleted the account, or the share was paused.</param>
internal sealed record EndedShareModel(
    string Id, [property: OneOf<CollectionKind>] string Kind, string Owner, string Name, DateTimeOffset DeletedAt, DateTimeOffset? CopyUntil);

/// <summary>The subscriber's own copy of a share.</summary>
/// <param name="Kind">addressBook or calendar.</param>
/// <param name="Collection">Its name.</param>
/// <param name="Copied">The number of items that this request stored.</param>
/// <param name="Known">The number of items that the subscriber had already, in the copy or in another calendar.</param>
internal sealed record ShareCopyModel([property: OneOf<CollectionKind>] string Kind, string Collection, int Copied, int Known);

/// <summary>A grant that gives one subscriber access to one collection.</summary>
/// <param name="Kind">addressBook or calendar.</param>
/// <param name="Collection">Its name.</param>
/// <param name="With">The person's user name.</param>
/// <param name="Access">read, read-write-except-private or read-write.</param>
/// <param name="State">invited, accepted, declined or left.</param>
/// <param name="Standing">open; paused after a data loss, until it is granted again; or gone while the collection is deleted.</param>
internal sealed record GivenModel(
    [property: OneOf<CollectionKind>] string Kind, string Collection, string With, [property: OneOf<ShareAccess>] string Access,
    [property: OneOf<ShareState>] string State, [property: OneOf<ShareStanding>] string Standing);

/// <summary>A collection that another subscriber shares with this one.</summary>
/// <param name="Id">The share's id.</param>
/// <param name="Kind">addressBook or calendar.</param>
/// <param name="Collection">The collection name for reading and changing its items, once the share is accepted.</param>
/// <param name="Owner">The owner's user name.</param>
/// <param name="Name">The owner's name for the collection.</param>
/// <param name="Access">read, read-write-except-private or read-write.</param>
/// <param name="State">invited, accepted, declined or left.</param>
/// <param name="Reminders">Whether events come with the owner's reminders; null while the collection cannot be read.</param>
internal sealed record ReceivedModel(
    string Id, [property: OneOf<CollectionKind>] string Kind, string Collection, string Owner, string Name, [property: OneOf<ShareAccess>] string Access,
    [property: OneOf<ShareState>] string State, bool? Reminders);

/// <summary>A request to grant a share, or to change its access.</summary>
/// <param name="Kind">addressBook or calendar.</param>
/// <param name="Collection">Its name.</param>
/// <param name="With">The recipient's user name. The response does not reveal whether that account exists.</param>
/// <param name="Access">read, read-write-except-private or read-write.</param>
internal sealed record GiveModel([property: OneOf<CollectionKind>] string Kind, string Collection, string With, [property: OneOf<ShareAccess>] string Access);

/// <summary>A recipient's reply to a share.</summary>
/// <param name="State">accepted, declined or left. Omit it to change only the reminders.</param>
/// <param name="Reminders">Whether a calendar's events come with the owner's reminders.</param>
internal sealed record ShareAnswerModel([property: OneOf<ShareReply>] string? State = null, bool? Reminders = null);

/// <summary>The states that a recipient can choose.</summary>
internal enum ShareReply
{
    Accepted = ShareState.Accepted,
    Declined = ShareState.Declined,
    Left = ShareState.Left,
}
