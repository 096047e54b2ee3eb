using System.Globalization;
using System.Text;
using Microsoft.Net.Http.Headers;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Rfc9110Http;

/// <summary>One part of a body that a <c>Range</c> header asks for (RFC 9110 section 14).</summary>
/// <param name="Start">Its first byte.</param>
/// <param name="Length">Its length; at least 1.</param>
internal readonly record struct ByteRange(long Start, long Length)
{
    /// <summary>The maximum number of ranges in a response. A request for more gets the whole body.</summary>
    public const int MaximumParts = 16;

    /// <summary>Formats the range as a <c>Content-Range</c> value.</summary>
    public string ContentRange(long whole) => string.Create(CultureInfo.InvariantCulture, $"bytes {Start}-{Start + Length - 1}/{whole}");

    /// <summary>Reads the header.</summary>
    /// <returns>
    /// <see langword="null"/> if the whole body must be sent: the header is absent or malformed, the item has changed, or the ranges are too many
    /// or add up to at least its length. Empty if no range is satisfiable.
    /// </returns>
    public static IReadOnlyList<ByteRange>? Parse(HttpRequest request, ItemInfo info) =>
        request.Headers.Range.Count > 0 && IsUnchanged(request, info) ? Parse(request, info.Length) : null;

    /// <summary>Reads the header for a body of some length, without the request's conditions.</summary>
    /// <inheritdoc cref="Parse(HttpRequest, ItemInfo)"/>
    public static IReadOnlyList<ByteRange>? Parse(HttpRequest request, long length)
    {
        string? header = request.Headers.Range;
        if (!RangeHeaderValue.TryParse(header, out var value) || value.Unit != "bytes" || value.Ranges.Count > MaximumParts)
            return null;
        var parts = value.Ranges.Select(range => Of(range, length)).Where(part => part.Length > 0).ToList();

        // Overlapping ranges would let one request download a photo many times.
        return parts.Count > 1 && parts.Sum(part => part.Length) >= length ? null : parts;
    }

    private static ByteRange Of(RangeItemHeaderValue range, long whole)
    {
        if (range.From is not { } start)
        {
            var suffix = Math.Min(range.To ?? 0, whole);
            return new ByteRange(whole - suffix, suffix);
        }
        var end = Math.Min(range.To ?? long.MaxValue, whole - 1);
        return new ByteRange(start, Math.Max(0, end - start + 1));
    }

    private static bool IsUnchanged(HttpRequest request, ItemInfo info)
    {
        string? condition = request.Headers.IfRange;
        if (condition is null)
            return true;
        return condition.StartsWith('"')
            ? condition == EntityTags.Quote(info)
            : info.ResyncStamp == 0 && ReadCondition.TryParseDate(condition, out var date) && date.ToUnixTimeSeconds() == info.ModifiedAt.ToUnixTimeSeconds();
    }
}

/// <summary>Several parts of one body in one answer: <c>multipart/byteranges</c> (RFC 9110 section 14.6).</summary>
/// <param name="item">The item.</param>
/// <param name="parts">The parts, in the order in which they were asked for.</param>
internal sealed class MultipartRanges(Item item, IReadOnlyList<ByteRange> parts)
{
    // The boundary must not occur in the body. The ETag is a hash of the body, so an uploader cannot embed it there.
    private readonly string _boundary = $"pim-{item.Info.ETag.Value}";

    /// <summary>Writes the answer, holding one chunk in memory.</summary>
    /// <param name="http">The request and its answer.</param>
    /// <param name="subscriber">The client that reads the item's content.</param>
    public async Task WriteAsync(HttpContext http, SubscriberClient subscriber)
    {
        var response = http.Response;
        var heads = parts.Select(HeadOf).ToList();
        var end = Encoding.ASCII.GetBytes($"\r\n--{_boundary}--\r\n");
        response.ContentType = $"multipart/byteranges; boundary={_boundary}";
        response.ContentLength = parts.Sum(part => part.Length) + heads.Sum(head => head.Length) + end.Length;
        foreach (var (part, head) in parts.Zip(heads))
        {
            await response.BodyWriter.WriteAsync(head, http.RequestAborted);
            await ItemBody.CopyAsync(response.BodyWriter, subscriber, item, part.Start, part.Length, http.RequestAborted);
        }
        await response.BodyWriter.WriteAsync(end, http.RequestAborted);
    }

    private byte[] HeadOf(ByteRange part) => Encoding.ASCII.GetBytes(
        $"\r\n--{_boundary}\r\nContent-Type: {ContentTypes.Of(item.Info)}\r\nContent-Range: {part.ContentRange(item.Info.Length)}\r\n\r\n");
}
