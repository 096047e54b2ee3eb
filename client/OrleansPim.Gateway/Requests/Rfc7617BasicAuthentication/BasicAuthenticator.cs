using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Options;
using Microsoft.Net.Http.Headers;

namespace OrleansPim.Gateway.Requests.Rfc7617BasicAuthentication;

/// <summary>Finds out who makes a request.</summary>
internal sealed partial class BasicAuthenticator(
    PimClient client, AuthenticationCache cache, DenialThrottle throttle, OverloadThrottle overload, PendingRollbacks rollbacks,
    IOptions<GatewayOptions> options, ILogger<BasicAuthenticator> logger)
{
    private const string ChallengeText = "Basic realm=\"OrleansPim\", charset=\"UTF-8\"";

    /// <summary>Checks the request's app password.</summary>
    /// <returns>Who it is; <see langword="null"/> when denied, with the challenge already in the answer's headers.</returns>
    /// <exception cref="PimException">The subscriber's state cannot be read now: never taken for a wrong password.</exception>
    /// <exception cref="HttpRefusal">Too many denials.</exception>
    public async ValueTask<AuthenticatedDevice?> AuthenticateAsync(HttpContext http)
    {
        string? header = http.Request.Headers.Authorization;
        // Clients ask without a credential first, to see whether one is wanted: no denial yet.
        if (string.IsNullOrEmpty(header))
            return Challenge(http);
        if (header.Length > BasicCredentials.MaximumLength)
            return Deny(http, "a credential that is too long");
        var fingerprint = CredentialFingerprint.Of(header);
        if (cache.Find(fingerprint) is { } known)
            return known;
        if (!BasicCredentials.TryParse(header, out var credentials))
            return Deny(http, "a malformed credential");
        return await ConfirmAsync(http, credentials, fingerprint) ?? Challenge(http);
    }

    /// <summary>Checks what was typed into a form, under the same throttle; no challenge is made.</summary>
    /// <inheritdoc cref="AuthenticateAsync"/>
    public Task<AuthenticatedDevice?> CheckAsync(HttpContext http, BasicCredentials credentials) => credentials.ToHeader() is { Length: <= BasicCredentials.MaximumLength } header
        ? ConfirmAsync(http, credentials, CredentialFingerprint.Of(header))
        : Task.FromResult(Refuse(http, "a credential that is too long"));

    /// <summary>Adds the challenge to the response, and drops the cached password, if a request failed because its credential was revoked.</summary>
    public void ChallengeIfRevoked(HttpContext http, Exception failure)
    {
        if (failure is not InvalidException { Reason: InvalidReason.CredentialRevoked })
            return;
        cache.Remove(CredentialFingerprint.Of(http.Request.Headers.Authorization.ToString()));
        if (!http.Response.HasStarted)
            Challenge(http);
    }

    private async Task<AuthenticatedDevice?> ConfirmAsync(HttpContext http, BasicCredentials credentials, CredentialFingerprint fingerprint)
    {
        // Phones like to capitalise the first letter; ids have lower-case letters only, so nobody else can be meant.
        var user = credentials.User.Trim().ToLowerInvariant();
        if (!SubscriberId.TryParse(user, out var subscriber))
            return Refuse(http, "an invalid user name");
        var address = http.Connection.RemoteIpAddress ?? IPAddress.None;
        if (!cache.WasRight(fingerprint) && !throttle.TryEnter(address, user))
        {
            LogDenied(address, "too many failed attempts");
            http.Response.Headers.RetryAfter = ((long)options.Value.DenialWindow.TotalSeconds).ToString(CultureInfo.InvariantCulture);
            throw new HttpRefusal(StatusCodes.Status429TooManyRequests, throttle.IsPaused(address, user)
                ? "Too many failed sign-ins to this account from this IP address. The password was not checked. Try again in a moment."
                : "Too many failed sign-ins to other accounts from this IP address. The password was not checked. Try again in a moment.");
        }

        // Changes, and devices in the middle of a sync, are left to the silo.
        var isNewPoll = http.Request.Method is "PROPFIND" or "REPORT" or "GET" or "HEAD" or "OPTIONS" && !cache.IsActive(fingerprint);
        var result = await AskAsync(subscriber, credentials.Password, isNewPoll, http.RequestAborted);
        if (result.Device is not { } device)
        {
            cache.Remove(fingerprint);
            throttle.Add(address, user);
            LogDeniedSubscriber(subscriber);
            return Refuse(http, "an unknown name or a wrong password");
        }
        if (result.IsRollbackMessageDue)
            rollbacks.Add(subscriber);
        var authenticated = new AuthenticatedDevice(subscriber, device, result.Stamp);
        cache.Add(fingerprint, authenticated);
        return authenticated;
    }

    private async Task<AuthenticationResult> AskAsync(SubscriberId subscriber, string password, bool isNewPoll, CancellationToken cancellationToken)
    {
        if (isNewPoll)
            overload.Enter();
        var answer = client.Subscriber(subscriber).AuthenticateAsync(password, cancellationToken);
        await ((Task)answer).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (isNewPoll)
            overload.Record(wasRefused: answer.Exception?.InnerException is { } failure && CallPolicy.RetryAfterOf(failure) is not null);
        return await answer;
    }

    private AuthenticatedDevice? Deny(HttpContext http, string reason) => Refuse(http, reason) ?? Challenge(http);

    private AuthenticatedDevice? Refuse(HttpContext http, string reason)
    {
        LogDenied(http.Connection.RemoteIpAddress ?? IPAddress.None, reason);
        return null;
    }

    private static AuthenticatedDevice? Challenge(HttpContext http)
    {
        http.Response.Headers[HeaderNames.WWWAuthenticate] = ChallengeText;
        return null;
    }

    [LoggerMessage(4001, LogLevel.Information, "Denied a device from {Address}: {Reason}.")]
    private partial void LogDenied(IPAddress address, string reason);

    [LoggerMessage(4004, LogLevel.Debug, "The denied device tried to sign in as subscriber {Subscriber}.")]
    private partial void LogDeniedSubscriber(SubscriberId subscriber);
}

