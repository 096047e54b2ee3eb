using Microsoft.Extensions.Options;
using OrleansPim.Outbound.Mail;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Messages;

/// <summary>Creates a sign-in link or a confirmation link, and mails it to the profile's address. Thread-safe.</summary>
/// <remarks>The link starts with the configured URL. A request's <c>Host</c> header could name an attacker's server.</remarks>
internal sealed class LinkMail(AccountMail mail, IOptions<MailOptions> options)
{
    /// <summary>The paths of the links, which their tokens follow.</summary>
    public const string SignInPath = "/sign-in/link/", ConfirmationPath = "/settings/confirm/";

    /// <summary>The lifetime of a link. It leaves time for a mail server that defers the first attempt.</summary>
    public const int LifetimeMinutes = 30;

    public bool IsConfigured => mail.IsConfigured && options.Value.PagesUrl is not null;

    /// <summary><see cref="IsConfigured"/> for components, which get no services.</summary>
    public static bool IsOffered(Guest guest) => guest.Http.RequestServices.GetRequiredService<LinkMail>().IsConfigured;

    /// <returns>Why the grain refused the link; <see langword="null"/> if the mail was sent or queued.</returns>
    /// <exception cref="MailException">The mail was neither sent nor queued.</exception>
    public async Task<RefusalReason?> SendAsync(
        SubscriberClient subscriber, LinkPurpose purpose, DeviceId by, string to, Words words, CancellationToken cancellationToken)
    {
        var id = subscriber.Id;
        var request = new LinkRequest(purpose, by) { Email = to, Lifetime = TimeSpan.FromMinutes(LifetimeMinutes) };
        var result = await subscriber.Access.MakeLinkAsync(request, cancellationToken);
        if (result.Link is not { } link)
            return result.Refusal;
        var (kind, key, path) = purpose == LinkPurpose.SignIn
            ? (MailKind.SignInLink, "message.sign-in", SignInPath)
            : (MailKind.ConfirmationLink, "message.confirm", ConfirmationPath);
        var address = new Uri(options.Value.PagesUrl!, path + link.Token).AbsoluteUri;
        await mail.SendAsync(kind, id, to, words[key], words[$"{key}.text", id, address, LifetimeMinutes], cancellationToken);
        return null;
    }

    /// <summary>Mails the link that confirms a further address.</summary>
    /// <exception cref="MailException">The mail was neither sent nor queued.</exception>
    public Task SendAddressLinkAsync(SubscriberId id, string to, string path, Words words, CancellationToken cancellationToken) => mail.SendAsync(
        MailKind.ConfirmationLink, id, to, words["message.confirm"], words["addresses.mail", id, new Uri(options.Value.PagesUrl!, path).AbsoluteUri],
        cancellationToken);
}
