using Microsoft.Extensions.Options;
using OrleansPim.Client.Archive;
using OrleansPim.Gateway.Branding;
using OrleansPim.Gateway.Dav.Rfc9110Http;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Sends all data of a subscriber as a ZIP download that can resume (RFC 9110 section 14).</summary>
internal sealed class ExportEndpoint(IOptions<BrandOptions> brand)
{
    /// <summary>Beside its list of files, an export holds a page of items or a chunk.</summary>
    private const int PageBytes = 4 * 1024 * 1024;

    // About 12 MiB and 2 MiB at most.
    private readonly RecentValues<UInt128, PartialChecksum> _checksums = new(60_000);
    private readonly RecentValues<(SubscriberId Subscriber, int Program), string> _started = new(4_000);

    public Task<IResult> ExportAsync(HttpContext http) => SendAsync(http, JsonCall.Of(http).Subscriber);

    /// <summary>Answers a request that is already authenticated for this subscriber. A failure during the download aborts the connection.</summary>
    /// <exception cref="HttpRefusal">412: the download cannot resume.</exception>
    public async Task<IResult> SendAsync(HttpContext http, SubscriberClient subscriber)
    {
        var (response, budget, memory) = (http.Response, RequestBudget.Of(http), 0L);
        budget.ReserveResponse(PageBytes);
        var now = await ArchiveExport.PlanAsync(subscriber, bytes => budget.ReserveResponse(PageBytes + (memory = bytes)), http.RequestAborted);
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
            ArchiveExport.FindAsync(subscriber, now, earlier, bytes => budget.ReserveResponse(PageBytes + memory + bytes), http.RequestAborted);
    }

    private static HttpRefusal Changed() => new(
        StatusCodes.Status412PreconditionFailed, "The account has changed too much for this download to resume. Delete the partial file and start again.");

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

        // curl resumes without a validator. If this gateway knows what it began with, it must not join two different archives.
        var ranges = named.Length == 0 ? ByteRange.Parse(request, now.Length) : null;
        if (ranges is [] or [{ Start: > 0 }] && _started.Find(download) is { } begun
            && (await find(begun))?.StartsLike(now, ranges is [var rest] ? rest.Start : now.Length) != true)
        {
            throw Changed();
        }

        _started.Set(download, now.Tag);
        return (now, now.Tag, ranges);
    }
}