/// <summary>Who makes a request.</summary>
/// <param name="Subscriber">The subscriber.</param>
/// <param name="Device">The device whose app password was given.</param>
/// <param name="Stamp">The <see cref="AuthenticationResult.Stamp"/> of that device.</param>
internal sealed record AuthenticatedDevice(SubscriberId Subscriber, DeviceId Device, long Stamp)
{
    public CallerCredential ToCredential() => new(Subscriber, Device, Stamp);
}

/// <summary>User and password of an <c>Authorization: Basic</c> header.</summary>
/// <param name="User">Before the first colon.</param>
/// <param name="Password">After it.</param>
internal sealed record BasicCredentials(string User, string Password)
{
    /// <summary>The longest header value, in characters.</summary>
    public const int MaximumLength = 1024;

    private const string Scheme = "Basic ";

    /// <summary>Reads a header; anything that is not Basic with UTF-8 text is no credential.</summary>
    public static bool TryParse(string? header, [NotNullWhen(true)] out BasicCredentials? credentials)
    {
        credentials = null;
        if (header is null || header.Length > MaximumLength || !header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase))
            return false;
        Span<byte> bytes = stackalloc byte[MaximumLength];
        if (!Convert.TryFromBase64Chars(header.AsSpan(Scheme.Length).Trim(), bytes, out var length))
            return false;
        var pair = bytes[..length];
        var colon = pair.IndexOf((byte)':');
        if (colon <= 0 || !System.Text.Unicode.Utf8.IsValid(pair))
            return false;
        credentials = new BasicCredentials(Encoding.UTF8.GetString(pair[..colon]), Encoding.UTF8.GetString(pair[(colon + 1)..]));
        return true;
    }

    /// <summary>The header that says the same.</summary>
    public string ToHeader() => Scheme + Convert.ToBase64String(Encoding.UTF8.GetBytes($"{User}:{Password}"));

    /// <summary>Without the password, so that no log shows it.</summary>
    public override string ToString() => $"BasicCredentials {{ User = {User} }}";
}

