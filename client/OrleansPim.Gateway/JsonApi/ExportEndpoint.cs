using Microsoft.Extensions.Options;
using OrleansPim.Client.Archive;
using OrleansPim.Gateway.Branding;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Sends all data of a subscriber as a ZIP download.</summary>
internal sealed class ExportEndpoint(ArchiveExport export, IOptions<BrandOptions> brand)
{
    /// <summary>An export holds a page of items or a chunk, and an entry in the archive's directory and in the manifest for each item.</summary>
    private const int PageBytes = 4 * 1024 * 1024, EntryBytes = 512;

    public Task<IResult> ExportAsync(HttpContext http) => SendAsync(http, JsonCall.Of(http).Subscriber);

    /// <summary>Answers a request that is already authenticated for this subscriber. A failure during the download aborts the connection.</summary>
    public async Task<IResult> SendAsync(HttpContext http, SubscriberClient subscriber)
    {
        var info = await subscriber.GetInfoAsync(ReadConsistency.Bounded, http.RequestAborted);
        RequestBudget.Of(http).ReserveResponse(PageBytes + (EntryBytes * info.Collections.Sum(collection => (long)collection.ItemCount)));
        http.Response.ContentType = "application/zip";
        http.Response.Headers.ContentDisposition = $"attachment; filename=\"{$"{brand.Value.FileStem}-export.zip".TrimStart('-')}\"";
        try
        {
            if (!HttpMethods.IsHead(http.Request.Method))
                await export.WriteAsync(subscriber, info, http.Response.Body, http.RequestAborted);
            return Results.Empty;
        }
        catch
        {
            http.Abort();
            throw;
        }
    }
}
