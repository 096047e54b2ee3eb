using System.Globalization;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc3253Reports;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc6578Sync;

/// <summary>sync-collection: what changed since a token (RFC 6578 section 3).</summary>
/// <remarks>
/// This report must never pass a data loss on to a device. It reports a removal only if the ledger has a tombstone. A malformed or expired token is
/// refused, and a token that is ahead of the ledger puts the subscriber on hold; neither gets an empty or shortened listing. A token signed with
/// another key may be the only evidence of a loss, so the grain checks it too.
/// A photo folder is a member of its parent, but its own members need a separate report. The sync level is 1, and <c>infinite</c> is refused,
/// because a token for a whole tree would belong to the top folder and be invalid for the subfolders.
/// </remarks>
internal sealed class SyncCollectionReport(PropertyContextSource contexts, SyncTokenCodec tokens) : IReport
{
    private static readonly PropertyName SyncToken = PropertyName.Dav("sync-token");
    private static readonly PropertyName SyncLevel = PropertyName.Dav("sync-level");
    private static readonly PropertyName Limit = PropertyName.Dav("limit");
    private static readonly PropertyName Results = PropertyName.Dav("nresults");

    public PropertyName Name { get; } = PropertyName.Dav("sync-collection");

    public async Task HandleAsync(DavCall call, DavElement body)
    {
        var collection = await ReportTarget.CollectionAsync(call);
        CheckLevel(call, body);
        var selection = PropertySelection.Read(body, call.PrefersMinimal) ?? PropertySelection.Everything(call.PrefersMinimal);
        var limit = ReadLimit(body);
        var since = ReadToken(call, collection, body);
        var page = await ReadPageAsync(call, collection, since, limit);
        var info = collection.Kind == CollectionKind.Photos
            ? await call.Subscriber.GetInfoAsync(ReadConsistency.Bounded, call.Cancellation)
            : null;
        var writer = new SyncAnswer(call, collection, selection, contexts.New(call, info));
        var known = since is not { IsUnproven: true } claim ? 0 : Math.Min(page.LedgerSequence, claim.Epoch == page.Epoch ? claim.Sequence : long.MaxValue);
        await writer.WriteAsync(page, limit, async next => WithoutRemovals(await ReadPageAsync(call, collection, next.Token, next.Limit), known));
    }

    // A device whose token cannot be verified may have items that lost entries recreated. A silo of 0.6.0 hides old removals only on the first page.
    private static SyncPage WithoutRemovals(SyncPage page, long through) => through == 0 ? page : page with
    {
        Changes = [.. page.Changes.Where(change => change.Info is not null || change.Sequence > through)],
        Folders = page.Folders?.Where(folder => folder.Info is not null || folder.Sequence > through).ToList(),
    };

    private async Task<SyncPage> ReadPageAsync(DavCall call, CollectionId collection, SyncToken? since, int limit)
    {
        var page = await call.Subscriber.SyncAsync(
            tokens.ToRequest(collection, since, call.Device, Math.Min(limit, SyncRequest.MaximumLimit)), call.Cancellation)
            ?? throw HttpRefusal.NotFound();
        return page.Token switch
        {
            SyncTokenState.Valid => page,
            SyncTokenState.TooOld => throw Refuse(call, collection, $"The sync token is too old. {SyncPositions.AfterExpiry}"),
            _ => throw new UnavailableException("A sync token is ahead of the ledger: acknowledged changes were lost. The subscriber is on hold."),
        };
    }

    private SyncToken? ReadToken(DavCall call, CollectionId collection, DavElement body)
    {
        var text = body.Find(SyncToken)?.Text.Trim() ?? string.Empty;
        if (text.Length == 0)
            return null;
        return tokens.ReadAny(call.Subscriber.Id, collection, text)
            ?? throw Refuse(call, collection, "The sync token is not valid for this collection.");
    }

    /// <summary>
    /// Refuses a token with 403 (RFC 6578 section 3.2). Thunderbird's address book gets 400: after any other status it keeps the token and stays stale.
    /// </summary>
    private static HttpRefusal Refuse(DavCall call, CollectionId collection, string message) =>
        collection.Kind == CollectionKind.AddressBook && KnownClients.IsThunderbird(call.Http.Request)
            ? new HttpRefusal(StatusCodes.Status400BadRequest, message, Preconditions.ValidSyncToken)
            : HttpRefusal.Refused(Preconditions.ValidSyncToken, message);

    private static int ReadLimit(DavElement body)
    {
        if (body.Find(Limit)?.Find(Results) is not { } results)
            return int.MaxValue;
        return int.TryParse(results.Text.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var limit) && limit > 0
            ? limit
            : throw HttpRefusal.Refused(Preconditions.NumberOfMatches, "The limit must be a positive number.");
    }

    /// <summary>Validates sync-level and Depth. The RFC requires Depth 0, but some clients follow its drafts, with Depth 1 and no sync-level.</summary>
    private static void CheckLevel(DavCall call, DavElement body)
    {
        var level = body.Find(SyncLevel)?.Text.Trim().ToLowerInvariant();
        if (level is "infinite" or "infinity")
            throw HttpRefusal.Refused(Preconditions.SyncTraversal, "The sync-level must be 1.");
        if (level is not (null or "" or "1"))
            throw HttpRefusal.BadRequest("The sync-level must be 1.");
        if (DepthHeader.Read(call.Http.Request, Depth.Zero) == Depth.Infinity)
            throw HttpRefusal.BadRequest("Depth is 0.");
    }
}

/// <summary>Writes the answer to sync-collection page by page, so that a first sync of any size needs the memory of one page.</summary>
internal sealed class SyncAnswer(DavCall call, CollectionId collection, PropertySelection selection, PropertyContext context)
{
    private readonly string _href = Hrefs.Collection(call.Subscriber.Id, collection);

    /// <param name="page">The first page.</param>
    /// <param name="limit">The maximum number of members that the client requested.</param>
    /// <param name="next">Reads a further page.</param>
    public async Task WriteAsync(SyncPage page, int limit, Func<(SyncToken Token, int Limit), Task<SyncPage>> next)
    {
        var output = MultistatusWriter.Begin(call, selection);
        var left = limit;
        while (true)
        {
            foreach (var change in page.Changes)
                await WriteAsync(output, change);
            foreach (var folder in page.Folders ?? [])
                await WriteAsync(output, folder);
            left -= page.Changes.Count + (page.Folders?.Count ?? 0);
            if (!page.HasMore || left <= 0)
                break;
            page = await next((TokenOf(page), left));
        }
        if (page.HasMore)
            await output.WriteStatusAsync(_href, StatusCodes.Status507InsufficientStorage, Preconditions.NumberOfMatches);
        await output.EndAsync(context.Tokens.Write(call.Subscriber.Id, collection, TokenOf(page)));
    }

    private ValueTask WriteAsync(MultistatusWriter output, ItemChange change) => change.Info is null
        ? output.WriteStatusAsync(_href + HrefCodec.Encode(change.Name.Value), StatusCodes.Status404NotFound)
        : output.WriteAsync(DavResource.OfItem(_href, change.Info), selection, context);

    private ValueTask WriteAsync(MultistatusWriter output, FolderChange change) => change.Info is null
        ? output.WriteStatusAsync(Hrefs.Collection(call.Subscriber.Id, change.Id), StatusCodes.Status404NotFound)
        : output.WriteAsync(DavResource.OfCollection(call.Subscriber.Id, change.Info), selection, context);

    private static SyncToken TokenOf(SyncPage page) => SyncToken.After(page);
}
