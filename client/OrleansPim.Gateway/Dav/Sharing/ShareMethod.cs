using OrleansPim.Client.Sharing;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Push;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Sharing;

/// <summary>POST: shares a calendar, or replies to a share invitation (caldav-sharing.txt of Apple's CalendarServer, sections 5.4.2 and 5.4.3).</summary>
/// <remarks>WebDAV-Push registrations also use POST, so this class forwards them.</remarks>
internal sealed class ShareMethod(PimClient client, RequestIdSource requestIds, PushRegistrations registrations) : IDavMethod
{
    private static readonly PropertyName Href = PropertyName.Dav("href");

    public string Verb => "POST";

    public async Task HandleAsync(DavCall call)
    {
        if (!OptionsAnswer.TakesPost(call.Path) || call.Http.Request.ContentType?.Contains("/xml", StringComparison.OrdinalIgnoreCase) != true)
            throw new HttpRefusal(StatusCodes.Status405MethodNotAllowed,
                "POST requires an XML body that shares a calendar, replies to an invitation or registers for push.");
        OtherSites.Refuse(call.Http.Request);
        var body = await call.ReadXmlAsync();
        var shares = client.SharesOf(call.Subscriber);
        if (body?.Name == PushRegistrations.Request)
            await registrations.RegisterAsync(call, body);
        else if (body?.Name == Named("share") && call.Path is { Kind: DavPathKind.Collection, Collection.Kind: CollectionKind.Calendar })
            await ShareAsync(call, shares, body);
        else if (body?.Name == Named("invite-reply") && call.Path.Kind == DavPathKind.Home)
            await ReplyAsync(call, shares, body);
        else
            throw HttpRefusal.BadRequest("POST accepts push-register on a collection, share on a calendar, and invite-reply on the calendar home.");
    }

    private async Task ShareAsync(DavCall call, SubscriberShares shares, DavElement body)
    {
        if (call.Subscriber.Source is not null)
            throw HttpRefusal.Refused(Preconditions.NeedPrivileges, "Only the owner can share a calendar.");
        var grants = SubscriberShares.Of(await call.Subscriber.GetInfoAsync(ReadConsistency.Linearizable, call.Cancellation)).Grants;
        var changes = body.Elements.Where(element => element.Name == Named("set") || element.Name == Named("remove"))
            .Select(element => Read(call, element, grants)).ToList();
        if (changes.Count > SharingInfo.MaximumGrants)
            throw ShareRefusals.Translate(RefusalReason.LimitReached);
        foreach (var change in changes)
        {
            if (change is EndShare end)
                await shares.EndAsync(requestIds.Next(), call.Device, end, call.Cancellation);
            else if (await shares.GiveAsync(requestIds.Next(), call.Device, (GiveShare)change, call.Cancellation) is { } refusal)
                throw ShareRefusals.Translate(refusal);
        }

        call.Answer(StatusCodes.Status200OK);
    }

    private async Task ReplyAsync(DavCall call, SubscriberShares shares, DavElement body)
    {
        var state = body.Find(Named("invite-accepted")) is not null ? ShareState.Accepted
            : body.Find(Named("invite-declined")) is not null ? ShareState.Declined
            : throw HttpRefusal.BadRequest("The reply must accept or decline the invitation.");
        if (ShareId.Read(body.Find(Named("in-reply-to"))?.Text.Trim()) is not { } id
            || !await shares.AnswerAsync(requestIds.Next(), call.Device, id, state, call.Cancellation))
        {
            throw HttpRefusal.Forbidden("The invitation does not exist or is no longer valid.");
        }

        if (state == ShareState.Declined)
            call.Answer(StatusCodes.Status200OK);
        else
            await ShareXml.SendAsync(call, ShareXml.SharedAs(Hrefs.Collection(call.Subscriber.Id, id.AddressIn(CollectionKind.Calendar))));
    }

    private static ShareChange Read(DavCall call, DavElement instruction, IReadOnlyList<ShareGrant> grants)
    {
        var person = PersonOf(instruction.Find(Href)?.Text.Trim() ?? string.Empty);
        if (person == call.Subscriber.Id)
            throw HttpRefusal.BadRequest("You cannot share a calendar with yourself.");
        if (instruction.Name == Named("remove"))
            return new EndShare(call.Path.Collection, person);

        // The protocol has one level of write access. It means the default, unless the recipient already sees private events.
        var hasAll = grants.Any(grant =>
            grant is { Access: ShareAccess.ReadWrite, Standing: not ShareStanding.Gone } && grant.Collection == call.Path.Collection && grant.With == person);
        var write = hasAll ? ShareAccess.ReadWrite : ShareAccess.ReadWriteExceptPrivate;
        return new GiveShare(call.Path.Collection, person, instruction.Find(Named("read-write")) is null ? ShareAccess.Read : write);
    }

    /// <summary>Reads the recipient from a principal URL, or from a typed user name, which Apple's clients send as a <c>mailto:</c> address.</summary>
    private static SubscriberId PersonOf(string href)
    {
        const string Scheme = "mailto:";
        if (DavPath.TryParse(href, out var path) is null && path.Kind == DavPathKind.Principal)
            return path.Owner;
        return ShareRefusals.ReadPerson(href.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) ? Uri.UnescapeDataString(href[Scheme.Length..]) : href);
    }

    private static PropertyName Named(string local) => PropertyName.CalendarServer(local);
}
