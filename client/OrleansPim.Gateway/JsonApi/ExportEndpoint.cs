using Microsoft.Extensions.Options;
using OrleansPim.Client.Archive;
using OrleansPim.Gateway.Dav.Rfc9110Http;
using OrleansPim.Gateway.ImportExport;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Outbound.Branding;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Sends all data of a subscriber as a ZIP download that can resume (RFC 9110 section 14).</summary>
internal sealed class ExportEndpoint(IOptions<BrandOptions> brand, GatewayLimits limits)
{
    /// <summary>Beside its list of files, an export holds a page of items or a chunk.</summary>
    private const int PageBytes = 4 * 1024 * 1024;

    // These caches take at most about 12 MiB and 3 MiB. The second has the ETags of the first and the last download that each User-Agent has begun.
    private readonly RecentValues<UInt128, PartialChecksum> _checksums = new(60_000);
    private readonly RecentValues<(SubscriberId Subscriber, int Program), string[]> _started = new(4_000);

    public Task<IResult> ExportAsync(HttpContext http) => SendAsync(http, JsonCall.Of(http).Subscriber);

    /// <summary>Answers a request that is already authenticated for this subscriber. A failure during the download aborts the connection.</summary>
    /// <exception cref="HttpRefusal">412: the download cannot resume.</exception>
    public async Task<IResult> SendAsync(HttpContext http, SubscriberClient subscriber)
    {
        var (response, listed) = (http.Response, 0L);
        RequestBudget.Of(http).ReserveResponse(PageBytes);

        // The file list may stay for hours, so it is charged to the memory for imports, not to that for phones' listings.
        using var memory = new ImportMemory(limits, subscriber.Id);
        var now = await ArchiveExport.PlanAsync(subscriber, bytes => memory.ReserveFile(listed = bytes), http.RequestAborted);
        var (layout, tag, ranges) = await ChooseAsync(http.Request, subscriber.Id, now, FindAsync);
        response.Headers.AcceptRanges = "bytes";
        response.Headers.ETag = $"\"{tag}\"";
        if (ranges is [])
        {
            response.Headers.ContentRange = FormattableString.Invariant($"bytes */{layout.Length}");
            return Results.StatusCode(StatusCodes.Status416RangeNotSatisfiable);
        }

        var range = new ByteRange(0, layout.Length);
        if (ranges is [var only])
            (range, response.StatusCode, response.Headers.ContentRange) = (only, StatusCodes.Status206PartialContent, only.ContentRange(layout.Length));
        (response.ContentType, response.ContentLength) = ("application/zip", range.Length);
        response.Headers.ContentDisposition = $"attachment; filename=\"{$"{brand.Value.FileStem}-export.zip".TrimStart('-')}\"";
        try
        {
            var writer = new ExportWriter(subscriber, layout, response.Body, (range.Start, range.Start + range.Length), _checksums);
            if (!HttpMethods.IsHead(http.Request.Method))
                await writer.WriteAsync(http.RequestAborted);
            return Results.Empty;
        }
        catch
        {
            http.Abort();
            throw;
        }

        Task<ExportLayout?> FindAsync(string earlier) =>
            ArchiveExport.FindAsync(subscriber, now, earlier, bytes => memory.ReserveFile(listed + bytes), http.RequestAborted);
    }

    private static HttpRefusal Changed() => new(
        StatusCodes.Status412PreconditionFailed,
        "The download cannot resume: the account has changed too much, or the request lacks its ETag in If-Match. Delete the partial file and start again.");

    /// <summary>Chooses the archive that the request's validator names, or else the present one.</summary>
    private async Task<(ExportLayout Layout, string Tag, IReadOnlyList<ByteRange>? Ranges)> ChooseAsync(
        HttpRequest request, SubscriberId subscriber, ExportLayout now, Func<string, Task<ExportLayout?>> find)
    {
        var (headers, download) = (request.Headers, (subscriber, StringComparer.Ordinal.GetHashCode($"{request.Headers.UserAgent}")));
        var isRequired = $"{headers.IfMatch}" is not ("" or "*");
        var named = (isRequired ? $"{headers.IfMatch}" : headers.Range.Count > 0 ? $"{headers.IfRange}" : string.Empty).Trim('"');
        if (named.Length > 0 && await find(named) is { } earlier)
            return (earlier, named, ByteRange.Parse(request, earlier.Length));
        if (isRequired)
            throw Changed();

        // curl resumes without a validator, even onto last week's file. It gets a range only if this gateway knows that the bytes before it are the same.
        var (ranges, begun) = (named.Length == 0 ? ByteRange.Parse(request, now.Length) : null, _started.Find(download) ?? []);
        if (ranges is [] or [{ Start: > 0 }])
        {
            var isSame = begun.Length > 0;
            foreach (var tag in begun.Distinct())
                isSame = isSame && (await find(tag))?.StartsLike(now, ranges is [var rest] ? rest.Start : now.Length) == true;
            if (!isSame)
            {
                _started.Set(download, []);
                throw Changed();
            }
        }

        if (!HttpMethods.IsHead(request.Method))
            _started.Set(download, [begun.FirstOrDefault(now.Tag), now.Tag]);
        return (now, now.Tag, ranges);
    }
}
