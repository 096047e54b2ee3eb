using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Http.Features;
using OrleansPim.Client.Checks;
using OrleansPim.Gateway.Requests.Checks;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.Requests;

/// <summary>Reads a request's body under a limit, into memory that the <see cref="RequestBudget"/> has reserved.</summary>
internal static class BodyReader
{
    /// <summary>The memory of an upload that is stored chunk by chunk, in bytes: the buffer, the chunk on its way, and the start of a photo.</summary>
    public const int UploadBytes = (2 * ContentReference.ChunkLength) + PhotoBody.StartLength;

    private const int FirstLength = 16 * 1024;

    /// <summary>Reads the body to its end.</summary>
    /// <param name="http">The request.</param>
    /// <param name="limit">The maximum length in bytes, unless the route declares a lower one.</param>
    /// <param name="precondition">The DAV precondition that a longer body violates, if there is one.</param>
    /// <exception cref="HttpRefusal">413 as soon as the body is known to be longer, whatever its header says. 429 or 503 without memory for it.</exception>
    public static async Task<ReadOnlyMemory<byte>> ReadAsync(HttpContext http, int limit, Precondition? precondition = null)
    {
        var (budget, declared) = (RequestBudget.Of(http), http.Request.ContentLength);
        limit = Math.Min(limit, budget.Route.BodyBytes);
        if (declared > limit)
            throw HttpRefusal.TooLarge(limit, precondition);

        // A declared length is reserved before the first byte is read. A chunked body reserves each growth of its buffer.
        var reserved = declared ?? FirstLength;
        budget.Reserve(RequestBudget.BodyCopies * reserved);
        LiftServerLimit(http);
        var sample = ServiceSample.Of(http);
        sample?.AwaitBody();

        // The buffer grows with the received bytes, because Content-Length is untrusted.
        var buffer = new byte[Math.Min(reserved, FirstLength)];
        var length = 0;
        while (length != declared)
        {
            if (length == buffer.Length)
                Grow();
            var read = await http.Request.Body.ReadAsync(buffer.AsMemory(length), http.RequestAborted);
            if (read == 0)
                break;
            length += read;
            if (length > limit)
                throw HttpRefusal.TooLarge(limit, precondition);
        }

        sample?.ReceiveBody(length);
        CheckedRequest.Of(http)?.Check?.Received(buffer.AsMemory(0, length));
        return buffer.AsMemory(0, length);

        void Grow()
        {
            var size = (int)Math.Min(buffer.Length * 2L, declared ?? limit + 1L);
            if (size > reserved)
                budget.Reserve(RequestBudget.BodyCopies * (size - reserved));
            reserved = Math.Max(reserved, size);
            Array.Resize(ref buffer, size);
        }
    }

    /// <summary>Reserves the buffers for a body that is processed while it arrives, and returns the body. The caller limits its length.</summary>
    /// <param name="http">The request.</param>
    /// <param name="isChunked">Whether even a short body needs the buffers for chunks.</param>
    /// <exception cref="HttpRefusal">429 or 503: there is no memory for the buffers.</exception>
    /// <exception cref="InvalidOperationException">The route does not declare <see cref="RouteLimits.StreamsFiles"/>.</exception>
    public static Stream OpenUpload(HttpContext http, bool isChunked = false)
    {
        var budget = RequestBudget.Of(http);
        if (!budget.Route.StreamsFiles)
            throw new InvalidOperationException("The limits of this route do not allow files.");
        LiftServerLimit(http);
        var isShort = !isChunked && http.Request.ContentLength <= PutItem.MaximumInlineLength;
        budget.Reserve(isShort ? RequestBudget.BodyCopies * PutItem.MaximumInlineLength : UploadBytes);
        return http.Request.Body;
    }

    /// <summary>Wraps the request's body stream, so that the bytes are hashed as any later code reads them.</summary>
    public static HashedUpload Hash(HttpContext http)
    {
        var upload = new HashedUpload(http.Request.Body, http.Request.ContentLength);
        http.Request.Body = upload;
        return upload;
    }

    /// <summary>A body as a stream, not copied.</summary>
    public static MemoryStream Open(ReadOnlyMemory<byte> body) => MemoryMarshal.TryGetArray(body, out var bytes)
        ? new MemoryStream(bytes.Array!, bytes.Offset, bytes.Count, writable: false)
        : new MemoryStream(body.ToArray(), writable: false);

    /// <summary>Returns a body as an array, without copying if it fills its buffer exactly.</summary>
    public static byte[] ToArray(ReadOnlyMemory<byte> body) =>
        MemoryMarshal.TryGetArray(body, out var bytes) && bytes.Count == bytes.Array!.Length ? bytes.Array : body.ToArray();

    /// <summary>Disables the web server's body limit. The gateway's own limit excludes chunk framing, and its error states the limit.</summary>
    /// <remarks>
    /// Routes for large uploads call this before any refusal: the server does not drain a body over its limit, so the client would miss the response.
    /// Other routes call it only when they read the body, because draining 100 MB costs 140 ms of processor time.
    /// </remarks>
    public static void LiftServerLimit(HttpContext http)
    {
        if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } feature)
            feature.MaxRequestBodySize = null;
    }
}
