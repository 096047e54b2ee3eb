using System.IO.Compression;
using Microsoft.AspNetCore.ResponseCompression;
using Microsoft.Extensions.Options;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.Requests;

/// <summary>Compresses the listings and reports of one collection with gzip, for clients that accept it. Thread-safe.</summary>
/// <remarks>
/// Callers opt in, because other responses must stay as they are. A portal page or the listing of a home may hold a password or a secret URL beside
/// text that another person chose, and its compressed length would reveal the secret (BREACH). An item has a strong ETag and byte ranges, which
/// describe the stored bytes. An event stream would hold a compressor for hours.
/// </remarks>
internal sealed class ListingCompression(IServiceProvider services) : ResponseCompressionProvider(services, NewOptions())
{
    /// <summary>The most responses that one subscriber has compressed at once. Further ones are sent uncompressed.</summary>
    public const int MaximumPerSubscriber = 4;

    /// <summary>The same for the whole gateway. A compressor takes about 350 KiB outside the heap, so all take 22 MiB.</summary>
    private const int MaximumResponses = 64;

    /// <summary>A response that fits one packet gains nothing, and most are polls of that size.</summary>
    private const int ShortestBytes = 1_400;

    private readonly SharedLimit _compressors = new("compressors", MaximumResponses, MaximumPerSubscriber);

    /// <summary>Lets a request be answered. If the handler throws or aborts, a begun gzip stream gets no end.</summary>
    public Task RunAsync(HttpContext http, RequestDelegate answer) => new ResponseCompressionMiddleware(answer, this).Invoke(http);

    /// <summary>Called when the handler first flushes, so a short response is still complete in the buffer.</summary>
    public override bool ShouldCompressResponse(HttpContext context)
    {
        if (context.Response.BodyWriter is { CanGetUnflushedBytes: true, UnflushedBytes: > 0 and < ShortestBytes } || !base.ShouldCompressResponse(context)
            || _compressors.TryReserve(RequestBudget.Of(context).Holder, 1) is not { } compressor)
        {
            return false;
        }

        context.Response.RegisterForDispose(compressor);
        return true;
    }

    private static IOptions<ResponseCompressionOptions> NewOptions() => Options.Create(new ResponseCompressionOptions
    {
        EnableForHttps = true,
        MimeTypes = ["application/xml", "application/json"],
        Providers = { new GzipCompressionProvider(new GzipCompressionProviderOptions { Level = CompressionLevel.Fastest }) },
    });
}
