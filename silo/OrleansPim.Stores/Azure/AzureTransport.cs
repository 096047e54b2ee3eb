using Azure.Core;
using Azure.Core.Pipeline;

namespace OrleansPim.Stores.Azure;

/// <summary>Makes the connections to one region, which no other region shares.</summary>
internal static class AzureTransport
{
    /// <summary>Makes them.</summary>
    public static HttpPipelineTransport New() => new HttpClientTransport(new HttpClient(NewHandler())
    {
        // The pipeline has the timeout.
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
/// When a kept connection turns out to be closed, .NET's client sends a request without a body again on another one, although the first may
/// have been carried out; it never does that once it began to send a body, even an empty one. Reads may be sent twice.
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

/// <summary>Lets only the blob service itself answer: its answers have a request id, and those of a proxy or a login page have none.</summary>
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

/// <summary>Gives a page of a listing the time that it takes: versions and deleted blobs between those that are there are gone over as well.</summary>
/// <param name="timeout">How long it may take.</param>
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
