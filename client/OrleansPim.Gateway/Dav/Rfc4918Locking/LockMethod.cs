using System.Globalization;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc4918Locking;

/// <summary>LOCK: takes or refreshes a write lock. At an unmapped URL in a photo folder, it creates an empty item (RFC 4918 sections 7.3, 9.10).</summary>
internal sealed class LockMethod(LockTable table, TimeProvider time) : IDavMethod
{
    public string Verb => "LOCK";

    public async Task HandleAsync(DavCall call)
    {
        if (call.Path.Kind is not (DavPathKind.Item or DavPathKind.Collection) || call.Subscriber.Source is not null)
            throw HttpRefusal.Forbidden("This resource cannot be locked.");
        var body = await call.ReadXmlAsync();
        if (body is null)
        {
            await AnswerAsync(call, Refresh(call), StatusCodes.Status200OK);
            return;
        }
        if (table.TryTake(call.Subscriber.Id, LockRequest.Read(call, body), out var taken) is { } rival)
            throw new HttpRefusal(StatusCodes.Status423Locked, "A conflicting lock exists.", Preconditions.NoConflictingLock(rival.Root));
        try
        {
            var isCreated = await EnsureExistsAsync(call);
            call.Http.Response.Headers["Lock-Token"] = $"<{taken.Token}>";
            await AnswerAsync(call, taken, isCreated ? StatusCodes.Status201Created : StatusCodes.Status200OK);
        }
        catch
        {
            // A client that never receives the token could not release the lock.
            table.Release(call.Subscriber.Id, taken.Root, taken.Token);
            throw;
        }
    }

    private ActiveLock Refresh(DavCall call)
    {
        var timeout = LockRequest.ReadTimeout(call.Http.Request);
        foreach (var token in IfHeader.Read(call.Http.Request)?.Tokens ?? [])
        {
            if (table.Refresh(call.Subscriber.Id, call.Path.Href, token, timeout) is { } held)
                return held;
        }
        throw HttpRefusal.PreconditionFailed();
    }

    private static async Task<bool> EnsureExistsAsync(DavCall call)
    {
        var path = call.Path;
        if (path.Kind == DavPathKind.Collection)
        {
            var collections = await call.Subscriber.GetCollectionsAsync(call.Cancellation);
            return collections.Any(collection => collection.Id == path.Collection) ? false : throw HttpRefusal.NotFound();
        }
        if (await call.Subscriber.GetItemAsync(path.Collection, path.Item, call.Cancellation) is not null)
            return false;
        if (path.Collection.Kind != CollectionKind.Photos)
            throw HttpRefusal.Forbidden("Only photos can be locked before they exist.");
        var folders = await call.Subscriber.GetCollectionsAsync(call.Cancellation);
        if (folders.Any(folder => folder.Id == path.AsFolder))
            return false;
        var empty = new PutItem { Collection = path.Collection, Name = path.Item, Body = [], ContentType = "application/octet-stream", MustNotExist = true };
        var result = await call.Subscriber.ChangeAsync(call.Device, [empty], call.Cancellation);
        return result.Refusal is { } refusal ? throw Refusals.Translate(refusal, path.Owner, path.Collection) : true;
    }

    private async Task AnswerAsync(DavCall call, ActiveLock held, int status)
    {
        call.HasBegunAnswer = true;
        call.Http.Response.StatusCode = status;
        call.Http.Response.ContentType = "application/xml; charset=utf-8";
        var output = new Utf8XmlWriter(call.Http.Response.BodyWriter);
        output.Raw("<?xml version=\"1.0\" encoding=\"utf-8\"?>\n<d:prop"u8);
        output.Raw(XmlNamespaces.Declarations);
        output.Raw("><d:lockdiscovery>"u8);
        LockDiscovery.Write(held, time.GetUtcNow(), output);
        foreach (var other in table.Of(call.Subscriber.Id).Where(other => other.Token != held.Token && other.Covers(call.Path.Href)))
            LockDiscovery.Write(other, time.GetUtcNow(), output);
        output.Raw("</d:lockdiscovery></d:prop>\n"u8);
        await output.FlushAsync(call.Cancellation);
    }
}

/// <summary>Parses the body and headers of a LOCK request (RFC 4918 section 9.10).</summary>
internal static class LockRequest
{
    private const int MaximumOwnerLength = 4_096;

    /// <exception cref="HttpRefusal">The body is not a valid lockinfo, or the Depth is invalid.</exception>
    public static ActiveLock Read(DavCall call, DavElement body)
    {
        var scope = body.Find(PropertyName.Dav("lockscope"));
        var isExclusive = scope?.Find(PropertyName.Dav("exclusive")) is not null;
        if (body.Name != PropertyName.Dav("lockinfo") || (!isExclusive && scope?.Find(PropertyName.Dav("shared")) is null)
            || body.Find(PropertyName.Dav("locktype"))?.Find(PropertyName.Dav("write")) is null)
        {
            throw HttpRefusal.BadRequest("A LOCK request must ask for an exclusive or shared write lock.");
        }
        var depth = DepthHeader.Read(call.Http.Request, Depth.Infinity);
        if (depth == Depth.One)
            throw HttpRefusal.BadRequest("Depth is 0 or infinity.");
        var owner = body.Find(PropertyName.Dav("owner")) is { } element ? DeadPropertyCodec.Encode(element) : string.Empty;
        if (owner.Length > MaximumOwnerLength)
            throw HttpRefusal.BadRequest($"The lock owner is limited to {MaximumOwnerLength} characters.");
        var timeout = ReadTimeout(call.Http.Request) ?? LockTable.MaximumTimeout;
        return new ActiveLock(string.Empty, call.Path.Href, isExclusive, depth == Depth.Infinity, owner, timeout, default);
    }

    /// <returns>The first valid timeout, capped at the maximum; <see langword="null"/> if there is none.</returns>
    public static TimeSpan? ReadTimeout(HttpRequest request)
    {
        foreach (var part in request.Headers["Timeout"].ToString().Split(',', StringSplitOptions.TrimEntries))
        {
            if (part.Equals("Infinite", StringComparison.OrdinalIgnoreCase))
                return LockTable.MaximumTimeout;
            if (part.StartsWith("Second-", StringComparison.OrdinalIgnoreCase)
                && long.TryParse(part.AsSpan(7), NumberStyles.None, CultureInfo.InvariantCulture, out var seconds) && seconds > 0)
            {
                return TimeSpan.FromSeconds(Math.Min(seconds, LockTable.MaximumTimeout.TotalSeconds));
            }
        }
        return null;
    }
}
