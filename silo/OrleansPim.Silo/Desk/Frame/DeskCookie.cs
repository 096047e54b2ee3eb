using System.Security.Cryptography;
using OrleansPim.Pages;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Desk.Frame;

/// <summary>Stores an operator's token in an encrypted cookie, which is valid only for the desk and only while the token is.</summary>
/// <remarks>Thread-safe. The key comes from the node's own token, which the processes of a cluster share.</remarks>
internal sealed class DeskCookie(BearerToken node, TimeProvider time)
{
    public const string Name = "pim-desk";

    /// <summary>The maximum lifetime of the cookie: one work shift.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromHours(12);

    // Key stretching: an attacker with a cookie could guess a weak, hand-picked node token offline.
    private const int Rounds = 100_000;

    private volatile Key? _key;

    /// <summary>Encrypts the cookie and all other state that the desk passes through the browser.</summary>
    public Envelope Envelope
    {
        get
        {
            var hash = node.Present;
            if (_key is not { } key || !key.Hash.AsSpan().SequenceEqual(hash))
                _key = key = new Key(hash, new Envelope(Rfc2898DeriveBytes.Pbkdf2(hash, "desk"u8, Rounds, HashAlgorithmName.SHA256, SHA256.HashSizeInBytes)));
            return key.Envelope;
        }
    }

    /// <summary>Returns the token in a request's cookie; <see langword="null"/> if the cookie is missing, invalid or expired.</summary>
    public string? Read(HttpRequest request) =>
        request.Cookies[Name] is { } text && Envelope.Open<Content>(Name, text) is { } content && time.GetUtcNow() < content.Until ? content.Token : null;

    public void Write(HttpContext http, string token) =>
        http.Response.Cookies.Append(Name, Envelope.Close(Name, new Content(token, time.GetUtcNow() + Lifetime)), OptionsFor(http.Request));

    public static void Delete(HttpContext http) => http.Response.Cookies.Delete(Name, OptionsFor(http.Request));

    private static CookieOptions OptionsFor(HttpRequest request) => new()
    {
        Path = DeskEndpoints.Home,
        HttpOnly = true,
        SameSite = SameSiteMode.Strict,

        // Behind a proxy that terminates TLS, only the Origin header shows that the browser uses HTTPS.
        Secure = request.IsHttps || request.Headers.Origin.ToString().StartsWith("https:", StringComparison.Ordinal),
    };

    private sealed record Content(string Token, DateTimeOffset Until);

    private sealed record Key(byte[] Hash, Envelope Envelope);
}
