using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;

namespace OrleansPim.Gateway.Requests;

/// <summary>Evaluates the conditional headers of a GET in the order of RFC 9110 section 13.2.2.</summary>
internal static class ReadCondition
{
    /// <returns>304 or 412; <see langword="null"/> when the body is to be sent.</returns>
    public static int? Judge(HttpRequest request, ItemInfo info)
    {
        if (EntityTags.Parse(request.Headers.IfMatch) is { } match && !match.ContainsStrong(info.ETag))
            return StatusCodes.Status412PreconditionFailed;
        if (request.Headers.IfMatch.Count == 0 && IsModifiedSince(request, info))
            return StatusCodes.Status412PreconditionFailed;
        if (EntityTags.Parse(request.Headers.IfNoneMatch) is { } noneMatch)
            return noneMatch.ContainsCurrent(info) ? StatusCodes.Status304NotModified : null;

        // A resync must make devices fetch the item again, but keeps its date. So If-Modified-Since is ignored after one.
        return info.ResyncStamp == 0 && TryParseDate(request.Headers.IfModifiedSince, out var since)
            && info.ModifiedAt.ToUnixTimeSeconds() <= since.ToUnixTimeSeconds()
            ? StatusCodes.Status304NotModified
            : null;
    }

    /// <summary>Whether <c>If-Unmodified-Since</c> names a time before the item's last change. A malformed date is ignored.</summary>
    public static bool IsModifiedSince(HttpRequest request, ItemInfo info) =>
        TryParseDate(request.Headers.IfUnmodifiedSince, out var since) && info.ModifiedAt.ToUnixTimeSeconds() > since.ToUnixTimeSeconds();

    /// <summary>Reads an HTTP date in any of its three forms (RFC 9110 section 5.6.7).</summary>
    public static bool TryParseDate(string? text, out DateTimeOffset date) => HeaderUtilities.TryParseDate(text, out date);
}

/// <summary>The tags of an <c>If-Match</c> or <c>If-None-Match</c> header (RFC 9110 section 13.1).</summary>
/// <remarks>A resync adds a suffix (the stamp) to ETags without changing bodies. Write conditions ignore it; cache validation includes it.</remarks>
/// <param name="IsAny">Whether it is <c>*</c>.</param>
/// <param name="Tags">The tags, quotes and all.</param>
internal sealed record EntityTags(bool IsAny, IReadOnlyList<EntityTagHeaderValue> Tags)
{
    /// <summary>The most tags of one header.</summary>
    public const int MaximumTags = 64;

    /// <returns><see langword="null"/> if there is no such header.</returns>
    /// <exception cref="HttpRefusal">The header is malformed: guessing would overwrite what the client means to protect.</exception>
    public static EntityTags? Parse(StringValues header)
    {
        if (header.Count == 0)
            return null;
        if (!EntityTagHeaderValue.TryParseList(header, out var tags) || tags.Count is 0 or > MaximumTags)
            throw HttpRefusal.BadRequest("The entity tags are malformed.");
        return new EntityTags(tags.Contains(EntityTagHeaderValue.Any), [.. tags]);
    }

    /// <summary>Whether the tag is among these, by strong comparison: a weak one never is.</summary>
    public bool ContainsStrong(ETag tag) => IsAny || Tags.Any(candidate => !candidate.IsWeak && IsSame(candidate.Tag, tag));

    /// <summary>Whether the tag is among these, by weak comparison.</summary>
    public bool ContainsWeak(ETag tag) => IsAny || Tags.Any(candidate => IsSame(candidate.Tag, tag));

    /// <summary>Whether the item's tag is among these with its current stamp, by weak comparison.</summary>
    public bool ContainsCurrent(ItemInfo item) => IsAny || Tags.Any(candidate => candidate.Tag == Quote(item));

    /// <summary>Returns the value of an item's <c>ETag</c> header.</summary>
    public static string Quote(ItemInfo item) => $"\"{item.FormatETag()}\"";

    /// <summary>Whether a quoted text is the tag, with any stamp or none.</summary>
    public static bool IsSame(ReadOnlySpan<char> quoted, ETag tag) => quoted is ['"', .. var text, '"'] && ETag.WithoutStamp(text).SequenceEqual(tag.Value);
}
