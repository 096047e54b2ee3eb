using System.Collections.Concurrent;
using System.Net;

namespace OrleansPim.Tests.Stores.S3;

/// <summary>Stands between a store and a real server, records the requests, and answers some of them itself.</summary>
internal sealed class Tampering() : DelegatingHandler(new SocketsHttpHandler())
{
    /// <summary>Returns the response to a request, or <see langword="null"/> to pass the request on.</summary>
    public Func<HttpRequestMessage, Task<HttpResponseMessage?>> Intercept { get; set; } = _ => Task.FromResult<HttpResponseMessage?>(null);

    /// <summary>Rewrites the body of each listing.</summary>
    public Func<string, string>? RewriteListing { get; init; }

    /// <summary>The methods of the requests so far.</summary>
    public ConcurrentQueue<HttpMethod> Methods { get; } = new();

    /// <summary>For each response with the status 412, whether it announced the end of its connection.</summary>
    public ConcurrentQueue<bool> RefusalsAnnouncedClose { get; } = new();

    /// <summary>Creates a handler that answers the matching requests with a status.</summary>
    public static Tampering Answering(Func<HttpRequestMessage, bool> matches, HttpStatusCode status) =>
        new() { Intercept = request => Task.FromResult(matches(request) ? Answer(status) : null) };

    /// <summary>Returns a response as the service would give it.</summary>
    public static HttpResponseMessage Answer(HttpStatusCode status) =>
        new(status) { Headers = { { "x-amz-request-id", "1" }, { "ETag", "\"1-1\"" } }, Content = new ByteArrayContent([]) };

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        Methods.Enqueue(request.Method);
        var answer = await Intercept(request) ?? await base.SendAsync(request, cancellationToken);
        if (answer.StatusCode == HttpStatusCode.PreconditionFailed)
            RefusalsAnnouncedClose.Enqueue(answer.Headers.ConnectionClose == true);
        if (RewriteListing is not null && request.RequestUri!.Query.Contains("list-type", StringComparison.Ordinal))
            answer.Content = new StringContent(RewriteListing(await answer.Content.ReadAsStringAsync(cancellationToken)));
        return answer;
    }
}
