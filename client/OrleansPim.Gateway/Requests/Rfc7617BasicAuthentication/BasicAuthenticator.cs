using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Text;
using Microsoft.Net.Http.Headers;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.Requests.Rfc7617BasicAuthentication;

/// <summary>Authenticates a request's device by its app password, with HTTP Basic authentication.</summary>
internal sealed partial class BasicAuthenticator(
    PimClient client, AuthenticationCache cache, DenialThrottle throttle, OverloadThrottle overload, PendingMessages messages, DeviceTraffic traffic,
    SignInNames names, ILogger<BasicAuthenticator> logger)
{
    private const string ChallengeText = "Basic realm=\"OrleansPim\", charset=\"UTF-8\"";

    /// <summary>Checks the request's app password.</summary>
    /// <param name="http">The request.</param>
    /// <param name="isForPerson">See <see cref="CallContext.IsForPerson"/>.</param>
    /// <returns>The device; <see langword="null"/> if it is denied, in which case the response already has the challenge header.</returns>
    /// <exception cref="PimException">The subscriber's state cannot be read now. That is never treated as a wrong password.</exception>
    /// <exception cref="HttpRefusal">Too many denials, or <see cref="DeviceTraffic"/> refuses the device.</exception>
    public async ValueTask<AuthenticatedDevice?> AuthenticateAsync(HttpContext http, bool isForPerson = false)
    {
        string? header = http.Request.Headers.Authorization;
        // Clients first probe without a credential, so that does not count as a denial.
        if (string.IsNullOrEmpty(header))
            return Challenge(http);
        if (header.Length > BasicCredentials.MaximumLength)
            return Deny(http, "a credential that is too long");
        var fingerprint = CredentialFingerprint.Of(header);
        if (cache.Find(fingerprint) is { } known)
        {
            traffic.Admit(known.Subscriber, known.Device, RequestPurpose.IsForPhotos(http.Request));
            return known;
        }

        if (!BasicCredentials.TryParse(header, out var credentials))
            return Deny(http, "a malformed credential");
        return await ConfirmAsync(http, credentials, fingerprint, isForPerson) ?? Challenge(http);
    }

    /// <summary>Checks credentials from a sign-in form, under the same throttle, but sends no challenge.</summary>
    /// <inheritdoc cref="AuthenticateAsync"/>
    public async Task<AuthenticatedDevice?> CheckAsync(HttpContext http, BasicCredentials credentials)
    {
        return credentials.ToHeader() is { Length: <= BasicCredentials.MaximumLength } header
            ? await ConfirmAsync(http, credentials, CredentialFingerprint.Of(header), isForPerson: true)
            : Refuse(http, "a credential that is too long");
    }

    /// <summary>Adds the challenge to the response, and drops the cached password, if a request failed because its credential was revoked.</summary>
    public void ChallengeIfRevoked(HttpContext http, Exception failure)
    {
        if (failure is not InvalidException { Reason: InvalidReason.CredentialRevoked })
            return;
        cache.Remove(CredentialFingerprint.Of(http.Request.Headers.Authorization.ToString()));
        if (!http.Response.HasStarted)
            Challenge(http);
    }

    private async Task<AuthenticatedDevice?> ConfirmAsync(HttpContext http, BasicCredentials credentials, CredentialFingerprint fingerprint, bool isForPerson)
    {
        // Phones capitalise the first letter, and iOS percent-encodes the name. Ids have neither capitals nor '%', so no other subscriber can be meant.
        // The throttle counts this form, so a different spelling gets no further attempts.
        var user = Uri.UnescapeDataString(credentials.User).Trim().ToLowerInvariant();
        if (!SignInNames.IsName(user))
            return Refuse(http, "an invalid user name");
        var address = http.Connection.RemoteIpAddress ?? IPAddress.None;

        // A known device is refused before the grain call, so that a looping phone costs the silos nothing.
        var former = cache.FindFormer(fingerprint);
        if (former is not null)
        {
            traffic.Admit(former.Subscriber, former.Device, RequestPurpose.IsForPhotos(http.Request));
        }
        else if (!throttle.TryEnter(address, user))
        {
            LogDenied(address, "too many failed attempts");
            throw throttle.Refuse(http, user);
        }

        if (cache.IsSuspended(fingerprint))
            throw AccountSuspension.Refusal();

        // The gateway sheds only new polls. The silo decides about changes, and about devices in the middle of a sync.
        var isNewPoll = RequestPurpose.Of(http.Request) == CallPurpose.Read && !cache.IsActive(fingerprint);

        // An e-mail address that signed in before needs no directory lookup, as long as it is still the account's confirmed address.
        var accepted = former is { Address: not null } && await TryAsync(former.Subscriber) is { } again
            && user.Equals(again.Result.ConfirmedEmail, StringComparison.OrdinalIgnoreCase)
                ? again
                : await names.TryAsync<AcceptedPassword>(http, user, TryAsync);
        if (accepted is not var (subscriber, device, result))
        {
            cache.Remove(fingerprint);
            return Refuse(http, "an unknown name or a wrong password");
        }

        QueueDueMessages(subscriber, result);
        var authenticated = new AuthenticatedDevice(subscriber, device, result.Stamp)
        {
            Address = user == subscriber.Value ? null : user,
            Scope = result.Scope,
        };
        if (!result.IsOnHold)
            cache.Add(fingerprint, authenticated);
        if (former is null)
            traffic.Admit(subscriber, device, RequestPurpose.IsForPhotos(http.Request));
        return authenticated;

        async Task<AcceptedPassword?> TryAsync(SubscriberId id)
        {
            if (await AskAsync(id, credentials.Password, fingerprint, isForPerson, isNewPoll, http.RequestAborted) is { Device: { } known } answer)
                return new AcceptedPassword(id, known, answer);
            LogDeniedSubscriber(id);
            return null;
        }
    }

    private void QueueDueMessages(SubscriberId subscriber, AuthenticationResult result)
    {
        if (result.IsRollbackMessageDue)
            messages.Add(subscriber, MessageTopic.Rollback);
    }

    private async Task<AuthenticationResult> AskAsync(
        SubscriberId subscriber, string password, CredentialFingerprint fingerprint, bool isForPerson, bool isNewPoll, CancellationToken cancellationToken)
    {
        if (isNewPoll)
            overload.Enter();
        var answer = client.CheckPasswordAsync(subscriber, password, isForPerson, cancellationToken);
        await ((Task)answer).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (isNewPoll)
            overload.Record(wasRefused: answer.Exception?.InnerException is { } failure && CallPolicy.RetryAfterOf(failure) is not null);
        if (answer.Exception?.InnerException is InvalidException { Reason: InvalidReason.AccountSuspended })
            cache.AddSuspended(fingerprint);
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

    private sealed record AcceptedPassword(SubscriberId Subscriber, DeviceId Device, AuthenticationResult Result);
}

/// <summary>The authenticated caller of a request.</summary>
/// <param name="Subscriber">The subscriber.</param>
/// <param name="Device">The device whose app password was given.</param>
/// <param name="Stamp">The <see cref="AuthenticationResult.Stamp"/> of that device.</param>
internal sealed record AuthenticatedDevice(SubscriberId Subscriber, DeviceId Device, long Stamp)
{
    /// <summary>The confirmed e-mail address that was given as the user name; <see langword="null"/> if the id was given.</summary>
    public string? Address { get; init; }

    /// <summary>The data that the device may access. The grain enforces it; a front end only refuses early, and never shows denied data as empty.</summary>
    public DeviceScope Scope { get; init; }

    /// <summary>Whether a name in a URL is the subscriber's id, or the address of this sign-in.</summary>
    public bool IsNamed(string? name) => SubscriberId.TryParse(name, out var id) && (id == Subscriber || name == Address);

    public CallerCredential ToCredential() => new(Subscriber, Device, Stamp);
}

/// <summary>User and password of an <c>Authorization: Basic</c> header.</summary>
/// <param name="User">The text before the first colon.</param>
/// <param name="Password">The text after the first colon.</param>
internal sealed record BasicCredentials(string User, string Password)
{
    /// <summary>The longest header value, in characters.</summary>
    public const int MaximumLength = 1024;

    private const string Scheme = "Basic ";

    /// <summary>Parses a header. Fails unless it has the Basic scheme and UTF-8 text.</summary>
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

    /// <summary>Formats the credentials as a header value.</summary>
    public string ToHeader() => Scheme + Convert.ToBase64String(Encoding.UTF8.GetBytes($"{User}:{Password}"));

    /// <summary>Omits the password, so that it cannot appear in a log.</summary>
    public override string ToString() => $"BasicCredentials {{ User = {User} }}";
}
