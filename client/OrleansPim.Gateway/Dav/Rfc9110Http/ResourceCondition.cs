using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Rfc9110Http;

/// <summary>Evaluates the HTTP preconditions of a write that the grain cannot check atomically with the commit (RFC 9110 section 13).</summary>
/// <remarks>PUT and DELETE of an item use <see cref="WriteCondition"/> instead. A collection has no ETag, so only <c>*</c> matches it.</remarks>
internal static class ResourceCondition
{
    /// <exception cref="HttpRefusal">412: a condition does not hold.</exception>
    public static async ValueTask CheckAsync(DavCall call)
    {
        var headers = call.Http.Request.Headers;
        if (headers.IfMatch.Count + headers.IfNoneMatch.Count + headers.IfUnmodifiedSince.Count == 0 || !IsJudgedHere(call))
            return;
        var item = call.Path.Kind == DavPathKind.Item
            ? await call.Subscriber.GetItemAsync(call.Path.Collection, call.Path.Item, call.Cancellation)
            : null;
        var exists = item is not null || await IsCollectionAsync(call);
        if (!Holds(call.Http.Request, item?.Info, exists))
            throw HttpRefusal.PreconditionFailed();
    }

    private static bool IsJudgedHere(DavCall call) => call.Http.Request.Method switch
    {
        "COPY" or "MOVE" or "PROPPATCH" or "MKCOL" or "MKCALENDAR" or "LOCK" => true,
        "DELETE" => call.Path.Kind == DavPathKind.Collection,
        _ => false,
    };

    private static bool Holds(HttpRequest request, ItemInfo? item, bool exists)
    {
        var match = EntityTags.Parse(request.Headers.IfMatch);
        if (match is not null && !(item is null ? exists && match.IsAny : match.ContainsStrong(item.ETag)))
            return false;
        if (match is null && item is not null && ReadCondition.IsModifiedSince(request, item))
            return false;
        var noneMatch = EntityTags.Parse(request.Headers.IfNoneMatch);
        return noneMatch is null || !(item is null ? exists && noneMatch.IsAny : noneMatch.ContainsWeak(item.ETag));
    }

    private static async ValueTask<bool> IsCollectionAsync(DavCall call)
    {
        if (call.Path.Kind is not (DavPathKind.Collection or DavPathKind.Item))
            return true;
        var folder = call.Path.Kind == DavPathKind.Collection ? call.Path.Collection : call.Path.AsFolder;
        var collections = await call.Subscriber.GetCollectionsAsync(call.Cancellation);
        return (call.Path.Kind == DavPathKind.Collection || call.Path.Collection.Kind == CollectionKind.Photos)
            && collections.Any(collection => collection.Id == folder);
    }
}

/// <summary>The precondition of a change of one item, in a form that the grain checks atomically with the commit.</summary>
/// <param name="IfMatch">The ETag that the item must have.</param>
/// <param name="MustNotExist">Whether it must not exist.</param>
/// <param name="MustExist">Whether it must exist.</param>
internal readonly record struct WriteCondition(ETag? IfMatch, bool MustNotExist, bool MustExist)
{
    /// <summary>Reads the conditional headers. If the grain cannot check them directly, reads the item and evaluates them first.</summary>
    /// <exception cref="HttpRefusal">412: the precondition already fails.</exception>
    public static async Task<WriteCondition> ReadAsync(DavCall call)
    {
        var headers = call.Http.Request.Headers;
        var match = EntityTags.Parse(headers.IfMatch);
        var noneMatch = EntityTags.Parse(headers.IfNoneMatch);
        if (match is null && noneMatch is null)
        {
            return headers.IfUnmodifiedSince.Count == 0
                ? new WriteCondition(call.JudgedTag, MustNotExist: false, MustExist: false)
                : await ResolveDateAsync(call);
        }
        if (match is null && noneMatch!.IsAny)
            return new WriteCondition(null, MustNotExist: true, MustExist: false);
        if (noneMatch is null && match!.IsAny)
            return new WriteCondition(null, MustNotExist: false, MustExist: true);
        if (noneMatch is null && match!.Tags is [{ IsWeak: false } only] && ETag.WithoutStamp(only.Tag.AsSpan()[1..^1]) is { Length: ETag.Length } tag)
            return new WriteCondition(new ETag(tag.ToString()), MustNotExist: false, MustExist: false);
        return await ResolveAsync(call, match, noneMatch);
    }

    private static async Task<WriteCondition> ResolveDateAsync(DavCall call)
    {
        var item = await call.Subscriber.GetItemAsync(call.Path.Collection, call.Path.Item, call.Cancellation);
        if (item is null)
            return default;
        return ReadCondition.IsModifiedSince(call.Http.Request, item.Info)
            ? throw HttpRefusal.PreconditionFailed()
            : new WriteCondition(item.Info.ETag, MustNotExist: false, MustExist: false);
    }

    /// <summary>Evaluates the headers against the current item, and returns a condition that holds only while the item is unchanged.</summary>
    private static async Task<WriteCondition> ResolveAsync(DavCall call, EntityTags? match, EntityTags? noneMatch)
    {
        var item = await call.Subscriber.GetItemAsync(call.Path.Collection, call.Path.Item, call.Cancellation);
        if (item is null)
        {
            return match is null
                ? new WriteCondition(null, MustNotExist: true, MustExist: false)
                : throw HttpRefusal.PreconditionFailed();
        }
        var tag = item.Info.ETag;
        return match?.ContainsStrong(tag) == false || noneMatch?.ContainsWeak(tag) == true
            ? throw HttpRefusal.PreconditionFailed()
            : new WriteCondition(tag, MustNotExist: false, MustExist: false);
    }
}
