using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Options;
using MimeKit;

namespace OrleansPim.Outbound.Mail;

/// <summary>Options for sending mail to subscribers, in the section <c>Pim:Mail</c>. By default, no mail is sent.</summary>
public sealed class MailOptions
{
    /// <summary>The name of the configuration section.</summary>
    public const string Section = "Pim:Mail";

    /// <summary>Gets or sets the SMTP server: <c>smtp://host:587</c> for STARTTLS, or <c>smtps://host:465</c>. Not set by default.</summary>
    public string? Server { get; set; }

    /// <summary>Gets or sets whether <c>smtp://</c> connects without TLS, for a relay on a private network. The default is <see langword="false"/>.</summary>
    public bool PlainText { get; set; }

    /// <summary>Gets or sets a PEM file with the root CAs to trust for the server, instead of the system's. Read for each connection.</summary>
    public string? AuthorityPath { get; set; }

    /// <summary>
    /// Gets or sets the fully qualified name sent in <c>EHLO</c>. The default is the host of <see cref="PagesUrl"/>, or else the domain of <see cref="From"/>.
    /// </summary>
    public string? HostName { get; set; }

    /// <summary>Gets or sets the sender, such as <c>Example Cloud &lt;help@example.org&gt;</c>. Required if <see cref="Server"/> is set.</summary>
    public string? From { get; set; }

    /// <summary>Gets or sets the user name for SMTP authentication. Not set by default.</summary>
    public string? User { get; set; }

    /// <summary>Gets or sets the password of <see cref="User"/>.</summary>
    public string? Password { get; set; }

    /// <summary>Gets or sets how <see cref="User"/> signs in without a <see cref="Password"/>. Not used by default.</summary>
    public MailOAuthOptions OAuth { get; set; } = new();

    /// <summary>
    /// Gets or sets the most mails that the server accepts in 24 hours, or 0 for no limit. Invitations leave a quarter of it to account mail. The default is
    /// the limit of Google Workspace or Microsoft 365 for their servers, and otherwise 0.
    /// </summary>
    public int? DailyLimit { get; set; }

    /// <summary>Gets or sets the most mails of a cluster in a minute: 1 to 1,000,000. The default is 25 for Microsoft 365, and otherwise 600.</summary>
    public int? MailsPerMinute { get; set; }

    /// <summary>
    /// Gets or sets the gateway's public URL, used in links for subscribers. Not set by default. It applies even if <see cref="Server"/> is not set.
    /// </summary>
    public Uri? PagesUrl { get; set; }

    /// <summary>The limits that apply. Microsoft 365 accepts 30 mails a minute, of which account mail needs some.</summary>
    internal (int PerDay, int PerMinute) Limits => (Uri.TryCreate(Server, UriKind.Absolute, out var server) ? server.Host : null) switch
    {
        "smtp.gmail.com" => (DailyLimit ?? 2_000, MailsPerMinute ?? 600),
        "smtp.office365.com" => (DailyLimit ?? 10_000, MailsPerMinute ?? 25),
        _ => (DailyLimit ?? 0, MailsPerMinute ?? 600),
    };

    internal static bool IsFullName(string? name) => Uri.CheckHostName(name) == UriHostNameType.Dns && name!.Contains('.') && name.All(char.IsAscii);

    /// <summary>Reads the CAs in <see cref="AuthorityPath"/>; none if it is not set.</summary>
    /// <exception cref="MailException">The file cannot be read, or has no certificate.</exception>
    internal X509Certificate2Collection ReadAuthorities() => ReadAuthorities(AuthorityPath, $"{Section}:{nameof(AuthorityPath)}");

    /// <inheritdoc cref="ReadAuthorities()"/>
    internal static X509Certificate2Collection ReadAuthorities(string? path, string setting)
    {
        X509Certificate2Collection authorities = [];
        if (string.IsNullOrEmpty(path))
            return authorities;
        try
        {
            authorities.ImportFromPemFile(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new MailException($"{setting} cannot be read: {exception.Message}", exception);
        }

        return authorities.Count > 0 ? authorities : throw new MailException($"{setting} contains no PEM certificate.");
    }
}

/// <summary>Checks <see cref="MailOptions"/> at start.</summary>
internal sealed class MailOptionsValidator : IValidateOptions<MailOptions>
{
    public ValidateOptionsResult Validate(string? name, MailOptions options)
    {
        if (Refuse(options) is { } reason)
            return ValidateOptionsResult.Fail($"{MailOptions.Section}:{reason}");
        try
        {
            if (!string.IsNullOrEmpty(options.Server))
                options.ReadAuthorities();
            return ValidateOptionsResult.Success;
        }
        catch (MailException exception)
        {
            return ValidateOptionsResult.Fail(exception.Message);
        }
    }

    private static string? Refuse(MailOptions options)
    {
        if (options.PagesUrl is not (null or { IsAbsoluteUri: true, Scheme: "http" or "https", PathAndQuery: "/" }))
            return "PagesUrl must be a URL without a path, such as https://pim.example.org.";
        if (options.DailyLimit is < 0 or > 0 and < 4)
            return "DailyLimit must be at least 4, or 0 for no limit.";
        if (options.MailsPerMinute is < 1 or > 1_000_000)
            return "MailsPerMinute must be from 1 to 1000000.";
        if (string.IsNullOrEmpty(options.Server))
            return null;
        if (!Uri.TryCreate(options.Server, UriKind.Absolute, out var server) || server is not { Scheme: "smtp" or "smtps", Host.Length: > 0, UserInfo: "" })
            return "Server must look like smtp://mail.example.org:587 or smtps://mail.example.org:465. Set User and Password separately.";
        if (!MailboxAddress.TryParse(options.From ?? string.Empty, out var from) || from.Domain.Length == 0)
            return "From must look like help@example.org, or Example Cloud <help@example.org>.";
        if (!string.IsNullOrEmpty(options.HostName) && !MailOptions.IsFullName(options.HostName))
            return "HostName must be a fully qualified name in ASCII, such as pim.example.org.";
        if (options.OAuth.IsUsed)
            return options.OAuth.Refuse(string.Empty, options.User, options.Password);
        return string.IsNullOrEmpty(options.User) == string.IsNullOrEmpty(options.Password) ? null : "User and Password must be set together.";
    }
}
