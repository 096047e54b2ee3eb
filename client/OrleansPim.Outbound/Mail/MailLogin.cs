using System.Globalization;
using System.Net;
using System.Text.Json;
using MailKit;
using MailKit.Net.Smtp;
using MailKit.Security;

namespace OrleansPim.Outbound.Mail;

/// <summary>Signs in to an SMTP or IMAP server with a password, or with an OAuth token that it renews (RFC 6749 sections 4.4 and 6). Thread-safe.</summary>
/// <param name="settings">What the names of the settings begin with, such as <c>Pim:Mail:</c>.</param>
/// <param name="user">The user name; without one, there is no login.</param>
/// <param name="password">The password.</param>
/// <param name="oauth">Replaces the password, if it is used.</param>
/// <param name="time">The clock.</param>
internal sealed class MailLogin(string settings, string? user, string? password, MailOAuthOptions oauth, TimeProvider time)
{
    private const int MaximumResponseLength = 64 * 1024;
    private const int MaximumErrorLength = 64;

    /// <summary>The lifetime that is assumed for a token without one, and the longest that is believed, in seconds.</summary>
    private const int DefaultLifetime = 600, LongestLifetime = 86_400;

    private volatile Token? _token;

    // A provider may replace the refresh token with each use.
    private volatile string? _refreshToken = oauth.RefreshToken;

    /// <summary>What to do after the server has refused the login.</summary>
    public string Advice => oauth.IsUsed
        ? $"check {settings}User, and that the application in {settings}OAuth has the scope and the right to use that account"
        : $"check {settings}User and {settings[(settings.LastIndexOf(':') + 1)..]}Password. If the provider accepts no passwords, set {settings}OAuth";

    /// <exception cref="MailException">The provider issued no token.</exception>
    public async Task SignInAsync(MailService client, CancellationToken cancellationToken)
    {
        if (string.IsNullOrEmpty(user))
            return;
        if (!oauth.IsUsed)
        {
            await client.AuthenticateAsync(user, password!, cancellationToken).ConfigureAwait(false);
            return;
        }

        if (_token is not { } token || time.GetElapsedTime(token.IssuedAt) >= token.UsedFor)
            _token = token = await FetchAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            SaslMechanism mechanism = client.AuthenticationMechanisms.Contains("XOAUTH2")
                ? new SaslMechanismOAuth2(user, token.Value)
                : new SaslMechanismOAuthBearer(user, token.Value);
            await client.AuthenticateAsync(mechanism, cancellationToken).ConfigureAwait(false);
        }
        catch (AuthenticationException exception)
        {
            // The token may have been revoked.
            _token = null;

            // With a given mechanism, MailKit has the SMTP status only in the text. It tells a temporary refusal from a final one.
            if (client is SmtpClient && exception.Message.Split(": ", 2) is [{ Length: 3 } code, var text] && int.TryParse(code, out var status))
                throw new AuthenticationException(text, new SmtpCommandException(SmtpErrorCode.UnexpectedStatusCode, (SmtpStatusCode)status, text));
            throw;
        }
    }

    private static Dictionary<string, string> ReadFields(byte[] body)
    {
        try
        {
            using var document = JsonDocument.Parse(body);
            return document.RootElement.EnumerateObject().DistinctBy(field => field.Name).ToDictionary(field => field.Name, field => field.Value.ToString());
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return [];
        }
    }

    private async Task<Token> FetchAsync(CancellationToken cancellationToken)
    {
        var askedAt = time.GetTimestamp();
        var (status, fields) = await PostAsync(cancellationToken).ConfigureAwait(false);
        if (status != HttpStatusCode.OK || fields.GetValueOrDefault("access_token") is not { Length: > 0 } value)
        {
            // Only the error code is shown: a description may quote a secret.
            var error = fields.GetValueOrDefault("error") is { Length: > 0 and <= MaximumErrorLength } code && code.All(IsCodeLetter) ? $" {code}" : null;
            throw new MailException($"{settings}OAuth:TokenUrl issued no token ({(int)status}{error}): check the settings in {settings}OAuth.")
            {
                IsTemporary = status is HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError,
            };
        }

        if (!string.IsNullOrEmpty(_refreshToken) && fields.GetValueOrDefault("refresh_token") is { Length: > 0 } renewed)
            _refreshToken = renewed;
        var seconds = int.TryParse(fields.GetValueOrDefault("expires_in"), CultureInfo.InvariantCulture, out var stated) ? stated : DefaultLifetime;

        // The token is renewed after 80% of its lifetime.
        return new Token(value, askedAt, TimeSpan.FromSeconds(Math.Min(seconds, LongestLifetime)) * 0.8);

        static bool IsCodeLetter(char letter) => char.IsAsciiLetter(letter) || letter == '_';
    }

    private async Task<(HttpStatusCode Status, Dictionary<string, string> Fields)> PostAsync(CancellationToken cancellationToken)
    {
        var refreshToken = _refreshToken;
        Dictionary<string, string?> fields = new()
        {
            ["grant_type"] = string.IsNullOrEmpty(refreshToken) ? "client_credentials" : "refresh_token",
            ["client_id"] = oauth.ClientId,
            ["client_secret"] = oauth.ClientSecret,
            ["scope"] = oauth.Scope,
            ["refresh_token"] = refreshToken,
        };
        using var form = new FormUrlEncodedContent(
            fields.Where(field => !string.IsNullOrEmpty(field.Value)).Select(field => KeyValuePair.Create(field.Key, field.Value!)));

        // A redirect would pass the secrets on to another host.
        using var handler = new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = !oauth.TokenUrl!.IsLoopback, ActivityHeadersPropagator = null };
        using var http = new HttpClient(handler) { MaxResponseContentBufferSize = MaximumResponseLength };
        try
        {
            using var response = await http.PostAsync(oauth.TokenUrl, form, cancellationToken).ConfigureAwait(false);
            return (response.StatusCode, ReadFields(await response.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false)));
        }
        catch (HttpRequestException exception)
        {
            throw new MailException($"{settings}OAuth:TokenUrl cannot be used: {exception.Message}", exception) { IsTemporary = true };
        }
    }

    private sealed record Token(string Value, long IssuedAt, TimeSpan UsedFor);
}
