using Microsoft.Extensions.Options;
using OrleansPim.Gateway.Requests.OpenIdConnect;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.SignIn;

/// <summary>How the portal offers the identity provider.</summary>
/// <param name="Name">Its name on the pages.</param>
/// <param name="IsRequired">Whether it is the only way in.</param>
internal sealed record ProviderOffer(string Name, bool IsRequired)
{
    /// <summary>The offer; <see langword="null"/> if the portal has no provider.</summary>
    public static ProviderOffer? Of(Guest guest) =>
        guest.Http.RequestServices.GetRequiredService<IOptions<SubscriberOpenIdOptions>>().Value is { ClientId.Length: > 0, Issuer: { } issuer } options
            ? new ProviderOffer(string.IsNullOrEmpty(options.DisplayName) ? new Uri(issuer).Host : options.DisplayName, options.IsRequired)
            : null;

    /// <summary>Whether passwords, recovery codes and mailed links open the portal.</summary>
    public static bool AllowsPasswords(Guest guest) => Of(guest) is not { IsRequired: true };

    /// <summary>Call it before a route checks, uses up or issues a secret that opens the portal.</summary>
    /// <exception cref="ProviderRequiredException">The provider is the only way in.</exception>
    public static void RequirePasswords(Guest guest)
    {
        if (!AllowsPasswords(guest))
            throw new ProviderRequiredException();
    }
}
