using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Dav.Rfc6578Sync;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Rfc4918Locking;

/// <summary>Admits a request only if its <c>If</c> header holds and has the tokens of the locks that the request affects.</summary>
internal sealed class LockGuard(LockTable table, SyncTokenCodec syncTokens)
{
    /// <summary>Checks a request before its method is served.</summary>
    /// <exception cref="HttpRefusal">412 if the header does not hold, 423 if a lock is in the way.</exception>
    public async ValueTask CheckAsync(DavCall call)
    {
        var header = IfHeader.Read(call.Http.Request);
        var locks = table.Of(call.Subscriber.Id);
        if (header is not null && !await new IfJudgement(call, locks, syncTokens).HoldsAsync(header))
            throw HttpRefusal.PreconditionFailed();
        if (locks.Count == 0)
            return;
        var tokens = header?.Tokens.ToHashSet() ?? [];
        foreach (var held in locks.Where(held => !tokens.Contains(held.Token)))
        {
            if (await IsInTheWayAsync(call, held) && !IsSharedWith(held, tokens, locks))
                throw new HttpRefusal(StatusCodes.Status423Locked, "The resource is locked.", Preconditions.LockTokenSubmitted(held.Root));
        }
    }

    /// <summary>Checks changes that do not arrive through WebDAV, and therefore carry no lock tokens.</summary>
    /// <exception cref="HttpRefusal">423 if a lock is in the way.</exception>
    public void Check(SubscriberId subscriber, IReadOnlyList<Change> changes)
    {
        var locks = table.Of(subscriber);
        foreach (var (change, held) in changes.SelectMany(change => locks.Select(held => (change, held))))
        {
            var isInTheWay = change switch
            {
                PutItem put => held.Covers(Hrefs.Item(subscriber, put.Collection, put.Name)),
                DeleteItem delete => IsTouchedByRemoval(held, Hrefs.Item(subscriber, delete.Collection, delete.Name)),
                MoveItem move => (!move.Copy && IsTouchedByRemoval(held, Hrefs.Item(subscriber, move.Collection, move.Name)))
                    || IsTouchedByRemoval(held, Hrefs.Item(subscriber, move.Destination, move.DestinationName)),
                PutCollectionProperties => held.Covers(Hrefs.Collection(subscriber, change.Collection)),
                CreateCollection or DeleteCollection => IsTouchedByRemoval(held, Hrefs.Collection(subscriber, change.Collection)),
                TransferCollection transfer => (!transfer.Copy && IsTouchedByRemoval(held, Hrefs.Collection(subscriber, transfer.Collection)))
                    || IsTouchedByRemoval(held, Hrefs.Collection(subscriber, transfer.Destination)),
                _ => false,
            };
            if (isInTheWay)
                throw new HttpRefusal(StatusCodes.Status423Locked, $"A device holds a lock on {held.Root}.");
        }
    }

    /// <summary>Checks a change that may affect anything in a collection or, without a collection, in the whole account.</summary>
    /// <exception cref="HttpRefusal">423 if a lock is in the way.</exception>
    public void CheckTree(SubscriberId subscriber, CollectionId? collection)
    {
        var root = collection is { } id ? Hrefs.Collection(subscriber, id) : Hrefs.Root;
        if (table.Of(subscriber).FirstOrDefault(held => held.Covers(root) || ActiveLock.IsBelow(held.Root, root)) is { } held)
            throw new HttpRefusal(StatusCodes.Status423Locked, $"A device holds a lock on {held.Root}.");
    }

    /// <summary>Removes the locks of the resources that a successful request deleted or moved.</summary>
    public void AfterSuccess(DavCall call)
    {
        if (call.Http.Request.Method is "DELETE" or "MOVE" && call.Http.Response.StatusCode is >= 200 and < 300)
            table.Forget(call.Subscriber.Id, call.Path.Href);
    }

    /// <summary>Whether a shared lock is satisfied by another token: any one of a resource's shared locks permits a write.</summary>
    private static bool IsSharedWith(ActiveLock held, HashSet<string> tokens, IReadOnlyList<ActiveLock> locks) =>
        !held.IsExclusive && locks.Any(other => tokens.Contains(other.Token) && other.Covers(held.Root));

    private static async ValueTask<bool> IsInTheWayAsync(DavCall call, ActiveLock held)
    {
        var href = call.Path.Href;
        switch (call.Http.Request.Method)
        {
            case "PUT" or "MKCOL" or "MKCALENDAR":
                return held.Covers(href) || await AddsMemberAsync(call, call.Path, held);
            case "PROPPATCH":
                return held.Covers(href);
            case "LOCK":
                return await MakesItemAsync(call, held);
            case "DELETE":
                return IsTouchedByRemoval(held, href);
            case "COPY" or "MOVE":
                var destination = Destination.Read(call).Path;
                return (call.Http.Request.Method == "MOVE" && IsTouchedByRemoval(held, href))
                    || held.Covers(destination.Href) || ActiveLock.IsBelow(held.Root, destination.Href)
                    || await AddsMemberAsync(call, destination, held);
            default:
                return false;
        }
    }

    private static bool IsTouchedByRemoval(ActiveLock held, string href) =>
        held.Covers(href) || ActiveLock.IsBelow(held.Root, href) || ActiveLock.Same(held.Root, ActiveLock.ParentOf(href));

    /// <summary>Whether a LOCK would add an empty item to a locked folder (RFC 4918 section 7.4). A path without a slash may be an existing folder.</summary>
    private static async ValueTask<bool> MakesItemAsync(DavCall call, ActiveLock held) =>
        call.Path.Kind == DavPathKind.Item && call.Path.Collection.Kind == CollectionKind.Photos
        && await AddsMemberAsync(call, call.Path, held)
        && !await CollectionLookup.ExistsAsync(call, call.Path.AsFolder);

    /// <summary>Whether a request adds a member to a locked collection. Even a lock of depth 0 protects the list of members.</summary>
    private static async ValueTask<bool> AddsMemberAsync(DavCall call, DavPath path, ActiveLock held)
    {
        if (!ActiveLock.Same(held.Root, ActiveLock.ParentOf(path.Href)))
            return false;
        return path.Kind != DavPathKind.Item
            || await call.Subscriber.GetItemAsync(path.Collection, path.Item, call.Cancellation) is null;
    }
}