/// <summary>Stands for an authorization header in memory, which so never holds the password.</summary>
/// <param name="High">The first half of a keyed hash.</param>
/// <param name="Low">The second half.</param>
internal readonly record struct CredentialFingerprint(ulong High, ulong Low)
{
    /// <summary>Random for each process, so that a memory dump of one says nothing about another.</summary>
    private static readonly byte[] Key = RandomNumberGenerator.GetBytes(HMACSHA256.HashSizeInBytes);

    public static CredentialFingerprint Of(string header)
    {
        Span<byte> text = stackalloc byte[BasicCredentials.MaximumLength * 3];
        Span<byte> hash = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(Key, text[..Encoding.UTF8.GetBytes(header, text)], hash);
        return new(BinaryPrimitives.ReadUInt64LittleEndian(hash), BinaryPrimitives.ReadUInt64LittleEndian(hash[8..]));
    }
}

/// <summary>Remembers which credentials were right: so that guessing locks out nobody, and for a while without asking the grain, if that is wanted.</summary>
/// <remarks>
/// Thread-safe. Only successes are remembered. A revoked password can therefore read for at most
/// <see cref="GatewayOptions.AuthenticationCacheDuration"/> more.
/// </remarks>
internal sealed class AuthenticationCache(IOptions<GatewayOptions> options, TimeProvider time)
{
    /// <summary>The most credentials remembered at once, however large the budget is.</summary>
    public const int MaximumEntries = 65_536;

    private static readonly TimeSpan ActiveTime = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<CredentialFingerprint, Entry> _entries = new();
    private readonly Lock _makingRoom = new();
    private readonly int _capacity = (int)Math.Clamp(CacheBudget.Of(options.Value).Credentials / CacheBudget.EntryOverhead, 4, MaximumEntries);
    private readonly TimeSpan _duration = options.Value.AuthenticationCacheDuration;

    /// <summary>Who these credentials belong to, if that was confirmed recently.</summary>
    public AuthenticatedDevice? Find(CredentialFingerprint fingerprint) =>
        _entries.TryGetValue(fingerprint, out var entry) && IsFresh(entry) ? entry.Device : null;

    /// <summary>Whether these credentials were right once, however long ago that was.</summary>
    public bool WasRight(CredentialFingerprint fingerprint) => _entries.ContainsKey(fingerprint);

    /// <summary>Whether these credentials were confirmed so recently that their device is still in the middle of a sync.</summary>
    public bool IsActive(CredentialFingerprint fingerprint) =>
        _entries.TryGetValue(fingerprint, out var entry) && time.GetElapsedTime(entry.ConfirmedAt) < ActiveTime;

    /// <summary>Notes that the grain confirmed the credentials just now.</summary>
    public void Add(CredentialFingerprint fingerprint, AuthenticatedDevice device)
    {
        // Counting takes all locks of the dictionary, so it is done for new entries only.
        if (!_entries.ContainsKey(fingerprint) && _entries.Count >= _capacity)
            MakeRoom();
        _entries[fingerprint] = new Entry(device, time.GetTimestamp());
    }

    /// <summary>Notes that the grain denied the credentials.</summary>
    public void Remove(CredentialFingerprint fingerprint) => _entries.TryRemove(fingerprint, out _);

    private bool IsFresh(Entry entry) => time.GetElapsedTime(entry.ConfirmedAt) < _duration;

    // Forgets who was not seen for longest, and many of them, so that it is seldom done.
    private void MakeRoom()
    {
        lock (_makingRoom)
        {
            if (_entries.Count < _capacity)
                return;
            foreach (var (fingerprint, _) in _entries.ToArray().OrderBy(pair => pair.Value.ConfirmedAt).Take(_capacity / 4))
                _entries.TryRemove(fingerprint, out _);
        }
    }

    private readonly record struct Entry(AuthenticatedDevice Device, long ConfirmedAt);
}
