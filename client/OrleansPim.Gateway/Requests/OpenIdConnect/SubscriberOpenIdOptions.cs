using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Options;

namespace OrleansPim.Gateway.Requests.OpenIdConnect;

/// <summary>The identity provider of the subscribers.</summary>
internal sealed class SubscriberOpenIdOptions : IValidatableObject
{
    /// <summary>The section of the configuration.</summary>
    public const string Section = "Pim:Gateway:OpenId";

    /// <summary>The provider's URL, below which <c>.well-known/openid-configuration</c> is found; none by default.</summary>
    [IssuerUrl(ErrorMessage = $"{Section}:Issuer must be a URL that begins with https://, such as https://login.example; http:// only on this machine.")]
    public string? Issuer { get; set; }

    /// <summary>The portal's client id at the provider. Without it, the portal does not offer the provider.</summary>
    public string? ClientId { get; set; }

    /// <summary>The portal's client secret; none for a public client.</summary>
    public string? ClientSecret { get; set; }

    /// <summary>The audience of the tokens that apps exchange. Without it, no token is exchanged.</summary>
    public string? Audience { get; set; }

    /// <summary>The claim whose value is the user name; default <c>sub</c>, which no user can choose.</summary>
    [Required(ErrorMessage = $"{Section}:SubscriberClaim must name a claim.")]
    public string SubscriberClaim { get; set; } = ProviderClaims.Subject;

    /// <summary>The scope that a token needs to be exchanged for a permanent password; default <c>pim.devices</c>.</summary>
    [Required(ErrorMessage = $"{Section}:RequiredScope must name a scope.")]
    [RegularExpression(@"\S+", ErrorMessage = $"{Section}:RequiredScope must be one scope, without spaces.")]
    public string RequiredScope { get; set; } = "pim.devices";

    /// <summary>The claim that identifies a person in all applications; default <c>sub</c>. Entra ID needs <c>oid</c>, and Okta <c>uid</c>.</summary>
    [Required(ErrorMessage = $"{Section}:SubjectClaim must name a claim.")]
    public string SubjectClaim { get; set; } = ProviderClaims.Subject;

    /// <summary>The claim with the time of the authentication, for an access token that has no <c>auth_time</c>. Auth0 needs one.</summary>
    public string? AuthenticationTimeClaim { get; set; }

    /// <summary>Further scopes that the portal requests, separated by spaces. The standard scope of the claim is requested anyway.</summary>
    public string? Scopes { get; set; }

    /// <summary>The provider's name on the sign-in page; by default its host name.</summary>
    [StringLength(60, ErrorMessage = $"{Section}:DisplayName must have at most 60 characters.")]
    public string? DisplayName { get; set; }

    /// <summary>Whether the provider is the only way into the portal, so that no password or link bypasses its second factor.</summary>
    public bool IsRequired { get; set; }

    /// <inheritdoc/>
    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        var (hasIssuer, hasPortal, hasApps) = (!string.IsNullOrEmpty(Issuer), !string.IsNullOrEmpty(ClientId), !string.IsNullOrEmpty(Audience));
        if (!hasIssuer && (hasPortal || hasApps))
            yield return new ValidationResult($"{Section}:Issuer is missing.");
        if (hasIssuer && !hasPortal && !hasApps)
            yield return new ValidationResult($"{Section}:Issuer needs {Section}:ClientId for the portal, {Section}:Audience for apps, or both.");
        if (IsRequired && !hasPortal)
            yield return new ValidationResult($"{Section}:IsRequired needs {Section}:ClientId: without it, nobody could sign in to the portal.");
    }
}

/// <summary>Checks <see cref="SubscriberOpenIdOptions"/> at start.</summary>
[OptionsValidator]
internal sealed partial class SubscriberOpenIdOptionsValidator : IValidateOptions<SubscriberOpenIdOptions>;
