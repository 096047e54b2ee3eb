using Microsoft.Extensions.Options;
using MimeKit;

namespace OrleansPim.Gateway.Mail;

/// <summary>How the service writes to people, section <c>Pim:Mail</c>. By default it sends no mail.</summary>
public sealed class MailOptions
{
    /// <summary>The section of the configuration.</summary>
    public const string Section = "Pim:Mail";

    /// <summary>The server that takes mail: <c>smtp://host:587</c> with STARTTLS, or <c>smtps://host:465</c>. None by default.</summary>
    public string? Server { get; set; }

    /// <summary>Whether <c>smtp://</c> goes without TLS, for a relay on a network of one's own; default <see langword="false"/>.</summary>
    public bool PlainText { get; set; }

    /// <summary>The sender, as in <c>Example Cloud &lt;help@example.org&gt;</c>; needed with <see cref="Server"/>.</summary>
    public string? From { get; set; }

    /// <summary>Who signs in at the server; nobody by default.</summary>
    public string? User { get; set; }

    /// <summary>The password of <see cref="User"/>.</summary>
    public string? Password { get; set; }

    /// <summary>The gateway's URL as people reach it, for links that are sent or told to them; none by default. It counts without a <see cref="Server"/>, too.</summary>
    public Uri? PagesUrl { get; set; }
}

/// <summary>Checks <see cref="MailOptions"/> at start.</summary>
internal sealed class MailOptionsValidator : IValidateOptions<MailOptions>
{
    public ValidateOptionsResult Validate(string? name, MailOptions options) =>
        Refuse(options) is { } reason ? ValidateOptionsResult.Fail($"{MailOptions.Section}:{reason}") : ValidateOptionsResult.Success;

    private static string? Refuse(MailOptions options)
    {
        if (options.PagesUrl is not (null or { IsAbsoluteUri: true, Scheme: "http" or "https", PathAndQuery: "/" }))
            return "PagesUrl must look like https://pim.example.org: no path.";
        if (string.IsNullOrEmpty(options.Server))
            return null;
        if (!Uri.TryCreate(options.Server, UriKind.Absolute, out var server) || server is not { Scheme: "smtp" or "smtps", Host.Length: > 0, UserInfo: "" })
            return "Server must look like smtp://mail.example.org:587 or smtps://mail.example.org:465; user and password are settings of their own.";
        if (!MailboxAddress.TryParse(options.From ?? string.Empty, out var from) || from.Domain.Length == 0)
            return "From must look like help@example.org, or Example Cloud <help@example.org>.";
        return string.IsNullOrEmpty(options.User) == string.IsNullOrEmpty(options.Password) ? null : "User and Password are set together, or neither is.";
    }
}
