using System.Buffers.Text;
using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Push;
using OrleansPim.Outbound.Network;

namespace OrleansPim.Outbound.Push;

/// <summary>Sends one message to a push service (RFC 8030 section 5). The message contains only a topic, and no changed data.</summary>
/// <remarks>Thread-safe; one for a process.</remarks>
internal sealed partial class PushSender(OutboundGuard guard, IOptions<PushOptions> options, TimeProvider time, ILoggerFactory loggers) : IDisposable
{
    /// <summary>The XML namespace of WebDAV-Push.</summary>
    public const string Namespace = "https://bitfire.at/webdav-push";

    /// <summary>How long a push service keeps a message for an offline device. It also caps the service's Retry-After.</summary>
    public static readonly TimeSpan TimeToLive = TimeSpan.FromDays(1);

    private const int MaximumAtOnce = 1024;
    private const int MaximumAnswerLength = 1024;

    private readonly ILogger _logger = loggers.CreateLogger(PushOutlet.LogCategory);
    private readonly HttpClient _http = NewClient(guard);
    private readonly SemaphoreSlim _places = new(MaximumAtOnce);

    /// <summary>Returns the registration's address, unless the settings forbid it: they may have changed since it was registered.</summary>
    public Uri? FindAddress(PushRegistration registration) =>
        Uri.TryCreate(registration.Address, UriKind.Absolute, out var address) && guard.Allows(address) ? address : null;

    public async Task<PushAnswer> SendAsync(PushRegistration registration, CancellationToken cancellationToken)
    {
        if (FindAddress(registration) is not { } address)
            return new PushAnswer(PushOutcome.Refused) { IsFinal = true };
        await _places.WaitAsync(cancellationToken);
        try
        {
            using var request = NewRequest(address, registration);
            using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            if (!response.IsSuccessStatusCode)
                LogNotTaken(address.Host, response.StatusCode);
            return Judge(response) with { Reason = $"status {(int)response.StatusCode} ({response.StatusCode})" };
        }
        catch (Exception exception) when (exception is HttpRequestException or CryptographicException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            LogNotSent(address.Host, exception.Message);

            // The server may just have closed a pooled connection. That is no host error, and needs no retry delay.
            var wasInterrupted = exception is HttpRequestException { InnerException: IOException };
            return new PushAnswer(PushOutcome.Failed, wasInterrupted ? TimeSpan.Zero : null)
            {
                IsHostError = !wasInterrupted && exception is not CryptographicException,
                Reason = (exception is HttpRequestException { InnerException: { } cause } ? cause : exception).Message.TrimEnd('.'),
            };
        }
        finally
        {
            _places.Release();
        }
    }

    public void Dispose()
    {
        _http.Dispose();
        _places.Dispose();
    }

    private static HttpClient NewClient(OutboundGuard guard)
    {
        var handler = guard.NewHandler();
        handler.MaxResponseDrainSize = MaximumAnswerLength;
        return new HttpClient(handler) { Timeout = TimeSpan.FromSeconds(10) };
    }

    private HttpRequestMessage NewRequest(Uri address, PushRegistration registration)
    {
        var keys = new PushKeys(registration.SenderSecret);
        var topic = keys.TopicOf(registration.Collection);
        var text = $"""<?xml version="1.0" encoding="utf-8"?><push-message xmlns="{Namespace}"><topic>{topic}</topic><content-update/></push-message>""";
        var content = new ByteArrayContent(PushEncryption.Encrypt(Encoding.UTF8.GetBytes(text), registration.PublicKey, registration.AuthSecret));
        content.Headers.ContentType = new MediaTypeHeaderValue("application/xml", "UTF-8");
        content.Headers.ContentEncoding.Add(PushEncryption.Coding);
        var request = new HttpRequestMessage(HttpMethod.Post, address) { Content = content };
        request.Headers.Add("TTL", FormattableString.Invariant($"{TimeToLive.TotalSeconds}"));
        request.Headers.Add("Urgency", "normal");

        // This header makes a newer message replace a waiting one. It is an HMAC, so the service cannot tell which devices have the same collection.
        request.Headers.Add("Topic", Base64Url.EncodeToString(HMACSHA256.HashData(registration.AuthSecret, Encoding.ASCII.GetBytes(topic)).AsSpan(0, 24)));
        request.Headers.TryAddWithoutValidation("Authorization", keys.Authorize(address, options.Value.Contact, time.GetUtcNow()));
        return request;
    }

    private PushAnswer Judge(HttpResponseMessage response) => response.StatusCode switch
    {
        _ when response.IsSuccessStatusCode => new PushAnswer(PushOutcome.Sent),
        HttpStatusCode.NotFound or HttpStatusCode.Gone => new PushAnswer(PushOutcome.Gone),
        HttpStatusCode.TooManyRequests => new PushAnswer(PushOutcome.Postponed, WaitOf(response.Headers.RetryAfter)) { IsOverQuota = true },
        HttpStatusCode.ServiceUnavailable => new PushAnswer(PushOutcome.Postponed, WaitOf(response.Headers.RetryAfter)) { IsHostError = true },

        // ntfy responds with 507 if the phone is not connected. Repeating any of these gets the sender banned.
        HttpStatusCode.InsufficientStorage or HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden => new PushAnswer(PushOutcome.Failed) { IsFinal = true },
        _ => new PushAnswer(PushOutcome.Failed) { IsHostError = response.StatusCode >= HttpStatusCode.InternalServerError },
    };

    private TimeSpan? WaitOf(RetryConditionHeaderValue? header)
    {
        var wait = header?.Delta ?? (header?.Date - time.GetUtcNow());
        return wait > TimeToLive ? TimeToLive : wait;
    }

    [LoggerMessage(4301, LogLevel.Debug, "The push service {Host} responded with {Status}.")]
    private partial void LogNotTaken(string host, HttpStatusCode status);

    [LoggerMessage(4303, LogLevel.Debug, "Could not send a message to the push service {Host}: {Reason}")]
    private partial void LogNotSent(string host, string reason);
}

/// <summary>The result of one attempt to send a push message.</summary>
/// <param name="Outcome">The outcome of the attempt.</param>
/// <param name="RetryAfter">The delay before the next attempt; <see langword="null"/> for the default.</param>
internal sealed record PushAnswer(PushOutcome Outcome, TimeSpan? RetryAfter = null)
{
    /// <summary>Whether a failed message must not be retried.</summary>
    public bool IsFinal { get; init; }

    /// <summary>Whether the failure concerns the push service as a whole, rather than one device.</summary>
    public bool IsHostError { get; init; }

    /// <summary>Whether the status is 429, which does not say whether the device or the sender is over its quota.</summary>
    public bool IsOverQuota { get; init; }

    /// <summary>The cause, for the log. It does not contain the path of the address, which is a secret.</summary>
    public string Reason { get; init; } = string.Empty;
}

/// <summary>The outcome of a push message. The names are the label values of a metric.</summary>
internal enum PushOutcome
{
    /// <summary>The push service accepted the message.</summary>
    Sent,

    /// <summary>The push service does not know the device any more.</summary>
    Gone,

    /// <summary>The push service is too busy.</summary>
    Postponed,

    /// <summary>Any other answer, or none.</summary>
    Failed,

    /// <summary>The settings do not allow its address.</summary>
    Refused,

    /// <summary>The queue or the host's share of it was full, or a share recipient's grain did not respond.</summary>
    Dropped,
}
