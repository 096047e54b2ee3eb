using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Dav.Rfc6578Sync;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Rfc4918Locking;

/// <summary>Lets a request pass if its <c>If</c> header holds and it names the locks that are in its way.</summary>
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

    /// <summary>Checks changes that come by another way than WebDAV, and so name no locks.</summary>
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

    /// <summary>Checks a change of whatever a collection holds, or of everything.</summary>
    /// <exception cref="HttpRefusal">423 if a lock is in the way.</exception>
    public void CheckTree(SubscriberId subscriber, CollectionId? collection)
    {
        var root = collection is { } id ? Hrefs.Collection(subscriber, id) : Hrefs.Root;
        if (table.Of(subscriber).FirstOrDefault(held => held.Covers(root) || ActiveLock.IsBelow(held.Root, root)) is { } held)
            throw new HttpRefusal(StatusCodes.Status423Locked, $"A device holds a lock on {held.Root}.");
    }

    /// <summary>Forgets the locks of what a successful request removed.</summary>
    public void AfterSuccess(DavCall call)
    {
        if (call.Http.Request.Method is "DELETE" or "MOVE" && call.Http.Response.StatusCode is >= 200 and < 300)
            table.Forget(call.Subscriber.Id, call.Path.Href);
    }

    /// <summary>Whoever holds one of several shared locks on a resource may write there.</summary>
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

    /// <summary>A LOCK at a free address makes an empty item there (RFC 4918 section 7.4); an address without its slash may be a folder's.</summary>
    private static async ValueTask<bool> MakesItemAsync(DavCall call, ActiveLock held) =>
        call.Path.Kind == DavPathKind.Item && call.Path.Collection.Kind == CollectionKind.Photos
        && await AddsMemberAsync(call, call.Path, held)
        && !await CollectionLookup.ExistsAsync(call, call.Path.AsFolder);

    /// <summary>A lock on a collection, even one of depth 0, keeps its list of members.</summary>
    private static async ValueTask<bool> AddsMemberAsync(DavCall call, DavPath path, ActiveLock held)
    {
        if (!ActiveLock.Same(held.Root, ActiveLock.ParentOf(path.Href)))
            return false;
        return path.Kind != DavPathKind.Item
            || await call.Subscriber.GetItemAsync(path.Collection, path.Item, call.Cancellation) is null;
    }
}
