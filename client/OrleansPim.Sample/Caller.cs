using System.Buffers.Text;
using System.Net.Http.Headers;
using System.Text;
using OrleansPim.Client;
using OrleansPim.Contracts.Identity;

namespace OrleansPim.Sample;

/// <summary>The device behind a request: signed in with the subscriber id and its password (HTTP Basic), or with a session (Bearer).</summary>
internal sealed record Caller(ISignedInClient Client, bool HasPassword)
{
    public static async ValueTask<Caller?> BindAsync(HttpContext http)
    {
        var pim = http.RequestServices.GetRequiredService<IPimClient>();
        var header = AuthenticationHeaderValue.TryParse(http.Request.Headers.Authorization, out var parsed) ? parsed : null;
        var client = header switch
        {
            { Scheme: "Basic", Parameter: { } login } => await SignInAsync(pim, login, http.RequestAborted),
            { Scheme: "Bearer", Parameter: { } session } => pim.ResumeSession(session),
            _ => null,
        };
        return client is null
            ? throw new UnauthorizedAccessException("Sign in with a subscriber id and a device's password.")
            : new Caller(client, HasPassword: header!.Scheme == "Basic");
    }

    private static async Task<ISignedInClient?> SignInAsync(IPimClient pim, string login, CancellationToken stop) =>
        Base64.IsValid(login) && Encoding.UTF8.GetString(Convert.FromBase64String(login)).Split(':', 2) is [var user, var password]
        && SubscriberId.TryParse(user, out var id)
            ? await pim.SignInAsync(id, password, stop)
            : null;
}
