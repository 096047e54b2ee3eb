using System.Buffers.Text;
using System.Net.Http.Headers;
using System.Text;
using OrleansPim.Client;
using OrleansPim.Contracts.Identity;

namespace OrleansPim.Sample;

/// <summary>The device behind a request, authenticated by the subscriber id and the device's password (HTTP Basic).</summary>
internal sealed record Caller(ISubscriberClient Subscriber, DeviceId Device)
{
    private string Password { get; init; } = string.Empty;

    public static async ValueTask<Caller?> BindAsync(HttpContext http)
    {
        if (!AuthenticationHeaderValue.TryParse(http.Request.Headers.Authorization, out var header)
            || header is not { Scheme: "Basic", Parameter: { } login } || !Base64.IsValid(login)
            || Encoding.UTF8.GetString(Convert.FromBase64String(login)).Split(':', 2) is not [var user, var password]
            || !SubscriberId.TryParse(user, out var id))
        {
            throw new UnauthorizedAccessException("Sign in with a subscriber id and a device's password.");
        }

        var subscriber = http.RequestServices.GetRequiredService<IPimClient>().Subscriber(id);
        var result = await subscriber.AuthenticateAsync(password, http.RequestAborted);
        var device = result.Device ?? throw new UnauthorizedAccessException("The subscriber id or the password is wrong.");
        return new Caller(subscriber, device) { Password = password };
    }

    /// <summary>Checks the password again, because the device may be revoked during a long request.</summary>
    public async ValueTask<bool> IsSignedInAsync(CancellationToken stop) => (await Subscriber.AuthenticateAsync(Password, stop)).Device == Device;
}
