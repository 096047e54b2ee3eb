namespace OrleansPim.Outbound.Mail;

/// <summary>Options for signing in to a mail server with OAuth 2.0 instead of a password.</summary>
public sealed class MailOAuthOptions
{
    /// <summary>Gets or sets the provider's token endpoint. OAuth is used if it is set.</summary>
    public Uri? TokenUrl { get; set; }

    /// <summary>Gets or sets the id of the application that is registered at the provider.</summary>
    public string? ClientId { get; set; }

    /// <summary>Gets or sets the application's secret. It is optional with a <see cref="RefreshToken"/>.</summary>
    public string? ClientSecret { get; set; }

    /// <summary>Gets or sets the scopes to request, separated by spaces. Not set by default.</summary>
    public string? Scope { get; set; }

    /// <summary>Gets or sets the refresh token of the mail account. Without one, the client credentials grant is used.</summary>
    public string? RefreshToken { get; set; }

    internal bool IsUsed => TokenUrl is not null || !string.IsNullOrEmpty(ClientId + ClientSecret + Scope + RefreshToken);

    /// <summary>The mistake in these options, beginning with the setting's name; <see langword="null"/> if there is none.</summary>
    /// <param name="prefix">What the names of the user, password and OAuth settings begin with.</param>
    /// <param name="user">The user name.</param>
    /// <param name="password">The password.</param>
    internal string? Refuse(string prefix, string? user, string? password) =>
        !IsUsed ? null
        : TokenUrl is not ({ IsAbsoluteUri: true } and ({ Scheme: "https" } or { Scheme: "http", IsLoopback: true }))
            ? $"{prefix}OAuth:TokenUrl must be an https URL, such as https://oauth2.googleapis.com/token."
        : string.IsNullOrEmpty(ClientId) || string.IsNullOrEmpty(ClientSecret + RefreshToken)
            ? $"{prefix}OAuth needs ClientId, and ClientSecret or RefreshToken."
        : string.IsNullOrEmpty(user) || !string.IsNullOrEmpty(password) ? $"{prefix}OAuth needs {prefix}User, and no {prefix}Password."
        : null;
}
