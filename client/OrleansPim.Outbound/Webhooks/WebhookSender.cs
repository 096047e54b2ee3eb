using System.Diagnostics.Metrics;
using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using Microsoft.Extensions.Options;
using OrleansPim.Outbound.Network;
using OrleansPim.Outbound.Push;

namespace OrleansPim.Outbound.Webhooks;

/// <summary>Posts signed messages to the receiver, and keeps the backoff after a failure. Thread-safe; one for a process.</summary>
internal sealed partial class WebhookSender : IDisposable
{
    /// <summary>The longest pause after a failure, unless the receiver asks for a longer one.</summary>
    public static readonly TimeSpan MaximumBackoff = TimeSpan.FromMinutes(1);

    /// <summary>The longest <c>Retry-After</c> that is honoured.</summary>
    public static readonly TimeSpan MaximumRetryAfter = TimeSpan.FromMinutes(10);

    // Replaces the message of OutboundGuard, which advises a setting that would let every subscriber reach the receiver's address.
    private const string PrivateAddress = $"its name resolves to a private address, which needs {WebhookOptions.Section}:AllowsPrivateAddress=true";

    private static readonly TimeSpan FirstBackoff = TimeSpan.FromSeconds(1), RequestTimeout = TimeSpan.FromSeconds(15), LookupTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly OutcomeCounter<WebhookOutcome> _outcomes = new();
    private readonly Uri _url;
    private readonly byte[][] _keys;
    private readonly OutboundGuard _guard;
    private readonly HttpClient _http;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private Failure? _failure;

    public WebhookSender(
        IOptions<WebhookOptions> options, IOptions<OutboundOptions> outbound, IMeterFactory meters, TimeProvider time, ILogger<WebhookSender> logger)
    {
        (_url, _guard, _time, _logger) = (new Uri(options.Value.Url!), options.Value.NewGuard(outbound.Value), time, logger);
        _keys = [.. options.Value.Secrets.Select(secret => WebhookSignature.ReadKey(secret)!)];
        _http = new HttpClient(_guard.NewHandler()) { Timeout = RequestTimeout };
        meters.Create(PushOutlet.MeterName).CreateObservableCounter(
            "pim.webhook.requests", () => _outcomes.Read("outcome"), description: "Requests to the webhook receiver, by outcome.");
    }

    private enum WebhookOutcome
    {
        Sent,
        Failed,
    }

    /// <summary>Why the last request failed; <see langword="null"/> if it succeeded.</summary>
    public string? Error => Volatile.Read(ref _failure)?.Reason;

    /// <summary>How long all requests have failed.</summary>
    public TimeSpan FailingFor => Volatile.Read(ref _failure) is { } failure ? _time.GetElapsedTime(failure.First) : TimeSpan.Zero;

    /// <summary>Whether the pause after a failure still lasts.</summary>
    public bool IsPaused => Volatile.Read(ref _failure) is { } failure && _time.GetElapsedTime(failure.Last) < failure.Pause;

    /// <summary>Whether the receiver's name stands for an address that the rules forbid. A name that cannot be resolved now does not.</summary>
    public async Task<bool> IsForbiddenAsync(CancellationToken cancellationToken)
    {
        try
        {
            var resolved = await Dns.GetHostAddressesAsync(_url.IdnHost, cancellationToken).WaitAsync(LookupTimeout, _time, cancellationToken);
            return resolved.Length > 0 && !_guard.Allows(_url.IdnHost, resolved);
        }
        catch (Exception exception) when (exception is SocketException or TimeoutException or ArgumentException)
        {
            return false;
        }
    }

    /// <summary>Makes one attempt.</summary>
    /// <returns>Whether the receiver responded with 2xx.</returns>
    public async Task<bool> TrySendAsync(string id, byte[] body, CancellationToken cancellationToken)
    {
        try
        {
            using var request = NewRequest(id, body);
            using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            var retryAfter = response.Headers.RetryAfter?.Delta ?? (response.Headers.RetryAfter?.Date - _time.GetUtcNow());
            return response.IsSuccessStatusCode ? Succeed() : Fail($"status {(int)response.StatusCode}", retryAfter ?? TimeSpan.Zero);
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var cause = exception.GetBaseException().Message;
            var reason = exception is not HttpRequestException ? "no response in time" : cause == OutboundGuard.Refusal ? PrivateAddress : cause.TrimEnd('.');
            return Fail(reason, TimeSpan.Zero);
        }
    }

    public void Dispose() => _http.Dispose();

    private HttpRequestMessage NewRequest(string id, byte[] body)
    {
        var timestamp = _time.GetUtcNow().ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
        var request = new HttpRequestMessage(HttpMethod.Post, _url) { Content = new ByteArrayContent(body) };
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
        request.Headers.Add("webhook-id", id);
        request.Headers.Add("webhook-timestamp", timestamp);
        request.Headers.Add("webhook-signature", WebhookSignature.Sign(_keys, id, timestamp, body));
        return request;
    }

    private bool Succeed()
    {
        _outcomes.Add(WebhookOutcome.Sent);
        lock (_lock)
        {
            // A request that ran beside a failed one does not end the pause.
            if (_failure is not null && !IsPaused)
            {
                _failure = null;
                LogRecovered(_logger);
            }
        }

        return true;
    }

    private bool Fail(string reason, TimeSpan retryAfter)
    {
        _outcomes.Add(WebhookOutcome.Failed);
        lock (_lock)
        {
            // Requests that ran in parallel count as one failure.
            if (IsPaused)
                return false;
            if (_failure?.Reason != reason)
                LogFailed(_logger, reason);
            var now = _time.GetTimestamp();
            var backoff = Math.Min(2 * _failure?.Pause.Ticks ?? FirstBackoff.Ticks, MaximumBackoff.Ticks);
            _failure = new Failure(reason, _failure?.First ?? now, now, new TimeSpan(Math.Clamp(retryAfter.Ticks, backoff, MaximumRetryAfter.Ticks)));
            return false;
        }
    }

    [LoggerMessage(9400, LogLevel.Warning, "A webhook request failed: {Reason}. It is repeated until the receiver accepts it.")]
    private static partial void LogFailed(ILogger logger, string reason);

    [LoggerMessage(9401, LogLevel.Information, "The webhook receiver accepts requests again.")]
    private static partial void LogRecovered(ILogger logger);

    private sealed record Failure(string Reason, long First, long Last, TimeSpan Pause);
}
