using Azure.Core;
using Azure.Core.Pipeline;

namespace OrleansPim.Stores.Azure;

/// <summary>Creates the HTTP transport of one region, with a connection pool that no other region shares.</summary>
internal static class AzureTransport
{
    /// <summary>Creates a transport.</summary>
    public static HttpPipelineTransport New() => new HttpClientTransport(new HttpClient(NewHandler())
    {
        // The Azure SDK's pipeline enforces the timeout.
        Timeout = Timeout.InfiniteTimeSpan,
    });

    private static SocketsHttpHandler NewHandler() => new()
    {
        AllowAutoRedirect = false,
        UseCookies = false,
        ConnectTimeout = AzureLimits.ConnectTimeout,
        MaxConnectionsPerServer = AzureLimits.Connections,
        PooledConnectionLifetime = AzureLimits.ConnectionLifetime,
    };
}

/// <summary>Keeps the HTTP client from sending a request twice.</summary>
/// <remarks>
/// If a pooled connection turns out to be closed, .NET resends a request without a body, although the server may have executed it. It never resends one
/// whose body it has begun to send, so this policy adds an empty body. Reads may be sent twice.
/// </remarks>
internal sealed class OneAttemptPolicy : HttpPipelineSynchronousPolicy
{
    /// <inheritdoc/>
    public override void OnSendingRequest(HttpMessage message)
    {
        if (message.Request.Method != RequestMethod.Get && message.Request.Method != RequestMethod.Head)
            message.Request.Content ??= RequestContent.Create(ReadOnlyMemory<byte>.Empty);
    }
}

/// <summary>Rejects responses that are not from the blob service, such as a proxy's or a login page. Those have no request id.</summary>
internal sealed class OwnAnswersPolicy : HttpPipelineSynchronousPolicy
{
    private const string RequestId = "x-ms-request-id";

    /// <inheritdoc/>
    public override void OnReceivedResponse(HttpMessage message)
    {
        if (message.Response.Headers.Contains(RequestId) && !IsForeignListing(message))
            return;
        message.Response.Dispose();
        throw AzureFailure.Foreign();
    }

    // A proxy may keep the headers and replace the body. The client throws a NullReferenceException on any other XML.
    private static bool IsForeignListing(HttpMessage message) =>
        message.Response.Status == 200 && SlowListingPolicy.IsListing(message.Request)
        && message.Response.Content.ToMemory().Span.IndexOf("<EnumerationResults"u8) < 0;
}

/// <summary>Gives listings a longer timeout, because Azure also scans the old versions and deleted blobs between the live ones.</summary>
/// <param name="timeout">The timeout for one page.</param>
internal sealed class SlowListingPolicy(TimeSpan timeout) : HttpPipelineSynchronousPolicy
{
    /// <summary>Tells whether a request asks for a page of a listing.</summary>
    public static bool IsListing(Request request) => request.Method == RequestMethod.Get && request.Uri.Query.Contains("comp=list", StringComparison.Ordinal);

    /// <inheritdoc/>
    public override void OnSendingRequest(HttpMessage message)
    {
        if (IsListing(message.Request))
            message.NetworkTimeout = timeout;
    }
}
