using System.ComponentModel.DataAnnotations;

namespace OrleansPim.Gateway.Requests.OpenIdConnect;

/// <summary>Validates an identity provider's URL. It requires HTTPS, except on loopback, so that an attacker cannot substitute the signing keys.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class IssuerUrlAttribute : ValidationAttribute
{
    /// <inheritdoc/>
    public override bool IsValid(object? value) => value is null or ""
        || (value is string text && Uri.TryCreate(text, UriKind.Absolute, out var url) && (url.Scheme == "https" || (url.Scheme == "http" && url.IsLoopback))
            && url is { Query: "", Fragment: "", UserInfo: "" });
}
