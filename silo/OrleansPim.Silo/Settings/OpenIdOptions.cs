using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Options;
using OrleansPim.Gateway.Requests.OpenIdConnect;

namespace OrleansPim.Silo.Settings;

/// <summary>SSO (OpenID Connect) for operators, section <c>Pim:Admin:OpenId</c>.</summary>
internal sealed class OpenIdOptions : IValidatableObject
{
    /// <summary>The section of the configuration.</summary>
    public const string Section = "Pim:Admin:OpenId";

    /// <summary>The identity provider's base URL, which serves <c>.well-known/openid-configuration</c>; none by default.</summary>
    [IssuerUrl(ErrorMessage = "Pim:Admin:OpenId:Issuer must be an address that begins with https://, such as https://login.example/tenant; http:// only on this machine.")]
    public string? Issuer { get; set; }

    /// <summary>The expected token audience. Required with <see cref="Issuer"/>, because tokens for other services would otherwise be accepted.</summary>
    [StringLength(512, ErrorMessage = "Pim:Admin:OpenId:Audience must have at most 512 characters.")]
    public string? Audience { get; set; }

    /// <summary>The claim with the person's role, or several of them; default <c>roles</c>.</summary>
    [Required(ErrorMessage = "Pim:Admin:OpenId:RoleClaim must name a claim.")]
    public string RoleClaim { get; set; } = "roles";

    /// <summary>The claim with the person's name; default <c>preferred_username</c>.</summary>
    [Required(ErrorMessage = "Pim:Admin:OpenId:NameClaim must name a claim.")]
    public string NameClaim { get; set; } = "preferred_username";

    /// <summary>Whether SSO is configured.</summary>
    public bool IsOn => !string.IsNullOrEmpty(Issuer);

    /// <inheritdoc/>
    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext) => IsOn && string.IsNullOrEmpty(Audience)
        ? [new ValidationResult("Pim:Admin:OpenId:Audience is missing: without it, tokens for any other service of the same provider would be accepted.")]
        : [];
}

/// <summary>Checks <see cref="OpenIdOptions"/> at start.</summary>
[OptionsValidator]
internal sealed partial class OpenIdOptionsValidator : IValidateOptions<OpenIdOptions>;
