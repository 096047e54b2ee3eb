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
    /// <param name="limit">The most bytes, unless the route declares fewer.</param>
    /// <param name="precondition">What a longer body breaks, where the protocol names it.</param>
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

        // Memory grows with what has arrived, not with what a header promises.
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

    /// <summary>Hashes the request's body while it arrives, below all code that reads it later.</summary>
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

    /// <summary>A body as an array; the one that it was read into, if that is no longer.</summary>
    public static byte[] ToArray(ReadOnlyMemory<byte> body) =>
        MemoryMarshal.TryGetArray(body, out var bytes) && bytes.Count == bytes.Array!.Length ? bytes.Array : body.ToArray();

    /// <summary>Takes the server's own limit away; ours counts what is in the chunks and not their frames, and its answer names the limit.</summary>
    /// <remarks>
    /// Where bodies are long by nature, before anything can be refused: a server does not read to its end what is over its limit, and the client would
    /// not hear why. Elsewhere only when the body is wanted: reading 100 MB for nothing costs 140 ms of processor time.
    /// </remarks>
    public static void LiftServerLimit(HttpContext http)
    {
        if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } feature)
            feature.MaxRequestBodySize = null;
    }
}
