using System.Collections.Frozen;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text.Json;
using Microsoft.AspNetCore.Http.Features;
using OrleansPim.Silo.Rollouts.Observing;

namespace OrleansPim.Silo.Rollouts.Gateways;

/// <summary>Passes a request to another gateway, with its target, host and body unchanged. Thread-safe.</summary>
internal sealed partial class PeerClient : IDisposable
{
    private const int CopyLength = 32 * 1024;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2), TrialTimeout = TimeSpan.FromSeconds(10);

    private static readonly UriCreationOptions Verbatim = new() { DangerousDisablePathAndQueryCanonicalization = true };

    // The headers of one connection (RFC 9110, section 7.6.1), and those that this gateway has already applied.
    private static readonly FrozenSet<string> Unpassed = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase, "Connection", "Keep-Alive", "Proxy-Connection", "TE", "Trailer", "Transfer-Encoding", "Upgrade", "Expect", "Host",
        "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", OwnPeer.Header);

    private readonly HttpMessageInvoker _http;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private long? _loggedAt;

    public PeerClient(CallObserver calls, OwnPeer self, TimeProvider time, ILogger<PeerClient> logger)
    {
        (_time, _logger) = (time, logger);
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            ConnectTimeout = ConnectTimeout,
            Expect100ContinueTimeout = Timeout.InfiniteTimeSpan,
            PooledConnectionIdleTimeout = TimeSpan.FromSeconds(15),
            ActivityHeadersPropagator = null,
            RequestHeaderEncodingSelector = (_, _) => System.Text.Encoding.UTF8,
        };

        // A gateway's certificate names the service and not its address. So the judge says which certificates the gateways have.
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, _, _) =>
            certificate?.GetCertHashString(HashAlgorithmName.SHA256) is { } hash
            && (self.Describe()?.Certificate == hash || calls.Cohort?.Routes?.Peers.Any(peer => peer.Certificate == hash) == true);
        _http = new HttpMessageInvoker(handler);
    }

    /// <summary>Passes a request on, and copies the response.</summary>
    /// <param name="http">The request.</param>
    /// <param name="peer">The receiver.</param>
    /// <param name="purpose">What it is to do.</param>
    /// <returns><see langword="false"/> if the receiver certainly has not begun the request, and its body is unread.</returns>
    /// <exception cref="HttpRequestException">The receiver failed before its response, and may have served the request.</exception>
    public async Task<bool> TryPassAsync(HttpContext http, GatewayPeer peer, PeerPurpose purpose)
    {
        using var request = NewRequest(http, http.Request.Method, peer, purpose, terms: null);
        if (http.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: true })
        {
            // The receiver applies the route's limit. It asks for the body only if it wants it, so an early refusal reaches the client.
            if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
                limit.MaxRequestBodySize = null;
            request.Content = new PassedBody(http.Request.Body);
            request.Headers.ExpectContinue = true;
        }
        else if (!HttpMethods.IsGet(http.Request.Method) && !HttpMethods.IsHead(http.Request.Method))
        {
            // Without content, the handler sends a request again if its connection ends. The receiver may have served it by then.
            request.Content = new ByteArrayContent([]);
        }

        CopyHeaders(http.Request, request);
        try
        {
            using var response = await _http.SendAsync(request, http.RequestAborted);
            if (response.Headers.Contains(OwnPeer.Header))
                return Unreachable(peer, "Another process has its address.");
            await CopyAsync(response, http);
            return true;
        }
        catch (HttpRequestException exception) when (exception.HttpRequestError is HttpRequestError.ConnectionError or HttpRequestError.SecureConnectionError
            or HttpRequestError.NameResolutionError)
        {
            return Unreachable(peer, exception.Message);
        }
        catch (OperationCanceledException exception) when (exception.InnerException is TimeoutException && !http.RequestAborted.IsCancellationRequested)
        {
            return Unreachable(peer, exception.InnerException.Message);
        }
    }

    /// <summary>Lets a gateway, which may be this one, run a request as a trial.</summary>
    /// <returns><see langword="null"/> if it gives no result in time.</returns>
    public async Task<TrialResult?> TryAsync(HttpContext http, byte[] body, GatewayPeer peer, TrialTerms terms)
    {
        // The result is the response's body, which HEAD would not get.
        var method = HttpMethods.IsHead(http.Request.Method) ? HttpMethods.Get : http.Request.Method;
        using var request = NewRequest(http, method, peer, PeerPurpose.Try, terms);
        request.Content = body.Length > 0 ? new ByteArrayContent(body) : null;
        CopyHeaders(http.Request, request);
        request.Headers.Remove("Accept-Encoding");
        using var timeout = new CancellationTokenSource(TrialTimeout, _time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, http.RequestAborted);
        try
        {
            using var response = await _http.SendAsync(request, stop.Token);
            if (!response.IsSuccessStatusCode)
                return null;
            return await response.Content.ReadFromJsonAsync<TrialResult>(stop.Token);
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException or JsonException or OperationCanceledException)
        {
            http.RequestAborted.ThrowIfCancellationRequested();
            Unreachable(peer, exception.Message);
            return null;
        }
    }

    public void Dispose() => _http.Dispose();

    private static HttpRequestMessage NewRequest(HttpContext http, string method, GatewayPeer peer, PeerPurpose purpose, TrialTerms? terms)
    {
        // The raw target keeps the client's escapes, which name items. Its absolute form begins with the scheme and the host.
        var target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        if (!target.StartsWith('/'))
            target = target.Split('/', 4) is [_, _, _, var path] ? $"/{path}" : "/";
        var request = new HttpRequestMessage(new HttpMethod(method), new Uri(peer.Url.TrimEnd('/') + target, Verbatim));
        request.Headers.TryAddWithoutValidation("Host", http.Request.Host.Value);
        request.Headers.Add(OwnPeer.Header, OwnPeer.WriteHeader(peer, purpose, http, terms));
        return request;
    }

    private static void CopyHeaders(HttpRequest from, HttpRequestMessage to)
    {
        foreach (var (name, values) in from.Headers.Where(header => !Unpassed.Contains(header.Key) && !header.Key.StartsWith(':')))
        {
            if (to.Headers.TryAddWithoutValidation(name, (IEnumerable<string?>)values))
                continue;

            // A request without a body may still have a media type.
            to.Content ??= new ByteArrayContent([]);
            to.Content.Headers.TryAddWithoutValidation(name, (IEnumerable<string?>)values);
        }
    }

    private static async Task CopyAsync(HttpResponseMessage from, HttpContext to)
    {
        to.Response.StatusCode = (int)from.StatusCode;
        foreach (var headers in (HttpHeaders[])[from.Headers, from.Content.Headers])
        {
            foreach (var (name, values) in headers.NonValidated.Where(header => !Unpassed.Contains(header.Key)))
                to.Response.Headers[name] = values.ToArray();
        }

        try
        {
            // Each write is flushed, so an event stream stays one.
            await using var body = await from.Content.ReadAsStreamAsync(to.RequestAborted);
            if (to.Response.ContentLength is null)
                await to.Response.StartAsync(to.RequestAborted);
            await body.CopyToAsync(to.Response.Body, CopyLength, to.RequestAborted);
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            // The receiver breaks a response off if its check fails. The client must not take the rest for a whole one.
            to.Abort();
        }
    }

    private bool Unreachable(GatewayPeer peer, string reason)
    {
        if (_loggedAt is { } at && _time.GetElapsedTime(at) < TimeSpan.FromMinutes(1))
            return false;
        _loggedAt = _time.GetTimestamp();
        LogUnreachable(peer.Url, reason);
        return false;
    }

    [LoggerMessage(5457, LogLevel.Warning, "The gateway at {Url} does not answer. During a rollout, all gateways must reach each other there. {Reason}")]
    private partial void LogUnreachable(string url, string reason);

    // Unlike StreamContent, it leaves the request's stream open, so that another gateway can get it.
    private sealed class PassedBody(Stream source) : HttpContent
    {
        protected override Task SerializeToStreamAsync(Stream stream, System.Net.TransportContext? context) =>
            SerializeToStreamAsync(stream, context, CancellationToken.None);

        protected override Task SerializeToStreamAsync(Stream stream, System.Net.TransportContext? context, CancellationToken cancellationToken) =>
            source.CopyToAsync(stream, CopyLength, cancellationToken);

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
