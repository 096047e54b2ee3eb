using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Outbound.Mail;

namespace OrleansPim.Outbound.Scheduling;

/// <summary>Options for invitations and replies, in the section <c>Pim:Scheduling</c>. Only silos use them.</summary>
internal sealed class SchedulingOptions
{
    public const string Section = "Pim:Scheduling";

    /// <summary>Whether scheduling is on. If not set, it is on for a deployment that 0.5.0 or later created, and off for an upgraded or restored one.</summary>
    public bool? Enabled { get; set; }

    /// <summary>Whether guests who are not subscribers get mail.</summary>
    public bool SendMail { get; set; }

    /// <summary>The most mails that one subscriber sends in a UTC day.</summary>
    public int DailyMails { get; set; } = 200;

    /// <inheritdoc cref="ISchedulingOutlet.Wait"/>
    public TimeSpan Wait { get; set; } = TimeSpan.FromSeconds(45);

    /// <summary>The address of the reply mailbox, such as <c>replies@example.org</c>. It must also receive <c>replies+anything@example.org</c>.</summary>
    public string? ReplyAddress { get; set; }

    /// <summary>The IMAP server of the reply mailbox: <c>imap://host:143</c> for STARTTLS, or <c>imaps://host:993</c>.</summary>
    public string? ReplyServer { get; set; }

    /// <summary>Whether <c>imap://</c> connects without TLS, for a server on a private network.</summary>
    public bool ReplyPlainText { get; set; }

    /// <summary>A PEM file with the root CAs to trust for the IMAP server, instead of the system's. Read for each connection.</summary>
    public string? ReplyAuthorityPath { get; set; }

    /// <summary>The user name of the reply mailbox.</summary>
    public string? ReplyUser { get; set; }

    /// <summary>The password of <see cref="ReplyUser"/>.</summary>
    public string? ReplyPassword { get; set; }

    /// <summary>How <see cref="ReplyUser"/> signs in without a <see cref="ReplyPassword"/>.</summary>
    public MailOAuthOptions ReplyOAuth { get; set; } = new();

    /// <summary>Where an invitation has the service's plain address instead of its reply address, for a mail server that refuses the latter.</summary>
    public PlainSender PlainSender { get; set; }

    internal bool HasMailbox => !string.IsNullOrEmpty(ReplyServer);

    internal MailLogin NewLogin(TimeProvider time) => new($"{Section}:Reply", ReplyUser, ReplyPassword, ReplyOAuth, time);

    /// <inheritdoc cref="ISchedulingOutlet.GetReplyAddress"/>
    internal string? GetReplyAddress(GuestToken token) => GetAddress(token.Value);

    /// <summary>The address of the mailbox with a token after a plus sign; <see langword="null"/> without a mailbox.</summary>
    internal string? GetAddress(string token) =>
        HasMailbox ? CalendarAddress.Normalize(ReplyAddress!)!.Replace("@", $"+{token}@", StringComparison.Ordinal) : null;

    /// <exception cref="MailException">The file cannot be read, or has no certificate.</exception>
    internal X509Certificate2Collection ReadAuthorities() =>
        MailOptions.ReadAuthorities(ReplyAuthorityPath, $"{Section}:{nameof(ReplyAuthorityPath)}");
}

/// <summary>Which sender fields of an invitation have <see cref="MailOptions.From"/>. The others have the reply address, its <c>ORGANIZER</c>.</summary>
internal enum PlainSender
{
    None,
    Envelope,
    EnvelopeAndFrom,
}

/// <summary>Checks <see cref="SchedulingOptions"/> at start.</summary>
internal sealed class SchedulingOptionsValidator(IOptions<MailOptions> mail) : IValidateOptions<SchedulingOptions>
{
    private const int MaximumDailyMails = 100_000;

    /// <summary>A local part has at most 64 characters (RFC 5321 section 4.5.3.1.1), including the plus sign and the token.</summary>
    private const int MaximumLocalLength = 64 - 1 - GuestToken.Length;

    public ValidateOptionsResult Validate(string? name, SchedulingOptions options)
    {
        if ((Refuse(options) ?? RefuseMailbox(options)) is { } reason)
            return ValidateOptionsResult.Fail($"{SchedulingOptions.Section}:{reason}");
        try
        {
            if (options.HasMailbox)
                options.ReadAuthorities();
            return ValidateOptionsResult.Success;
        }
        catch (MailException exception)
        {
            return ValidateOptionsResult.Fail(exception.Message);
        }
    }

    private static string? RefuseMailbox(SchedulingOptions options)
    {
        if (options.ReplyOAuth.Refuse("Reply", options.ReplyUser, options.ReplyPassword) is { } mistake)
            return mistake;
        string?[] required = [options.ReplyAddress, options.ReplyServer, options.ReplyUser, options.ReplyPassword + options.ReplyOAuth.ClientId];
        if (required.All(string.IsNullOrEmpty))
            return null;
        if (required.Any(string.IsNullOrEmpty))
            return "ReplyAddress, ReplyServer, ReplyUser and ReplyPassword or ReplyOAuth must be set together.";
        if (!Uri.TryCreate(options.ReplyServer, UriKind.Absolute, out var server)
            || server is not { Scheme: "imap" or "imaps", Host.Length: > 0, UserInfo: "", PathAndQuery: "/" })
        {
            return "ReplyServer must look like imaps://mail.example.org:993 or imap://mail.example.org:143. Set ReplyUser and ReplyPassword separately.";
        }

        return CalendarAddress.Normalize(options.ReplyAddress!) is { } address && address.All(char.IsAscii) && !address.Contains('+', StringComparison.Ordinal)
            && address.IndexOf('@', StringComparison.Ordinal) <= MaximumLocalLength
            ? null
            : $"ReplyAddress must look like replies@example.org: in ASCII, without a plus sign, and with at most {MaximumLocalLength} characters before the @.";
    }

    private string? Refuse(SchedulingOptions options) =>
        options.DailyMails is < 1 or > MaximumDailyMails ? $"DailyMails must be from 1 to {MaximumDailyMails}."
        : !Enum.IsDefined(options.PlainSender) ? "PlainSender must be None, Envelope or EnvelopeAndFrom."
        : options.Wait.TotalMinutes is < 0 or > 5 ? "Wait must be from 00:00:00 to 00:05:00."
        : options.SendMail && mail.Value is { Server: null or "" } or { PagesUrl: null }
            ? $"SendMail needs {MailOptions.Section}:Server and {MailOptions.Section}:PagesUrl."
        : null;
}
